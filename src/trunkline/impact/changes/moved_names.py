"""Finds the names whose clients a change takes from the active member of a list to another machine."""

from collections.abc import Collection, Iterable, Iterator

from dns.rdata import Rdata
from dns.rdatatype import RdataType

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import active_member, addresses_of_member, lists_of, member_names
from trunkline.documents.values.dns_name import normalize_name
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.zones.alias import ALIAS
from trunkline.impact.changes.forecast import Transition
from trunkline.snapshot.compile import Choices, Compiler
from trunkline.snapshot.sources import Source, Sources
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import values_for
from trunkline.steering.choice import Choice, distinct_choices
from trunkline.steering.following import Marks, marks_of_addresses


def moved_keys(transition: Transition) -> Iterator[str]:
    """The keys of these access domains. What answers in place of a deleted one counts like its new answer."""
    old_choices = transition.before.state.compiled.choices
    new_choices = transition.after.state.compiled.choices
    before = _Machines(transition.before.state)
    after = _Machines(transition.after.state)
    judged: dict[tuple[int, int, str], bool] = {}  # equal access domains share their choices
    for key in transition.keys if before.config.active_members else ():
        old = old_choices.get(key)
        if not old or old is new_choices.get(key):
            continue
        domain = before.config.access_domains[key]
        new = after.sources.of(key)
        identity = id(old), id(new.records or new.choices), domain.type
        if identity not in judged:
            judged[identity] = _has_moved(domain, old, before, new, after)
        if judged[identity]:
            yield key


def is_edit(transition: Transition) -> bool:
    """Whether it changes the objects that answers are made from. Drains and failbacks are meant to move clients."""
    before = transition.before.state.config
    after = transition.after.state.config
    return any(before.of_kind(kind) is not after.of_kind(kind) for kind in ("access_domain", "pool", "address"))


class _Machines:
    """Finds the machines that answers lead to in one state, also through hosted names."""

    def __init__(self, state: EngineState) -> None:
        self.config = state.compiled.config
        self.compiler = state.compiler
        self.sources = Sources(state.compiled)

    def marks(self, type_: str, addresses: Collection[str], records: Iterable[Rdata] = ()) -> Marks:
        """The marks of these addresses and records, and of all that their host names lead to."""
        names = set(addresses)
        endpoints = self._endpoints(addresses, records)
        hosts: set[str] = set()
        while new_hosts := {host for host in endpoints - hosts if endpoint_type(host) == "domain"}:
            hosts |= new_hosts
            for host in new_hosts:
                source = self.sources.of(f"{host}/{type_}")
                answered = _answered(distinct_choices(source.choices))
                names |= answered
                endpoints |= self._endpoints(answered, source.records)
        return marks_of_addresses(names, self.config) | endpoints

    def _endpoints(self, addresses: Iterable[str], records: Iterable[Rdata]) -> set[str]:
        """A referral has none."""
        endpoints = {self.config.addresses[name].endpoint for name in addresses}
        for record in records:
            if record.rdtype in (RdataType.A, RdataType.AAAA):
                endpoints.add(record.to_text())
            elif record.rdtype in (RdataType.CNAME, ALIAS):
                endpoints.add(normalize_name(record.to_text()))
        return endpoints


def _answered(choices: Iterable[Choice]) -> frozenset[str]:
    pools = (pool for choice in choices for pool in choice.pools)
    return frozenset(address.name for pool in pools for address in pool.addresses if address.name)


def _has_moved(domain: AccessDomain, choices: Choices, before: _Machines, source: Source, after: _Machines) -> bool:
    """Whether some clients get another member of a list, or all get only addresses that have nothing in common with
    the active one. So an address that gets a new endpoint counts only if that is the endpoint of another member."""
    old = _answered(distinct_choices(choices))
    new = _answered(distinct_choices(source.choices))
    if not (new or source.records):
        return False
    for owner in lists_of(domain, before.config):
        addresses = {member: addresses_of_member(member, owner, before.config) for member in member_names(owner)}
        active = addresses.get(active_member(owner, before.config) or "", ())
        if not owner.enabled or old.isdisjoint(active):
            continue
        active_marks = before.marks(domain.type, active)
        if new.isdisjoint(active) and active_marks.isdisjoint(after.marks(domain.type, new, source.records)):
            return True
        all_marks = before.marks(domain.type, [name for names in addresses.values() for name in names])
        for had, gets in _answered_by_client(choices, source.choices, after.compiler):
            gained = after.marks(domain.type, gets, source.records) - before.marks(domain.type, had)
            if gained & (all_marks - active_marks) and not had.isdisjoint(active):
                return True
    return False


def _answered_by_client(old: Choices, new: Choices, compiler: Compiler) -> set[tuple[frozenset[str], frozenset[str]]]:
    """The addresses before and after the change, for each kind of client."""
    views = compiler.transient_views(frozenset[str]().union(*old, *new)).distinct
    pairs = zip(values_for(views, old), values_for(views, new), strict=True)
    distinct = {(id(had), id(gets)): (had, gets) for had, gets in pairs if had}
    return {(_answered([had]), _answered([gets] if gets else [])) for had, gets in distinct.values()}
