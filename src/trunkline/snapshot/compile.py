"""Compiles documents, health and the resolutions of flattened hosts into a snapshot for the engine. The same input
always gives the same snapshot.

A snapshot has the records of the zones, and all answers of each access domain (a name whose answers depend on health
and on the client's lines). The line table sorts all IP addresses into classes with the same lines. A view has only
those lines of a class that an access domain uses. A plan has the answer for each class.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache, partial
from typing import NamedTuple

import dns.rdatatype

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.capacity import spill_addresses, spills_over
from trunkline.documents.config import Config, Key
from trunkline.documents.containers.copy_on_write import with_changes
from trunkline.documents.containers.large_sort import sorted_in_steps
from trunkline.documents.field_problem import internal_error
from trunkline.documents.host import Host
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.serial import copied_revisions, have_same_zones
from trunkline.documents.zones.zone import Zone
from trunkline.health.availability import Availability
from trunkline.health.demand import NO_DEMAND, Demand
from trunkline.health.resolution import NOTHING_RESOLVED, Resolutions
from trunkline.lines.clients import clients_on
from trunkline.lines.coverage import Coverage, coverage
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason
from trunkline.snapshot.answers import answer_of
from trunkline.snapshot.compiled_zones import CompiledZone, compile_zones
from trunkline.snapshot.counted_clients import CountedClients
from trunkline.snapshot.flattened import changed_aliases, flattened_answers, keys_with_hosts
from trunkline.snapshot.repeated_work import Basis, LastCompiled
from trunkline.snapshot.server_options import NO_IDENTITY, ServerIdentity, limits_of, request_kinds, server_options_of
from trunkline.snapshot.snapshot import Answer, Plan, Snapshot, Steered, SteeredKey
from trunkline.snapshot.spill import SpillOver, SpillState
from trunkline.snapshot.views import Grouping, View, Views, values_for, view_of, views_by_objects
from trunkline.steering.brake import HeldAnswers, answer_count, examples_of, still_held
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.choice import Choice, Draw, distinct_choices
from trunkline.steering.choose import choose_for_each, configured_lines, split_lines
from trunkline.steering.client_groups import LineUse, LocationLines, depends_on_locations, location_lines
from trunkline.steering.flatten import Hosts, alias_choice, flattened_addresses, lines_of_ips
from trunkline.steering.sticky import is_sticky

MAX_TRANSIENT_VIEWS = 256

MAX_CACHED_GROUPINGS = 4096

Choices = Mapping[View, Choice]
"""The choices of an access domain, by view of the client's lines."""


@dataclass(frozen=True)
class Compiled:
    """A snapshot with its documents, and the choices with their reasons.

    `choices` has the choices of each enabled access domain, by key. They are empty if the access domain has no enabled
    address; the zone's own records then answer.

    `failures` has the zones and access domains in which an internal error occurred. They keep their former answers.
    """

    config: Config
    snapshot: Snapshot
    choices: Mapping[str, Choices] = frozendict()
    count: int = 0
    """The number of answers of all access domains together, as the brake counts them."""
    copied: Mapping[str, int] = frozendict()
    """See `copied_revisions`."""
    failures: Mapping[Key, Reason] = frozendict()
    resolutions: Resolutions = NOTHING_RESOLVED
    """The IP addresses that the snapshot has in place of the host names in `choices`."""
    spill: SpillState = field(default_factory=SpillState)
    spill_keys: frozenset[str] = frozenset()
    """The access domains whose shares changed in the last `recompile`, even if they were not among its `keys`."""
    held: HeldAnswers = field(default_factory=dict)
    """The part of `choices` in which the brake keeps the answers of some or all clients."""

    @property
    def demand(self) -> Demand:
        """The demand from which spill-over computed the shares."""
        return self.spill.demand

    @cached_property
    def spill_addresses(self) -> frozenset[str]:
        """The addresses whose capacity spill-over uses. Slow with many names, so read it in a thread."""
        return spill_addresses(self.config)

    @cached_property
    def last_change(self) -> LastCompiled[_Steering]:
        """What was last compiled for a change of these documents. It is freed with these answers."""
        return LastCompiled()


class _Steering(NamedTuple):
    """The result of compiling some access domains. Several compilations may share it, so nothing may change it."""

    choices: Mapping[str, Choices]
    steered: Mapping[SteeredKey, Steered]
    """The snapshot entries that differ from the former ones."""
    removed: Collection[str]
    """The keys of the access domains that are deleted or disabled."""
    failures: Mapping[Key, Reason]


