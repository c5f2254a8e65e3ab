"""What the commands that act on addresses share: their arguments and options, and writing and reading overrides."""

import time
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Annotated

import typer

from trunkline.cli.change_output import render_moves
from trunkline.cli.errors import print_error
from trunkline.cli.harm import print_harm, print_undo
from trunkline.cli.hints import hint
from trunkline.cli.kinds import LIKE_ENDPOINT, full_key, names_of
from trunkline.cli.node_client import NodeClient
from trunkline.cli.options import DURATION_EXAMPLES, read_duration
from trunkline.cli.output import Output, count, first_names, with_count
from trunkline.cli.spaced_names import address_names
from trunkline.cli.titles import name_of
from trunkline.client import Client
from trunkline.client.drains import apply_orders, for_each
from trunkline.documents.values.ip_text import is_address
from trunkline.errors import DocumentError, NotFound, NotReady, TrunklineError
from trunkline.reasons.reason import reason_of
from trunkline.reasons.shell import shell_arguments, shell_word
lazy from trunkline.documents.pool import Override
lazy from trunkline.documents.reading.read import read_document
lazy from trunkline.results.documents import ApplyResult, Plan
lazy from trunkline.results.servers import ServerStatus, SiteServers
lazy from trunkline.results.status import AddressStatus

MAX_NAMED = 3
"""The most addresses that a notice names."""

MAX_LISTED = 10
"""With more servers than this, output has examples and counts."""

Address = Annotated[str, typer.Argument(help="Name of the address.", autocompletion=names_of("address"))]
Addresses = Annotated[
    list[str] | None,
    typer.Argument(
        metavar="ADDRESS…",
        help="Names of the addresses. An IP address or a server means all addresses that have it.",
        autocompletion=names_of("address"),
    ),
]
Pools = Annotated[
    list[str] | None,
    typer.Option("--pool", help="All addresses of this pool; can be repeated.", autocompletion=names_of("pool")),
]
Sites = Annotated[
    list[str] | None, typer.Option("--site", help="All servers of this site, such as frankfurt; can be repeated.")
]
OverrideReason = Annotated[str, typer.Option("--reason", help="Why; shown wherever the address is shown.")]
Duration = Annotated[str | None, typer.Option("--for", help=f"End after {DURATION_EXAMPLES}; default: never.")]


def read_tag(text: str) -> str:
    """The value of --tag. An empty one, as from a variable that is not set, must not mean all drains."""
    if not text.strip():
        raise typer.BadParameter("the tag is empty: write a name, such as --tag deploy")
    return text.strip()


def plan_overrides(client: Client, addresses: Sequence[str], state: str, reason: str, duration: str | None) -> Plan:
    """What `put_overrides` would change. Raises the same errors as `put_overrides`."""
    return client.plan(for_each(addresses, override_document(addresses[0], state, reason, duration, time.time())))


def put_overrides(
    client: Client, addresses: Sequence[str], state: str, reason: str, duration: str | None
) -> ApplyResult:
    """Writes the overrides of these addresses in one revision."""
    override = override_document(addresses[0], state, reason, duration, client.node_time())
    return apply_orders(client, for_each(addresses, override), why=reason)


def override_document(
    address: str, state: str, reason: str, duration: str | None, now: float, tag: str | None = None
) -> Override:
    """An override of an address, starting at `now`. Raises a usage error or DocumentError if an option is invalid."""
    if not reason.strip():
        command = f"trunkline override --reason '…' {shell_arguments(address, state)}"
        raise typer.BadParameter(f"a reason is required: {command}")
    expires = None if duration is None else now + read_duration(duration)
    fields = {"name": address, "state": state, "reason": reason, "expires": expires, "tag": tag}
    return read_document(Override, fields, lambda path: f"override {address}")


def delete_overrides(client: NodeClient, names: Sequence[str], reason: str) -> ApplyResult:
    """Deletes the overrides of these addresses. Raises NotFound if none of them has one."""
    results: list[ApplyResult] = []
    for number, name in enumerate(names, 1):
        try:
            results.append(client.delete("override", name, why=reason))
        except NotFound:
            is_last = number == len(names)
            if is_last and not results:
                raise
    for earlier_result in results[:-1]:  # each deletion has its own revision; the caller prints the last one
        print_harm(earlier_result.harm)
        print_undo(earlier_result)
    documents = tuple(document for result in results for document in result.documents)
    published = all(result.published for result in results)
    warnings = tuple(warning for result in results for warning in result.warnings)
    return client.replace(results[-1], documents=documents, published=published, warnings=warnings)


