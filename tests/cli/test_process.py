"""The command as a process: serve and check, which need no node, and errors at the start."""

import json
import os
import re
import socket
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
import typer

from tests.support import forked
from tests.support.given import TUTORIAL
from trunkline import __main__, __version__
from trunkline.serve import options

Trunkline = Callable[..., "subprocess.CompletedProcess[str]"]


@pytest.fixture
def trunkline(tmp_path: Path) -> Trunkline:
    """Runs the command in an empty folder; forked from a process that has loaded it, which saves most of its time."""

    def run(*arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
        return forked.run(arguments, os.environ | environment, 120, tmp_path)

    return run


def test_the_command_runs_as_users_start_it() -> None:
    def run(*arguments: str) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, "-m", "trunkline", *arguments]
        return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)

    assert run("--version").stdout == f"trunkline {__version__}\n"
    ended = run("serve", "--dns", "5300")
    assert (ended.returncode, "ADDRESS:PORT" in ended.stderr) == (2, True)


@pytest.mark.parametrize("option", ["--dns", "--http"])
def test_a_port_in_use_is_reported_with_its_address(trunkline: Trunkline, option: str) -> None:
    kind = socket.SOCK_DGRAM if option == "--dns" else socket.SOCK_STREAM
    with socket.socket(socket.AF_INET, kind) as taken:
        taken.bind(("127.0.0.1", 0))
        port = str(taken.getsockname()[1])
        free = {"--dns": "127.0.0.1:0", "--http": "127.0.0.1:0"} | {option: f"127.0.0.1:{port}"}
        ended = trunkline("serve", *(text for pair in free.items() for text in pair))
    assert ended.returncode == 8
    assert port in ended.stderr
    assert "Traceback" not in ended.stderr


@pytest.mark.slow_cases
@pytest.mark.parametrize("option", ["--dns", "--http"])
@pytest.mark.parametrize("listen", ["192.0.2.1:0", "[2001:db8::1]:0"])
def test_an_address_of_another_machine_is_refused_with_a_remedy(trunkline: Trunkline, option: str, listen: str) -> None:
    free = {"--dns": "127.0.0.1:0", "--http": "127.0.0.1:0"} | {option: listen}
    ended = trunkline("serve", *(text for pair in free.items() for text in pair))
    assert ended.returncode == 8
    assert listen.strip("[]:0") in ended.stderr
    assert f"choose another with {option}" in ended.stderr


def test_an_internal_error_in_a_group_is_reported_by_its_cause(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail() -> None:
        raise ExceptionGroup("unhandled errors in a TaskGroup", [ExceptionGroup("inner", [KeyError("Left")])])

    monkeypatch.setattr(__main__, "command_line", lambda: fail)
    with pytest.raises(SystemExit, match="1"):
        __main__.main()
    assert capsys.readouterr().err.startswith("unexpected KeyError: 'Left' (internal error")


@pytest.mark.parametrize("arguments", [("scenario",), ("--", "scenario")])
def test_the_preset_scenarios_are_listed(
    arguments: tuple[str, ...], capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "argv", ["trunkline", *arguments, "--help"])
    with pytest.raises(SystemExit, match="0"):
        __main__.main()
    assert "active-standby" in capsys.readouterr().out


def test_an_unreadable_store_is_reported(trunkline: Trunkline, tmp_path: Path) -> None:
    (tmp_path / "state").mkdir()
    (tmp_path / "state" / "store.sqlite").write_bytes(b"this is no store " * 1000)
    ended = trunkline("serve", "--state", "state", "--dns", "127.0.0.1:0", "--http", "127.0.0.1:0")
    assert ended.returncode == 9
    assert "store.sqlite" in ended.stderr
    assert "Traceback" not in ended.stderr


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "listen", ["5300", "localhost:5300", "127.0.0.1:99999", "::1:53", "127.0.0.1", "1.2.3.999:53", "[1::2::3]:53"]
)
def test_a_listening_address_needs_a_port(trunkline: Trunkline, listen: str) -> None:
    ended = trunkline("serve", "--dns", listen)
    assert ended.returncode == 2
    assert "ADDRESS:PORT" in ended.stderr


@pytest.mark.parametrize(
    ("listen", "why"),
    [
        ("127.0.0.1:99999", "a port is at most 65535"),
        ("[::1]:123456789", "a port is at most 65535"),
        ("localhost:53", "write an IP address, not a name"),
        ("ns1.example.com:53", "write an IP address, not a name"),
    ],
)
def test_an_invalid_listening_address_is_refused_with_a_reason(listen: str, why: str) -> None:
    with pytest.raises(typer.BadParameter, match=why):
        options.read_address_port(listen)


