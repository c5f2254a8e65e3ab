"""The next step of a move. The steps are the same in both directions:

    exchange the keys ──► add the DS record ──► wait ──► change the NS records ──► wait ──► delete the old DS ──► finish
                                            (`ready`)                          (`drained`)

A wait begins when a check first finds that all earlier steps are done. If a later check finds that one of these steps
is no longer done, the wait starts again. If the parent has no DS record, resolvers validate nothing, so only the waits
and the change of the NS records remain.
"""

import hashlib
from collections.abc import Iterable
from typing import NamedTuple

from trunkline.control.delegation.moves.situation import Situation, names_of
from trunkline.control.delegation.parent_zone import DEFAULT_DS_TTL
from trunkline.documents.zones.move import MoveProgress
from trunkline.documents.zones.move_rules import old_nameservers
from trunkline.documents.zones.public_key import PublicKey, ds_text
from trunkline.documents.zones.signing_schedule import MAX_CACHE_SECONDS, dnskey_ttl
from trunkline.reasons.reason import Reason

SLACK_SECONDS = 2
"""Added to each wait: caches count whole seconds, and so keep a record up to a second longer than its TTL."""


class Step(NamedTuple):
    """The next thing that the operator has to do."""

    reason: Reason
    records: tuple[str, ...] = ()
    """The records to add or delete, in zone file notation."""
    wait_until: float | None = None
    """If the step is to wait: the end of the wait, in seconds since the epoch."""


class Timing(NamedTuple):
    """The times from which the ends of waits are computed."""

    now: float
    """Seconds since the epoch."""
    longest_ttl: int
    """The longest TTL among the zone's records and access domains."""
    rollout: float = 0
    """The seconds until a change has reached all nodes."""

    def after(self, seconds: float) -> float:
        """The end of a wait that begins now."""
        return self.now + seconds + SLACK_SECONDS


def advance(situation: Situation, old_progress: MoveProgress, timing: Timing) -> MoveProgress:
    """The progress after a check."""
    progress = _with_ttls(situation, old_progress)
    exchange = _exchange_digest(situation)
    drained = _drained_time(situation, progress, timing)
    is_drained = drained is not None and drained <= timing.now
    finished = is_drained and _ds_cleanup_step(situation) is None
    ready = _ready_time(situation, progress, exchange, timing)
    return progress.model_copy(update={"exchange": exchange, "ready": ready, "drained": drained, "finished": finished})


def next_step(situation: Situation, progress: MoveProgress, now: float) -> Step:
    """The step for a situation. `progress` is the result of `advance`."""
    if step := _repair_step(situation, is_drained=progress.is_drained(now)):
        return step
    if progress.drained is None:
        return _step_before_delegation(situation, progress, now)
    if not progress.is_drained(now):
        wait = Step(Reason("move_wait_for_old", at=progress.drained), wait_until=progress.drained)
        return _exchange_step(situation) or wait
    code = "move_finish_in" if situation.is_inward else "move_finish_out"
    return _ds_cleanup_step(situation) or Step(Reason(code))


def is_exchanged(situation: Situation) -> bool:
    """Whether the exchange of keys is complete: each side publishes the keys of both sides, and the parent has DS
    records for both sides. Also True if the parent has no DS records, because no exchange is needed then."""
    return _exchange_step(situation) is None


# The waits


def _with_ttls(situation: Situation, progress: MoveProgress) -> MoveProgress:
    """The progress with the longest TTLs that this check and all earlier checks have seen."""
    parents = situation.observed.parents
    provider = situation.observed.provider.answering
    ds_ttls = [parent.ds_ttl for parent in parents if parent.ds]
    dnskey_ttls = [dnskey_ttl(situation.zone), *(server.dnskey_ttl for server in provider)]
    ns_ttls = [parent.ns_ttl for parent in parents]
    if situation.is_inward:  # in a move out, the old NS records are the zone's own, which `longest_ttl` covers
        ns_ttls += [server.ns_ttl for server in provider]
    ttls = {
        "ds_ttl": _longest_cache_time(progress.ds_ttl or 0, *ds_ttls) if ds_ttls else progress.ds_ttl,
        "dnskey_ttl": _longest_cache_time(progress.dnskey_ttl, *dnskey_ttls),
        "ns_ttl": _longest_cache_time(progress.ns_ttl, *ns_ttls),
    }
    return progress.model_copy(update=ttls)


def _longest_cache_time(*ttls: int) -> int:
    return min(max(ttls), MAX_CACHE_SECONDS)


def _exchange_digest(situation: Situation) -> str:
    """A digest of the keys that caches must know before the NS records may change. If it changes, the wait restarts."""
    if not situation.ds_records:
        return "no DS"
    keys = [situation.own_key, *sorted(situation.published_keys)]
    return hashlib.sha256(b"".join(key.data for key in keys)).hexdigest()[:16]


def _ready_time(situation: Situation, progress: MoveProgress, exchange: str, timing: Timing) -> float | None:
    """The time when the DNSKEY and DS records from before the exchange of keys have expired from all caches. None if
    that wait cannot begin yet."""
    if not is_exchanged(situation):
        return None
    if progress.ready is not None and progress.exchange == exchange:
        return progress.ready
    ds_ttl = DEFAULT_DS_TTL if progress.ds_ttl is None else progress.ds_ttl
    if not situation.ds_records:
        return timing.after(ds_ttl)
    if situation.observed.provider.silent:
        return None
    return timing.after(max(ds_ttl, progress.dnskey_ttl + timing.rollout))


