"""The check of a move. It queries all servers, and reports their records, whether validating resolvers accept the
zone, and the next step."""

import time
from collections.abc import Collection, Iterable, Iterator
from typing import NamedTuple

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.delegation import parent_zone
from trunkline.control.delegation.moves.observation import observe
from trunkline.control.delegation.moves.situation import Situation, names_of
from trunkline.control.delegation.moves.steps import Timing, advance, is_exchanged, next_step
from trunkline.control.dns_client import Lookup
from trunkline.documents.config import Config
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move import MoveProgress, progress_of
from trunkline.documents.zones.move_rules import other_algorithms
from trunkline.documents.zones.public_key import PublicKey, ds_text
from trunkline.documents.zones.signing_schedule import longest_ttl, rollout_seconds
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import MoveCheck, MoveNote, ParentDs
from trunkline.runtime.threads import off_loop


class CheckedMove(NamedTuple):
    """The result of a check, and the change that stores the move's progress. `change` is None if nothing is new."""

    result: ParentDs
    change: ConfigChange | None = None
    situation: Situation | None = None
    """None if the check has failed."""
    progress: MoveProgress | None = None


async def check_move(config: Config, zone: Zone, lookup: Lookup, *, stores: bool) -> CheckedMove:
    """Checks the move of a zone.

    Pass `stores=True` if the caller will submit the returned change. Otherwise the result has a warning if a new wait
    has yet to be stored. Raises DocumentError if the zone is not moving.
    """
    name = zone.name
    keys = parent_zone.keys_in_use(config, zone)
    if zone.move is None:
        raise _refusal(name, Reason("not_moving"))
    if keys is None:
        return CheckedMove(_failed_check(name, Reason("signing_begins")))
    observed = await observe(zone, zone.move, lookup)
    if isinstance(observed, Reason):
        return CheckedMove(_failed_check(name, observed))
    zone_ttl = await off_loop(lambda: longest_ttl(zone, config), len(config.access_domains))
    now = time.time()
    situation = Situation(zone, zone.move, keys, observed)
    old_progress = progress_of(zone.move, keys.move, now)
    progress = advance(situation, old_progress, Timing(now, zone_ttl, rollout_seconds(config)))
    has_new_wait = progress.ready != old_progress.ready or progress.drained != old_progress.drained
    result = describe(situation, progress, now, is_wait_stored=stores or not has_new_wait)
    change = _store_progress(zone, keys, progress) if progress != keys.move else None
    return CheckedMove(result, change, situation, progress)


def describe(situation: Situation, progress: MoveProgress, now: float, *, is_wait_stored: bool = True) -> ParentDs:
    """The result of a check. `progress` is the result of `advance`."""
    step = next_step(situation, progress, now)
    accepted, verdict = _judge(situation, progress, now)
    warnings = list(_warnings(situation, progress, now))
    if step.wait_until is not None and not is_wait_stored:
        warnings.append(Reason("move_wait_not_stored", name=situation.zone.name))
    move = MoveCheck(
        records=step.records,
        wait_until=step.wait_until,
        observed=_notes(_observations(situation)),
        warnings=_notes(warnings),
    )
    ds_texts = tuple(sorted(ds_text(ds).lower() for ds in situation.ds_records))
    ds_ttl = max((parent.ds_ttl for parent in situation.observed.parents if parent.ds), default=None)
    return ParentDs(
        situation.zone.name,
        in_order=accepted,
        because=str(verdict),
        reason=verdict,
        ds=ds_texts,
        ttl=ds_ttl,
        next=str(step.reason),
        next_reason=step.reason,
        move=move,
    )


