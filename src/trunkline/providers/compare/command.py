"""The command compare: asks another name server and this node the same questions, for a client on each line."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import asdict, dataclass, replace
from datetime import datetime
from typing import Annotated, NamedTuple

import typer
from rich.console import RenderableType

from trunkline.cli.output import count
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.dns_name import normalize_name, to_text
from trunkline.documents.reading.read import read_data
from trunkline.documents.zones.alias import ALIAS
from trunkline.errors import NotFound
from trunkline.lines.catalogue import DEFAULT
from trunkline.providers.compare.other_server import OtherAnswer, OtherServer
from trunkline.results.diagnostics import Explanation, ProbeRow

PARALLEL_QUERIES = 8
"""Questions that wait for the other server at the same time."""

MAX_QUESTIONS = 40
"""Questions about one name on one line, if the answers are drawn by weight."""

MISSING_PROBABILITY = 0.001
"""A server counts as missing if the chance that it is absent from all answers so far is lower than this."""

NOT_COMPARED = frozenset(["NS", "SOA", "DS", "DNSKEY", "RRSIG", "NSEC", "NSEC3", "NSEC3PARAM", "CDS", "CDNSKEY"])
"""Types that always differ between two providers."""

EXIT_DIFFERENT = 11
"""The exit code if anything differs."""


class Question(NamedTuple):
    """What both servers are asked."""

    name: str
    type: str


@dataclass(frozen=True, slots=True)
class Difference:
    """Different answers for clients on these lines.

    `client` is an address on the first line. `because` says why this node gives its answer.
    """

    name: str
    type: str
    lines: tuple[str, ...]
    client: str
    theirs: tuple[str, ...]
    ours: tuple[str, ...]
    because: str


@dataclass(frozen=True, slots=True)
class Comparison:
    """The result of one round. `by_client` is False if the other server ignores client subnets."""

    names: int
    lines: int
    equal: int
    by_client: bool
    differences: tuple[Difference, ...]


def compare(
    session: Session,
    zone: Annotated[str, typer.Argument(help="The zone, such as example.com.", show_default=False)],
    server: Annotated[
        str,
        typer.Option(
            "--with", metavar="SERVER", help="The other name server, a name or address with an optional :PORT."
        ),
    ],
    lines: Annotated[
        list[str] | None, typer.Option("--line", help="Only this line; can be repeated. Default: all in use.")
    ] = None,
    rate: Annotated[int, typer.Option("--rate", min=1, max=1000, help="Questions a second to the other server.")] = 20,
    watch: Annotated[
        bool, typer.Option("--watch", help="Repeat it until Ctrl-C, and print when differences begin and end.")
    ] = False,
    minutes: Annotated[int, typer.Option("--every", min=1, help="With --watch: minutes between two rounds.")] = 10,
) -> None:
    """Compare the answers of another name server with those of this node, for a client on each line.

    Ends with exit code 11 if any differ.

    For example: trunkline compare example.com --with ns1.example.net
    """
    comparer = Comparer(session.client, OtherServer(server, rate), normalize_name(zone), lines or ())
    if watch:
        _watch(comparer, minutes * 60)
    comparison = comparer.compare()
    session.print(asdict(comparison), _render(comparison, server))
    if comparison.differences:
        raise typer.Exit(EXIT_DIFFERENT)


class Comparer:
    """Compares the answers for one zone. Raises NotFound if the node does not have it."""

    def __init__(self, client: Client, other: OtherServer, zone: str, lines: Sequence[str]) -> None:
        self.other = other
        self._client = client
        self._zone = zone
        self._lines = lines

    def compare(self) -> Comparison:
        """Asks every question once for each line. A question whose answers are drawn by weight is repeated."""
        exported = self._client.documents(secrets=False).body
        config = Config.of(parsed.document for parsed in read_data(exported, "the node"))
        if self._zone not in config.zones:
            raise NotFound(f"the node has no zone {self._zone}")
        questions = [*_questions(config, self._zone)]
        lines = self._lines or _used_lines(config, self._zone)
        clients = {row.line: row.asker for line in lines for row in self._probe(Question(self._zone, "SOA"), line)}
        lines_by_difference: dict[Difference, list[str]] = {}
        equal = 0
        by_client = False
        for question, theirs in self._answers(questions, clients):
            for row in self._client.probe(*question, [*clients]):
                answer = theirs[row.line].result()
                by_client |= answer.by_client
                if self._is_equal(config, question, row, answer):
                    equal += 1
                else:
                    difference = Difference(*question, (), "", answer.data, _data(row), row.because)
                    lines_by_difference.setdefault(difference, []).append(row.line)
        differences = tuple(
            replace(difference, lines=tuple(codes), client=clients[codes[0]])
            for difference, codes in lines_by_difference.items()
        )
        names = len({question.name for question in questions})
        return Comparison(names, len(clients), equal, by_client or len(clients) == 1, differences)

    def _probe(self, question: Question, line: str) -> Sequence[ProbeRow]:
        """The answer of this node for a line; empty for a line without known clients."""
        try:
            return self._client.probe(*question, [line])
        except NotFound:
            if line in self._lines:
                raise
            return ()

    def _answers(
        self, questions: Iterable[Question], clients: Mapping[str, str]
    ) -> Iterator[tuple[Question, Mapping[str, Future[OtherAnswer]]]]:
        """Each question with the other server's answers by line. The next questions are already sent meanwhile."""
        with ThreadPoolExecutor(PARALLEL_QUERIES) as pool:
            waiting = []
            for question in questions:
                asked = {line: pool.submit(self.other.ask, *question, client) for line, client in clients.items()}
                waiting.append((question, asked))
                if len(waiting) > PARALLEL_QUERIES:
                    yield waiting.pop(0)
            yield from waiting

    def _is_equal(self, config: Config, question: Question, row: ProbeRow, answer: OtherAnswer) -> bool:
        """Whether both servers return the same set of records.

        If this node draws addresses by weight, the other server is queried until it has returned all of them. If the
        draw is sticky, any of them is enough: the other server may keep the same client at another one. A
        CNAME of the other server equals the IP addresses of the same host, if this node flattens it.
        """
        seen = {*answer.data}
        ours = {*_data(row)}
        if seen == ours:
            return True
        explanation = self._client.explain(question.name, row.asker, question.type)
        if seen <= {host.host for host in explanation.hosts}:
            return True
        shares = _shares(config, explanation)
        if of_other_networks := _endpoints_of_other_networks(explanation):
            return bool(seen) and seen <= {*ours, *shares, *of_other_networks}
        if shares.keys() <= ours:
            return False
        for number in range(1, MAX_QUESTIONS + 1):
            missing = [share for data, share in shares.items() if data not in seen]
            has_unexpected = bool(seen - shares.keys())
            if has_unexpected or any((1 - share) ** number < MISSING_PROBABILITY for share in missing):
                return False
            if not missing:
                return True
            seen |= {*self.other.ask(*question, row.asker).data}
        return True