class Served(NamedTuple):
    """The choices of access domains with the same settings, and their answers as the engine needs them."""

    choices: Choices
    plan: Plan
    answers: tuple[Answer, ...]


@dataclass
class Compiler:
    """Compiles for one line table and one node. Views, plans and zones are cached."""

    table: LineTable
    identity: ServerIdentity = NO_IDENTITY
    _views: dict[frozenset[str], Views] = field(default_factory=dict, repr=False)
    _zones: dict[str, CompiledZone] = field(default_factory=dict, repr=False)

    def compile(
        self, config: Config, availability: Availability, demand: Demand = NO_DEMAND, held: HeldAnswers | None = None
    ) -> Compiled:
        """Compiles everything."""
        nothing = Compiled(Config(), Snapshot(self.table.client_classes))
        return self.recompile(nothing, config, availability, config.access_domains, demand, held)

    def recompile(
        self,
        before: Compiled,
        config: Config,
        availability: Availability,
        keys: Collection[str],
        demand: Demand | None = None,
        held: HeldAnswers | None = None,
    ) -> Compiled:
        """Compiles these access domains, and keeps the others.

        `keys` must contain every access domain that was changed or removed since `before`, or whose pools or addresses
        changed. If `before` was compiled for another line table, `keys` must contain all access domains. This
        method itself finds changed resolutions, changed ALIAS records, and the access domains whose shares change, so
        `keys` need not cover them.

        If `demand` is None, `before.demand` stays in use. The choices in `held` are kept where `still_held` allows it.
        """
        resolutions = availability.resolutions
        keys = _joined(keys, self._changed_by_flattening(before, config, resolutions))
        keys = _joined(keys, _regrouped_domains(before.config, config))
        held = held or {}
        keys = _joined(keys, {*held, *before.held})
        choose = partial(self._choose, before, config, availability)
        demand = before.demand if demand is None else demand
        spill = SpillOver(config, availability, self.clients).update(before.spill, before.choices, demand, keys, choose)
        keys = _joined(keys, spill.keys)
        choices, steered, removed, failures = self._steer_once(before, config, availability, keys, spill.choices, held)
        failures = dict(failures)
        offsets = resolutions.serial_offsets
        same_zones = have_same_zones(before.config, config) and offsets == before.resolutions.serial_offsets
        copied_before = before.copied if config.is_derived_from(before.config) else {}
        copied = before.copied if same_zones else copied_revisions(config, keys, copied_before)
        zones = before.snapshot.zones
        if not same_zones:
            compiled_zones = compile_zones(self._zones, config, copied, offsets, failures)
            self._zones = compiled_zones
            zones = {zone.records.origin: zone.records for zone in compiled_zones.values()}
        for (kind, key), reason in before.failures.items():
            is_recompiled = (not same_zones) if kind == Zone.kind else (key in keys)
            if not is_recompiled:
                failures[kind, key] = reason
        requests = before.snapshot.server_options.requests if same_zones else request_kinds(config.zones)
        aliases = self._steer_aliases(config, availability, choices, removed)
        steered = {**steered, **aliases} if aliases else steered
        removed_names = {
            name for name in map(steered_key, removed) if name in before.snapshot.steered and name not in aliases
        }
        negative_ttls = _changed_negative_ttls(before.snapshot.negative_ttls, config, choices, removed)
        lifted = {name for name, ttl in negative_ttls.items() if not ttl}
        limited = {name: ttl for name, ttl in negative_ttls.items() if ttl}
        snapshot = Snapshot(
            self.table.client_classes,
            zones,
            with_changes(before.snapshot.steered, steered, removed_names),
            server_options_of(config, self.identity, requests),
            limits_of(config.settings.rate_limit),
            with_changes(before.snapshot.negative_ttls, limited, lifted),
            before.snapshot.steps_with((*steered, *removed_names, *negative_ttls)),
        )
        recounted = [*choices] if config is not before.config else _with_other_views(choices, before.choices)
        count = before.count + _count_answers(recounted, choices, config)
        count -= _count_answers((*recounted, *removed), before.choices, before.config)
        all_choices = with_changes(before.choices, choices, removed)
        held = {key: choices[key] for key in held if any(choice.hold for choice in choices.get(key, {}).values())}
        return Compiled(
            config, snapshot, all_choices, count, copied, failures, resolutions, spill.state, spill.keys, held
        )

    def _changed_by_flattening(self, before: Compiled, config: Config, resolutions: Resolutions) -> set[str]:
        """The keys of the access domains and ALIAS records whose hosts have changed, or resolve differently."""
        keys = changed_aliases(before.config, config)
        if before.snapshot.client_classes is not self.table.client_classes:
            keys.update(config.aliases)
        return keys | keys_with_hosts(resolutions.changed_since(before.resolutions), config)

    def _steer_aliases(
        self, config: Config, availability: Availability, choices: Mapping[str, Choices], removed: Iterable[str]
    ) -> dict[SteeredKey, Steered]:
        """The snapshot entries of the ALIAS records that no access domain replaces.

        An access domain with the same key answers in place of an ALIAS record. So a record gets an entry only if its
        key is in `removed`, or has empty choices in `choices`.
        """
        if not config.aliases:
            return {}
        without_answer = [*removed, *(key for key in choices if not choices[key])]
        aliases = {steered_key(key): config.aliases[key] for key in without_answer if key in config.aliases}
        entries = {}
        served_by_host: dict[Host, Served] = {}
        for name, alias in aliases.items():
            if alias.host not in served_by_host:
                choices_for_all: Choices = {(): alias_choice(alias)}
                hosts = {"": alias.host}
                grouping = self._grouping(LineUse())
                served_by_host[alias.host] = self._flattened(
                    choices_for_all, frozenset(), hosts, grouping, availability
                )
            served = served_by_host[alias.host]
            entries[name] = Steered(*name, alias.ttl, served.plan, served.answers)
        return entries

    def _steer_once(
        self,
        before: Compiled,
        config: Config,
        availability: Availability,
        keys: Collection[str],
        chosen: Mapping[AnswerKey, Choices],
        held: HeldAnswers,
    ) -> _Steering:
        """Like `_steer`, but reuses what a preview has compiled for the same change of documents."""
        steer = partial(self._steer, before, config, availability, keys, chosen, held)
        if config is before.config or chosen or held:
            return steer()
        steering = before.last_change.of(Basis(self, config, availability, frozenset(keys)), steer)
        if steering.failures:
            before.last_change.forget()
        return steering

    def _steer(
        self,
        before: Compiled,
        config: Config,
        availability: Availability,
        keys: Collection[str],
        chosen: Mapping[AnswerKey, Choices],
        held: HeldAnswers,
    ) -> _Steering:
        """Compiles these access domains. `chosen` has the choices that spill-over has already made.

        Answers are determined once for all access domains with the same settings. Access domains with internal
        errors keep their former answers.
        """
        has_new_table = before.snapshot.client_classes is not self.table.client_classes
        choices: dict[str, Choices] = {}
        steered: dict[SteeredKey, Steered] = {}
        removed: list[str] = []
        failures: dict[Key, Reason] = {}
        served_by_settings: dict[AnswerKey, Served] = {}
        served_by_hold: dict[tuple[AnswerKey, int], Served] = {}
        locations = location_lines(config)
        for key in sorted_in_steps(keys):  # in the order of the documents in memory, which is much faster for very many
            domain = config.access_domains.get(key)
            if domain is None or not domain.enabled:
                removed.append(key)
                continue
            name = steered_key(key)
            former_entry = before.snapshot.steered.get(name)
            try:
                settings = answer_key(domain, config)
                served = served_by_settings.get(settings)
                if served is None:
                    served = self._serve(before, config, availability, domain, chosen.get(settings), locations)
                    served_by_settings[settings] = served
                if held and key in held:
                    hold = settings, id(held[key])
                    if hold not in served_by_hold:
                        served_by_hold[hold] = self._serve(
                            before, config, availability, domain, served.choices, locations, held[key]
                        )
                    served = served_by_hold[hold]
            except Exception as error:
                failures[domain.kind, key] = internal_error(error)
                if former_entry and not has_new_table:
                    continue
                # No former answer can be kept, so answer SERVFAIL: resolvers then query another server.
                served = _same_for_all(self.views(frozenset()), self._grouping(LineUse()), Draw.FAIL)
            choices[key] = served.choices
            entry = Steered(*name, domain.ttl, served.plan, served.answers)
            if has_new_table or entry != former_entry:
                steered[name] = entry
        return _Steering(choices, steered, removed, failures)

    def with_table(self, table: LineTable) -> Compiler:
        """A compiler for another line table. Its views are prepared for the lines that are configured at present."""
        all_lines = frozenset().union(*self._views)
        return replace(self, table=table, _views={all_lines: Views.of(table, all_lines)})

    def with_other_lines(self, table: LineTable) -> Compiler:
        """A compiler for a line table with other custom lines."""
        return replace(self, table=table, _views={})

    def views(self, configured: frozenset[str]) -> Views:
        """The views of the table for these configured lines; cached."""
        if configured not in self._views:
            known_views = self._views.copy()  # a preview may add to it in another thread
            larger_views = next((views for lines, views in known_views.items() if lines > configured), None)
            self._views[configured] = (
                larger_views.under(configured) if larger_views else Views.of(self.table, configured)
            )
        return self._views[configured]

    @cached_property
    def transient_views(self) -> Callable[[frozenset[str]], Views]:
        """The views for lines that matter only because of health. Such lines come and go, so the cache is small."""
        return lru_cache(MAX_TRANSIENT_VIEWS)(partial(Views.of, self.table))

    @cached_property
    def _grouping(self) -> Callable[[LineUse], Grouping]:
        return lru_cache(MAX_CACHED_GROUPINGS)(lambda use: self.views(use.lines).grouping(use))

    @cached_property
    def clients(self) -> CountedClients:
        """Finds the clients whose queries are counted under a line."""
        return CountedClients(self.table)

    @cached_property
    def representatives(self) -> Mapping[str, str]:
        """For each line that is the best match of some client: the address of such a client."""
        return self.table.representatives()

    def clients_on(self, lines: Iterable[str]) -> dict[str, str]:
        """The address of a typical client for each of these lines that has any."""
        return clients_on(lines, self.table, self.representatives.values())

    @cached_property
    def coverage(self) -> Coverage:
        """How much address space each line covers."""
        return coverage(self.table)

    def _deciding_views(
        self, config: Config, availability: Availability, domain: AccessDomain
    ) -> tuple[frozenset[str], Views]:
        """The lines that make a difference to an access domain now, and their views."""
        configured = configured_lines(domain, config)
        split = split_lines(domain, config, availability)
        if split <= configured:
            return configured, self.views(configured)
        return configured | split, self.transient_views(configured | split)

    def _choose(
        self,
        before: Compiled,
        config: Config,
        availability: Availability,
        domain: AccessDomain,
        views: Views | None = None,
    ) -> Choices:
        """The choices of an enabled access domain, without spill-over."""
        if views is None:
            _, views = self._deciding_views(config, availability, domain)
        earlier = before.choices.get(domain.key) if before.config is config else None
        return choose_for_each(domain, views.distinct, config, availability, earlier)

    def _serve(
        self,
        before: Compiled,
        config: Config,
        availability: Availability,
        domain: AccessDomain,
        chosen: Choices | None,
        locations: LocationLines,
        held: Choices | None = None,
    ) -> Served:
        """The answers of an enabled access domain. `chosen` has its choices if spill-over has already made them.

        If the access domain has no enabled address, clients get the zone's own records of that type, or NODATA if there
        are none.
        """
        lines, views = self._deciding_views(config, availability, domain)
        grouping = self._grouping(LineUse.of(domain, config, locations))
        choices = chosen or self._choose(before, config, availability, domain, views)
        if not choices:
            return _same_for_all(views, grouping, Draw.ALL)
        if held and (with_held := self._with_held(choices, lines, held, domain, config, availability)):
            choices = with_held
            lines = lines.union(*held)
            views = self.transient_views(lines)
        if config.flattened and (hosts := dict(flattened_addresses(domain, config))):
            served = self._flattened(choices, lines, hosts, grouping, availability)
        else:
            served = _served(views, grouping, choices, domain)
        return _by_network(served) if is_sticky(domain, config) or spills_over(domain, config) else served

    def _with_held(
        self,
        choices: Choices,
        lines: frozenset[str],
        held: Choices,
        domain: AccessDomain,
        config: Config,
        availability: Availability,
    ) -> Choices | None:
        """The choices for `lines`, with the held ones in their place; None if none is held any longer."""
        views = self.transient_views(lines.union(*held)).distinct
        result = {view: choices[view_of(view, lines)] for view in views}
        former = values_for(views, held)
        examples = examples_of(views, domain, config, held.values(), availability)
        for first, alike in views_by_objects(views, examples, former, result.values()).items():
            free = result[views[first]]
            if kept := still_held(former[first] or free, free, domain, views[first], config, availability):
                result |= dict.fromkeys(alike, kept)
        return result if any(choice.hold for choice in result.values()) else None

    def _flattened(
        self, choices: Choices, lines: frozenset[str], hosts: Hosts, grouping: Grouping, availability: Availability
    ) -> Served:
        """The answers for choices that depend on `lines`. The IP addresses of the hosts may depend on further lines."""
        views = self.transient_views(lines | lines_of_ips(hosts, availability))
        answer_of_view, answers = flattened_answers(
            views, lambda view: choices[view_of(view, lines)], hosts, availability
        )
        return Served(choices, views.plan(answer_of_view, grouping), answers)


