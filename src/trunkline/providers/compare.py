"""The command compare: asks another name server and this node the same questions, for a client on each line."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Annotated, NamedTuple

import typer
from rich.console import RenderableType

from trunkline.cli.output import count
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.documents.config import Config
from trunkline.documents.dns_name import normalize_name, to_text
from trunkline.documents.reading.read import read_data
from trunkline.documents.reference import AddressReference, PoolReference
from trunkline.errors import NotFound
from trunkline.lines.catalogue import DEFAULT
from trunkline.providers.other_server import OtherAnswer, OtherServer
from trunkline.results.diagnostics import ProbeRow

AT_ONCE = 8
"""Questions that wait for the other server at the same time."""

MAX_QUESTIONS = 40
"""Questions about one name on one line, if the answers are drawn by weight."""

UNLIKELY = 0.001
"""A server is missing in the answers if so many of them without it are less likely than this."""

NOT_COMPARED = frozenset(["NS", "SOA", "DS", "DNSKEY", "RRSIG", "NSEC", "NSEC3", "NSEC3PARAM", "CDS", "CDNSKEY"])
"""Types that always differ between two providers."""

DIFFERENT = 11
"""The exit code if anything differs."""


class Question(NamedTuple):
    """What both servers are asked."""

    name: str
    type: str


@dataclass(frozen=True, slots=True)
class Difference:
    """Different answers for clients on these lines, and why this node gives its own. `client` is on the first one."""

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
    every: Annotated[int, typer.Option("--every", min=1, help="With --watch: minutes between two rounds.")] = 10,
) -> None:
    """Compare the answers of another name server with those of this node, for a client on each line.

    Ends with exit code 11 if any differ.

    For example: trunkline compare example.com --with ns1.example.net
    """
    comparer = Comparer(session.client, OtherServer(server, rate), normalize_name(zone), lines or ())
    if watch:
        _watch(comparer, every * 60)
    found = comparer.compare()
    session.print(asdict(found), _render(found, server))
    if found.differences:
        raise typer.Exit(DIFFERENT)


class Comparer:
    """Compares the answers for one zone. Raises NotFound if the node does not have it."""

    def __init__(self, client: Client, other: OtherServer, zone: str, lines: Sequence[str]) -> None:
        self.other = other
        self._client = client
        self._zone = zone
        self._lines = lines

    def compare(self) -> Comparison:
        """Asks all questions once, and those with answers that change more often."""
        config = Config.of(one.document for one in read_data(self._client.documents(secrets=False).body, "the node"))
        if self._zone not in config.zones:
            raise NotFound(f"the node has no zone {self._zone}")
        questions = [*_questions(config, self._zone)]
        lines = self._lines or _used_lines(config, self._zone)
        clients = {row.line: row.asker for line in lines for row in self._probe(Question(self._zone, "SOA"), line)}
        different: dict[tuple[Question, tuple[str, ...], tuple[str, ...], str], list[str]] = {}
        equal = 0
        by_client = False
        for question, theirs in self._answers(questions, clients):
            for row in self._client.probe(*question, [*clients]):
                answer = theirs[row.line].result()
                by_client |= answer.by_client
                if self._is_equal(config, question, row, answer):
                    equal += 1
                else:
                    different.setdefault((question, answer.data, _data(row), row.because), []).append(row.line)
        differences = tuple(
            Difference(*question, tuple(where), clients[where[0]], theirs, ours, because)
            for (question, theirs, ours, because), where in different.items()
        )
        names = len({question.name for question in questions})
        return Comparison(names, len(clients), equal, by_client or len(clients) == 1, differences)

    def _probe(self, question: Question, line: str) -> Sequence[ProbeRow]:
        """Nothing for a line without known clients."""
        try:
            return self._client.probe(*question, [line])
        except NotFound:
            if line in self._lines:
                raise
            return ()

    def _answers(
        self, questions: Iterable[Question], clients: Mapping[str, str]
    ) -> Iterator[tuple[Question, Mapping[str, Future[OtherAnswer]]]]:
        """The answers of the other server by line, some of them in advance."""
        with ThreadPoolExecutor(AT_ONCE) as pool:
            waiting = []
            for question in questions:
                asked = {line: pool.submit(self.other.ask, *question, client) for line, client in clients.items()}
                waiting.append((question, asked))
                if len(waiting) > AT_ONCE:
                    yield waiting.pop(0)
            yield from waiting

    def _is_equal(self, config: Config, question: Question, row: ProbeRow, answer: OtherAnswer) -> bool:
        """Compares sets. If this node draws servers by weight, the other one is asked until all were seen."""
        seen = {*answer.data}
        ours = {*_data(row)}
        if seen == ours:
            return True
        shares = self._shares(config, question, row)
        if shares.keys() <= ours:
            return False
        for number in range(1, MAX_QUESTIONS + 1):
            missing = [share for data, share in shares.items() if data not in seen]
            if seen - shares.keys() or any((1 - share) ** number < UNLIKELY for share in missing):
                return False
            if not missing:
                return True
            seen |= {*self.other.ask(*question, row.asker).data}
        return True

    def _shares(self, config: Config, question: Question, row: ProbeRow) -> Mapping[str, float]:
        """Everything that this client can get, and how likely each answer contains it."""
        found = self._client.explain(question.name, row.asker, question.type)
        domain = config.access_domains.get(found.access_domain or "")
        if not domain:
            return {}
        shares: dict[str, float] = {}
        chosen = {one.name: one for one in found.pools if one.chosen}
        for name, of_pool in _chances([ref for ref in domain.pools if ref.pool in chosen], domain.policy).items():
            pool = config.pools[name]
            servers = {one.name: one for one in chosen[name].addresses if one.chosen}
            policy = "weight" if pool.type == "domain" else pool.policy  # an answer has only one CNAME
            for address, chance in _chances([ref for ref in pool.addresses if ref.address in servers], policy).items():
                endpoint = _plain(servers[address].endpoint or "")
                shares[endpoint] = min(1.0, shares.get(endpoint, 0.0) + of_pool * chance)
        return shares


def _chances(shares: Sequence[PoolReference] | Sequence[AddressReference], policy: str) -> Mapping[str, float]:
    """How likely an answer contains each member, by its name."""
    total = sum(one.weight for one in shares)
    return {
        one.pool if isinstance(one, PoolReference) else one.address: one.weight / total if policy == "weight" else 1.0
        for one in shares
    }


def _questions(config: Config, zone: str) -> Iterator[Question]:
    """All names and types of a zone."""
    sets = config.zones[zone].contents.sets
    names = {Question(to_text(name), type.name) for name, types in sets.items() for type in types}
    domains = {Question(one.name, one.type) for one in config.access_domains.values() if _is_in(config, one.name, zone)}
    yield from sorted(one for one in names | domains if one.type not in NOT_COMPARED)


def _used_lines(config: Config, zone: str) -> Sequence[str]:
    """The lines that make a difference to names in the zone, `default` last."""
    pools = [ref for one in config.access_domains.values() if _is_in(config, one.name, zone) for ref in one.pools]
    shares = [share for ref in pools for share in (ref, *config.pools[ref.pool].addresses)]
    lines = dict.fromkeys(line for share in shares for line in share.lines if line != DEFAULT)
    return [*lines, DEFAULT]


def _is_in(config: Config, name: str, zone: str) -> bool:
    found = config.zone_of(name)
    return found is not None and found.name == zone


def _data(row: ProbeRow) -> tuple[str, ...]:
    return tuple(map(_plain, row.answer)) or (row.rcode,)


def _plain(data: str) -> str:
    return data.removeprefix("CNAME ").rstrip(".")


def _watch(comparer: Comparer, pause: float) -> None:
    """Prints what changes between two rounds, until Ctrl-C."""
    known: set[Difference] = set()
    while True:
        found = comparer.compare()
        moment = f"{datetime.now().astimezone():%Y-%m-%d %H:%M:%S%z}"
        now = {*found.differences}
        for sign, some in (("+", now - known), ("-", known - now)):
            for one in sorted(some, key=lambda each: (each.name, each.type, each.lines)):
                print(moment, sign, _sentence(one, comparer.other.name), flush=True)
        print(moment, " ", _summary(found), flush=True)
        known = now
        time.sleep(pause)


def _render(found: Comparison, server: str) -> Iterator[RenderableType]:
    yield _summary(found)
    if not found.by_client:
        yield f"{server} ignores client subnets: its answers are those for this machine, on every line"
    for one in found.differences:
        yield f"  {_sentence(one, server)}"


def _summary(found: Comparison) -> str:
    different = sum(len(one.lines) for one in found.differences)
    return f"{count(found.names, 'name')} × {count(found.lines, 'line')}: {found.equal:,} equal, {different:,} differ"


def _sentence(one: Difference, server: str) -> str:
    lines = f"{', '.join(one.lines)} ({one.client})"
    answers = f"{server} has {', '.join(one.theirs)}, this node {', '.join(one.ours)}"
    return f"{one.name} {one.type} on {lines}: {answers}, because {one.because}"
