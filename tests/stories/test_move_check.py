"""What operators and viewers see of a move. A second node is the other provider, and has the parent zone too."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import dns.message
import dns.query
import pytest

from tests.support.given import records
from tests.support.processes import Node, running_node
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.zones.move_rules import dnskey_response_size, other_keys
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Forbidden
from trunkline.results.security import KeyStatus

SHOP = "shop.example"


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
    with running_node(tmp_path / "provider") as provider:
        servers: dict[str, Any] = {"parent": "127.0.0.1", "resolver": "127.0.0.1", "port": provider.dns}
        options = [f"--{name}={value}" for name, value in servers.items()]
        other_key = apply(provider, shop("old"))
        apply(provider, parent(other_key.ds))

        with running_node(tmp_path / "node") as node, client_of(node) as client:
            own_key = apply(node, shop("new"))
            assert (
                "next: the parent delegates the zone to old.shop.example" in node.run("dnssec", SHOP, *options).stdout
            )
            with pytest.raises(DocumentError, match="not moving"):
                client.check_move(SHOP, **servers)

            moving = shop("new", move={"nameservers": "127.0.0.1", "keys": other_key.dnskey})
            apply(node, moving)
            shown = node.run("dnssec", SHOP, *options)
            assert shown.returncode == 0
            assert f"\n  {SHOP}. IN DNSKEY {own_key.dnskey}\n" in shown.stdout
            assert "the zone is moving" in client.delegation(SHOP, **servers).because
            assert "finish the move first" in node.run("dnssec", "roll", SHOP).stderr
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
            as_viewer = node.run("dnssec", SHOP, *options, "--token-file", str(tmp_path / "viewer"))
            assert "this wait has not begun" in as_viewer.stdout
            started = client.check_move(SHOP, **servers)
            assert started.move
            assert started.move.wait_until
            revision = client.documents().revision
            assert client.check_move(SHOP, **servers) == started
            assert client.documents().revision == revision

        with running_node(tmp_path / "node") as node, client_of(node) as client:
            assert client.parent_ds(SHOP, **servers) == started
            assert "move_abandoned" in [warning.reason.code for warning in client.plan([shop("new")]).warnings]
