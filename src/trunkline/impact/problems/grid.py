"""Makes the picture of a problem: lines against servers, with what the users on each line get now."""

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from heapq import nlargest
from itertools import islice
from statistics import fmean
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.documents.line_names import combine, lines_in
from trunkline.documents.line_summary import (
    origin_of,
    population_of_clients,
    summarise_clients,
)
from trunkline.documents.regions import (
    has_many_regions,
    population_within,
)
from trunkline.health.by_line import (
    category_of,
    deciding_locations,
    lines_of_location,
    locations_by_line,
    main_lines,
    stand_ins,
)
from trunkline.health.status import Health
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.effects import ANY, EffectFinder, widest_lines
from trunkline.impact.problems.faults import Faults
from trunkline.impact.problems.proof import failing_name
from trunkline.impact.problems.server_problems import first_names
from trunkline.impact.typed_names import checked_names, leading_name
from trunkline.lines.catalogue import DEFAULT, Category, ancestors, chain
from trunkline.reasons.causes import spares_users
from trunkline.reasons.line_effect import line_effect
from trunkline.reasons.reason import Reason
from trunkline.results.problems import Grid, GridCell, GridRow, ListedProblem
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import view_of
from trunkline.steering.choice import Choice
from trunkline.steering.choose import configured_lines

MAX_SERVERS = 5
"""The number of columns. More do not fit on a phone."""

MAX_REPLACEMENTS = 2
"""The number of columns that are kept for the servers that users get instead."""

MAX_LINES = 6

MAX_BUSY_DOMAINS = 100
"""The number of the busiest access domains among which that of a grid is chosen."""

EFFECTS = ("all_down", "failing", "failed_over", "reduced", "spilling", "normal")
"""The worst first."""

BAD_STATES = ("down", "unsteady", "failing")
"""The states of a server that fails the users who get it."""

STATES = (*BAD_STATES, "forced_down", "drained", "up", "unknown", "not_monitored")
"""A server is shown in the first of these states that one of its addresses has."""


class LocationResult(NamedTuple):
    """What one location reports on one check of a server."""

    location: str
    is_down: bool
    failed_share: float | None = None
    fails_often: bool = False
    since: float | None = None