def _shares(config: Config, explanation: Explanation) -> Mapping[str, float]:
    """Each endpoint that this client can get, with the probability that an answer contains it."""
    domain = config.access_domains.get(explanation.access_domain or "")
    if not domain:
        return {}
    shares: dict[str, float] = {}
    ips_by_host = {host.host: [ip for ip in host.ips if ip not in host.left_out] for host in explanation.hosts}
    chosen_pools = {pool.name: pool for pool in explanation.pools if pool.chosen}
    pool_weights = {ref.pool: ref.weight for ref in domain.pools if ref.pool in chosen_pools}
    for pool_name, pool_chance in _chances(pool_weights, domain.policy).items():
        pool = config.pools[pool_name]
        servers = {address.name: address for address in chosen_pools[pool_name].addresses if address.chosen}
        weights = {ref.address: ref.weight for ref in pool.addresses if ref.address in servers}
        policy = "weight" if pool.type == "domain" else pool.policy  # an answer has only one CNAME
        for address, chance in _chances(weights, policy).items():
            endpoint = _plain(servers[address].endpoint or "")
            for data in ips_by_host.get(endpoint, [endpoint]):
                shares[data] = min(1.0, shares.get(data, 0.0) + pool_chance * chance)
    return shares


def _endpoints_of_other_networks(explanation: Explanation) -> set[str]:
    """The available endpoints that this client does not get only because a list is sticky."""
    endpoints = set()
    for pool in explanation.pools:
        for address in pool.addresses:
            if address.available and "for_other_networks" in (pool.reason.code, *address.reason.codes):
                endpoints.add(_plain(address.endpoint or ""))
    return endpoints