_TYPES: Mapping[str, int] = {name: int(dns.rdatatype.from_text(name)) for name in ANSWERS_WITH}


@lru_cache(maxsize=16_384)
def steered_key(key: str) -> SteeredKey:
    """Name and type of an access domain, as the engine stores them."""
    name, _, type_ = key.rpartition("/")
    return text_to_wire(name), _TYPES[type_]


def _changed_negative_ttls(
    former: Mapping[SteeredKey, int], config: Config, choices: Mapping[str, Choices], removed: Iterable[str]
) -> dict[SteeredKey, int]:
    """The new `Snapshot.negative_ttls` of the access domains that were compiled or removed; 0 ends one."""
    unanswered = [*removed, *(key for key, own in choices.items() if not own)]
    ttls = dict.fromkeys(map(steered_key, choices if former else ()), 0)
    for key in unanswered:
        domain = config.access_domains.get(key)
        ttls[steered_key(key)] = domain.ttl if domain else 0
    return {name: ttl for name, ttl in ttls.items() if ttl != former.get(name, 0)}


def _with_other_views(choices: Mapping[str, Choices], former: Mapping[str, Choices]) -> list[str]:
    return [key for key, own in choices.items() if tuple(own) != tuple(former.get(key, ()))]


def _count_answers(keys: Iterable[str], choices: Mapping[str, Choices], config: Config) -> int:
    total = 0
    counts: dict[int, int] = {}  # by the id() of choices, which access domains with the same settings share
    for key in keys:
        if own := choices.get(key):
            if id(own) not in counts:
                counts[id(own)] = answer_count(config.access_domains[key], config, own)
            total += counts[id(own)]
    return total


