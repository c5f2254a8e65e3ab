"""What operators and viewers see of a move. A second node is the other provider, and has the parent zone too."""

import time
from pathlib import Path
from typing import Any

import dns.message
import dns.query
import pytest

from tests.support.given import records
from tests.support.in_process_node import NodeHarness
from tests.support.processes import Node, running_node
from tests.support.waiting import eventually, wait_until
from trunkline.client import Client
from trunkline.control import dns_client
from trunkline.control.delegation.moves import watch
from trunkline.control.dns_client import DnsClient
from trunkline.documents.zones.move_rules import dnskey_response_size, other_keys
from trunkline.documents.zones.public_key import PublicKey, ds_text
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Forbidden
from trunkline.node.loops.loop import Now
from trunkline.node.loops.signing_keys import new_key
from trunkline.results.security import KeyStatus
from trunkline.runtime.destinations import Destinations, read_networks

SHOP = "shop.example"
DENIED = "127.0.0.9"

NO_RESOLVER = "--resolver", "127.0.0.1:9"
"""With these options, the checks that a node makes by itself find no parent."""


def shop(nameserver: str, **fields: Any) -> Zone:
    sets = (records("@", "NS", nameserver), records(nameserver, "A", "127.0.0.1"))
    return Zone.model_validate({"name": SHOP, "dnssec": True, "records": sets, **fields})


def parent(*ds_records: str) -> Zone:
    delegation = (records("shop", "NS", "old.shop"), records("old.shop", "A", "127.0.0.1"))
    sets = (records("@", "NS", "ns.example.net."), *delegation, records("shop", "DS", *ds_records, ttl=7200))
    return Zone.model_validate({"name": "example", "records": sets})


def client_of(node: Node) -> Client:
    eventually(node.is_fresh)
    return node.client()


def apply(node: Node, zone: Zone) -> KeyStatus:
    """Applies a zone, and returns the key of the signed one."""
    with client_of(node) as client:
        client.apply([zone])
        return eventually(lambda: client.dnssec(SHOP).keys)[0]


def test_the_wait_begins_with_an_operators_check_and_survives_a_restart(tmp_path: Path) -> None:
    with running_node(tmp_path / "provider", *NO_RESOLVER) as provider:
        servers: dict[str, Any] = {"parent": "127.0.0.1", "resolver": "127.0.0.1", "port": provider.dns}
        options = [f"--{name}={value}" for name, value in servers.items()]
        other_key = apply(provider, shop("old"))
        apply(provider, parent(other_key.ds))

        with running_node(tmp_path / "node", *NO_RESOLVER) as node, client_of(node) as client:
            own_key = apply(node, shop("new"))
            assert (
                "next: the parent delegates the zone to old.shop.example"
                in node.run("zone", "dnssec", SHOP, *options).stdout
            )
            with pytest.raises(DocumentError, match="not moving"):
                client.check_move(SHOP, **servers)

            moving = shop("new", move={"nameservers": "127.0.0.1", "keys": other_key.dnskey})
            apply(node, moving)
            shown = node.run("zone", "dnssec", SHOP, *options)
            assert shown.returncode == 0
            assert f"\n  {SHOP}. IN DNSKEY {own_key.dnskey}\n" in shown.stdout
            assert "the zone is moving" in client.delegation(SHOP, **servers).because
            assert "finish the move first" in node.run("zone", "dnssec", "roll", SHOP).stderr
            query = dns.message.make_query(SHOP, "DNSKEY", want_dnssec=True)
            response = dns.query.udp(query, node.host, port=node.dns, timeout=60)
            assert len(response.wire or b"") == dnskey_response_size(moving, other_keys(moving, None), 1)

            apply(provider, shop("old", move={"direction": "out", "nameservers": "192.0.2.1", "keys": own_key.dnskey}))
            apply(provider, parent(other_key.ds, own_key.ds))
            secret = client.create_token("looks", role="viewer").secret
            assert secret
            with Client(f"http://127.0.0.1:{node.http}", secret) as viewer, pytest.raises(Forbidden):
                viewer.check_move(SHOP, **servers)
            (tmp_path / "viewer").write_text(secret)
            as_viewer = node.run("zone", "dnssec", SHOP, *options, "--token-file", str(tmp_path / "viewer"))
            assert "this wait has not begun" in as_viewer.stdout
            started = client.check_move(SHOP, **servers)
            assert started.move
            assert started.move.wait_until
            revision = client.documents().revision
            assert client.check_move(SHOP, **servers) == started
            assert client.documents().revision == revision

        with running_node(tmp_path / "node", *NO_RESOLVER) as node, client_of(node) as client:
            assert client.parent_ds(SHOP, **servers) == started
            assert "move_abandoned" in [warning.reason.code for warning in client.plan([shop("new")]).warnings]


@pytest.mark.anyio
async def test_without_a_command_the_wait_begins_and_faults_are_reported(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(dns_client, "QUERY_TIMEOUT", 100)
    with running_node(tmp_path / "provider", *NO_RESOLVER) as provider:
        other_key = apply(provider, shop("old"))
        move = {"nameservers": "127.0.0.1", "keys": other_key.dnskey}
        destinations = Destinations(denied=read_networks(DENIED))
        harness = NodeHarness(tmp_path, resolvers=(("127.0.0.1", provider.dns),), destinations=destinations)
        # The port of the parent is also that of the name servers.
        await harness.put(shop("new", move=move, parent_server=f"{DENIED}:{provider.dns}"))
        async with harness.running():
            node = harness.node
            await wait_until(lambda: SHOP in node.stored.zone_keys and node.stored.zone_keys[SHOP].move)
            own_key = node.stored.zone_keys[SHOP].newest.public_key
            own_ds = ds_text(own_key.ds(b"\4shop\7example\0", 2) or b"")
            moves = watch.MoveWatch(node.storage.documents, DnsClient(node.network), lambda: True)
            clock = 0.0

            async def check(after: float = watch.INTERVAL) -> tuple[bool, list[str]]:
                """Returns whether the wait has begun, and the reasons of the problems."""
                nonlocal clock
                clock += after
                await node.loops.step(moves, Now(time.time(), clock))
                progress = node.stored.zone_keys[SHOP].move
                reasons = [problem.reason.code for problem in node.problems.present if problem.zone == SHOP]
                return bool(progress and progress.ready), reasons

            def publish_at_provider(*keys: PublicKey) -> None:
                texts = [key.text for key in keys]
                apply(provider, shop("old", move={"direction": "out", "nameservers": "192.0.2.1", "keys": texts}))

            await check()  # finds the move
            assert await check() == (False, [])  # the parent may not be queried
            assert await check(watch.MAX_UNCHECKED) == (False, ["move_unchecked"])
            apply(provider, parent(other_key.ds, own_ds))
            await harness.put(shop("new", move=move, parent_server=f"127.0.0.1:{provider.dns}"))
            await check()  # finds the change
            assert await check() == (False, [])
            publish_at_provider(own_key)
            assert await check() == (True, [])
            publish_at_provider(own_key, PublicKey.of(256, 13, new_key(0).public_key.data[4:]))
            assert await check() == (False, ["move_new_key"])
            apply(provider, parent(own_ds))
            assert await check() == (False, ["move_broken"])
