"""Moves a name to an earlier member of its sequence, or to a member that an operator chooses."""

from collections.abc import Iterator, Sequence

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.lookup import keys_to_change
from trunkline.control.operations.apply import require_document
from trunkline.control.roles import Principal
from trunkline.control.teams.rights import require_owned
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    Owner,
    active_member,
    active_position,
    addresses_of_member,
    is_manual,
    is_non_preemptive,
    lists_of,
    manual_lists_by_service,
    member_names,
    moved_to,
    service_of,
    stored_member,
    with_cause,
)
from trunkline.documents.config import Config
from trunkline.documents.node_documents import ActiveMember
from trunkline.documents.pool import Pool
from trunkline.documents.twin_lists import moving_with
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.health.availability import Availability, pool_status
from trunkline.reasons.reason import Reason
from trunkline.steering.following import marks_of_addresses


def fail_back(name: str, to: str | None, availability: Availability, caller: Principal) -> ConfigChange:
    """Makes the first member active in all non-preemptive lists of a name, or the member `to`: a pool, an address, a
    server or an endpoint. Names with the same pools and owner move too, or clients would write to two databases.
    If `to` is active already, the move to it is confirmed.

    It is refused with NotFound if there is nothing to move, and with DocumentError if a member is not available: the
    next failover would follow at once.
    """

    def derive(present: Config) -> Draft:
        keys = keys_to_change(present, AccessDomain.kind, name)
        require_document(present, keys[0])
        require_owned(caller, present.documents[keys[0]], present)
        lists = [owner for _, key in keys for owner in lists_of(present.access_domains[key], present)]
        if not lists:
            raise NotFound(Reason("no_active_member", name=name))
        found = (target for owner in lists for target in _targets(_with_tied(owner, present), to, present))
        targets = list({(owner.kind, owner.key): (owner, member) for owner, member in found}.values())
        if not targets:
            names = tuple(dict.fromkeys(member for owner in lists for member in member_names(owner)))
            raise NotFound(Reason("not_a_member", given=to, name=name, names=names))
        moves = [(owner, member) for owner, member in targets if member != active_member(owner, present)]
        members = list(filter(None, (_ordered(member, owner, present) for owner, member in targets)))
        if not members:
            raise NotFound(Reason("already_active", name=name, member=targets[0][1]))
        after = present.changed(members, (), present.revision)
        for owner, member in moves:
            _require_available(member, owner, after, availability)
        warning = Problem("", "", Reason("dns_does_not_fence", member=members[0].member))
        return Draft(carried_over=members, warnings=(warning,))

    reason = Reason("change_member_chosen", name=name, member=to) if to else Reason("change_failed_back", name=name)
    return ConfigChange(derive, reason=str(reason), is_undoable=False)


def _ordered(member: str, owner: Owner, config: Config) -> ActiveMember | None:
    """The object that makes a member active by an operator's order; None if that changes nothing."""
    former = stored_member(owner, config)
    if former and member == active_member(owner, config):
        confirmed = with_cause(former, owner, config, is_ordered=True) if active_position(owner, config) else former
        return None if confirmed == former else confirmed
    return with_cause(moved_to(member, owner, former), owner, config, is_ordered=True)


def _with_tied(owner: Owner, config: Config) -> Sequence[Owner]:
    """The list, those of names with the same pools or service and owner, and those for their other IP version."""
    peers: list[Owner] = [*_peers(owner, config)] if isinstance(owner, AccessDomain) else []
    if is_manual(owner):
        peers += manual_lists_by_service(config).get(service_of(owner, config), ())
    tied = (twin for known in (owner, *peers) for twin in moving_with(known, config))
    return list({(twin.kind, twin.key): twin for twin in tied if member_names(twin)}.values())


def _peers(domain: AccessDomain, config: Config) -> Iterator[AccessDomain]:
    pools = member_names(domain)
    keys = (key for pool in pools[:1] for key in config.domains_of_pool[pool])
    for peer in map(config.access_domains.__getitem__, keys):
        if is_non_preemptive(peer) and member_names(peer) == pools and config.team_of(peer) == config.team_of(domain):
            yield peer


def _targets(lists: Sequence[Owner], to: str | None, config: Config) -> Iterator[tuple[Owner, str]]:
    """The `lists` move together. One in which `to` means nothing takes the member at the others' position."""
    positions = [_position_of(to, owner, config) if to else 0 for owner in lists]
    common = next((position for position in positions if position is not None), None)
    for owner, own_position in zip(lists, positions, strict=True):
        position = common if own_position is None else own_position
        names = member_names(owner)
        if position is not None and position < len(names):
            yield owner, names[position]


def _position_of(text: str, owner: Owner, config: Config) -> int | None:
    names = member_names(owner)
    if text in names:
        return names.index(text)
    for position, member in enumerate(names):
        addresses = addresses_of_member(member, owner, config)
        if text in addresses or text in marks_of_addresses(addresses, config):
            return position
    return None


def _require_available(member: str, owner: Owner, config: Config, availability: Availability) -> None:
    """`config` has the new active members, on which the status of a pool depends."""
    statuses = availability.addresses
    if not all(name in statuses for name in addresses_of_member(member, owner, config)):
        return  # not published yet
    status = statuses[member] if isinstance(owner, Pool) else pool_status(config.pools[member], config, statuses)
    if not status.anywhere.available:
        raise DocumentError([Problem("", "", Reason("member_unavailable", member=member, cause=status.reason))])
