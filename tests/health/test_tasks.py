"""The tasks of an address, and the endpoints that they check."""

import pytest

from tests.support.given import address, config, monitor, pool
from trunkline.documents.host import Host
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.address_status import endpoint_of, tasks_of
from trunkline.health.assignment import Assignment, assignment_of, expected_of
from trunkline.health.observation import Task
from trunkline.health.resolution import HostResult, Resolution, Resolutions

CDN = "cdn.example.net"


def test_a_task_checks_the_endpoint_of_its_own_reference_while_that_exists() -> None:
    monitors = ["web", {"monitor": "web", "port": 81, "endpoint": "192.0.2.81"}]
    documents = config(monitor(port=80), address("a", "192.0.2.1", monitors=monitors))
    assert [endpoint_of(Task("a", "web", port), documents) for port in (80, 81, 82)] == [
        "192.0.2.1",
        "192.0.2.81",
        None,
    ]
    assert endpoint_of(Task("deleted", "web", 80), documents) is None


def test_a_monitor_of_one_ip_version_checks_only_such_addresses_of_a_flattened_host() -> None:
    cdn = address("cdn", CDN, flatten=True, monitors=["web"])
    documents = config(monitor(ip_version="IPv6"), cdn, pool("Four", ["cdn"]), pool("Six", ["cdn"], type="IPv6"))
    ips = {"A": "192.0.2.1", "AAAA": "2001:db8::1"}
    hosts = {Host(CDN, type_): Resolution((("default", HostResult((ip,), 60)),)) for type_, ip in ips.items()}
    assert [task.ip for task in tasks_of(cdn, documents, Resolutions(hosts))] == ["2001:db8::1"]


def test_a_location_runs_only_existing_tasks_of_its_own_monitors() -> None:
    web = monitor(port=80, places=["north"])
    documents = config(web, address("a", "192.0.2.1", monitors=["web"]))
    assert assignment_of(Task("a", "web", 80), documents, "north") == Assignment(web, "192.0.2.1")
    assert assignment_of(Task("a", "web", 80), documents, "south") is None
    assert assignment_of(Task("a", "web", 81), documents, "north") is None


def test_the_tasks_of_one_address_are_found_without_reading_other_monitors(monkeypatch: pytest.MonkeyPatch) -> None:
    documents = config(monitor("web"), monitor("other"), address("a", monitors=["web"]))
    read = []
    monkeypatch.setattr(Monitor, "check_key", property(lambda monitor: read.append(monitor.name)))
    expected_of(documents, "here", ["a"])
    assert read == ["web"]
