"""Random client networks and access domains, for the test of subnet scopes."""

from collections.abc import Sequence
from dataclasses import dataclass
from ipaddress import ip_address, summarize_address_range
from random import Random

from tests.engine.expected_answers import Member, Steering
from tests.engine.expected_client_lines import (
    ABROAD,
    COUNTRIES,
    NOBODY,
    PROVINCES,
    WIDER,
    ClientNetworks,
    Network,
    Rows,
)
from tests.support.given import address, domain, monitor, pool, zone
from trunkline.documents.document import Document
from trunkline.documents.line import CustomLine
from trunkline.lines.compose import SPECIAL, compose
from trunkline.lines.layer import Facts, build_layer
from trunkline.lines.networks import to_address
from trunkline.lines.table import LineTable, separate_private

OWN = ("office", "branch")
NAMES = ("a.example.com", "b.example.com", "c.example.com")
POLICIES = (*["source_nearest"] * 9, "round_robin", "weight", "sequence")
LINES = (*sorted({*WIDER, *(wider for above in WIDER.values() for wider in above)}), *OWN, *[*OWN, "default"] * 4)
ADDRESSES = {
    32: ("0.0.0.0", "10.0.0.0", "127.255.255.255", "128.0.0.0", "192.168.9.0", "203.0.113.7", "255.255.255.255"),
    128: ("::", "::ffff:10.0.0.0", "2001:db8::", "2001:db8::8000:0:0:0", "8000::1", "fd00::", "ffff:" * 7 + "ffff"),
}
"""Frequent positions of networks: at the edges, around the middle, on both sides of bit 64 in IPv6."""

MAPPED = 0xFFFF
"""The bits before an IPv4-mapped address."""
LAST_V4 = (1 << 32) - 1


@dataclass(frozen=True)
class World:
    """Client networks, access domains, and the addresses that are down."""

    client_networks: ClientNetworks
    steered: tuple[Steering, ...]
    down: frozenset[str]

    def table(self) -> LineTable:
        """Composed of layers as in a node, with custom lines on top."""
        layers = [
            build_layer(
                f"source {number}", ((network.bits, network.first, network.last, facts) for network, facts in rows)
            )
            for number, rows in enumerate(self.client_networks.sources)
        ]
        special = (
            (network.bits, network.first, network.last, Facts(evidence="nobody's"))
            for network in self.client_networks.special
        )
        layers.append(build_layer(SPECIAL, special))
        return separate_private(compose(layers, "by chance")).with_custom_lines(
            {code: [cidr(network) for network in networks] for code, networks in self.client_networks.own.items()}
        )

    def documents(self) -> list[Document]:
        """As an operator writes them."""
        made: list[Document] = [zone(), monitor()]
        made += [
            CustomLine(name=code, networks=tuple(map(cidr, networks)))
            for code, networks in self.client_networks.own.items()
        ]
        for steering in self.steered:
            for each in steering.pools:
                made += [address(member.name, member.name, monitors=["web"]) for member in each.members]
                made.append(
                    pool(each.name, [_reference("address", member) for member in each.members], policy=each.policy)
                )
            references = [_reference("pool", pool) for pool in steering.pools]
            made.append(domain(steering.name, references, policy=steering.policy, parent_lines=steering.parent_lines))
        return made


def world(chance: Random) -> World:
    """Any world; a fifth of its addresses is down."""
    steered = tuple(_steering(number, chance) for number in range(len(NAMES)))
    endpoints = [member.name for steering in steered for pool in steering.pools for member in pool.members]
    down = frozenset(name for name in endpoints if chance.random() < 1 / 5)
    return World(client_networks(chance), steered, down)


def client_networks(chance: Random) -> ClientNetworks:
    """Two sources, special networks, and custom lines, which are prefixes."""
    sources = [_rows(chance, chance.randint(0, 20)) for _ in range(2)]
    special = [_network(chance, []) for _ in range(chance.choice((0, 0, 1, 2)))]
    custom_networks = {code: [_written(_network(chance, [])) for _ in range(chance.randint(1, 3))] for code in OWN}
    return ClientNetworks(sources, special, custom_networks)


def cidr(network: Network) -> str:
    """A prefix as operators write it."""
    first, last = (ip_address(to_address(network.bits, number)) for number in (network.first, network.last))
    (whole,) = summarize_address_range(first, last)  # type: ignore[type-var]
    return str(whole)


def _rows(chance: Random, count: int) -> Rows:
    networks: list[Network] = []
    for _ in range(count):
        networks.append(_ragged(chance) if chance.random() < 0.2 else _network(chance, networks))
    return [(network, _facts(chance)) for network in networks]


def _network(chance: Random, before: Sequence[Network]) -> Network:
    """A prefix at a random address, or next to or within an existing one."""
    bits = chance.choice((32, 128))
    existing = [network for network in before if network.bits == bits]
    if existing and chance.random() < 0.4:
        choice = chance.choice(existing)
        around = chance.choice(
            (choice.first, choice.last, max(choice.first - 1, 0), min(choice.last + 1, (1 << bits) - 1))
        )
    else:
        around = _address(bits, chance)
    length = chance.choice((0, bits, chance.randint(1, bits), chance.randint(1, bits), chance.choice((8, 16, 24, 31))))
    size = 1 << (bits - length)
    return Network(bits, around // size * size, around // size * size + size - 1)


def _written(network: Network) -> Network:
    """What an operator means by it: of addresses that are IPv4 ones written as IPv6, IPv4."""
    mapped = network.bits == 128 and network.first >> 32 == network.last >> 32 == MAPPED
    return Network(32, network.first & LAST_V4, network.last & LAST_V4) if mapped else network


def _ragged(chance: Random) -> Network:
    """Any first and any last address."""
    bits = chance.choice((32, 128))
    first, last = sorted((_address(bits, chance), _address(bits, chance)))
    return Network(bits, first, last)


def _address(bits: int, chance: Random) -> int:
    if chance.random() < 0.4:
        return chance.getrandbits(bits)
    near = int(ip_address(chance.choice(ADDRESSES[bits]))) + chance.randint(-3, 3)
    return min(max(near, 0), (1 << bits) - 1)


def _facts(chance: Random) -> Facts:
    return Facts(
        chance.choice(("", "telecom", "telecom", "edu", ABROAD, NOBODY)),
        chance.choice(("", *PROVINCES)),
        chance.choice(("", "CN", "CN", "CN", *COUNTRIES)),
        chance.choice(("", "", "", "aliyun", "aliyun_r_cn-beijing")),
        chance.choice(("", "", "", "search", "google")),
        evidence="by chance",
    )


def _steering(number: int, chance: Random) -> Steering:
    pools = tuple(_pool(f"{number}-{pool}", 10 * number + pool, chance) for pool in range(chance.choice((1, 3, 4, 5))))
    return Steering(NAMES[number], chance.choice(POLICIES), chance.random() < 0.5, pools)


def _pool(name: str, number: int, chance: Random) -> Member:
    count = chance.randint(1, 3)
    members = tuple(Member(f"192.0.2.{4 * number + offset + 1}", _lines(chance)) for offset in range(count))
    policy = chance.choice(("sequence", "sequence", "source_nearest"))
    return Member(name, _lines(chance), chance.randint(1, 9), policy, members)


def _lines(chance: Random) -> tuple[str, ...]:
    return tuple(dict.fromkeys(chance.choices(LINES, k=chance.randint(0, 5))))


def _reference(of: str, member: Member) -> dict[str, object]:
    return {of: member.name, "lines": member.lines, "weight": member.weight}
