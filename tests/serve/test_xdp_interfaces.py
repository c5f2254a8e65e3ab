"""Which queries AF_XDP is to take from an interface, and why it takes none."""

import struct
from collections.abc import Iterator
from dataclasses import replace
from ipaddress import ip_address
from unittest.mock import Mock

import pytest
import typer
from support.veth import SERVER, Pair

from tests.support import through_xdp
from trunkline.engine import Engine
from trunkline.serve import interfaces
from trunkline.serve.interfaces import Link, read_link
from trunkline.serve.options import XdpMode, read_xdp
from trunkline.serve.xdp import XdpInterfaces, destinations

ETHERNET = Link(2, "eth0", b"ether0", 1500)
OWN = [ip_address(one) for one in ("127.0.0.1", "::1", "fe80::1", "192.0.2.1", "192.0.2.53", "2001:db8::1")]


@pytest.mark.parametrize(
    ("listen", "taken"),
    [
        ("0.0.0.0", ["192.0.2.1", "192.0.2.53"]),
        ("::", ["2001:db8::1"]),
        ("192.0.2.53", ["192.0.2.53"]),
        ("192.0.2.54", []),  # the machine no longer has it
        ("127.0.0.1", []),
        ("::1", []),
    ],
)
def test_only_own_addresses_that_other_machines_can_reach_are_taken(listen: str, taken: list[str]) -> None:
    assert destinations(ETHERNET, [], [(listen, 53)], OWN) == [(b"ether0", 0, one, 53) for one in taken]


def attribute(kind: int, *parts: bytes) -> bytes:
    value = b"".join(parts)
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


@pytest.mark.parametrize(
    ("protocol", "flags", "ways"), [(b"\x81\x00", 1, [(b"vlan00", 100)]), (b"\x81\x00", 0, []), (b"\x88\xa8", 1, [])]
)
def test_vlans_are_taken_if_they_are_up_and_have_ordinary_tags(protocol: bytes, flags: int, ways: list[object]) -> None:
    details = attribute(1, b"vlan\0"), attribute(0x8002, attribute(5, protocol), attribute(1, struct.pack("=H", 100)))
    described = [attribute(3, b"eth0.100\0"), attribute(1, b"vlan00"), attribute(5, struct.pack("=I", 2))]
    vlan = read_link(struct.pack("=xxHII4x", 1, 7, flags) + b"".join(described) + attribute(18, *details))
    assert (vlan.index, vlan.name, vlan.parent) == (7, "eth0.100", 2)
    found = destinations(ETHERNET, [vlan], [("192.0.2.1", 53)], OWN)
    assert [one[:2] for one in found] == [(b"ether0", 0), *ways]


@pytest.fixture
def pair() -> Iterator[Pair]:
    with through_xdp.network() as pair, pair.server.entered():
        yield pair


def opened(name: str = SERVER.interface, host: str = "0.0.0.0") -> XdpInterfaces:
    xdp = XdpInterfaces(Engine(), {name: XdpMode.FASTEST}, [(host, 53)])
    xdp.open()
    return xdp


@pytest.mark.needs_root
def test_each_cause_is_reported_with_a_remedy(pair: Pair) -> None:
    assert str(opened("eth9").update()) == (
        "AF_XDP is not used on eth9, so queries are answered through sockets: this machine has no such interface "
        "(give --dns-xdp one of server0)"
    )
    assert "not an Ethernet interface" in str(opened("lo").update())
    assert "no address that other machines can reach (give --dns" in str(opened(host="127.0.0.1").update())
    first = opened()
    assert first.update() is None
    assert "already has an XDP program" in str(opened().update())
    pair.server.ip(f"link delete {SERVER.interface}")
    assert "the interface or its filter was removed" in str(first.update())


@pytest.mark.needs_root
def test_nothing_is_taken_while_the_filter_cannot_see_vlan_tags(pair: Pair, monkeypatch: pytest.MonkeyPatch) -> None:
    """Not every kernel has VLAN interfaces and bonds, so they are added to what it reports."""
    pair.server.ip("link add name bridge0 up type bridge")
    on_card = opened()
    on_bridge = opened("bridge0")
    _, veth, bridge = interfaces.links()
    card = replace(veth, kind="")
    vlan = Link(99, "vlan", b"vlan00", 1500, vlan=7, kind="vlan")
    bond = Link(98, "bond", b"bond00", 1500, master=bridge.index, kind="bond")
    for xdp, links, remedy in [
        (on_card, [card, replace(vlan, parent=card.index)], "ethtool -K server0 rxvlan off"),
        (on_card, [replace(card, master=bond.index), bond, bridge, replace(vlan, parent=bridge.index)], "ethtool"),
        (on_bridge, [bridge, replace(vlan, parent=bridge.index)], "give --dns-xdp the network cards below it"),
    ]:
        with monkeypatch.context() as patch:
            patch.setattr(interfaces, "links", links.copy)
            assert remedy in str(xdp.update())
        assert xdp.update() is None


@pytest.mark.parametrize(
    ("texts", "modes"),
    [
        (None, {}),
        (["eth0", "eth0"], {"eth0": XdpMode.FASTEST}),
        (["eth0:copy", "eth1.7:generic"], {"eth0": XdpMode.COPY, "eth1.7": XdpMode.GENERIC}),
    ],
)
def test_an_interface_may_be_given_with_a_mode(texts: list[str] | None, modes: dict[str, XdpMode]) -> None:
    assert read_xdp(texts) == modes


@pytest.mark.parametrize("texts", [["eth0:"], [":copy"], ["eth0:1"], ["eth0:fastest"], ["eth0", "eth0:copy"]], ids=str)
def test_an_unknown_or_second_mode_is_refused(texts: list[str]) -> None:
    with pytest.raises(typer.BadParameter, match=r"eth0:copy or eth0:generic|give it once"):
        read_xdp(texts)


@pytest.mark.needs_root
@pytest.mark.parametrize(
    ("wanted", "used", "zero_copy"),
    [(XdpMode.FASTEST, "native", True), (XdpMode.COPY, "native", False), (XdpMode.GENERIC, "generic", False)],
)
def test_the_mode_limits_what_the_driver_may_use(pair: Pair, wanted: XdpMode, used: str, zero_copy: bool) -> None:
    """A veth interface has no zero copy, so only the permission can be seen."""
    engine = Mock(wraps=Engine())
    xdp = XdpInterfaces(engine, {SERVER.interface: wanted}, [("0.0.0.0", 53)])
    xdp.open()
    assert (engine.xdp_states()[0].mode, xdp.fallbacks) == (used, {})
    assert engine.attach_xdp.call_args.kwargs["zero_copy"] is zero_copy


@pytest.mark.needs_root
def test_the_cause_of_generic_mode_is_known_for_a_bridge(pair: Pair) -> None:
    pair.server.ip("link add name bridge0 up type bridge", f"link set {SERVER.interface} master bridge0")
    assert "it is a bond or a bridge" in opened("bridge0").fallbacks["bridge0"]