def statuses_of(client: Client, names: Sequence[str]) -> Mapping[str, AddressStatus]:
    """The status of these addresses, by name."""
    if len(names) > 1:
        return {row.name: row for row in client.address_statuses(names)}
    rows = (row for name in names for row in client.statuses("address", contains=name))
    return {row.name: row for row in rows if row.name in names}


def title_of(names: Sequence[str]) -> str:
    """The name of a single address, or the number of addresses."""
    return names[0] if len(names) == 1 else f"{len(names):,} addresses"


class Selection:
    """The addresses that a command is about. Output names a server as the user did, and not by its addresses."""

    def __init__(
        self,
        names_by_text: Mapping[str, Sequence[str]],
        sites: Mapping[str, SiteServers],
        all_servers: Iterable[ServerStatus],
        typed: Collection[str],
    ) -> None:
        self._site_of = {name: server.site for server in all_servers if server.site for name in server.addresses}
        self._sites = {_site_title(site): site.addresses for site in sites.values()}
        servers = {server: names for site in sites.values() for server, names in site.servers.items()}
        self._address_titles: set[str] = set()
        stored = {text for text, names in names_by_text.items() if text in names}.difference(typed)
        titled = {self._title(text) if text in stored else text: names for text, names in names_by_text.items()}
        self._names_by_text = {**self._sites, **servers, **titled}
        self._texts_of: dict[str, list[tuple[int, str]]] = {}
        for position, (given, names) in enumerate(self._names_by_text.items()):
            for name in names:
                self._texts_of.setdefault(name, []).append((position, given))
        self.names = list(self._texts_of)
        self.sites = list(sites.values())
        self.is_large = len(servers) + len(names_by_text) > MAX_LISTED
        self.has_long_arguments = len(names_by_text) > MAX_LISTED
        options = (f"--site {shell_word(text)}" for text in sites)
        self.arguments = " ".join([*options, shell_arguments(*names_by_text)]).strip()
        """What means the same addresses in another command."""

    def _title(self, address: str) -> str:
        title = name_of("address", address)
        self._address_titles.add(title)
        return title

    def titles(self, names: Collection[str]) -> list[str]:
        """Such as "mobile-1", or "3 addresses of mobile-1" if these are not all that were selected."""
        remaining = set(names)
        titles = []
        for _, given in sorted({entry for name in names for entry in self._texts_of.get(name, ())}):
            meant = self._names_by_text[given]
            if given in self._sites and not remaining.issuperset(meant):
                continue
            found = [name for name in meant if name in remaining]
            remaining.difference_update(found)
            if len(found) == len(meant):
                titles.append(given)
            elif found:
                titles.append(f"{len(found)} addresses of {given}" if len(found) > 1 else self._title(found[0]))
        return [*titles, *sorted(remaining)]

    def title(self, names: Collection[str]) -> str:
        """The first `titles`. Several addresses that were named one by one are only counted."""
        titles = self.titles(names)
        return title_of(titles) if set(titles) == set(names) else first_names(titles, MAX_NAMED)

    def hint(self, purpose: str, command: str) -> str:
        """How to run another command for the same addresses. Of very many, it has only examples."""
        if not self.has_long_arguments:
            return f"{purpose}: {hint(f'{command} {self.arguments}')}"
        examples = first_names(self.titles(self.names), MAX_NAMED)
        return f"{purpose}, name the same servers ({examples}) or pools: {hint(f'{command} …')}"

    def verb(self, title: str) -> str:
        """The form of "to be" that follows a title."""
        is_one = title in self._names_by_text or title in self._texts_of or title in self._address_titles
        return "is" if is_one else "are"

    def grouped[T](self, facts: Iterable[tuple[str, T]]) -> Iterator[tuple[str, T]]:
        """Turns facts about addresses into facts about `titles`, so that each is said once for a server."""
        names_by_fact: dict[T, list[str]] = {}
        for name, fact in facts:
            names_by_fact.setdefault(fact, []).append(name)
        if self.is_large:
            return ((self.title(names), fact) for fact, names in names_by_fact.items())
        return ((title, fact) for fact, names in names_by_fact.items() for title in self.titles(names))

    def render_moves(self, plan: Plan, *, is_brief: bool = False) -> Output:
        """The preview of a change of these addresses. If they are many, users move from site to site."""
        if self.is_large:
            plan = replace(plan, server_of={**plan.server_of, **self._site_of})
        return render_moves(plan, is_large=self.is_large or is_brief)

    def first_lines(self, lines: Iterable[str]) -> list[str]:
        """These lines of one kind. For a large selection, only the first, which counts the others."""
        listed = list(lines)
        return [with_count(listed)] if self.is_large and listed else listed