def _drained_time(situation: Situation, progress: MoveProgress, timing: Timing) -> float | None:
    """The time when no cache has data from the old name servers any more: first the old NS records expire, and then the
    last answers of those servers. None until the parent delegates only to the target."""
    if not situation.is_delegated:
        return None
    if progress.drained is not None:
        return progress.drained
    if not situation.is_inward:
        ns_ttl = max(progress.ns_ttl, timing.longest_ttl)
        return timing.after(ns_ttl + timing.longest_ttl)
    soa_ttls = [server.soa_ttl for server in situation.observed.provider.answering]
    answer_ttl = _longest_cache_time(timing.longest_ttl, progress.dnskey_ttl, *soa_ttls)
    return timing.after(progress.ns_ttl + answer_ttl)


# The steps


def _repair_step(situation: Situation, *, is_drained: bool) -> Step | None:
    """The step to take if resolvers reject the answers of servers that the zone is delegated to. The zone is then
    broken for users, so this step comes before all others."""
    if situation.is_provider_rejected:
        return _provider_fault_step(situation) or _add_ds_step(situation, of_nodes=not is_drained, of_provider=True)
    if situation.are_nodes_rejected:
        return _add_ds_step(situation, of_nodes=True, of_provider=not is_drained)
    return None


def _step_before_delegation(situation: Situation, progress: MoveProgress, now: float) -> Step:
    if reason := old_nameservers(situation.zone):
        return Step(reason)
    if step := _silent_provider_step(situation) or _exchange_step(situation):
        return step
    assert progress.ready is not None
    if progress.ready > now:
        code = "move_wait_for_keys" if situation.ds_records else "move_wait_without_ds"
        return Step(Reason(code, at=progress.ready), wait_until=progress.ready)
    return _node_fault_step(situation) or Step(Reason("move_change_ns", names=tuple(situation.target_nameservers)))


def _exchange_step(situation: Situation) -> Step | None:
    """The next step in the exchange of keys and DS records; None if the exchange is complete. Resolvers then accept
    the answers of either side, whichever side their cached keys came from."""
    if not situation.ds_records:
        return None
    if step := _provider_fault_step(situation):
        return step
    if situation.unpublished_keys:
        missing_keys = sorted(situation.provider_keys - situation.published_keys)
        return Step(Reason("move_add_keys"), _dnskey_records(situation, missing_keys))
    if names := situation.servers_without_own_key:
        return Step(Reason("move_give_key", names=names), _dnskey_records(situation, [situation.own_key]))
    return _add_ds_step(situation, of_nodes=True, of_provider=True)


def _silent_provider_step(situation: Situation) -> Step | None:
    """The step to take if a server of the other provider does not answer. That does not matter if the zone is leaving
    the provider and the parent has no DS records, because no keys are needed from the provider then."""
    if situation.is_inward and not situation.ds_records:
        return None
    for name, cause in situation.observed.provider.silent.items():  # only the first silent server is reported
        return Step(Reason("move_provider_silent", name=name, cause=cause))
    return None


def _provider_fault_step(situation: Situation) -> Step | None:
    """The step to take if a server that is listed as the other provider's is really a node, or does not sign."""
    servers = situation.observed.provider.answering
    if names := names_of([server for server in servers if server.entry_keys & situation.own_keys]):
        return Step(Reason("move_provider_is_node", names=names))
    if names := names_of([server for server in servers if not (server.entry_keys and server.signing_keys)]):
        return Step(Reason("move_provider_unsigned", names=names))
    return None


def _node_fault_step(situation: Situation) -> Step | None:
    """The step to take if a node that the zone is about to be delegated to is silent, or lacks one of the keys."""
    nodes = situation.observed.nodes
    for name, cause in nodes.silent.items():  # only the first silent node is reported
        return Step(Reason("move_node_silent", name=name, cause=cause))
    for server in nodes.answering:
        has_all_keys = situation.own_key in server.entry_keys and situation.published_keys <= server.keys
        if not has_all_keys:
            return Step(Reason("move_node_differs", name=server.name))
    return None


def _add_ds_step(situation: Situation, *, of_nodes: bool, of_provider: bool) -> Step | None:
    missing = situation.missing_ds(of_nodes=of_nodes, of_provider=of_provider)
    return Step(Reason("move_add_ds"), _ds_records(situation, missing)) if missing else None


def _ds_cleanup_step(situation: Situation) -> Step | None:
    """The step to take while the parent has DS records of the side that the zone has left: first add the target's DS
    record if it is missing, and then delete the old records."""
    is_inward = situation.is_inward
    if is_inward:
        old_ds = sorted(ds for ds in situation.ds_records if not situation.is_own(ds))
    else:
        old_ds = sorted(ds for ds in situation.ds_records if situation.is_own(ds))
    if not old_ds:
        return None
    deletion = Step(Reason("move_delete_ds"), _ds_records(situation, old_ds))
    return _add_ds_step(situation, of_nodes=is_inward, of_provider=not is_inward) or deletion


def _dnskey_records(situation: Situation, keys: Iterable[PublicKey]) -> tuple[str, ...]:
    return tuple(f"{situation.zone.name}. IN DNSKEY {key.text}" for key in keys)


def _ds_records(situation: Situation, ds_records: Iterable[bytes]) -> tuple[str, ...]:
    return tuple(f"{situation.zone.name}. IN DS {ds_text(ds)}" for ds in ds_records)