def _judge(situation: Situation, progress: MoveProgress, now: float) -> tuple[bool, Reason]:
    """Whether validating resolvers accept the zone's answers, and why."""
    if not situation.ds_records:
        return True, Reason("parent_lacks_ds")
    if situation.are_nodes_rejected:
        return False, Reason("move_nodes_rejected")
    if situation.is_provider_rejected:
        return False, Reason("move_provider_rejected")
    if situation.has_begun and not progress.is_drained(now) and not is_exchanged(situation):
        return False, Reason("move_too_early")
    return True, Reason("parent_has_ds", tags=_ds_tags(situation.ds_records))


def _observations(situation: Situation) -> Iterator[Reason]:
    """Describes the NS, DS and DNSKEY records at the servers. Servers with the same records share one sentence."""
    parents = situation.observed.parents
    distinct_ns_sets = dict.fromkeys((parent.nameservers, parent.ns_ttl) for parent in parents)
    for nameservers, ttl in distinct_ns_sets:
        if nameservers:
            yield Reason("move_seen_ns", names=tuple(sorted(nameservers)), ttl=ttl)
        else:
            yield Reason("parent_without_ns", name=situation.zone.name)
    distinct_ds_sets = dict.fromkeys((parent.ds, parent.ds_ttl) for parent in parents if parent.ds)
    for ds_records, ttl in distinct_ds_sets:
        yield Reason("move_seen_ds", tags=_ds_tags(ds_records), ttl=ttl)
    servers = situation.observed.provider.answering
    distinct_key_sets = dict.fromkeys((server.keys, server.dnskey_ttl) for server in servers if server.keys)
    for keys, ttl in distinct_key_sets:
        names = names_of([server for server in servers if (server.keys, server.dnskey_ttl) == (keys, ttl)])
        yield Reason("move_seen_keys", names=names, tags=_tags(keys), ttl=ttl)


def _warnings(situation: Situation, progress: MoveProgress, now: float) -> Iterator[Reason]:
    """What may go wrong while both providers are in use."""
    if not situation.ds_records or progress.is_drained(now):
        return
    provider = situation.observed.provider
    if reason := other_algorithms(situation.provider_keys | situation.published_keys):
        yield reason
    if names := names_of(list(situation.servers_dropping_own_ds())):
        yield Reason("move_cds_drops_key", names=names, tag=situation.own_key.tag)
    unknown_keys = situation.published_keys - situation.provider_keys
    if unknown_keys and not provider.silent:
        yield Reason("move_keys_unknown", tags=_tags(unknown_keys))
    if situation.is_delegated:
        yield from (Reason("move_provider_silent", name=name, cause=cause) for name, cause in provider.silent.items())


def _store_progress(zone: Zone, keys: ZoneKeys, progress: MoveProgress) -> ConfigChange:
    def derive(current_config: Config) -> Draft:
        current_zone = parent_zone.hosted_zone(current_config, zone.name)
        current_keys = current_config.zone_keys.get(zone.name)
        # The check took time. Its progress is valid only for the move and the key that it has seen.
        if current_zone.move != zone.move or current_keys is None or current_keys.newest.tag != keys.newest.tag:
            raise _refusal(zone.name, Reason("keys_changed"))
        return Draft(put=[current_keys.model_copy(update={"move": progress})])

    return ConfigChange(derive, reason=str(Reason("change_move_progress")))


def _failed_check(name: str, reason: Reason) -> ParentDs:
    return ParentDs(name, in_order=False, because=str(reason), reason=reason)


def _notes(reasons: Iterable[Reason]) -> tuple[MoveNote, ...]:
    return tuple(MoveNote(str(reason), reason) for reason in reasons)


def _tags(keys: Collection[PublicKey]) -> tuple[str, ...]:
    return tuple(map(str, sorted(key.tag for key in keys)))


def _ds_tags(ds_records: Collection[bytes]) -> tuple[str, ...]:
    tags = {int.from_bytes(ds[:2]) for ds in ds_records}  # the data of a DS record begins with the key tag
    return tuple(map(str, sorted(tags)))


def _refusal(name: str, reason: Reason) -> DocumentError:
    return DocumentError([Problem(f"{Zone.kind} {name}", "move", reason)])
