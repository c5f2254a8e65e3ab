"""Determines which status changes cause alerts, who receives the alerts, and what the alerts say."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import IntEnum
from itertools import islice
from typing import Literal

from trunkline.documents.access_domain import SharedSettings
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event
from trunkline.documents.line_names import lines_in
from trunkline.health.availability import Availability
from trunkline.health.by_line import ByLine, main_lines
from trunkline.health.status import Health, Status
from trunkline.health.value import value_class
from trunkline.lines.catalogue import chain
from trunkline.reasons.catalogue import TEMPLATES
from trunkline.reasons.causes import spares_users
from trunkline.reasons.drills import is_due_to_drill
from trunkline.reasons.reason import Reason, names_in
from trunkline.results.problem_types import ProblemType

Subject = Literal["address", "pool"]

SubjectKey = tuple[Subject, str]
"""Kind and name of an address or a pool."""

MAX_LISTED_NAMES = 10
"""Maximum number of names in a list. The message says how many more there are."""


class _Rank(IntEnum):
    """How bad a status is."""

    WELL = 0
    DEGRADED = 1
    DOWN_ON_SOME_LINES = 2
    DOWN = 3


@value_class
class StatusRecord:
    """The status of an address or a pool since `at`, in seconds since the epoch. Comparisons ignore `at`."""

    health: Health
    available: bool
    enabled: bool
    reason: Reason
    held: bool = False
    """Whether the brake keeps this failing address in answers."""
    at: float = field(default=0.0, compare=False)
    planned: bool = False
    """Whether the status is due to maintenance, or silenced; see `in_maintenance`."""
    lines: ByLine[Status] = field(default=(), compare=False)
    """The status for each line, as in `Status`. Comparisons ignore this field too."""
    responding: Status | None = field(default=None, compare=False)
    by_outlook: tuple[Status | None, ...] = field(default=(), compare=False)
    """Both as in `Status`."""

    @property
    def status(self) -> Status:
        """The record as a status, without the fields that only the log has."""
        return Status(
            self.health, self.available, self.reason, self.lines, responding=self.responding, by_outlook=self.by_outlook
        )

    @property
    def down_lines(self) -> tuple[str, ...]:
        """The lines for which the address or pool is down, if it is up for other lines."""
        return self.status.down_lines

    @property
    def as_well(self) -> StatusRecord:
        """The record as if nothing had failed."""
        return replace(self, health=Health.OK, available=True, lines=())

    @property
    def because(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)


@dataclass(frozen=True, slots=True)
class StatusChange:
    """A change that can cause an alert, with the new status."""

    event: Event
    subject: SubjectKey
    status: StatusRecord
    before: StatusRecord | None = None
    is_stable: bool = False
    """Whether the subject was flapping, and has been stable since this change."""
    stays_down: bool = False
    """Whether the subject was flapping or unsteady, and has now passed no check for some time."""
    is_unchecked: bool = False
    """Whether the status has improved without a check that has seen it, such as by the removal of a monitor."""
    is_moved: bool = False
    """Whether an address passes its checks at another endpoint than the one that has failed."""
    follows_edit: bool = False
    """Whether the subject fails because an edit has given it a machine that was dead already."""

    @property
    def is_planned(self) -> bool:
        """Whether the change is part of maintenance. That includes a recovery at the end of maintenance."""
        if self.status.planned:
            return True
        return self.event not in BAD and self.before is not None and self.before.planned

    @property
    def is_drill(self) -> bool:
        """Whether the change is the beginning or the end of a failover drill."""
        failure = self.status if self.event in BAD else self.before
        return failure is not None and is_due_to_drill(failure.reason)


@dataclass(frozen=True, slots=True)
class Impact:
    """What a status change means for clients.

    without_server     how many names have no available pool after a failure, or had none before a recovery;
                       with `all_down: as_if_up`, a name counts if one of its lines has no available pool
    effect             what clients get instead
    loads              how many queries have moved, and which servers that now get them are above their capacity
    unconfirmed_lines  the lines for which a failure has ended without a successful check
    site_fault         what is still wrong with the site, although its checks pass again
    can_be_drained     whether the brake keeps users on the subject, although their names have a working server
    """

    without_server: int = 0
    effect: Reason | None = None
    loads: tuple[Reason, ...] = ()
    unconfirmed_lines: tuple[str, ...] = ()
    site_fault: Reason | None = None
    can_be_drained: bool = False


@dataclass(frozen=True, slots=True)
class Users:
    """The access domains that use an address or a pool."""

    settings: Mapping[SharedSettings, int]
    """The distinct settings of these access domains, each with the number of access domains that share it."""
    first: Sequence[str]
    """The keys of the enabled access domains in sorted order, at most MAX_LISTED_NAMES of them."""
    settings_by_team: Mapping[str | None, Collection[SharedSettings]]
    """The distinct settings again, by the team of the access domains; None is no team."""
    silenced: Mapping[SharedSettings, int] = frozendict()
    """The part of `settings` that is of silenced names."""


@dataclass(frozen=True, slots=True)
class Message:
    """A message as text. `alerts` has its alerts as JSON objects, for webhooks.

    At a paging service, it opens the alert with the key `opens`, and closes those with the keys in `closes`. If it
    `calls`, it first closes what is left under the key `opens`.
    """

    title: str
    body: str
    alerts: Sequence[Mapping[str, object]] = field(default=(), compare=False)
    opens: str = ""
    closes: tuple[str, ...] = ()
    calls: bool = False


@dataclass(frozen=True, slots=True)
class AlertReasons:
    """The title and the body of an alert as reasons, which can be translated."""

    title: Reason
    body: Reason


def alert_event(kind: Subject, before: StatusRecord | None, after: StatusRecord | None) -> Event | None:
    """The event of a status change that can cause an alert, or None. A status is None if it is unknown or deleted.

    Addresses are compared by health, even if an operator has set their status by hand. Pools are compared by
    availability. There is no event if the subject is or was disabled. What is still wrong when maintenance ends counts
    as a new failure.
    """
    if before is None or after is None or not (before.enabled and after.enabled):
        return None
    old_rank = _rank(kind, before)
    new_rank = _rank(kind, after)
    if before.planned and not after.planned and new_rank is not _Rank.WELL:
        old_rank = _Rank.WELL
    is_worse = new_rank > old_rank
    is_better = new_rank < old_rank
    if old_rank == new_rank == _Rank.DOWN_ON_SOME_LINES:
        is_worse = _is_newly_down(before, after)
        is_better = _is_newly_down(after, before)
        staleness_changed = _is_stale(before) != _is_stale(after)
        if _only_wider_lines_differ(before, after) and (not is_worse or staleness_changed):
            return None
    if is_worse:
        return Event.ADDR_ALERT if kind == "address" else Event.ADDR_POOL_UNAVAILABLE
    if is_better:
        return Event.ADDR_RESUME if kind == "address" else Event.ADDR_POOL_AVAILABLE
    return None


def _rank(kind: Subject, status: StatusRecord) -> _Rank:
    if status.lines:
        return _Rank.DOWN_ON_SOME_LINES
    is_disabled_pool = kind == "pool" and not status.enabled
    if status.health is Health.EXCEPTIONAL or is_disabled_pool:
        return _Rank.DOWN
    return _Rank.DEGRADED if is_degraded(kind, status) else _Rank.WELL


def _is_newly_down(before: StatusRecord, after: StatusRecord) -> bool:
    """Whether there is a line on which the subject was up `before` and is down `after`."""
    for code, _ in (*before.lines, *after.lines):
        client_lines = chain(*lines_in(code))
        was_down = before.status.on(client_lines).health is Health.EXCEPTIONAL
        is_down = after.status.on(client_lines).health is Health.EXCEPTIONAL
        if is_down and not was_down:
            return True
    return False


def _only_wider_lines_differ(before: StatusRecord, after: StatusRecord) -> bool:
    """Whether alerts would name the same lines before and after.

    A carrier's location also has a vote in its regions and on `default`. So the status of these wider lines can change
    just because the location falls silent or returns. That is neither a recovery nor a new failure.
    """
    return main_lines(before.down_lines) == main_lines(after.down_lines)


def _is_stale(status: StatusRecord) -> bool:
    return "stale_verdict" in status.reason.codes


def is_degraded(kind: Subject, status: StatusRecord) -> bool:
    """Whether an address is up although one of its monitors finds it down. A pool causes no alert by being degraded."""
    return kind == "address" and status.health is Health.OK_ALERT and not status.lines


def in_maintenance(kind: Subject, key: str, config: Config, availability: Availability) -> bool:
    """Whether an address or a pool is in maintenance.

    An address is in maintenance if it is silenced, or if it is drained without alerts. A pool is in maintenance if it
    is unavailable only because of such addresses, or if all its names are silenced.
    """
    if kind == "address":
        override = config.overrides.get(key)
        return config.silence_of(key) is not None or (
            override is not None and override.state == "drain" and not override.alert
        )
    if not (config.overrides or config.silences):
        return False
    if config.silenced_names and config.silence_of_all(config.domains_of_pool.get(key, ())):
        return True
    pool = config.pools[key]
    status = availability.pools[key]
    has_silenced_lines = status.is_split and any(config.silence_of(ref.address) for ref in pool.addresses)
    if status.available and not has_silenced_lines:
        return False
    counted = [ref.address for ref in pool.addresses if config.addresses[ref.address].enabled]
    muted = {name for name in counted if in_maintenance("address", name, config, availability)}
    up = [name for name in counted if name in muted or availability.addresses[name].available]
    return bool(muted) and pool.judgement.met(len(up), len(counted))


def alert_message(change: StatusChange, config: Config, impact: Impact, flapping: int | None = None) -> AlertReasons:
    """The text of an alert. The most important sentences come first, because some channels truncate long messages.

    If the subject is flapping, `flapping` is the number of seconds for which no further alert is sent.
    """
    kind, key = change.subject
    title = _flapping_title(change) if flapping else _title(change, impact)
    sentences = [impact.effect] if impact.effect else []
    sentences += impact.loads
    if impact.site_fault:
        sentences.append(Reason("fault_remains", cause=impact.site_fault))
    if impact.unconfirmed_lines:
        sentences.append(Reason("unconfirmed_recovery", lines=impact.unconfirmed_lines))
    if impact.without_server and change.event in BAD:
        title = Reason("without_server", title=title, count=impact.without_server)
    elif impact.without_server and not change.is_unchecked:
        sentences.append(Reason("with_server_again", count=impact.without_server))
    if flapping:
        sentences.append(Reason("flapping_pause", seconds=flapping))
    if change.is_stable and change.event not in BAD:
        title = Reason("and_stable", title=title)
    elif change.is_stable:
        sentences.append(Reason("stable_again"))
    elif change.stays_down:
        has_fallen_silent = change.before and change.before.responding and not change.status.responding
        sentences.append(Reason("has_fallen_silent" if has_fallen_silent else "stays_down"))
    sentences += map(config.servers.retitled, status_sentences(change))
    if impact.can_be_drained:
        sentences.append(Reason("drain_passes_brake", address=key))
    sentences += _about_servers(kind, key, config)
    return AlertReasons(title, Reason("message", sentences=tuple(sentences)))


def _flapping_title(change: StatusChange) -> Reason:
    """The title for a flapping subject, with the lines for which it has just gone down, unless all are affected."""
    _, name = change.subject
    down = change.status.down_lines
    newly_down = [line for line in down if change.before and line not in change.before.down_lines]
    named_lines = newly_down or down
    return Reason("flapping", name=name, lines=main_lines(named_lines) if named_lines else None)


def _title(change: StatusChange, impact: Impact) -> Reason:
    kind, key = change.subject
    if impact.unconfirmed_lines:
        return Reason("used_unchecked", lines=impact.unconfirmed_lines, **{kind: key})
    if lines := change.status.down_lines:
        code = "fails_for" if change.event in BAD else "still_fails_for"
        return Reason(code, lines=main_lines(lines), **{kind: key})
    if is_degraded(kind, change.status) and change.event in BAD:
        return Reason("address_degraded", address=key)
    if impact.site_fault:
        return Reason("passes_with_fault", **{kind: key})
    if change.is_moved and change.event not in BAD:
        return Reason("alert_moved", address=key)
    if change.is_unchecked and change.event not in BAD:
        return Reason("up_unchecked", **{kind: key})
    return Reason(_TITLES[change.event], **{kind: key})


def status_sentences(change: StatusChange) -> Iterator[Reason]:
    """The sentences of an alert about the present status."""
    kind, _ = change.subject
    status = change.status
    if status.lines:
        yield Reason("it_is", cause=status.reason)
    elif is_degraded(kind, status) and status.available and not spares_users(status.reason):
        yield from (Reason("degraded_answered"), status.reason)
    elif status.available and status.status.fails_somewhere and change.event not in BAD:
        yield Reason("mostly_available", cause=status.reason)
    elif status.available:
        yield Reason("still_available" if change.event in BAD else "is_available", cause=status.reason)
    else:
        cause = Reason("held_failing", cause=status.reason) if status.held else status.reason
        yield Reason("it_is" if status.held else "is_down", cause=cause)


def _about_servers(kind: Subject, key: str, config: Config) -> Iterator[Reason]:
    """The sentence with the IP address of a server, or with the members of a pool."""
    if kind == "address" and key in config.addresses:
        yield Reason("server_is", name=config.servers.of(key).name, endpoint=(config.addresses[key].endpoint,))
    elif kind == "pool" and key in config.pools:
        members = [ref.address for ref in config.pools[key].addresses]
        yield config.servers.retitled(_listed("addresses_held", "holds_no_address", members))


def node_message(event: Event, node: str, problem_type: ProblemType, problem: Reason) -> AlertReasons:
    """The alert about a problem of the node itself, or about the end of that problem."""
    if problem.code in _DELEGATION_TITLES:
        return _delegation_message(event, problem)
    if problem.code == "spilling":
        return _spill_message(event, problem)
    if problem.code == "closed_by_expiry":
        return AlertReasons(Reason("notice_came_true"), problem)
    if problem.code in UNREPAIRED:
        title = _fault_title(node, problem_type, dict(problem.parameters)["cause"])
        return AlertReasons(Reason("fault_closed", title=title), problem)
    title = _fault_title(node, problem_type, problem)
    if event is Event.NODE_RECOVERED:
        return AlertReasons(Reason("fault_resolved", title=title), Reason("over", cause=problem.without_remedy()))
    return AlertReasons(title, problem)


def _fault_title(node: str, problem_type: ProblemType, problem: Reason) -> Reason:
    """Names the fault, and the node that has it unless all nodes do. A single `node` has no name."""
    code = problem_type.title or f"fault_{problem_type.code}"
    if code not in TEMPLATES:
        return Reason("node_problem", node=node) if node else Reason("single_node_problem")
    wanted = names_in(TEMPLATES[code])
    fault = Reason(code, **{name: value for name, value in problem.parameters if name in wanted})
    return fault if problem_type.shared or not node else Reason("on_node", title=fault, node=node)


def _spill_message(event: Event, problem: Reason) -> AlertReasons:
    """The alert about the start or the end of a spill-over. It names no node, because all nodes answer alike."""
    if event is Event.NODE_RECOVERED:
        return AlertReasons(Reason("spill_end_title"), Reason("spill_end"))
    return AlertReasons(Reason("spill_title"), problem)


def _delegation_message(event: Event, problem: Reason) -> AlertReasons:
    """The alert about a problem of a zone's delegation, or about its end. It names the zone in place of the node."""
    parameters = dict(problem.parameters)
    zone = parameters["zone"]
    problem_title, recovery_title = _DELEGATION_TITLES[problem.code]
    if "ended" in parameters:
        return AlertReasons(Reason("delegation_unwatched", zone=zone), problem)
    if event is Event.NODE_RECOVERED:
        return AlertReasons(Reason(recovery_title, zone=zone), Reason("over", cause=problem))
    body = problem if problem.code == "delegation_unchecked" else parameters["cause"]  # without repeating the title
    return AlertReasons(Reason(problem_title, zone=zone), body)