def _joined(keys: Collection[str], further_keys: Collection[str]) -> Collection[str]:
    return {*keys, *further_keys} if further_keys else keys


def _regrouped_domains(before: Config, after: Config) -> list[str]:
    """The access domains whose clients may be grouped differently after the change. That happens if other locations now
    decide for the clients, or if spill-over was switched on or off in the settings."""
    if before is after:
        return []
    if before.settings.spill_over != after.settings.spill_over:
        return [*after.access_domains]
    locations = location_lines(after)
    by_line_switched = bool(locations) and before.settings.by_line != after.settings.by_line
    if locations == location_lines(before) and not by_line_switched:
        return []
    return [
        key
        for config in (before, after)
        for key, domain in config.access_domains.items()
        if depends_on_locations(domain, config)
    ]


def _same_for_all(views: Views, grouping: Grouping, draw: Draw) -> Served:
    """The answer of an access domain without any choice: the zone's own records, or SERVFAIL."""
    return Served({}, views.plan([0] * len(views.distinct), grouping), (Answer(draw, ()),))


def _served(views: Views, grouping: Grouping, choices: Choices, domain: AccessDomain) -> Served:
    """The answers for all views.

    Equal answers are stored once. The engine then sees that neighbouring networks of one group get the same answer, and
    returns one EDNS client subnet scope for them all. So resolvers can cache the answer for more clients.
    """
    numbers: dict[Answer, int] = {}
    number_of: dict[int, int] = {}  # the number of each choice's answer, by id(), because hashing a choice is slow
    names_apart = domain.type != "CNAME"
    for choice in distinct_choices(choices):
        answer = answer_of(choice, names_apart=names_apart)
        number_of[id(choice)] = numbers.setdefault(answer, len(numbers))
    identities = map(id, values_for(views.distinct, choices))
    answer_of_view = tuple(map(number_of.__getitem__, identities))
    return Served(choices, views.plan(answer_of_view, grouping), tuple(numbers))


def _by_network(served: Served) -> Served:
    """Limits the client subnet scope of the answers to one client network, even while only one member is available.

    Some resolvers refresh an answer by querying for its whole scope. If they were once given a wider scope, they would
    keep one answer for many networks. Spill-over has a second reason: resolvers send more queries for a narrower scope,
    so the demand would seem to rise as soon as clients spill.
    """
    return served._replace(answers=tuple(answer._replace(by_network=True) for answer in served.answers))