class GridMaker:
    """Makes grids for one state. `rates` has the queries by access domain, and `results_of` the current results on an
    address. The time for a grid does not grow with the number of failing servers."""

    def __init__(
        self, state: EngineState, rates: Mapping[str, float], results_of: Callable[[str], Sequence[LocationResult]]
    ) -> None:
        self._state = state
        self._config = state.compiled.config
        self._rates = rates
        self._busiest = nlargest(MAX_BUSY_DOMAINS, rates, key=rates.__getitem__)
        self._results_of = cache(results_of)
        self._stand_ins = stand_ins(self._config)
        self._working_names = cache(Faults.at(self._config, state.current).working_names)

    def grid(self, problem: ListedProblem, is_cause: Callable[[str], bool]) -> Grid | None:
        """The grid of a problem; None if no name uses its servers. `is_cause` says whether an address belongs to the
        problem, which itself lists only the first few."""
        listed = [name for name in problem.addresses if name in self._config.addresses]
        key = self._leading_domain(problem, listed, is_cause)
        if key is None:
            return None
        config = self._config
        name = config.access_domains[key].name
        choices = self._state.compiled.choices
        keys = dict.fromkeys([key, *filter(choices.get, (f"{name}/{type_}" for type_ in ACCESS_DOMAIN_TYPES))])
        members = dict.fromkeys(member for of_type in keys for member in _members(of_type, config))
        causes = list(filter(is_cause, members))
        answers = self._answers(keys, [*causes[:MAX_SERVERS], *listed])
        all_choices = (choice for by_type in answers.values() for choice in by_type.values())
        worst_first = sorted(all_choices, key=lambda choice: EFFECTS.index(_effect(choice)))
        answered = dict.fromkeys(address for choice in worst_first for address in _answered(choice))
        failed = config.servers.grouped([*causes, *listed])
        replacements = [server for server in config.servers.grouped(answered) if server not in failed]
        own_count = MAX_SERVERS - min(len(replacements), MAX_REPLACEMENTS)
        servers = [*islice(failed, own_count), *replacements][:MAX_SERVERS]
        of_name = config.servers.grouped([*causes, *answered, *members])
        columns = [of_name.get(server) or failed[server] for server in servers]
        rows = [self._row(line, by_type, columns, members) for line, by_type in answers.items()]
        if any(self._is_out(member) for member in members if not is_cause(member)):
            rows = self._with_other_causes(rows, keys, causes)
        regions = None
        if has_many_regions(answers):
            regions = _worst_regions(rows)
            rows = _merged(rows)
        else:
            rows = _distinct(rows)
        shown = sorted(rows, key=lambda row: EFFECTS.index(row.effect))[:MAX_LINES]
        on_servers = {address for server in servers for address in (*server.types, *failed.get(server, ()))}
        hidden_causes = max(problem.address_count - sum(map(is_cause, on_servers)), 0)
        failures = ((cause, self._state.current.addresses[cause].reason) for cause in causes)
        return Grid(
            access_domain=key,
            typed_name=failing_name(name, failures, config),
            servers=tuple(column[0] for column in columns),
            rows=tuple(row for row in rows if row in shown),
            more_servers=hidden_causes + sum(not is_cause(address) for address in answered.keys() - on_servers),
            more_lines=len(rows) - len(shown),
            titles=tuple(server.name for server in servers),
            regions=regions,
        )

    def _answers(self, keys: Collection[str], addresses: Sequence[str]) -> dict[str, dict[str, Choice]]:
        """The choices of the access domains of one name, by line and record type."""
        lines = self._lines(keys, addresses)
        answers: dict[str, dict[str, Choice]] = {line: {} for line in lines}
        for key in keys:
            for line, choice in _choices_of(lines, self._state.compiled.choices[key]):
                answers[line][self._config.access_domains[key].type] = choice
        return {line: by_type for line, by_type in answers.items() if by_type}

    def _is_out(self, name: str) -> bool:
        status = self._state.current.addresses[name]
        return not (status.available or status.is_standby) or bool(status.down_lines)

    def _with_other_causes(self, rows: Sequence[GridRow], keys: Iterable[str], causes: Sequence[str]) -> list[GridRow]:
        """Marks the rows whose users have lost a server, and would get the same answers if the `causes` were up."""
        compiled = self._state.compiled
        finder = EffectFinder(compiled, self._state.current, causes)
        unchanged = {row.line for row in rows if row.effect in ("failed_over", "reduced")}
        for key in keys:
            usual_choices = finder.usual_without_spill(self._config.access_domains[key])
            usual = dict(_choices_of(unchanged, usual_choices))
            current = _choices_of(unchanged, compiled.choices[key])
            unchanged -= {line for line, choice in current if choice.answers != usual[line].answers}
        return [replace(row, has_other_cause=row.line in unchanged) for row in rows]

    def _leading_domain(
        self, problem: ListedProblem, listed: Sequence[str], is_cause: Callable[[str], bool]
    ) -> str | None:
        """The checked or the busiest of the access domains on which the problem has its worst effect."""
        config = self._config
        choices = self._state.compiled.choices
        pools = (pool for name in listed for pool in config.pools_of_address.get(name, ()))
        users = (key for pool in pools for key in config.domains_of_pool.get(pool, ()) if choices.get(key))
        busy_users = (key for key in self._busiest if choices.get(key) and any(map(is_cause, _members(key, config))))
        examples = [key for key in problem.examples if choices.get(key)]

        def rank(key: str) -> tuple[int, float]:
            effects = (self._effect_of_causes(choice, is_cause) for choice in choices[key].values())
            return min(map(EFFECTS.index, effects)), -self._rates.get(key, 0.0)

        first = min([*examples, *busy_users, *islice(users, 1)], key=rank, default=None)
        if first is None:
            return None
        name, _, record_type = first.rpartition("/")
        checked = checked_names(name, config)
        keys = (key for key in (f"{other}/{record_type}" for other in checked) if choices.get(key))
        as_hard_hit = names_of(key for key in keys if rank(key)[0] == rank(first)[0])
        return f"{leading_name(name, checked, as_hard_hit)}/{record_type}"

    @staticmethod
    def _effect_of_causes(choice: Choice, is_cause: Callable[[str], bool]) -> str:
        effect = _effect(choice)
        is_failing = effect != "all_down" and any(map(is_cause, _answered(choice)))
        return "failing" if is_failing else effect

    def _lines(self, keys: Iterable[str], servers: Iterable[str]) -> list[str]:
        """The lines of the name, those for which a server is down, and the carriers that check the servers."""
        config = self._config
        lines = {line for key in keys for line in configured_lines(config.access_domains[key], config)}
        if has_many_regions(lines):
            origins = {origin_of(view) for key in keys for view in self._state.compiled.choices[key]}
            by_population = sorted(origins, key=lambda origin: (-population_within(origin.region), origin))
            return [combine(filter(None, origin)) for origin in by_population]
        for name in servers:
            lines.update(main_lines(self._state.current.addresses[name].down_lines))
            for result in self._results_of(name):
                of_location = widest_lines(lines_of_location(result.location, config))
                lines.update(line for line in of_location if category_of(line) is Category.ISP)
        return [*sorted(lines - {DEFAULT}, key=lambda line: (category_of(line), line)), DEFAULT]

    def _row(
        self, line: str, by_type: Mapping[str, Choice], columns: Sequence[Sequence[str]], members: Collection[str]
    ) -> GridRow:
        lines = chain(*lines_in(line))
        answered = {name: type_ for type_, choice in by_type.items() for name in _answered(choice)}
        shown = [name for column in columns for name in column]
        first_type = next(iter(by_type))
        states = {name: self._state_of(name, lines, answered.get(name, first_type)) for name in shown}
        cells = tuple(self._cell(column, lines, states, answered) for column in columns)
        effects = {type_: _effect(choice) for type_, choice in by_type.items()}
        for name, type_ in answered.items():
            if effects[type_] != "all_down" and states.get(name) in BAD_STATES:
                effects[type_] = "failing"
        effect = min(effects.values(), key=EFFECTS.index)
        worst_version = "IPv6" if effects.get("AAAA") == effect else "IPv4"
        version = worst_version if len(set(effects.values())) > 1 else ""
        locations = {result.location for name in shown for result in self._results_of(name)}
        lines_with_location = dict(locations_by_line(locations, self._config))
        is_checked = line == DEFAULT or not lines_with_location.keys().isdisjoint(lines)
        answer = tuple(record for choice in by_type.values() for record in choice.answers)[:MAX_SERVERS]
        servers = first_names(self._config.servers.titles(answered, among=members) or answer)
        return GridRow(line, effect, answer, is_checked, cells, str(servers or ""), servers, version)

    def _cell(
        self, addresses: Sequence[str], lines: Sequence[str], states: Mapping[str, str], answered: Collection[str]
    ) -> GridCell:
        """If users get the server in an IP version, its other addresses of that version do not concern them."""
        documents = self._config.addresses
        addresses = [name for name in addresses if documents[name].enabled] or addresses
        types = {name: documents[name].type for name in addresses}
        answered_types = {types[name] for name in addresses if name in answered}
        relevant = [name for name in addresses if name in answered or types[name] not in answered_types]
        state = min((states[name] for name in relevant), key=STATES.index)
        in_state = [name for name in relevant if states[name] == state]
        version, *others = {types[name] for name in in_state}
        is_one_version = not others and state != "up" and len(set(types.values())) > 1
        results = [result for name in in_state for result in self._results_for(name, lines)]
        since = max((result.since for result in results if result.is_down and result.since), default=None)
        is_answered = any(name in answered for name in addresses)
        working = self._working_names(self._config.servers.of(addresses[0])) if state in BAD_STATES else 0
        return GridCell(state, is_answered, _failed_share(results), since, version if is_one_version else "", working)

    def _results_for(self, name: str, lines: Sequence[str]) -> list[LocationResult]:
        """The results of the locations that represent the users on these lines."""
        results = self._results_of(name)
        reporting = frozenset(result.location for result in results)
        by_line = dict(locations_by_line(reporting, self._config))
        locations = deciding_locations(by_line, self._stand_ins, lines, reporting)
        return [result for result in results if result.location in locations]

    def _state_of(self, name: str, lines: Sequence[str], record_type: str) -> str:
        status = self._state.current.addresses[name].of_type(record_type).on(lines)
        if status.health is Health.EXCEPTIONAL:
            return "unsteady" if status.unsteady else "down"
        if status.is_standby:
            return "standby"
        if not status.available:
            override = self._config.overrides.get(name)
            return "drained" if override and override.state == "drain" else "forced_down"
        if status.health is Health.OK_NO_MONITOR:
            return "not_monitored"
        results = self._results_for(name, lines)
        if not results:
            return "unknown"
        failed = {result.location for result in results if result.is_down or result.fails_often}
        is_outvoted = 2 * len(failed) < len({result.location for result in results})
        if is_outvoted or spares_users(status.reason):
            return "up"
        return "unsteady" if any(result.fails_often for result in results) else "failing"