def _chances(weights: Mapping[str, int], policy: str) -> Mapping[str, float]:
    """For the name of each member, the probability that an answer contains it."""
    if policy != "weight":
        return dict.fromkeys(weights, 1.0)
    total = sum(weights.values())
    return {name: weight / total for name, weight in weights.items()}


def _questions(config: Config, zone: str) -> Iterator[Question]:
    """All names and types of a zone. An ALIAS record stands for A and AAAA."""
    sets = config.zones[zone].contents.sets
    questions = {Question(to_text(name), type.name) for name, types in sets.items() for type in types if type != ALIAS}
    aliased_names = map(to_text, config.zones[zone].contents.alias_owners)
    questions |= {Question(name, type) for name in aliased_names for type in ("A", "AAAA")}
    questions |= {Question(domain.name, domain.type) for domain in _access_domains(config, zone)}
    yield from sorted(question for question in questions if question.type not in NOT_COMPARED)


def _used_lines(config: Config, zone: str) -> Sequence[str]:
    """The lines that make a difference to names in the zone, `default` last."""
    pool_refs = [ref for domain in _access_domains(config, zone) for ref in domain.pools]
    shares = [share for ref in pool_refs for share in (ref, *config.pools[ref.pool].addresses)]
    lines = dict.fromkeys(line for share in shares for line in share.lines if line != DEFAULT)
    return [*lines, DEFAULT]


def _access_domains(config: Config, zone: str) -> list[AccessDomain]:
    return [domain for domain in config.access_domains.values() if config.zone_of(domain.name) is config.zones[zone]]


def _data(row: ProbeRow) -> tuple[str, ...]:
    return tuple(map(_plain, row.answer)) or (row.rcode,)


def _plain(data: str) -> str:
    return data.removeprefix("CNAME ").rstrip(".")


def _watch(comparer: Comparer, pause: float) -> None:
    """Prints what changes between two rounds, until Ctrl-C."""
    known: set[Difference] = set()
    while True:
        comparison = comparer.compare()
        moment = f"{datetime.now().astimezone():%Y-%m-%d %H:%M:%S%z}"
        present = {*comparison.differences}
        for sign, differences in (("+", present - known), ("-", known - present)):
            for difference in sorted(
                differences, key=lambda difference: (difference.name, difference.type, difference.lines)
            ):
                print(moment, sign, _sentence(difference, comparer.other.name), flush=True)
        print(moment, " ", _summary(comparison), flush=True)
        known = present
        time.sleep(pause)


def _render(comparison: Comparison, server: str) -> Iterator[RenderableType]:
    yield _summary(comparison)
    if not comparison.by_client:
        yield f"{server} ignores client subnets: its answers are those for this machine, on every line"
    for difference in comparison.differences:
        yield f"  {_sentence(difference, server)}"


def _summary(comparison: Comparison) -> str:
    different = sum(len(difference.lines) for difference in comparison.differences)
    compared = f"{count(comparison.names, 'name')} × {count(comparison.lines, 'line')}"
    return f"{compared}: {comparison.equal:,} equal, {different:,} differ"


def _sentence(difference: Difference, server: str) -> str:
    lines = f"{', '.join(difference.lines)} ({difference.client})"
    answers = f"{server} has {', '.join(difference.theirs)}, this node {', '.join(difference.ours)}"
    return f"{difference.name} {difference.type} on {lines}: {answers}, because {difference.because}"
