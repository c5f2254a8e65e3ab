"""Keeps each active member on its machine when a write renames, reorders or replaces lists and their members."""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator
from functools import cached_property

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    Owner,
    active_member,
    active_position,
    addresses_of_member,
    is_manual,
    is_non_preemptive,
    left_members,
    lists_of,
    manual_lists_by_service,
    member_names,
    moved_to,
    service_of,
    stored_member,
    with_cause,
    with_details,
)
from trunkline.documents.config import Config, Key
from trunkline.documents.node_documents import ActiveMember, list_name
from trunkline.documents.pool import Address, Pool
from trunkline.steering.memory import active_by_pools

Marks = frozenset[str]
"""What machines are recognised by: their endpoints, and the names of their servers."""


def marks_of_addresses(names: Iterable[str], config: Config) -> Marks:
    """The marks of the machines that have these addresses."""
    addresses = [config.addresses[name] for name in names]
    labels = filter(None, map(config.servers.own_label_of, addresses))
    return frozenset([*(address.endpoint for address in addresses), *labels])


def followed_members(before: Config, after: Config, changed_keys: Collection[Key]) -> list[ActiveMember]:
    """The active members to write together with a change. Without them, lists would lead to the former primary."""
    keys = [(kind, key) for kind, key in changed_keys if kind in (Address.kind, Pool.kind, AccessDomain.kind)]
    follower = _Follower(before, after, keys)
    members = [*follower.left_behind()]
    for key in sorted(after.dependents(keys)):
        owner = after.documents.get(key)
        if not (isinstance(owner, Owner) and is_non_preemptive(owner) and (member := follower.member_of(owner))):
            continue
        name = list_name(*key)
        stored = after.active_members.get(name)
        former = before.active_members.get(name)
        active = moved_to(member, owner, former)
        if former and former.position == active.position:  # a rename is no return, so it outranks no failover
            active = active.model_copy(update={"returns": former.returns})
        if member != member_names(owner)[0]:
            origin = follower.origin_of(member, owner)
            is_ordered, since = (origin.is_ordered, origin.since) if origin else (True, None)
            active = with_cause(active, owner, after, is_ordered=is_ordered, since=since)
        if active != stored and (stored or member != member_names(owner)[0]):
            members.append(active)
    return members


