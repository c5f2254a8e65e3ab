"""One round of a comparison: all names of a zone, several at a time."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass, field, replace
from typing import Literal

from trunkline.client import Client
from trunkline.compare.draws import Draws, Finding, count_records
from trunkline.compare.exported import Exported
from trunkline.compare.other_server import OtherAnswer, OtherServer, Patience, Question, ServerAddress
from trunkline.compare.pace import Pace
from trunkline.compare.plan import Name, make_plan
from trunkline.compare.records import NODATA, NXDOMAIN, Answer, Record, is_negative
from trunkline.compare.result import RARE_SHARE, Comparison, Difference, TtlDifference, Unanswered
from trunkline.compare.shares import confidence
from trunkline.compare.this_node import Expected, ThisNode
from trunkline.errors import DocumentError, NotFound
from trunkline.importers.answers import ADDRESS_TYPES

PARALLEL_NAMES = 32
"""Names that are compared at the same time: enough for 100 queries a second to a server on another continent."""

Progress = Callable[[str, int, int], None]


@dataclass(frozen=True, slots=True)
class Options:
    """What the user wants compared. Without `lines`, `rate` or `draws`, the plan decides them."""

    zone: str
    server: ServerAddress
    lines: Sequence[str] = ()
    exported: Exported | None = None
    rate: int | None = None
    draws: int | None = None
    patience: Patience = field(default_factory=Patience)


@dataclass(slots=True)
class Tally:
    """The results for one name."""

    equal: int = 0
    differences: list[Difference] = field(default_factory=list)
    ttl_differences: list[TtlDifference] = field(default_factory=list)
    unanswered: list[Unanswered] = field(default_factory=list)


class Comparer:
    """Runs one round. Raises NotFound if the node lacks the zone, or if no client is known for a line in `options`."""

    def __init__(self, client: Client, options: Options) -> None:
        self._options = options
        self._node = ThisNode(client, options.zone)
        self._plan = make_plan(self._node.config, options.zone, options.exported.seen if options.exported else ())
        self._draws = options.draws or self._plan.draws
        self._pace = Pace(options.rate or self._plan.rate)
        self._other = OtherServer(options.server, options.zone, self._pace, options.patience)
        clients = map(self._client_on, options.lines) if options.lines else self._planned_clients()
        self._clients = dict(clients)
        """The address of a client on each line."""

    def compare(self, progress: Progress = lambda step, done, total: None) -> Comparison:
        """Compares all names. Raises OtherServerFailed if the other server answers nothing, or stops answering."""
        # A load balancer to which only single names are delegated has no SOA record, so an A query is the fallback.
        with_address = [Question(name.name, "A") for name in self._plan.names if "A" in name.types]
        soa = Question(self._options.zone, "SOA")
        line, client = next(iter(self._clients.items()))
        first_answer = self._other.require_answer([soa, *with_address[:1]], client)
        our_soa = self._node.expected(soa, {line: client})[line]
        same_soa = first_answer.records == our_soa.shares.keys()
        with ThreadPoolExecutor(PARALLEL_NAMES) as pool:
            try:
                futures = [pool.submit(self._compare_name, name) for name in self._plan.names]
                for done, future in enumerate(as_completed(futures), start=1):
                    future.result()
                    progress("comparing", done, len(futures))
            finally:  # after an error or Ctrl-C, the threads must not finish their names first
                self._pace.cancel()
                pool.shutdown(cancel_futures=True)
        return self._comparison([future.result() for future in futures], same_soa=same_soa)

    def _planned_clients(self) -> Iterator[tuple[str, str]]:
        for line in self._plan.lines:
            try:
                yield self._client_on(line)
            except NotFound:
                continue

    def _client_on(self, line: str) -> tuple[str, str]:
        """The code of a line and a client on it, from the node or else from the export."""
        try:
            return self._node.client_on(line)
        except NotFound:
            exported = self._options.exported
            if exported and line in exported.clients:
                return line, exported.clients[line]
            raise

    def _compare_name(self, name: Name) -> Tally:
        tally = Tally()
        flattened_hosts: set[Record] = set()
        for type in name.queried_types:
            question = Question(name.name, type)
            try:
                groups = self._draw_all(name, question, flattened_hosts)
            except DocumentError:  # such as a name that looks like a URL; it must not stop the other names
                lines = tuple(self._clients_for(name, type))
                tally.unanswered.append(Unanswered(*question, lines, "the node's API refuses the name"))
                break
            equivalents = [*draws.expected.equivalents for draws in groups]
            flattened_hosts.update(record for record in equivalents if record.type == "CNAME")
            self._judge(name, question, groups, tally)
        # Whether the name exists is reported only if nothing else differs.
        other_differences = [difference for difference in tally.differences if difference.kind != "existence"]
        if other_differences:
            tally.differences = other_differences
        return tally

    def _draw_all(self, name: Name, question: Question, flattened_hosts: set[Record]) -> Sequence[Draws]:
        """The other server's answers on all lines. They are drawn again if this node's answer has changed meanwhile."""
        clients = self._clients_for(name, question.type)
        as_good_as_empty = [NODATA, NXDOMAIN] if name.is_guessed else []
        # Where this node flattens a CNAME, the other server may return that CNAME for queries of every type.
        if question.type not in ADDRESS_TYPES:
            as_good_as_empty += flattened_hosts

        def ask(line: str) -> OtherAnswer:
            return self._other.ask(question, clients[line])

        def draw(by_line: Mapping[str, Expected]) -> Sequence[Draws]:
            groups = []
            for expected, lines in _group_lines(by_line):
                has_records = not is_negative(expected.shares)
                if not has_records:
                    equivalents = dict.fromkeys(as_good_as_empty, frozenset(expected.shares))
                    expected = replace(expected, equivalents={**equivalents, **expected.equivalents})
                draws = Draws(expected, lines, ask)
                needs_repeats = has_records and question.type in name.types
                draws.draw(self._draws if needs_repeats else 1)
                groups.append(draws)
            return groups

        before = self._node.expected(question, clients)
        groups = draw(before)
        has_findings = any(finding for draws in groups for finding in draws.findings())
        if not has_findings:
            return groups
        after = self._node.expected(question, clients)
        return groups if after == before else draw(after)

    def _clients_for(self, name: Name, type: str) -> Mapping[str, str]:
        if self._options.lines:
            return self._clients
        return {line: self._clients[line] for line in self._plan.lines_for(name, type) if line in self._clients}

    def _judge(self, name: Name, question: Question, groups: Sequence[Draws], tally: Tally) -> None:
        """Adds the results of one question to the tally of its name."""
        same_findings: dict[object, list[tuple[Expected, Finding]]] = defaultdict(list)
        lines_by_cause: dict[str, list[str]] = defaultdict(list)
        ttls = set()
        for draws in groups:
            expected = draws.expected
            different_lines: set[str] = set()
            for finding in draws.findings():
                different_lines.update(finding.lines)
                if tally.differences and _is_consequence(name, question, expected, finding):
                    continue
                our_answer = frozenset(expected.shares.items())
                same_findings[finding.cause, our_answer].append((expected, finding))
            for line, cause in draws.unanswered.items():
                if line not in different_lines:
                    lines_by_cause[cause].append(line)
            equal_lines = set(draws.lines) - different_lines - draws.unanswered.keys()
            tally.equal += len(equal_lines)
            if draws.ttl is None or expected.ttl is None:
                continue
            if question.type in name.types and draws.ttl != expected.ttl:
                ttls.add((draws.ttl, expected.ttl))
        tally.differences += [self._difference(question, findings) for findings in same_findings.values()]
        tally.unanswered += [Unanswered(*question, tuple(lines), cause) for cause, lines in lines_by_cause.items()]
        tally.ttl_differences += [TtlDifference(*question, theirs, ours) for theirs, ours in sorted(ttls)]

    def _difference(self, question: Question, findings: Sequence[tuple[Expected, Finding]]) -> Difference:
        """Merges findings that have the same cause, but different lines, into one difference."""
        expected, first = findings[0]
        all_lines = {*finding.lines for _, finding in findings}
        answers: Counter[Answer] = sum((finding.answers for _, finding in findings), Counter())
        hits = count_records(answers)
        their_shares = {record: count / answers.total() for record, count in hits.items()}
        first_line = first.lines[0]
        other_lines = [line for line in self._clients if line in all_lines and line != first_line]
        return Difference(
            *question,
            lines=(first_line, *other_lines),
            client=self._clients[first_line],
            theirs=tuple(record.shown for record in sorted(hits)),
            ours=tuple(record.shown for record in sorted(expected.shares)),
            because=expected.because,
            kind=first.kind,
            draws=answers.total(),
            their_shares={record.shown: round(share, 4) for record, share in their_shares.items() if share < 1},
            our_shares={record.shown: round(share, 4) for record, share in expected.weighted.items()},
        )

    def _comparison(self, tallies: Sequence[Tally], *, same_soa: bool) -> Comparison:
        planned_lines = () if self._options.lines else self._plan.lines
        subnets = _use_of_subnets(self._other.scopes)
        return Comparison(
            names=len(self._plan.names),
            lines=len(self._clients),
            equal=sum(tally.equal for tally in tallies),
            by_client=subnets == "used" or len(self._clients) == 1,
            differences=tuple(difference for tally in tallies for difference in tally.differences),
            ttl_differences=tuple(difference for tally in tallies for difference in tally.ttl_differences),
            unanswered=tuple(question for tally in tallies for question in tally.unanswered),
            subnets=subnets,
            draws=self._draws,
            confidence=confidence(self._draws, RARE_SHARE),
            lines_without_clients=tuple(line for line in planned_lines if line not in self._clients),
            every_line=self._plan.has_every_line or not planned_lines,
            with_export=self._options.exported is not None,
            queries=self._other.queries,
            trouble=dict(self._other.trouble.most_common()),
            same_soa=same_soa,
        )


def _group_lines(by_line: Mapping[str, Expected]) -> Sequence[tuple[Expected, Sequence[str]]]:
    """Each answer of this node, with the lines that get it for the same reason."""
    groups: dict[object, tuple[Expected, list[str]]] = {}
    for line, expected in by_line.items():
        answer = frozenset(expected.shares.items())
        _, lines = groups.setdefault((answer, expected.line), (expected, []))
        lines.append(line)
    return [*groups.values()]


def _is_consequence(name: Name, question: Question, expected: Expected, finding: Finding) -> bool:
    """Whether a finding only repeats an earlier one: a CNAME, a referral or a missing name shows in every type."""
    records = [*expected.shares, *count_records(finding.answers)]
    has_own_records = any(record.type == question.type for record in records)
    if has_own_records:
        return False
    return question.type not in name.types or is_negative(records)


def _use_of_subnets(scopes: set[int]) -> Literal["used", "scope_0", "not_returned"]:
    if any(scopes):
        return "used"
    return "scope_0" if scopes else "not_returned"
