"""Converts a choice of pools and addresses into the records of an answer, as the engine needs them."""

from collections.abc import Iterable
from functools import lru_cache
from ipaddress import IPv6Address

from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.snapshot.snapshot import Answer, Group
from trunkline.steering.choice import WITHOUT_RECORDS, Choice, ChosenAddress, ChosenPool, Draw
from trunkline.steering.sticky import Kind, member_key


def answer_of(choice: Choice, *, names_apart: bool) -> Answer:
    """The records of a choice.

    Set `names_apart` if the query asks for IP addresses (A or AAAA). An endpoint that is a domain name cannot be
    returned in such a record, so it is marked to be returned as a CNAME.
    """
    if choice.draw in WITHOUT_RECORDS:
        return Answer(choice.draw, (), (), choice.ttl)
    if len(choice.pools) == 1:
        return Answer(Draw.ALL, (_group(choice.pools[0], names_apart),), (), choice.ttl)
    groups = [_group(pool, names_apart) for pool in choice.pools]
    if groups and choice.draw.is_weighted:
        weights = tuple(pool.weight for pool in choice.pools)
        return Answer(choice.draw, tuple(groups), weights, choice.ttl, _keys(choice.draw, "pool", choice.pools))
    groups = _each_record_once(groups)
    return Answer(choice.draw if len(groups) > 1 else Draw.ALL, tuple(groups), (), choice.ttl)


def _group(pool: ChosenPool, names_apart: bool) -> Group:
    """The records of a pool, whose members all have the same type. With a single address, the draw does not matter."""
    addresses = pool.addresses
    for address in addresses:
        if address.records:
            return _flattened_group(pool)
    first_endpoint = addresses[0].endpoint
    is_cname = names_apart and endpoint_type(first_endpoint) == "domain"
    if len(addresses) == 1:
        return Group(Draw.ALL, (endpoint_to_wire(first_endpoint),), (), is_cname)
    rdatas = tuple([endpoint_to_wire(address.endpoint) for address in addresses])
    weights = tuple([address.weight for address in addresses]) if pool.draw.is_weighted else ()
    return Group(pool.draw, rdatas, weights, is_cname, sizes=(), keys=_keys(pool.draw, "address", addresses))


def _flattened_group(pool: ChosenPool) -> Group:
    """The records of a pool that has a flattened host name. Such a name counts as one member of the pool, even if it
    has several IP addresses."""
    addresses = pool.addresses
    rdatas = [endpoint_to_wire(endpoint) for address in addresses for endpoint in address.answered]
    if pool.draw.is_weighted and len(addresses) > 1:
        weights = tuple([address.weight for address in addresses])
        sizes = tuple([len(address.answered) for address in addresses])
        return Group(pool.draw, tuple(rdatas), weights, sizes=sizes, keys=_keys(pool.draw, "address", addresses))
    distinct = tuple(dict.fromkeys(rdatas))
    return Group(Draw.ROTATE if len(distinct) > 1 else Draw.ALL, distinct)


def _keys(draw: Draw, kind: Kind, members: Iterable[ChosenPool | ChosenAddress]) -> tuple[int, ...]:
    """The keys of the members of a sticky list; empty for other lists."""
    return tuple(member_key(kind, member.name, member.salt) for member in members) if draw is Draw.STICKY else ()


def _each_record_once(groups: Iterable[Group]) -> list[Group]:
    """Removes from each group the records that earlier groups always return. Pools may share addresses, but a record
    set has each record once (RFC 2181 section 5).

    A group that selects by weight keeps all its records, because a query gets only one member of that group.
    """
    seen: set[bytes] = set()
    reduced = []
    for group in groups:
        new_rdatas = tuple(rdata for rdata in group.rdatas if rdata not in seen)
        if group.draw.is_weighted:
            reduced.append(group)
        elif new_rdatas:
            reduced.append(group._replace(draw=group.draw if len(new_rdatas) > 1 else Draw.ALL, rdatas=new_rdatas))
            seen.update(new_rdatas)
    return reduced


@lru_cache(maxsize=4096)
def endpoint_to_wire(endpoint: str) -> bytes:
    """The rdata of a normalized endpoint."""
    match endpoint_type(endpoint):
        case "IPv4":
            return bytes(map(int, endpoint.split(".")))
        case "IPv6":
            return IPv6Address(endpoint).packed
    return text_to_wire(endpoint)
