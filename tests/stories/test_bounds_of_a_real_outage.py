"""The bounds of an incident contain the time that a client has measured: a node with its real timers, and nginx."""

import time

import httpx
import pytest

from tests.stories.failing_nginx import SERVERS, SHOP, WWW, web_servers
from tests.support import given
from tests.support.marks import LONG_RUN
from tests.support.processes import CLIENTS, running_node
from tests.support.waiting import eventually

pytestmark = list(LONG_RUN)

PAUSE = 0.2
TWO_ROUNDS = 34

STEPS = {
    "on all servers": [(SERVERS, 72), ([], 40)],
    "after a move": [(["web-1"], 45), (SERVERS, 60), ([], 40)],
}
"""Where the page fails, and for how many seconds."""


def documents(port):
    return [
        given.zone("example.com"),
        given.monitor("web", protocol="http", host=WWW, port=port, interval=5, timeout=2),
        *(given.address(name, ip, monitors=["web"]) for name, ip in SERVERS.items()),
        given.pool("web", SERVERS, policy="sequence"),
        *(given.domain(name, ["web"], fail_over_alone=True, ttl=15) for name in (WWW, SHOP)),
    ]


def seconds_without_page(node, port, seconds):
    """The client has no cache."""
    lost = 0.0
    now = time.monotonic()
    end = now + seconds
    while now < end:
        (ip,) = node.ask(CLIENTS["mobile"], SHOP)
        has_page = httpx.get(f"http://{ip}:{port}/", headers={"Host": SHOP}).is_success
        time.sleep(PAUSE)
        before, now = now, time.monotonic()
        lost += 0 if has_page else now - before
    return lost


@pytest.mark.parametrize("steps", STEPS.values(), ids=STEPS)
def test_the_bounds_contain_the_time_of_a_client_before_and_after_the_end(tmp_path, steps):
    with (
        web_servers(tmp_path) as port,
        running_node(tmp_path / "ns1", "--resolver", "127.0.0.1:9") as node,
    ):
        eventually(node.is_ready)
        with node.client() as client:
            client.apply(documents(port))
        eventually(
            lambda: all((tmp_path / "requests").read_text().count(f"{SHOP} {ip}\n") > 1 for ip in SERVERS.values())
        )
        lost = 0.0
        for failing, seconds in steps:
            for name, ip in SERVERS.items():
                mark = tmp_path / f"{SHOP}-{ip}"
                if name in failing:
                    mark.touch()
                else:
                    mark.unlink(missing_ok=True)
            lost += seconds_without_page(node, port, seconds)
            with node.client() as client:
                (incident,) = client.logged_incidents()
            bounds = incident.timelines[0].seconds
            print(f"the client lost {lost:.1f} s; the incident has {bounds.low:.1f} to {bounds.high:.1f} s")
            assert bounds.low <= lost <= bounds.high
        assert incident.ended
        assert bounds.low >= lost - TWO_ROUNDS * (len(steps) - 1)