class _Follower:
    """Finds the member of each list that takes over from the active members before a change."""

    def __init__(self, before: Config, after: Config, changed_keys: Collection[Key]) -> None:
        self._before = before
        self._after = after
        self._changed_keys = changed_keys

    def member_of(self, owner: Owner) -> str | None:
        """None if the first available member may become active. Of several candidates, the last in the list counts."""
        names = member_names(owner)
        former = self._before.documents.get((owner.kind, owner.key))
        if not isinstance(former, Owner):
            return _last_of([*self._of_peers(owner)] or [*self._of_related(owner)], names) or self._kept(owner)
        own = self._successor(former, owner)
        if own and former.enabled and (isinstance(owner, Pool) or own == active_member(former, self._before)):
            return own
        candidates = [*filter(None, [own]), *self._of_peers(owner)] or [*self._of_related(owner)]
        return _last_of(candidates, names) or self._after_removal(former, owner)

    def origin_of(self, member: str, owner: Owner) -> ActiveMember | None:
        """The move that has brought clients to this member before the change. None if the change does that."""
        marks = self._marks(member, owner)
        own = stored_member(owner, self._before)
        if own and (own.member == member or marks.intersection(own.marks)):
            return own
        on_machine = [self._standbys[mark] for mark in sorted(marks) if mark in self._standbys]
        if own and any(own.name in by_name for by_name in on_machine):
            return own
        return next((active for by_name in on_machine for active in by_name.values()), None)

    def left_behind(self) -> Iterator[ActiveMember]:
        """The standbys of the lists that the change deletes, with the machines that their names have meant."""
        for key in self._changed_keys:
            former = self._before.documents.get(key)
            if not isinstance(former, Owner) or key in self._after.documents:
                continue
            active = stored_member(former, self._after)
            if active and active.position:
                marks = tuple(sorted(self._active_marks(former)))
                left_marks = tuple(sorted(self._left_marks(former)))
                marked = with_details(active, self._after, marks=marks, left_marks=left_marks)
                if marked != active:
                    yield marked

    def _successor(self, former: Owner, owner: Owner) -> str | None:
        """The member that has the machine of the list's own active member, or else its name."""
        active = active_member(former, self._before)
        marks = self._active_marks(former)
        is_listed = active in member_names(owner)
        if active and is_listed and marks & self._marks(active, owner):
            return active
        return self._most_alike(marks, owner) or (active if is_listed else None)

    def _of_peers(self, owner: Owner) -> Iterator[str]:
        """The active members of the names with the same pools and no other team, and of the same service."""
        if is_manual(owner):
            peers = self._by_service.get(service_of(owner, self._after), ())
            yield from (member_names(owner)[active_position(peer, self._before)] for peer in peers if peer != owner)
        if isinstance(owner, AccessDomain):
            users = self._by_pools.get(member_names(owner), {})
            teams = self._after.team_of(owner), None
            yield from (member for (member, team), peer in users.items() if team in teams and peer is not owner)

    def _of_related(self, owner: Owner) -> Iterator[str]:
        """The members on the machines that were active for the same names, or in lists that the change deletes."""
        keys = self._after.domains_of_pool.get(owner.name, ()) if isinstance(owner, Pool) else [owner.key]
        names = {self._after.access_domains[key].name for key in keys}
        domains = (domain for name in names for domain in self._before.domains_named(name))
        all_marks = {self._active_marks(former) for domain in domains for former in lists_of(domain, self._before)}
        for member in member_names(owner):
            all_marks.update(marks for mark in self._marks(member, owner) for marks in self._deleted.get(mark, ()))
        return filter(None, (self._most_alike(marks, owner) for marks in all_marks))

    def _after_removal(self, former: Owner, owner: Owner) -> str | None:
        """With manual_failback, a list that has lost its active member takes one that it has left only as a last
        resort."""
        names = member_names(owner)
        if not (names and is_manual(owner) and active_member(former, self._before)):
            return None
        return self._first_without(self._left_marks(former), owner)

    def _left_marks(self, former: Owner) -> Marks:
        return frozenset({*self._marks(name, former, self._before) for name in left_members(former, self._before)})

    def _first_without(self, left_marks: Marks, owner: Owner) -> str:
        names = member_names(owner)
        return next((name for name in names if left_marks.isdisjoint(self._marks(name, owner))), names[-1])

    def _kept(self, owner: Owner) -> str | None:
        """The member that a deleted list of the same name has left behind: by its machine if that is known, or else by
        its name or position."""
        names = member_names(owner)
        active = stored_member(owner, self._before)
        if names and active and active.marks:
            same_machine = self._most_alike(frozenset(active.marks), owner)
            return same_machine or self._first_without(frozenset(active.left_marks), owner)
        kept = active_member(owner, self._before)
        return kept if kept in names else next(iter(names), None)

    def _most_alike(self, marks: Marks, owner: Owner) -> str | None:
        def likeness(member: str) -> float:
            own = self._marks(member, owner)
            return len(own & marks) / len(own | marks) if marks else 0.0

        return max(filter(likeness, member_names(owner)), key=likeness, default=None)

    def _marks(self, member: str, owner: Owner, config: Config | None = None) -> Marks:
        config = config or self._after
        return marks_of_addresses(addresses_of_member(member, owner, config), config)

    def _active_marks(self, former: Owner) -> Marks:
        """They include the names that the change gives to these machines, as when it adds their IPv6 addresses."""
        active = active_member(former, self._before)
        if not (active and active in member_names(former)):
            return frozenset()
        addresses = (self._before.addresses[name] for name in addresses_of_member(active, former, self._before))
        new_labels = filter(None, map(self._after.servers.own_label_of, addresses))
        return self._marks(active, former, self._before).union(new_labels)

    @cached_property
    def _by_service(self) -> dict[Hashable, list[Owner]]:
        return manual_lists_by_service(self._before)

    @cached_property
    def _standbys(self) -> dict[str, dict[str, ActiveMember]]:
        """The active members that were not the first of their lists, by each of their marks and the list's name."""
        by_mark: defaultdict[str, dict[str, ActiveMember]] = defaultdict(dict)
        for name, active in sorted(self._before.active_members.items()):
            kind, _, key = name.partition(" ")
            former = self._before.documents.get((kind, key))
            if isinstance(former, Owner) and active_position(former, self._before):
                for mark in self._active_marks(former):
                    by_mark[mark][name] = active
        return by_mark

    @cached_property
    def _by_pools(self) -> dict[tuple[str, ...], dict[tuple[str, str | None], AccessDomain]]:
        return active_by_pools(self._after)

    @cached_property
    def _deleted(self) -> dict[str, set[Marks]]:
        """The marks of the active members of deleted lists, by each single mark."""
        by_mark: defaultdict[str, set[Marks]] = defaultdict(set)
        for key in self._changed_keys:
            former = self._before.documents.get(key)
            if isinstance(former, Owner) and key not in self._after.documents:
                marks = self._active_marks(former)
                for mark in marks:
                    by_mark[mark].add(marks)
        return by_mark


def _last_of(members: Iterable[str], names: tuple[str, ...]) -> str | None:
    return max(members, key=names.index, default=None)
