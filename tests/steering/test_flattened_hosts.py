"""What needs the IP addresses of a host, and which of them a client gets."""

import pytest

from tests.support.given import address, config, domain, pool, zone
from trunkline.documents.host import Host
from trunkline.health.resolution import HostResult, Resolution
from trunkline.health.status import Health, Status
from trunkline.reasons.reason import text
from trunkline.steering.flatten import answered_ips
from trunkline.steering.host_usage import host_usage

CDN = "cdn.example.net"
DOWN = Status(Health.EXCEPTIONAL, False, text("refused"))
OWN = "192.0.2.1"
OTHER = "192.0.2.2"


def test_a_host_is_used_by_the_enabled_names_that_have_it_in_a_pool() -> None:
    names = [domain(f"{label}.example.com", ["P"], enabled=label != "off") for label in ("a", "b", "off")]
    usages = host_usage(config(zone(), address("cdn", CDN, flatten=True), pool("P", ["cdn"]), names))
    assert usages[Host(CDN, "A")].names == {"a.example.com", "b.example.com"}


def test_without_flattening_no_host_is_used() -> None:
    assert host_usage(config(zone(), address("cdn", CDN))) == {}


@pytest.mark.parametrize(
    ("exists", "down_ips", "expected"),
    [
        pytest.param(True, [OWN], (OTHER,), id="another line works"),
        pytest.param(True, [OWN, OTHER], (OWN,), id="nothing works"),
        pytest.param(False, [], (OTHER,), id="the host is gone for this line"),
        pytest.param(False, [OTHER], (), id="the host is gone, and nothing works"),
    ],
)
def test_ip_addresses_of_an_address_that_is_chosen_although_it_is_down(
    exists: bool, down_ips: list[str], expected: tuple[str, ...]
) -> None:
    own = HostResult((OWN,), 60, exists=exists)
    resolution = Resolution((("mobile", own), ("default", HostResult((OTHER,), 60))))
    status = Status(Health.EXCEPTIONAL, False, DOWN.reason, down_ips=tuple((ip, DOWN) for ip in down_ips))
    assert answered_ips(resolution, own, status, ("mobile",)) == expected