def _failed_share(results: Iterable[LocationResult]) -> float | None:
    """The mean of the locations, each with the check that fails most often there."""
    shares: dict[str, float] = {}
    for result in results:
        if result.failed_share is not None:
            shares[result.location] = max(result.failed_share, shares.get(result.location, 0.0))
    return fmean(shares.values()) if shares else None


def _members(key: str, config: Config) -> Collection[str]:
    """The names of the addresses of an access domain."""
    pools = (config.pools[reference.pool] for reference in config.access_domains[key].pools)
    return dict.fromkeys(reference.address for pool in pools for reference in pool.addresses)


def _choices_of(lines: Iterable[str], choices: Choices) -> Iterator[tuple[str, Choice]]:
    """The choice for each of the lines, unless the line table has no client on it."""
    deciding = frozenset(line for view in choices for line in view)
    for line in lines:
        view = view_of(chain(*lines_in(line)), deciding)
        narrower = (choice for other, choice in choices.items() if view and other[:1] == view[:1])
        if choice := choices.get(view) or next(narrower, None):
            yield line, choice


def _worst_regions(rows: Sequence[GridRow]) -> Reason | None:
    own_rows = [row for row in rows if not row.has_other_cause]
    worst = min((row.effect for row in own_rows), key=EFFECTS.index, default=None)
    worst_rows = [row for row in own_rows if row.effect == worst]
    return summarise_clients(_clients_of(worst_rows), _clients_of(rows))


