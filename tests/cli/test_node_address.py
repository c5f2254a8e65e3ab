"""Commands find the node of their state folder, send its token nowhere else, and report what they wait for."""

import fcntl
import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import pytest
from typer import BadParameter, Typer
from typer.testing import CliRunner, Result

from tests.support.node_process import NodeProcess
from trunkline.cli import node_address, node_client, session
from trunkline.cli.node_address import read_token_file
from trunkline.client import plain_http_warning
from trunkline.reasons.reason import Reason

DEFAULT = "http://127.0.0.1:8300"


class Stranger(ThreadingHTTPServer):
    """Another server on a node's port; it records the tokens that it receives, and responds when `respond` is set."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.tokens: list[str | None] = []
        self.respond = threading.Event()
        self.url = f"http://127.0.0.1:{self.server_port}"


class Handler(BaseHTTPRequestHandler):
    """Notes the token, and responds like a server of another kind."""

    server: Stranger

    def do_GET(self) -> None:
        self.server.tokens.append(self.headers["Authorization"])
        self.server.respond.wait(60)
        self.send_response(404)
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Nowhere."""


@contextmanager
def listening() -> Iterator[Stranger]:
    with Stranger() as stranger:
        threading.Thread(target=stranger.serve_forever, args=(0.01,), daemon=True).start()
        yield stranger
        stranger.respond.set()
        stranger.shutdown()


@pytest.fixture
def stranger(monkeypatch: pytest.MonkeyPatch) -> Iterator[Stranger]:
    with listening() as found:
        found.respond.set()
        yield found


def run(cli: Typer, *arguments: str, **environment: str) -> Result:
    clean = {"TRUNKLINE_URL": None, "TRUNKLINE_STATE": None, "TRUNKLINE_TOKEN": None}
    return CliRunner().invoke(cli, arguments, env=clean | environment)


def test_the_state_folder_is_enough_to_reach_a_node_on_any_port(cli: Typer, node: NodeProcess) -> None:
    assert not node.url.endswith(":8300")
    ended = run(cli, "token", "whoami", "--state", str(node.state))
    assert (ended.exit_code, ended.stderr) == (0, "")


@pytest.mark.parametrize("variable", ["HTTP_PROXY", "ALL_PROXY"])
@pytest.mark.parametrize("has_url", [False, True], ids=["from the folder", "given"])
def test_a_proxy_gets_no_request_for_a_node_on_this_machine(
    cli: Typer, node: NodeProcess, stranger: Stranger, variable: str, has_url: bool
) -> None:
    url = ["--url", node.url] if has_url else []
    proxy = {variable: stranger.url, variable.lower(): stranger.url, "NO_PROXY": "", "no_proxy": ""}
    ended = run(cli, "token", "whoami", "--state", str(node.state), *url, **proxy)
    assert stranger.tokens == []
    assert (ended.exit_code, ended.stderr) == (0, "")


def test_the_token_of_a_folder_is_not_sent_while_its_node_is_down(
    cli: Typer, stranger: Stranger, tmp_path: Path
) -> None:
    (tmp_path / "token").write_text("secret")
    (tmp_path / "url").write_text(stranger.url)  # as a node leaves it that was killed
    ended = run(cli, "show", "--state", str(tmp_path))
    assert ended.exit_code == 7
    assert f"no node runs with the state folder {tmp_path}: start it with `trunkline serve --state" in ended.stderr
    assert stranger.tokens == []


def test_to_a_url_that_is_given_the_token_of_the_folder_is_sent(cli: Typer, stranger: Stranger, tmp_path: Path) -> None:
    (tmp_path / "token").write_text("secret")
    ended = run(cli, "show", "--state", str(tmp_path), "--url", stranger.url)
    assert stranger.tokens == ["Bearer secret"]
    assert ended.exit_code == 1
    assert "is it a trunkline node?; the URL is from --url: correct it" in ended.stderr


