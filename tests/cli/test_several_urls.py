"""Commands and the client use the first of several nodes that responds."""

from pathlib import Path

import httpx
import pytest

from tests.cli.conftest import Run
from tests.support.node_process import NodeProcess
from tests.support.ports import free_port
from trunkline.cli.node_address import NodeAddress, token_for
from trunkline.cli.saved_logins import save_login, saved_login
from trunkline.client import Client, route
from trunkline.errors import Unreachable
from trunkline.runtime.destinations import plain_http_warning, shown_url

BOTH = "http://127.0.0.1:1, http://127.0.0.1:2"


def test_a_command_outlives_the_first_node(run: Run, node: NodeProcess, gtm: Client) -> None:
    dead, also_dead = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
    Path("gtm.yaml").write_text("addresses: [{name: web, endpoint: 192.0.2.1}]")
    assert run("apply", "gtm.yaml", TRUNKLINE_URL=f"{dead},{node.url}").exit_code == 0
    assert gtm.get("address", "web").body["endpoint"] == "192.0.2.1"
    assert "separated by commas" in run("status", TRUNKLINE_URL=dead).stderr
    failed = run("status", TRUNKLINE_URL=f"{dead},{also_dead}")
    assert dead in failed.stderr
    assert also_dead in failed.stderr
    assert "http://127.0.0.1:1,http://127.0.0.1:2" in run("status", "--url", "http://127.0.0.1:1,127.0.0.1:2").stderr


@pytest.mark.parametrize(
    ("method", "failures", "goes_on"),
    [
        ("PUT", [httpx.ConnectError], True),
        ("PUT", [httpx.ConnectTimeout], True),
        ("PUT", [httpx.ReadTimeout], False),
        ("PUT", [httpx.ReadError] * 3, False),
        ("PUT", [httpx.ReadError, httpx.ConnectError, httpx.ConnectError], False),
        ("GET", [httpx.ReadTimeout], True),
        ("GET", [httpx.ReadError] * 3, True),
    ],
)
def test_a_write_that_may_have_arrived_goes_to_no_other_node(
    method: str, failures: list[type[httpx.RequestError]], goes_on: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(route, "RETRY_DELAYS", (0, 0))
    ports = []

    def respond(request: httpx.Request) -> httpx.Response:
        assert request.headers["Authorization"] == "Bearer secret"
        ports.append(request.url.port)
        if request.url.port == 1:
            raise failures[len(ports) - 1]("failed")
        return httpx.Response(200, json={})

    with Client(BOTH, "secret", transport=httpx.MockTransport(respond)) as client:
        send = client.json if method == "GET" else client.write
        if goes_on:
            send(method, "/v1/pools/web")
            client.json("GET", "/v1/pools/web")
        else:
            with pytest.raises(Unreachable):
                send(method, "/v1/pools/web")
    assert ports == [1] * len(failures) + ([2, 2] if goes_on else [])


def test_a_token_that_was_not_given_must_be_meant_for_all_urls(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    (tmp_path / "token").write_text("local")
    assert token_for(NodeAddress(BOTH, "", is_given=True), None, tmp_path) == "local"
    assert token_for(NodeAddress(f"{BOTH},https://gtm.example", "", is_given=True), None, tmp_path) is None
    save_login("http://127.0.0.1:1", "login")
    assert saved_login(BOTH) is None
    save_login("http://127.0.0.1:2", "login")
    assert saved_login(BOTH) == "login"


def test_messages_treat_each_url_alone() -> None:
    assert shown_url("https://ann:a,b@one.example,https://two.example") == "https://one.example,https://two.example"
    assert "to http://gtm.example without" in plain_http_warning([f"{BOTH},http://gtm.example"])
