"""Long polling for changes, as the console uses it."""

import socket
import threading

import dns.message
import dns.query

from tests.support.given import address, monitor
from tests.support.node_process import NodeProcess
from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT
from trunkline.client import Client
from trunkline.results.status import AddressStatus, Changes


def test_a_known_etag_waits_for_a_change(gtm: Client) -> None:
    changes = gtm.changes()
    assert changes is not None
    assert gtm.changes(known=changes[1]) is None
    gtm.apply([address("shop", "127.0.0.1")])
    later = gtm.changes(known=changes[1])
    assert later is not None
    assert later[0].revision > changes[0].revision
    assert later[1] != changes[1]


def test_a_failing_check_returns_the_affected_rows(gtm: Client) -> None:
    changes = gtm.changes()
    assert changes is not None
    assert changes[0].touched is None  # without a known state there are no differences
    port = free_port()
    with socket.create_server(("127.0.0.1", port)):
        quick = monitor("quick", protocol="tcp", port=port, interval=1, timeout=0.5, evaluation_count=1)
        gtm.apply([quick, address("fails", "127.0.0.1", monitors=["quick"]), address("stays", "127.0.0.2")])
        moved = _until(gtm, changes, "fails", "ok")
    touched = _until(gtm, moved, "fails", "exceptional")[0].touched
    assert touched is not None
    without_rows = gtm.changes(known=moved[1], rows=False)
    assert without_rows is not None
    assert without_rows[0].touched is None
    assert next(row for row in gtm.statuses(AddressStatus) if row.name == "fails") in touched.addresses
    assert "stays" not in {row.name for row in touched.addresses}


def _until(gtm: Client, changes: tuple[Changes, str], name: str, health: str) -> tuple[Changes, str]:
    """Waits for the change that gives the address this health; looks at all rows if the changed ones are not given."""
    while True:
        later = gtm.changes(known=changes[1], wait=30)
        assert later is not None
        changes = later
        touched = changes[0].touched
        rows = gtm.statuses(AddressStatus) if touched is None else touched.addresses
        if (name, health) in {(row.name, row.health) for row in rows}:
            return changes


def test_a_waiting_request_returns_when_documents_change(gtm: Client, node: NodeProcess) -> None:
    changes = gtm.changes()
    assert changes is not None
    returned: list[object] = []

    def wait() -> None:
        with Client(node.url, node.token) as other:
            returned.append(other.changes(known=changes[1], wait=30))

    waiting = threading.Thread(target=wait)
    waiting.start()
    gtm.apply([address("other-shop", "127.0.0.1")])
    waiting.join(20)  # less than it would wait
    assert any(returned)


def test_an_etag_of_another_process_is_unknown(gtm: Client) -> None:
    assert gtm.changes(known='"00000000-1"', wait=30) is not None


def test_queries_are_counted_by_access_domain_and_line(gtm: Client, node: NodeProcess) -> None:
    gtm.set_up(
        "multi_isp",
        {
            "name": "counted.example.com",
            "zone": "example.com",
            "enable": True,
            "mobile": ["127.0.0.1"],
            "protocol": "ping",
        },
    )
    host, _, port = node.dns.rpartition(":")
    before = gtm.traffic()
    dns.query.udp(dns.message.make_query("counted.example.com", "A"), host, port=int(port), timeout=TIMEOUT)
    after = gtm.traffic()
    assert after.queries > before.queries
    assert after.at > before.at
    assert after.queries_per_second
    (row,) = (domain for domain in after.access_domains if domain.name == "counted.example.com")
    assert (row.type, row.queries) == ("A", 1)
    assert after.lines["default"] > before.lines.get("default", 0)