def _site_title(site: SiteServers) -> str:
    part = "part of " if site.left_out else ""
    return f"{part}{site.name} ({count(len(site.servers), 'server')})"


def select_addresses(
    client: Client,
    names: Iterable[str] | None,
    pools: Iterable[str] | None,
    sites: Iterable[str] | None = None,
    *,
    must_exist: bool = True,
) -> Selection:
    """These addresses or servers, and those in these pools and at these sites.

    Raises NotFound, or a usage error if the result would be empty.
    """
    words = list(names or ())
    servers: Sequence[ServerStatus] = ()
    if pools or sites or len(words) > MAX_LISTED or any(is_address(word) or "/" in word for word in words):
        with suppress(NotReady):
            servers = client.servers()
    known = _known_names(client, servers) if words or pools else {}
    names_by_text = {}
    for given in address_names(client, words, known):
        meant = known.get(given) or _names_meant_by(client, given)
        if must_exist and given not in known and meant == [given]:
            _require_address(client, given)
        is_one_address = len(meant) == 1 and LIKE_ENDPOINT.search(given)
        names_by_text[meant[0] if is_one_address else given] = meant
    for pool in pools or ():
        members = client.get("pool", pool).body.get("addresses", ())
        names_by_text |= {member["address"]: [member["address"]] for member in members}
    found_sites = {text: client.site(text) for text in sites or ()}
    for reason in dict.fromkeys(reason for site in found_sites.values() for reason in site.left_out):
        print_error(f"warning: {reason}")
    if not (names_by_text or found_sites):
        raise typer.BadParameter("name an address, or a pool with addresses: --pool NAME")
    titles = {tuple(meant): text for text, meant in known.items() if not is_address(text)}
    names_by_title = {titles.get(tuple(meant), text): meant for text, meant in names_by_text.items()}
    return Selection(names_by_title, found_sites, servers, words)


def _known_names(client: Client, servers: Sequence[ServerStatus]) -> dict[str, Sequence[str]]:
    """The addresses that each name of an address or server means, and each endpoint that needs no notice. The names of
    servers come last."""
    teams = client.me().teams if any(server.teams for server in servers) else ()
    own = {body["name"] for team in teams for body in client.list("address", team=team).body}
    names = {*server.addresses for server in servers}
    endpoints = Counter(endpoint for server in servers for endpoint in server.endpoints)
    known: dict[str, Sequence[str]] = {name: [name] for name in names if name not in endpoints}
    for server in servers:
        endpoint = server.endpoints[0]
        if len(server.addresses) == endpoints[endpoint] == 1 and is_address(endpoint) and endpoint not in names:
            known[endpoint] = server.addresses
        if server.name not in endpoints:
            known.setdefault(server.name, [name for name in server.addresses if name in own] or server.addresses)
    return known


def _names_meant_by(client: Client, text: str) -> Sequence[str]:
    """The names of the addresses that `text` means: the address of that name, or else all of that server."""
    try:
        name = full_key(client, "address", text)
    except DocumentError as error:
        reason = error.problems[0].reason
        if reason.code != "ambiguous":
            raise
        names: Sequence[str] = dict(reason.parameters)["names"]
        if LIKE_ENDPOINT.search(text):
            print_error(
                f"{text} is the endpoint of {len(names)} addresses, and means all of them: {first_names(names, 2)}"
            )
            _warn_of_same_endpoint(client, text, set(names))
        return names
    if LIKE_ENDPOINT.search(text):
        _warn_of_same_endpoint(client, text, [name])
    return [name]


def _warn_of_same_endpoint(client: Client, text: str, names: Collection[str]) -> None:
    """Warns if `text` means only the addresses with these names, although it is the endpoint of others too."""
    bodies = client.list("address", contains=text).body
    if others := [body["name"] for body in bodies if body["endpoint"] == text and body["name"] not in names]:
        meant = "the address of that name" if text in names else "the addresses of your team"
        print_error(f"warning: {text} means only {meant}, not {first_names(others, MAX_NAMED)}")


def _require_address(client: Client, name: str) -> None:
    """Raises NotFound if there is no such address, DocumentError if none can have this name."""
    if "/" in name:  # it would change the route
        override_document(name, "drain", "…", None, 0.0)
    try:
        client.get("address", name)
    except NotFound:
        with suppress(NotFound):  # if a pool has this name, a better error is raised instead
            client.get("pool", name)
            remedy = f"write --pool {shell_word(name)} for all of its addresses"
            raise typer.BadParameter(f"{name} is a pool: {remedy}") from None
        try:
            client.server(name)
        except TrunklineError as error:
            if reason_of(error).code == "server_is_site":
                raise
        raise
