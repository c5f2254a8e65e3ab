"""--refuse-harm holds against a second writer, who is between the preview of a command and its write."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.cli.conftest import Run
from tests.support.given import address, domain, override, pool, zone
from trunkline.cli.node_client import NodeClient
from trunkline.client import ONCE, Client
from trunkline.documents.maintenance import Maintenance

NAME = "www.example.com"
LATER = {"starts": "2090-01-01T03:00Z", "ends": "2090-01-01T05:00Z"}
DRAIN_LATER = "drain a --reason disks --at 2090-01-01T03:00Z --for 2h --refuse-harm"


@pytest.fixture(autouse=True)
def two_servers(gtm: Client) -> None:
    servers = address("a", "192.0.2.1"), address("b", "192.0.2.2")
    gtm.apply([zone("example.com"), *servers, pool("Web", ["a", "b"]), domain(NAME, ["Web"])])


@pytest.fixture
def meanwhile(monkeypatch: pytest.MonkeyPatch) -> Callable[[Callable[[], object]], None]:
    """Takes a function, which is called once, just before a command sends its write."""
    due: list[Callable[[], object]] = []
    request = NodeClient.request

    def late_request(client: NodeClient, method: str, path: str, **options: Any) -> Any:
        if due and ONCE in options.get("headers", {}):
            due.pop()()
        return request(client, method, path, **options)

    monkeypatch.setattr(NodeClient, "request", late_request)
    return due.append


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "command",
    [
        "disable address a",
        "drain a --reason disks",
        "override a down --reason disks",
        "set address a enabled=false",
        "apply off.yaml",
    ],
)
def test_a_change_that_has_become_harmful_is_refused(run: Run, gtm: Client, meanwhile: Any, command: str) -> None:
    Path("off.yaml").write_text("addresses: [{name: a, endpoint: 192.0.2.1, enabled: false}]")
    revision = gtm.documents().revision
    meanwhile(lambda: gtm.put(override("b", "drain")))
    result = run(*command.split(), "--refuse-harm")
    assert (result.exit_code, gtm.documents().revision) == (14, revision + 1), result.output
    assert f"{NAME} will have no working server" in result.stderr


def test_a_change_that_is_still_harmless_succeeds(run: Run, gtm: Client, meanwhile: Any) -> None:
    meanwhile(lambda: gtm.put(address("c", "192.0.2.3")))
    assert run("disable", "address", "a", "--refuse-harm").exit_code == 0
    assert gtm.get("address", "a").body["enabled"] is False


@pytest.mark.slow_cases
@pytest.mark.parametrize(("other", "code", "planned"), [("b", 14, ["b"]), ("spare", 0, ["a", "spare"])])
def test_maintenance_is_judged_with_that_planned_meanwhile(
    run: Run, gtm: Client, meanwhile: Any, other: str, code: int, planned: list[str]
) -> None:
    gtm.put(address("spare", "192.0.2.3"))
    meanwhile(lambda: gtm.put(Maintenance.model_validate({"name": other, "reason": "racks", **LATER})))
    result = run(*DRAIN_LATER.split())
    assert (result.exit_code, [body["name"] for body in gtm.list("maintenance").body]) == (code, planned), result.output


def test_overrides_that_end_together_are_judged_together(run: Run, gtm: Client) -> None:
    gtm.apply([address("a", "192.0.2.1", mode="manual", manual_status="unavailable")])
    gtm.apply([override("a", "up"), override("b", "drain")])
    assert run("override", "a", "b", "clear", "--refuse-harm").exit_code == 0
    assert gtm.list("override").body == []