UNREPAIRED = ("closed_unrepaired", "closed_by_expiry")
"""The reason codes of a problem that has ended without a repair."""

_DELEGATION_TITLES = {
    "delegation_broken": ("delegation_broken_title", "delegation_broken_over"),
    "delegation_faulty": ("delegation_faulty_title", "delegation_faulty_over"),
    "delegation_unchecked": ("delegation_unchecked_title", "delegation_unchecked_over"),
}
"""The titles for the beginning and the end of these problems, by the codes of their reasons."""


_TITLES = {
    Event.ADDR_ALERT: "address_fails",
    Event.ADDR_RESUME: "address_passes",
    Event.ADDR_POOL_UNAVAILABLE: "pool_lost",
    Event.ADDR_POOL_AVAILABLE: "pool_back",
}


def pools_of(subject: SubjectKey, config: Config) -> tuple[str, ...]:
    """For an address, the pools that contain it. For a pool, only that pool."""
    kind, key = subject
    return tuple(config.pools_of_address.get(key, ())) if kind == "address" else (key,)


def users_of(pools: Iterable[str], config: Config) -> Users:
    """The access domains that use these pools, ordered by key."""
    domains = config.access_domains
    keys = sorted({key for pool in pools for key in config.domains_of_pool.get(pool, ())})
    enabled = (key for key in keys if domains[key].enabled)
    settings = Counter(domains[key].settings for key in keys)
    of_silenced = (domains[key] for key in keys if domains[key].name in config.silenced_names)
    silenced = Counter(domain.settings for domain in of_silenced) if config.silenced_names else {}
    return Users(settings, [*islice(enabled, MAX_LISTED_NAMES)], _settings_by_team(keys, settings, config), silenced)


def _settings_by_team(
    keys: Sequence[str], all_settings: Collection[SharedSettings], config: Config
) -> Mapping[str | None, Collection[SharedSettings]]:
    if not config.teams:
        return {None: all_settings} if keys else {}
    by_team: dict[str | None, set[SharedSettings]] = {}
    for key in keys:
        domain = config.access_domains[key]
        by_team.setdefault(config.team_of(domain), set()).add(domain.settings)
    return by_team


def _listed(code: str, code_if_empty: str, names: Sequence[str]) -> Reason:
    """A sentence with the first names, and how many more there are."""
    if not names:
        return Reason(code_if_empty)
    return Reason(code, names=tuple(names[:MAX_LISTED_NAMES]), more=len(names[MAX_LISTED_NAMES:]) or None)
