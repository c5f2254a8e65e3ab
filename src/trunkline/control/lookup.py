"""Finds the object or line that a user's text refers to, and follows references between objects."""

from collections import deque
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.line_names import line_named, similar_line
from trunkline.documents.pool import Address, Pool
from trunkline.documents.servers import Server
from trunkline.documents.sites import find_site
from trunkline.documents.values.dns_name import normalize_name, with_parents
from trunkline.documents.values.endpoint import normalize_endpoint
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.impact.typed_names import name_behind
from trunkline.lines.catalogue import canonical, published_codes
from trunkline.reasons.reason import Reason, reason_of
from trunkline.reasons.shell import shell_word
from trunkline.results.documents import References, Referrer


def read_parameter[T](name: str, read: Callable[[str], T], text: str) -> T:
    """The value of a query parameter; raises DocumentError if `read` raises ValueError."""
    try:
        return read(text)
    except ValueError as error:
        raise DocumentError([Problem("query", name, reason_of(error))]) from None


def find_key(config: Config, kind: str, text: str, teams: Collection[str] = ()) -> str:
    """The key of the object that the text means. The text may be a domain name in any spelling, an access domain
    without its type, a name that users type, or the endpoint or server of an address. If objects of the `teams` match,
    it means only these.

    Returns the text itself if nothing matches; raises DocumentError if several objects match.
    """
    matches = find_keys(config, kind, text, teams)
    if len(matches) > 1:
        matches = [key for key in matches if config.team_of(config.documents[kind, key]) in teams] or matches
    if len(matches) > 1:
        raise DocumentError([Problem(f"{kind} {text}", "", Reason("ambiguous", given=text, names=tuple(matches)))])
    return matches[0]


def find_keys(config: Config, kind: str, text: str, teams: Collection[str] = ()) -> list[str]:
    """The keys of all objects that the text may mean, such as the addresses that share an endpoint.

    If nothing matches, the text itself is the only key. Raises the error of `labelled_server`.
    """
    if (kind, text) in config.documents:
        return [text]
    if kind == Address.kind and (server := labelled_server(config, text, teams)):
        return [address.name for address in server.addresses]
    try:
        return _matching_keys(config, kind, text) or [text]
    except ValueError:  # not a valid domain name
        return [text]


def labelled_server(config: Config, text: str, teams: Collection[str] = ()) -> Server | None:
    """The server with this label, preferably one of the `teams`. Raises DocumentError if there are several."""
    servers = config.servers.named(text)
    servers = [server for server in servers if any(address.team in teams for address in server.addresses)] or servers
    if len(servers) > 1:
        names = tuple(server.name for server in servers)
        raise DocumentError([Problem("", "", Reason("ambiguous_server", given=text, names=names))])
    return servers[0] if servers else None


def find_server(config: Config, text: str, teams: Collection[str] = ()) -> Server:
    """The server with this label, endpoint or address. Raises NotFound, or DocumentError if there are several."""
    if server := labelled_server(config, text, teams):
        return server
    addresses = [name for name in find_keys(config, Address.kind, text, teams) if name in config.addresses]
    if not addresses:
        raise NotFound(site_instead(config, text) or Reason("server_not_found", name=text))
    if len(names := config.servers.names(addresses)) > 1:
        raise DocumentError([Problem("", "", Reason("ambiguous", given=text, names=tuple(names)))])
    return config.servers.of(addresses[0])


def site_instead(config: Config, text: str) -> Reason | None:
    """The error for a text that names no server, if it names a site that is in use."""
    with suppress(ValueError):
        if config.sites.servers and find_site(text) in config.sites.servers:
            return Reason("server_is_site", name=text, option=f"--site {shell_word(text)}")
    return None


def _matching_keys(config: Config, kind: str, text: str) -> list[str]:
    match kind:
        case "zone":
            name = normalize_name(text)
            return [name] if name in config.zones else []
        case "access_domain":
            return [key for key in _possible_domain_keys(config, text) if key in config.access_domains]
        case "address":
            endpoint = normalize_endpoint(text)
            return [name for name, address in config.addresses.items() if address.endpoint == endpoint]
    return []


def _possible_domain_keys(config: Config, text: str) -> list[str]:
    """A whole key means only itself, because programs ask for it to learn whether that access domain exists."""
    name, _, suffix = text.rpartition("/")
    if suffix.upper() in ANSWERS_WITH:
        return [f"{normalize_name(name)}/{suffix.upper()}"]
    return [domain.key for domain in config.domains_named(name_behind(normalize_name(text), config))]


def keys_to_change(config: Config, kind: str, text: str) -> list[Key]:
    """The objects that a patch or a deletion is about: one, or all access domains of a name without a type."""
    names = find_keys(config, kind, text) if kind == AccessDomain.kind else [text]
    return [(kind, name) for name in names]


