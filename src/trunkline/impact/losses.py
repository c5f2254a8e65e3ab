"""Finds the names that a change makes worse off: they stop resolving, lose their last working server, or get a host
without IP addresses.

Names and their record types are written as the keys of access domains, such as www.example.com/A.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from enum import IntEnum
from typing import NamedTuple

from dns.name import Name
from dns.rdatatype import RdataType
from dns.rdatatype import to_text as type_text

from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.config import Config
from trunkline.documents.dns_name import to_text
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.zone import changed_names
from trunkline.impact.analyses import dead_ends_of
from trunkline.impact.dead_ends import has_dead_end
from trunkline.impact.unresolved_hosts import may_change_hosts, new_uses, unresolved_hosts
from trunkline.snapshot.changes import Comparison
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.sources import Sources
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import View
from trunkline.steering.choice import WITHOUT_RECORDS, Choice

VITAL_TYPES = frozenset({RdataType.A, RdataType.AAAA, RdataType.CNAME, ALIAS, RdataType.MX, RdataType.NS})
"""A name stops resolving if it loses one of these types. Other types count only if it has no records left."""

CHALLENGE_PREFIX = "_acme-challenge."
"""TXT records with such names are needed only while a certificate is issued (RFC 8555)."""


class Service(IntEnum):
    """What clients get, from the best to the worst."""

    WORKS = 0
    NO_HOST = 1
    NO_SERVER = 2
    NO_ANSWER = 3


class Loss(NamedTuple):
    """What clients get after the change. If only some clients are worse off, `views` has their views before the
    change, and `lines` has their lines."""

    service: Service
    views: frozenset[View] = frozenset()
    lines: frozenset[str] = frozenset()


TOTAL_LOSS = Loss(Service.NO_ANSWER)


@dataclass
class Losses:
    """The loss of each key. `keep_other_types` says that each name that stops resolving still has another address."""

    by_key: dict[str, Loss] = field(default_factory=dict)
    keep_other_types: bool = False


def find_losses(before: EngineState, after: EngineState, keys: Iterable[str], zone_names: Collection[str]) -> Losses:
    """The losses of a change. `keys` are the affected access domains, and `zone_names` are the affected zones."""
    old_names = Sources(before.compiled)
    new_names = Sources(after.compiled)
    by_key = dict(_steered_losses(before, after, keys, old_names, new_names))
    for zone_name in zone_names:
        lost_keys = _lost_records(zone_name, before.config, after.config, new_names)
        by_key |= dict.fromkeys(lost_keys, TOTAL_LOSS)
    by_key |= dict.fromkeys(_new_dead_ends(before, after, old_names), TOTAL_LOSS)
    for key, loss in _losses_of_hosts(before, after, old_names):
        if key not in by_key or loss.service > by_key[key].service:
            by_key[key] = loss
    unanswered = [key.rpartition("/") for key, loss in by_key.items() if loss.service is Service.NO_ANSWER]
    steered = after.compiled.choices

    def keeps_address(name: str) -> bool:
        other_types = (type_ for type_ in ("A", "AAAA") if f"{name}/{type_}" not in by_key)
        return f"{name}/CNAME" not in by_key and any(new_names.has_answer(name, type_) for type_ in other_types)

    keep_other_types = bool(unanswered) and all(keeps_address(name) for name, _, _ in unanswered)
    targets = {key: loss for key, loss in by_key.items() if not loss.lines and key.rpartition("/")[2] in ANSWERS_WITH}
    for key, loss in _losses_of_cnames(targets, after.config):
        name, _, _ = key.rpartition("/")
        if not any(steered.get(f"{name}/{type_}") for type_ in ANSWERS_WITH):
            by_key.setdefault(key, loss)
    return Losses(by_key, keep_other_types)


def may_have_losses(before: EngineState, after: EngineState, keys: Collection[str]) -> bool:
    """Whether `find_losses` can find any loss after a change of statuses. Unlike it, this examines only `keys`."""
    steered_losses = _steered_losses(before, after, keys, Sources(before.compiled), Sources(after.compiled))
    return any(steered_losses) or has_dead_end(keys, after.compiled, after.availability)


def _service_of(choice: Choice) -> Service:
    if choice.draw in WITHOUT_RECORDS:
        return Service.NO_ANSWER
    return Service.NO_SERVER if choice.lacks_server else Service.WORKS


def _steered_losses(
    before: EngineState, after: EngineState, keys: Iterable[str], old_names: Sources, new_names: Sources
) -> Iterator[tuple[str, Loss]]:
    """The losses of access domains. Choices that many of them share are compared once."""
    comparison = Comparison(before.compilation, after.compilation)
    no_choices: Choices = {}
    losses_by_choices: dict[tuple[int, int], Loss | None] = {}
    for key in keys:
        old = before.compiled.choices.get(key) or no_choices
        new = after.compiled.choices.get(key) or no_choices
        if old is new:
            continue
        identities = id(old), id(new)
        if identities not in losses_by_choices:
            losses_by_choices[identities] = _loss_between(old, new, comparison.view_pairs(key, old, new))
        loss = losses_by_choices[identities]
        if loss is None:
            continue
        name, _, type_ = key.rpartition("/")
        if not new and new_names.has_answer(name, type_):  # the zone's records take over
            continue
        if old or old_names.has_answer(name, type_):
            yield key, loss


def _loss_between(old: Choices, new: Choices, view_pairs: Iterable[tuple[View, View]]) -> Loss | None:
    """The worst loss that any clients suffer; None if no client is worse off.

    If `old` is empty, the name is assumed to have worked before. If `new` is empty, it is assumed to stop resolving.
    The caller checks both assumptions against the zone's own records.
    """
    worse_pairs: dict[Service, list[tuple[View, View]]] = {}
    new_services = set()
    for old_view, new_view in view_pairs:
        old_service = _service_of(old[old_view]) if old else Service.WORKS
        new_service = _service_of(new[new_view]) if new else Service.NO_ANSWER
        new_services.add(new_service)
        if new_service > old_service:
            worse_pairs.setdefault(new_service, []).append((old_view, new_view))
    if not worse_pairs:
        return None
    worst = max(worse_pairs)
    if new_services == {worst}:
        return Loss(worst)
    pairs = worse_pairs[worst]
    narrowest_views = (max(pair, key=len) for pair in pairs)
    lines = frozenset(view[0] if view else "default" for view in narrowest_views)
    return Loss(worst, frozenset(old_view for old_view, _ in pairs), lines)


def _lost_records(zone_name: str, before: Config, after: Config, new_names: Sources) -> Iterator[str]:
    """The keys of the record sets that answered before the change of this zone, and have no replacement."""
    old_zone = before.zone_of(zone_name)  # for a new zone, this is its parent
    new_zone = after.zones.get(zone_name)
    if old_zone is None:
        return
    old_sets = old_zone.contents.sets
    names: Iterable[Name] = old_sets
    if new_zone and old_zone.name == zone_name:
        names = changed_names(old_zone, new_zone)
    elif new_zone:
        names = [name for name in old_sets if name.is_subdomain(new_zone.contents.origin)]
    for name in names:
        old_types = old_sets.get(name, {})
        new_types = new_zone.contents.sets.get(name, {}) if new_zone else {}
        lost_types = old_types.keys() - new_types.keys() - {RdataType.SOA}
        if not lost_types:
            continue
        text = to_text(name)
        if before.zone_of(text) is not old_zone:  # a hosted child zone answers in its place
            continue
        if text.startswith(CHALLENGE_PREFIX):
            lost_types.discard(RdataType.TXT)
        for type_ in (lost_types & VITAL_TYPES) if new_types else lost_types:
            queried_type = "A" if type_ == ALIAS else type_text(type_)
            if not _has_replacement(text, queried_type, new_names):
                yield f"{text}/{queried_type}"


def _has_replacement(name: str, type_: str, new_names: Sources) -> bool:
    """Whether a query for the type is still answered. For types other than A, AAAA, CNAME and MX, it is enough that the
    name has an address, as when an address replaces a delegation."""
    if new_names.has_answer(name, type_):
        return True
    return type_ not in (*ANSWERS_WITH, "MX") and new_names.has_answer(name, "CNAME")


def _new_dead_ends(before: EngineState, after: EngineState, old_names: Sources) -> Iterator[str]:
    """The access domains that resolved, and now have only CNAME records to hosted names without an address."""
    old_statuses = dead_ends_of(before).access_domains
    for key, status in dead_ends_of(after).access_domains.items():
        old_status = old_statuses.get(key)
        if status.available or (old_status and not old_status.available):
            continue
        name, _, type_ = key.rpartition("/")
        if old_names.has_answer(name, type_):
            yield key


def _losses_of_hosts(before: EngineState, after: EngineState, old_names: Sources) -> Iterator[tuple[str, Loss]]:
    """The names that begin to use a host without IP addresses. An ALIAS record has nothing else to answer with."""
    if not may_change_hosts(before.config, after.config):
        return
    causes = unresolved_hosts(after.config, after.current.resolutions)
    for use, key in new_uses(before.config, after.config, causes) if causes else ():
        stops_resolving = use.alias and old_names.has_answer(use.alias, "CNAME")
        yield key, TOTAL_LOSS if stops_resolving else Loss(Service.NO_HOST)


def _losses_of_cnames(targets: Mapping[str, Loss], config: Config) -> Iterator[tuple[str, Loss]]:
    """The names whose CNAME records lead to a key in `targets`, directly or through a chain. Each name gets the loss of
    its target."""
    if not targets:
        return
    owners_by_target: dict[str, list[Name]] = {}
    for zone in config.zones.values():
        if RdataType.CNAME not in zone.contents.types:
            continue
        for owner, record_sets in zone.contents.sets.items():
            if cname := record_sets.get(RdataType.CNAME):
                owners_by_target.setdefault(to_text(cname.rdatas[0].target), []).append(owner)  # type: ignore[attr-defined]
    pending = list(targets.items()) if owners_by_target else []
    seen = set(targets)
    for key, loss in pending:  # grows during the loop
        target, _, type_ = key.rpartition("/")
        for owner in owners_by_target.get(target, ()):
            owner_key = f"{to_text(owner)}/{type_}"
            if owner_key not in seen:
                seen.add(owner_key)
                pending.append((owner_key, loss))
                yield owner_key, loss
