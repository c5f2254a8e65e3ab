"""Maps a provider's locations to lines, so that every client gets the same answer as at the provider.

trunkline ranks a client's lines in a fixed order: a carrier comes before a province, and a country before its
continent. A provider may rank them differently. The provider's order is kept by using further lines. For example, if
the provider ranks a province before a carrier, the carrier's line in that province gets the answer of the province.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from functools import cache, lru_cache

from trunkline.documents.values.ip_text import IPNetwork
from trunkline.lines.catalogue import (
    CARRIERS_WITH_AREAS,
    CARRIERS_WITH_PROVINCES,
    DEFAULT,
    Category,
    catalogue,
    chain,
    country_line,
    states,
)
from trunkline.lines.states import state_code

Client = tuple[str, ...]
"""The lines of a class of clients, in trunkline's order."""

CONTINENTS: Mapping[str, tuple[str, ...]] = {
    "AF": ("os_africa",),
    "AN": (),
    "AS": ("os_asia", "internal"),
    "EU": ("os_euro",),
    "NA": ("os_namerica",),
    "OC": ("os_oceanica",),
    "SA": ("os_samerica",),
}
"""The lines of each continent. The line for Asia does not include mainland China, and Antarctica has none."""


def continent_lines(code: str) -> tuple[str, ...]:
    """The lines of a continent by its two letters; none for Antarctica and for an unknown code."""
    return CONTINENTS.get(code, ())


def line_of_country(iso: str) -> str | None:
    """The line of a country by its ISO 3166 code; None if it has none of its own."""
    line = country_line(iso)
    return None if line == "oversea" else line


def line_of_state(country: str, text: str) -> str | None:
    """The line of a country's state by its code or English name; None if it has none."""
    state = states().get(state_code(country, text))
    return state.line if state else None


def with_supernets(network: IPNetwork) -> list[IPNetwork]:
    """The network itself and all that contain it, the narrowest first."""
    return [network.supernet(new_prefix=length) for length in range(network.prefixlen, -1, -1)]


def assign_lines[T: Hashable](
    used_lines: Iterable[str], choose: Callable[[frozenset[str]], T]
) -> tuple[dict[str, T], list[str]]:
    """Returns the choice for each line, and the titles of the clients for whom no line can keep the provider's choice.

    `used_lines` are the built-in lines that the provider's rules mention. `choose` returns the provider's choice for a
    class of clients. Its argument has the used lines that these clients are on, and `default`.
    """
    used = frozenset([*used_lines, DEFAULT])
    choose_once = cache(choose)
    chosen: dict[str, T] = {}

    def gets_other_choice(client: Client) -> bool:
        best_line = next(line for line in client if line in chosen)
        return chosen[best_line] != choose_once(used.intersection(client))

    for client in _distinct_clients(used):
        line = client[0]
        if line in used or gets_other_choice(client):
            chosen[line] = choose_once(used.intersection(client))
    conflicts = [title for title, client in _clients_without_own_line(used) if gets_other_choice(client)]
    return chosen, conflicts


@lru_cache(1024)
def _distinct_clients(used: frozenset[str]) -> list[Client]:
    """The typical client of each line that may need a choice of its own. Lines of low precedence come first."""
    clients = _typical_clients()
    distinct = []
    for code, client in clients.items():
        parent = catalogue()[code].parent
        if parent is None or used.intersection(client) != used.intersection(clients[parent]):
            distinct.append(client)
    return distinct


@cache
def _typical_clients() -> dict[str, Client]:
    """For each line, a client whose best line it is. The lines with the lowest precedence in trunkline come first."""
    clients = {}
    for line in sorted(catalogue().values(), key=lambda line: -line.category):
        if line.category is not Category.ISP:
            clients[line.code] = chain(line.code)
        elif line.code.startswith("cn_"):
            _, _carrier, region = line.code.split("_", 2)
            clients[line.code] = chain(line.code, f"cn_region_{region}")
        else:
            clients[line.code] = chain(line.code, "internal")
    return clients


def _clients_without_own_line(used: frozenset[str]) -> Iterator[tuple[str, Client]]:
    """Yields a title and a client for each combination of a used network and a used region that has no line.

    This concerns networks that have no regional lines, such as small carriers.
    """
    lines = [catalogue()[code] for code in sorted(used) if code in catalogue()]
    regions = [line.code for line in lines if line.category is Category.REGION]
    for network in lines:
        has_regions = network.code.startswith("cn_") or network.code in (*CARRIERS_WITH_AREAS, *CARRIERS_WITH_PROVINCES)
        precedes_regions = network.category < Category.REGION
        if has_regions or not precedes_regions:
            continue
        for region in regions:
            client = chain(network.code, region)
            is_carrier_abroad = network.category is Category.ISP and "internal" not in client
            if not is_carrier_abroad:
                yield f"{network.code} in {region}", client