def queried_name(config: Config, name: str) -> str:
    """The name that resolvers query at this node for users who type `name`.

    A wildcard also covers the names below it. Writes do not follow this rule, or a typing error would change it.
    """
    if config.zone_of(name):
        return name
    _, *parents = with_parents(name)
    for typed in (name, *(f"*.{parent}" for parent in parents)):
        if (steered := name_behind(typed, config)) != typed:
            return steered
    return name


def find_line_code(config: Config, text: str) -> str | None:
    """The code of the line that has this text as its code, name or (if custom) title; None if no line matches."""
    for code in (text, canonical(text)):
        if code in config.lines or code in published_codes():
            return code
    titles = {line.title.casefold(): code for code, line in config.lines.items() if line.title}
    return titles.get(text.strip().casefold()) or line_named(text)


def line_code(config: Config, text: str) -> str:
    """The code of a line, from its code, name or title. Raises NotFound, which suggests the most similar line."""
    if code := find_line_code(config, text):
        return code
    raise NotFound(Reason("line_not_found", name=text, close=similar_line(text, tuple(config.lines))))


def references(config: Config, kind: str, name: str) -> References:
    """All objects that depend on this one; raises NotFound if it does not exist."""
    start = kind, name
    if start not in config.documents:
        raise NotFound(Reason("not_found", kind=kind, name=name))
    reached_from = _walk([start], lambda key: sorted(_direct_referrers(config, *key)))
    referrers = []
    for key, previous in reached_from.items():
        if previous is not None:  # only the object itself has no predecessor
            through = "" if previous == start else " ".join(previous)
            referrers.append(Referrer(*key, through=through))
    return References(kind, name, tuple(referrers))


def dependencies(config: Config, keys: Iterable[Key]) -> list[Key]:
    """The given keys, followed by the keys of all objects that they use, directly or through others.

    An address counts as using its override. Objects that do not exist are left out.
    """

    def existing(keys: Iterable[Key]) -> list[Key]:
        return [key for key in keys if key in config.documents]

    return list(_walk(existing(keys), lambda key: existing(_used_objects(config, key))))


def _walk(starts: Iterable[Key], neighbours: Callable[[Key], Iterable[Key]]) -> dict[Key, Key | None]:
    """All objects that a breadth-first search reaches, each with the object that it was reached from."""
    reached_from: dict[Key, Key | None] = dict.fromkeys(starts)
    queue = deque(reached_from)
    while queue:
        key = queue.popleft()
        for neighbour in neighbours(key):
            if neighbour not in reached_from:
                reached_from[neighbour] = key
                queue.append(neighbour)
    return reached_from


def _direct_referrers(config: Config, kind: str, name: str) -> Iterator[Key]:
    """The objects with a direct reference to this one."""
    domains = config.access_domains.values()
    match kind:
        case "monitor" | "pool":
            yield from config.referrers(kind, name)
        case "address":
            yield from config.referrers(kind, name)
            if name in config.overrides:
                yield "override", name
        case "zone":
            zone = config.zones[name]
            yield from (("access_domain", domain.key) for domain in domains if config.zone_of(domain.name) is zone)
        case "line":
            yield from _users_of_line(config, canonical(name))
        case "place":
            yield from (("monitor", monitor.name) for monitor in config.monitors.values() if name in monitor.places)
        case "contact_group":
            yield from (("access_domain", domain.key) for domain in domains if name in domain.alert_groups)
            if name in (config.settings.alert_groups or ()):
                yield "settings", config.settings.key


def _users_of_line(config: Config, line: str) -> Iterator[Key]:
    for pool in config.pools.values():
        if any(line in map(canonical, ref.lines) for ref in pool.addresses):
            yield "pool", pool.name
    for domain in config.access_domains.values():
        if any(line in map(canonical, ref.lines) for ref in domain.pools):
            yield "access_domain", domain.key
    for location in config.location_documents.values():
        if line in map(canonical, location.lines):
            yield "place", location.name


def _used_objects(config: Config, key: Key) -> Iterator[Key]:
    document = config.documents[key]
    if isinstance(document, AccessDomain):
        yield from (("pool", ref.pool) for ref in document.pools)
    elif isinstance(document, Pool):
        yield from (("address", ref.address) for ref in document.addresses)
    elif isinstance(document, Address):
        yield from (("monitor", ref.monitor) for ref in document.monitors)
        yield "override", document.name


def pools_using(addresses: Iterable[str], config: Config) -> list[Pool]:
    """The pools with any of these addresses, by name."""
    names = {pool for address in addresses for pool in config.pools_of_address.get(address, ())}
    return [config.pools[name] for name in sorted(names)]


def domains_using(pools: Iterable[str], config: Config) -> list[AccessDomain]:
    """The access domains with any of these pools, by key."""
    keys = {key for pool in pools for key in config.domains_of_pool.get(pool, ())}
    return [config.access_domains[key] for key in sorted(keys)]