def test_the_token_in_a_file_is_sent_instead_of_the_one_in_the_variable(
    cli: Typer, stranger: Stranger, tmp_path: Path
) -> None:
    (tmp_path / "alice").write_text("secret\n")
    options = "--url", stranger.url, "--token-file", str(tmp_path / "alice")
    run(cli, "show", *options, TRUNKLINE_TOKEN="other")
    assert stranger.tokens == ["Bearer secret"]
    ended = run(cli, "show", *options, "--token", "other")
    assert ended.exit_code == 2
    assert "--token and --token-file exclude each other" in ended.stderr


def test_a_user_who_may_not_read_the_state_folder_gets_the_remedy(
    cli: Typer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refused(path: Path, *_: object, **__: object) -> None:
        raise PermissionError(13, "Permission denied", str(path))

    with monkeypatch.context() as patch:  # root may read everything
        patch.setattr("os.access", lambda *_: False)
        patch.setattr(Path, "open", refused)
        ended = CliRunner().invoke(cli, ["status", "--state", str(tmp_path)], env={"TRUNKLINE_TOKEN": None})
    assert ended.exit_code
    assert "with sudo" in " ".join(ended.stderr.split())


def test_a_command_waits_for_the_token_of_a_new_node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_address.time, "sleep", lambda seconds: (tmp_path / "token").write_text("secret\n"))
    node = node_address.NodeAddress("http://127.0.0.1:1", "", is_from_folder=True)
    with (tmp_path / "url").open("w") as url:
        url.write(node.url)
        url.flush()
        assert node_address.token_for(node, None, tmp_path) is None  # the file is not locked: no node runs
        fcntl.flock(url, fcntl.LOCK_EX)
        assert node_address.token_for(node, None, tmp_path) == "secret"


def test_a_command_waits_until_the_store_of_a_new_node_is_open(monkeypatch: pytest.MonkeyPatch) -> None:
    opens = Reason("store_not_open")
    reads = Reason("documents_not_read", cause=Reason("store_being_read"))
    errors = [
        {"error": "StoreUnreadable", "message": "", "problems": [], "reasons": [one.as_json()]}
        for one in (opens, reads)
    ]
    responses = iter([*(httpx.Response(503, json=error) for error in errors), httpx.Response(200, json=[])])
    monkeypatch.setattr(node_client.time, "sleep", lambda seconds: None)
    with node_client.NodeClient(node_address.NodeAddress(DEFAULT, ""), "secret", timeout=1) as client:
        client._route.http = httpx.Client(transport=httpx.MockTransport(lambda request: next(responses)))
        assert client.json("GET", "/v1/nodes") == []


TOKEN_FILES = {
    "missing": (None, "cannot be read: No such file"),
    "empty": (b"\n", "is empty"),
    "several lines": (b"first\nsecond\n", "has several lines"),
    "binary": (b"\xff\xfe", "contains characters that are not valid in a token"),
}


@pytest.mark.parametrize(("content", "error"), TOKEN_FILES.values(), ids=TOKEN_FILES)
def test_a_token_file_that_cannot_be_used_is_a_usage_error(tmp_path: Path, content: bytes | None, error: str) -> None:
    if content is not None:
        (tmp_path / "token").write_bytes(content)
    with pytest.raises(BadParameter, match=error):
        read_token_file(tmp_path / "token")


ORIGINS = {
    "the option": (
        ["--url", "http://127.0.0.1:1"],
        {},
        "http://127.0.0.1:1",
        "from --url: correct it, or leave it out",
    ),
    "the variable": (
        [],
        {"TRUNKLINE_URL": "http://127.0.0.1:1"},
        "http://127.0.0.1:1",
        "from the variable TRUNKLINE_URL",
    ),
}