def test_a_node_can_listen_on_all_addresses() -> None:
    assert options.read_dns(["*:53", "127.0.0.1:54"]) == (("0.0.0.0", 53), ("::", 53), ("127.0.0.1", 54))
    assert options.read_listen("*:80") == ("::", 80)
    with pytest.raises(typer.BadParameter, match="ADDRESS:PORT"):
        options.read_listen("*.53")


def test_without_ipv6_a_node_listens_on_all_ipv4_addresses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(options, "_has_ipv6", lambda: False)
    assert options.read_dns(["*:53"]) == (options.read_listen("*:53"),) == (("0.0.0.0", 53),)


@pytest.mark.parametrize(
    ("text", "reference"),
    [
        ("192.0.2.1", ("192.0.2.1", None)),
        ("192.0.2.1:53", ("192.0.2.1", 53)),
        ("2001:db8::1", ("2001:db8::1", None)),
        ("[2001:db8::1]:53", ("2001:db8::1", 53)),
    ],
)
def test_a_reference_is_an_address_with_or_without_a_port(text: str, reference: tuple[str, int | None]) -> None:
    assert options.read_references([text]) == (reference,)


@pytest.mark.parametrize("text", ["", "example.com", "192.0.2.1:", "192.0.2.1:0", "192.0.2.1:65536", "[2001:db8::1]"])
def test_a_reference_without_an_address_is_refused(text: str) -> None:
    with pytest.raises(typer.BadParameter):
        options.read_references([text])


@pytest.mark.parametrize("url", ["ns1.example.com:8443", "https://", "htps://ns1.example.com", "https//ns1.test"])
def test_url_of_a_node_without_its_scheme_is_refused(url: str) -> None:
    """The other nodes would look for it in vain."""
    with pytest.raises(typer.BadParameter, match="is not a URL such as https://"):
        options.read_node_url("--advertise", url)
    assert options.read_node_url("--advertise", "https://ns1.example.com:8443") == "https://ns1.example.com:8443"


def test_name_of_a_node_can_be_that_of_a_document() -> None:
    assert options.read_place(None, alone=True) == "here"
    assert options.read_place("ns1", alone=False) == "ns1"
    with pytest.raises(typer.BadParameter, match="is not a valid name"):
        options.read_place("ns/1", alone=False)


def test_the_help_names_where_dns_is_answered_by_default(trunkline: Trunkline) -> None:
    output = trunkline("serve", "--help", COLUMNS="200").stdout
    assert re.search(r"--dns ADDRESS:PORT [^-]*default: 127\.0\.0\.1:5300", " ".join(output.split()))


def test_the_tutorial_is_valid_without_a_node(trunkline: Trunkline) -> None:
    ended = trunkline("check", str(TUTORIAL))
    assert (ended.returncode, ended.stdout) == (0, "10 objects, no errors\n")
    output = json.loads(trunkline("check", str(TUTORIAL.parent), "--json").stdout)
    assert output == {"documents": 10, "warnings": []}


def test_a_check_reports_file_and_line(trunkline: Trunkline, tmp_path: Path) -> None:
    (tmp_path / "gtm.yaml").write_text("pools:\n- name: P\n  addresses:\n  - {address: nothing, lines: [mobil]}\n")
    ended = trunkline("check", "gtm.yaml")
    assert ended.returncode == 3
    assert "gtm.yaml:4: pool P: addresses.0.address: there is no address nothing" in ended.stderr
    assert "gtm.yaml:4: pool P: addresses.0.lines.0: there is no line mobil" in ended.stderr


def test_a_check_warns_of_lines_that_nobody_matches(trunkline: Trunkline, tmp_path: Path) -> None:
    served = "{name: P, policy: source_nearest, addresses: [{address: a, lines: [baidu, default]}]}"
    (tmp_path / "gtm.yaml").write_text(f"addresses: [{{name: a, endpoint: 192.0.2.1}}]\npools:\n- {served}\n")
    ended = trunkline("check", "gtm.yaml")
    assert ended.returncode == 0
    assert "warning: gtm.yaml:3: pool P: addresses.0.lines: the line table has no addresses for baidu" in ended.stdout


def test_without_arguments_all_commands_are_listed_on_one_screen(trunkline: Trunkline) -> None:
    shown = trunkline("--help")
    alone = trunkline()
    assert (shown.returncode, alone.returncode) == (0, 2)
    assert shown.stdout.startswith(alone.stdout)
    lines = alone.stdout.splitlines()
    assert len(lines) <= 58
    assert max(map(len, lines)) <= 80
    listed = {line.split()[0] for line in lines if line.startswith("  ")}
    assert len(listed) <= 44
    assert {"agent", "console", "share"} < listed
    assert {"invite", "join", "listen", "doctor", "set", "status", "drain", "undrain", "undo", "demo"} < listed
    assert not listed & {"get", "list", "ls", "cookies"}