def _merged(rows: Sequence[GridRow]) -> list[GridRow]:
    """One row for all regions that fare alike: the worst first, and then the most populous."""
    everyone = _clients_of(rows)
    groups: dict[Hashable, list[GridRow]] = {}
    for row in rows:
        content = row.effect, row.cells, row.answered, row.version, row.has_other_cause
        groups.setdefault(content, []).append(row)

    def rank(group: Sequence[GridRow]) -> tuple[int, int]:
        return EFFECTS.index(group[0].effect), -population_of_clients(_clients_of(group), everyone)

    merged = []
    for group in sorted(groups.values(), key=rank):
        regions = summarise_clients(_clients_of(group), everyone)
        located = [row for row in group if row.line != DEFAULT] or group
        merged.append(replace(located[0], regions=regions, is_checked=any(row.is_checked for row in located)))
    return merged


def _clients_of(rows: Iterable[GridRow]) -> list[tuple[str, ...]]:
    return [tuple(lines_in(row.line)) for row in rows]


def _distinct(rows: Sequence[GridRow]) -> list[GridRow]:
    """Leaves out the rows that repeat that of a wider line, as a province repeats its carrier."""
    if [row.line for row in rows] == [DEFAULT]:
        return [replace(rows[0], line=ANY)]
    contents = {
        row.line: (row.effect, row.cells, row.answered, row.has_other_cause) for row in rows if row.line != DEFAULT
    }

    def is_repeat(row: GridRow) -> bool:
        wider = next((line for line in ancestors(row.line) if line in contents), None)
        return wider is not None and contents[wider] == contents[row.line]

    return [row for row in rows if not is_repeat(row)]


def _effect(choice: Choice) -> str:
    return line_effect(choice.rule_name, choice.reason, spills=bool(choice.spill))


def _answered(choice: Choice) -> Collection[str]:
    return dict.fromkeys(address.name for pool in choice.pools for address in pool.addresses if address.name)