@pytest.mark.parametrize(("arguments", "environment", "url", "origin"), ORIGINS.values(), ids=ORIGINS)
def test_an_error_of_the_connection_names_the_url_and_where_it_is_from(
    cli: Typer, tmp_path: Path, arguments: list[str], environment: dict[str, str], url: str, origin: str
) -> None:
    ended = run(cli, "show", "--state", str(tmp_path), "--token", "x", *arguments, **environment)
    assert ended.exit_code == 7
    assert url in ended.stderr
    assert origin in ended.stderr


def test_an_empty_folder_gives_the_default_url_with_a_reason(tmp_path: Path) -> None:
    class Context:
        """Of a command without options."""

        def get_parameter_source(self, name: str) -> None:
            return None

    found = node_address.find_node(Context(), DEFAULT, tmp_path)  # type: ignore[arg-type]
    assert found.url == DEFAULT
    assert found.origin.startswith(f"the URL is the default, because no node runs with the state folder {tmp_path}")
    assert node_address.token_for(found, None, tmp_path) is None


def test_a_token_sent_to_another_machine_in_plain_http_is_warned_of(cli: Typer, stranger: Stranger) -> None:
    through = {"HTTP_PROXY": stranger.url, "NO_PROXY": ""}
    arguments = ["show", "--url", "http://gtm.example.com:8300", "--token", "x"]
    ended = run(cli, *arguments, **through)
    assert ended.stderr.count("tokens are sent to http://gtm.example.com:8300 without encryption: use https://") == 1
    for accepted in (
        run(cli, *arguments, "--insecure", **through),
        run(cli, *arguments, TRUNKLINE_INSECURE="1", **through),
    ):
        assert "encryption" not in accepted.stderr
    assert stranger.tokens == ["Bearer x"] * 3


@pytest.mark.parametrize(
    ("url", "warned"),
    [
        ("http://192.0.2.1:8300", True),
        ("HTTP://ns1.example.com", True),
        ("https://ns1.example.com", False),
        ("http://localhost:8300", False),
        ("http://127.9.9.9", False),
        ("http://[::1]:8300", False),
        ("", False),
    ],
)
def test_plain_http_beyond_loopback(url: str, warned: bool) -> None:
    assert bool(plain_http_warning([url])) == warned


@pytest.mark.parametrize(
    ("command", "activity"), [("show", ""), ("undo 1 --refuse-harm", " to try the change at the servers")]
)
def test_a_slow_node_is_reported_once(cli: Typer, monkeypatch: pytest.MonkeyPatch, command: str, activity: str) -> None:
    monkeypatch.setattr(node_client, "NOTICE_AFTER", 0.05)
    with listening() as slow:
        print_error = node_client.print_error

        def print_and_respond(text: str) -> None:
            print_error(text)
            slow.respond.set()

        monkeypatch.setattr(node_client, "print_error", print_and_respond)
        ended = run(cli, *command.split(), "--url", slow.url, "--token", "x")
    assert ended.stderr.startswith(f"waiting for {slow.url}{activity} ...\n")
    assert ended.stderr.count("waiting") == 1
    assert ended.stdout == ""


@pytest.mark.parametrize(("command", "may_be_applied"), [("apply", True), ("plan", False)])
def test_a_node_that_is_too_busy_is_not_blamed_on_the_url(
    cli: Typer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, command: str, may_be_applied: bool
) -> None:
    monkeypatch.setattr(session, "REQUEST_TIMEOUT", 0.1)
    file = tmp_path / "gtm.yaml"
    file.write_text("addresses: [{name: a, endpoint: 192.0.2.1}]")
    with socket.create_server(("127.0.0.1", 0)) as busy:  # the kernel accepts connections, and nothing responds
        url = f"http://127.0.0.1:{busy.getsockname()[1]}"
        ended = run(cli, command, str(file), "--url", url, "--token", "x")
    assert ended.exit_code == 7
    assert ended.stderr.startswith(f"{url} accepted the connection, but did not respond within 0.1 s")
    assert "the URL is from" not in ended.stderr
    assert ("may still be applied" in ended.stderr) == may_be_applied
