"""The last results of health checks, over HTTP."""

import socket
import time

import pytest

from tests.support.given import address, monitor
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.pool import Address
from trunkline.errors import DocumentError, NotFound


def test_results_have_latency_or_null_without_an_answer(gtm: Client) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        up = _checked_at("up", port)
        down = _checked_at("down", 1)
        began = time.time()
        gtm.apply([monitor("web", protocol="tcp", interval=1, timeout=0.5), up, down])
        checks = _checked(gtm)
    (good,), (bad,) = (check.checks[-1:] for check in checks)
    assert (good.state, bad.latency) == ("ok", None)
    assert 0 < good.latency < time.time() - began
    assert began - 1 < good.at < time.time() + 1
    assert {(check.monitor, check.place) for check in checks} == {("web", "here")}


def _checked_at(name: str, port: int) -> Address:
    return address(name, "127.0.0.1", monitors=[{"monitor": "web", "port": port}])


def _checked(gtm: Client) -> list[dict[str, object]]:
    return eventually(lambda: gtm.checks(["up", "down"], last=5), lambda checks: len(checks) >= 2)


def test_unknown_addresses_and_empty_requests_are_refused(gtm: Client) -> None:
    with pytest.raises(NotFound, match="there is no address nobody"):
        gtm.checks(["nobody"])
    with pytest.raises(NotFound, match="there is no address"):
        gtm.checks([""])
    with pytest.raises(DocumentError):
        gtm.checks([])
