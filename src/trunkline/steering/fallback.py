"""What an access domain answers with when none of its pools is available: see `AccessDomain.all_down`."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    active_member,
    has_manual_list,
    has_non_preemptive_list,
    is_non_preemptive,
    remaining_addresses,
)
from trunkline.documents.config import Config
from trunkline.documents.pool import Pool
from trunkline.documents.reference import Judgement
from trunkline.health.availability import Availability, pool_status
from trunkline.health.by_line import ByLine, for_all_clients, for_client
from trunkline.health.outlook import Outlook
from trunkline.health.status import Health, Status
from trunkline.lines.catalogue import DEFAULT
from trunkline.policies import find_policy
from trunkline.policies.policy import Member, Members, selected
from trunkline.policies.rule import Rule
from trunkline.reasons.reason import Reason
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw
from trunkline.steering.failing_pages import last_resort_of
from trunkline.steering.flatten import flattened_addresses

WAS_UP = Status(Health.OK, True, Reason("available_last"))
WAS_DOWN = Status(Health.EXCEPTIONAL, False, Reason("down_last"))
NOTHING_AVAILABLE = Reason("nothing_available")

AMONG_RESPONDING = Reason("among_responding")

AMONG_IN_MAINTENANCE = Reason("among_in_maintenance")

AS_IF_UP = Reason("as_if_up")
ASSUMED_UP = Status(Health.OK, True, AS_IF_UP)
WITHOUT_IPS = Status(Health.EXCEPTIONAL, False, Reason("host_gives_no_ips"))


def all_down_of(domain: AccessDomain, config: Config) -> str:
    """The `all_down` that applies. With manual_failback, clients keep the active member: a record of `all_down_records`
    or of the other IP version could be that of the former primary."""
    return "all_addresses" if has_manual_list(domain, config) else domain.all_down


def fallback_choice(domain: AccessDomain, pools: Members, config: Config) -> Choice:
    """The choice for all clients. `pools` are those with an enabled address, ordered by serial."""
    match all_down_of(domain, config):
        case "servfail":  # resolvers then try another name server, or answer with stale data (RFC 8767)
            steps = NOTHING_AVAILABLE, Reason("servfail")
            return Choice(Draw.FAIL, pools=(), line=None, rule=Rule.SERVFAIL, steps=steps)
        case "empty":  # clients then use the other IP version
            steps = NOTHING_AVAILABLE, Reason("empty_answer")
            return Choice(Draw.EMPTY, pools=(), line=None, rule=Rule.EMPTY, steps=steps)
        case "records":
            return _all_down_records(domain)
        case _:
            return _whole_pool(domain, pools, config)


def last_good_availability(domain: AccessDomain, config: Config) -> Availability | None:
    """An availability in which only the stored `last_good` addresses are up. An address that an operator has taken out
    since then stays down. None if no addresses are stored, or if they make no pool available now."""
    stored = config.last_good.get(domain.key)
    if stored is None:
        return None
    good = {name for name in stored.addresses if name in config.addresses and _may_serve(name, config)}
    pools = [config.pools[ref.pool] for ref in domain.pools]
    names = {ref.address for pool in pools for ref in pool.addresses}
    addresses = {name: WAS_UP if name in good else WAS_DOWN for name in names}
    availability = _with_pools(addresses, pools, config)
    return availability if any(status.available for status in availability.pools.values()) else None


def all_up_availabilities(domain: AccessDomain, config: Config, real: Availability) -> Iterator[Availability]:
    """Yields four assumed availabilities for `all_down: as_if_up`. A client is answered from the first availability
    that has a pool for the client. Each availability adds an assumption to the previous ones:

    1. All health checks succeed.
    2. One available address is enough for a pool, whatever its judgement is.
    3. The addresses that operators took out are up.
    4. Flattened hosts without IP addresses are up.

    So in the last availability, every enabled pool with an enabled address is available.
    """
    pools = [config.pools[ref.pool] for ref in domain.pools]
    names = {ref.address for pool in pools for ref in pool.addresses}
    all_up = dict.fromkeys(names, ASSUMED_UP)
    hosts = flattened_addresses(domain, config)
    without_ips = {name: WITHOUT_IPS for name, host in hosts if not real.resolutions.of(host).ips}
    taken_out = {
        name: Status(Health.EXCEPTIONAL, False, real.addresses[name].reason)
        for name in names
        if not _may_serve(name, config)
    }
    serving = all_up | without_ips | taken_out
    yield _with_pools(serving, pools, config)
    lenient_pools = _lenient(pools)
    yield _with_pools(serving, lenient_pools, config)
    yield _with_pools(all_up | without_ips, lenient_pools, config)
    yield _with_pools(all_up, lenient_pools, config)


def responding_statuses(domain: AccessDomain, config: Config, real: Availability) -> Mapping[str, Status]:
    """The status of each address of an access domain if the best failures passed. Empty unless `all_down: responding`
    applies. It never does in a non-preemptive list, which leaves its active member only for one that is up."""
    if domain.all_down != "responding" or any(real.pools[ref.pool].anywhere.available for ref in domain.pools):
        return {}
    names = (member.address for ref in domain.pools for member in config.pools[ref.pool].addresses)
    statuses = {name: real.addresses[name] for name in names}
    if has_non_preemptive_list(domain, config) or not any(status.responding for status in statuses.values()):
        return {}
    working = _probably_working(domain, config, statuses)
    return {name: _beside(working, status, domain.type) for name, status in statuses.items()}


def last_resort_statuses(domain: AccessDomain, config: Config, real: Availability) -> Mapping[str, Status]:
    """The status of each address of an access domain if planned maintenance had not begun. Empty if none is in
    maintenance, or if its author has confirmed that the users lose their servers."""
    if not config.overrides or last_resort_of(domain, config) is not domain:  # IPv4 decides for the users of IPv6
        return {}
    names = (member.address for ref in domain.pools for member in config.pools[ref.pool].addresses)
    statuses = {name: real.addresses[name] for name in names}
    if not any(status.last_resort for status in statuses.values()):
        return {}
    drains = (drain for name in statuses if name in config.overrides for drain in config.overrides[name].drains)
    if any(drain.last_resort is False for drain in drains):
        return {}
    return {name: (status.last_resort or status).of_type(domain.type) for name, status in statuses.items()}


def _probably_working(domain: AccessDomain, config: Config, statuses: Mapping[str, Status]) -> ByLine[bool]:
    """For which clients the access domain has a server that probably works."""
    pools = (config.pools[ref.pool] for ref in domain.pools)
    names = {member.address for pool in pools if pool.enabled for member in pool.addresses}
    best = [statuses[name].passing(Outlook.PROBABLY_WORKS).of_type(domain.type) for name in names]

    def has_one(lines: Sequence[str]) -> bool:
        return any(status.on(lines).available for status in best)

    return for_all_clients([status.lines for status in best], has_one, bool)


def _beside(working: ByLine[bool], status: Status, record_type: str) -> Status:
    """The status of a server that users leave if it is silent, or if it gives an error while another is `working`.

    A late server alone takes no users from one with an error, because overloaded servers alternate between both.
    """
    responding = status.passing(Outlook.ERROR).of_type(record_type)
    without_errors = status.passing(Outlook.LATE).of_type(record_type)
    if without_errors is responding:
        return responding

    def status_on(lines: Sequence[str]) -> Status:
        lenient = responding.on(lines)
        strict = without_errors.on(lines)
        if lenient.available and not strict.available and for_client(working, lines, False):
            return replace(strict, reason=Reason("another_probably_works", cause=strict.reason))
        return lenient

    parts = working, responding.lines, without_errors.lines
    by_line = for_all_clients(parts, status_on, lambda on_line: on_line.available)
    _, default = by_line[-1]
    return replace(default, lines=by_line if len(by_line) > 1 else ())


def responding_availability(
    domain: AccessDomain, lines: Sequence[str], config: Config, statuses: Mapping[str, Status]
) -> Availability | None:
    """What `responding_statuses` offer a client on these lines; None if no pool has a server that responds.

    Servers that respond on the client's lines come first, and then pools in which enough respond for their judgement.
    """
    pools = [config.pools[ref.pool] for ref in domain.pools]
    responding = Availability(statuses)
    for seen in (responding.seen_from(lines), responding.anywhere):
        for judged_pools in (pools, _lenient(pools)):
            availability = _with_pools(seen.addresses, judged_pools, config)
            if any(status.available for status in availability.pools.values()):
                return availability
    return None


def _lenient(pools: Iterable[Pool]) -> list[Pool]:
    """Copies of the pools for which one available address is enough."""
    return [pool.model_copy(update={"judgement": Judgement.ANY_OK}) for pool in pools]


def _with_pools(addresses: Mapping[str, Status], pools: Iterable[Pool], config: Config) -> Availability:
    """The availability of these addresses, and of the pools that hold them."""
    return Availability(addresses, {pool.name: pool_status(pool, config, addresses) for pool in pools})


def _all_down_records(domain: AccessDomain) -> Choice:
    """The records in `all_down_records`."""
    addresses = tuple(ChosenAddress(name="", endpoint=record, weight=1) for record in domain.all_down_records)
    pool = ChosenPool(name="", weight=1, draw=Draw.ROTATE, addresses=addresses, steps=())
    steps = NOTHING_AVAILABLE, Reason("given_records")
    return Choice(Draw.ALL, pools=(pool,), line=None, rule=Rule.GIVEN_RECORDS, steps=steps)


def _whole_pool(domain: AccessDomain, pools: Members, config: Config) -> Choice:
    """All addresses of one pool in rotation, regardless of their health, because some may still work.

    If the policy uses lines, the first pool on the default line answers. Otherwise, or if no pool is on the
    default line, the first pool answers. A non-preemptive list keeps its active member in place of the first,
    because clients that return to a former primary database would write to outdated data.
    """
    active_name = active_member(domain, config)
    if active := next((pool for pool in pools if pool.name == active_name), None):
        active_steps = NOTHING_AVAILABLE, Reason("active_member_kept", name=active.name)
        return Choice(
            Draw.ALL,
            pools=(_all_addresses(active, config),),
            line=None,
            rule=Rule.ALL_OF_FIRST_POOL,
            steps=active_steps,
        )
    default_pools = [pool for pool in pools if DEFAULT in pool.lines]
    if default_pools and find_policy(domain.policy).by_line:
        pool = default_pools[0]
        steps = NOTHING_AVAILABLE, Reason("default_line"), selected(pool)
        return Choice(
            Draw.ALL, pools=(_all_addresses(pool, config),), line=None, rule=Rule.ALL_OF_DEFAULT_LINE, steps=steps
        )
    pool = pools[0]
    first_pool_steps = NOTHING_AVAILABLE, Reason("first_pool", name=pool.name)
    return Choice(
        Draw.ALL, pools=(_all_addresses(pool, config),), line=None, rule=Rule.ALL_OF_FIRST_POOL, steps=first_pool_steps
    )


def _all_addresses(pool: Member, config: Config) -> ChosenPool:
    """The enabled addresses of a pool. Those that an operator forced down are left out, unless no others remain.
    A non-preemptive pool has only its active address, or else its first."""
    refs = sorted(remaining_addresses(config.pools[pool.name], config), key=lambda ref: (ref.serial, ref.address))
    enabled = [ref for ref in refs if config.addresses[ref.address].enabled]
    serving = [ref for ref in enabled if _may_serve(ref.address, config)] or enabled
    if is_non_preemptive(config.pools[pool.name]):
        active_name = active_member(config.pools[pool.name], config)
        active = next((ref for ref in enabled if ref.address == active_name), serving[0])
        address = ChosenAddress.of(config.addresses[active.address], active.weight)
        return ChosenPool(
            pool.name, pool.weight, Draw.ALL, (address,), (Reason("active_member_kept", name=address.name),)
        )
    addresses = tuple(ChosenAddress.of(config.addresses[ref.address], ref.weight) for ref in serving)
    step = Reason("all_addresses" if len(serving) == len(enabled) else "all_addresses_but_forced")
    return ChosenPool(pool.name, pool.weight, Draw.ROTATE, addresses, (step,))


def _may_serve(name: str, config: Config) -> bool:
    """Whether an address is enabled and not forced down by an operator."""
    address = config.addresses[name]
    if not address.enabled:
        return False
    if override := config.overrides.get(name):
        return override.state == "up"
    return address.mode == "auto" or address.manual_status == "available"
