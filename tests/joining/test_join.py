"""`trunkline join` against a real node: what it refuses, what it leaves when it is killed, and what it starts."""

import json
import os
import pwd
import shlex
import signal
import stat
import sys
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from tests.support.forked import ForkedProcess, run
from tests.support.given import monitor
from tests.support.joining import inviting_node, own_port, run_join
from tests.support.middleboxes import http_proxy, name_filter
from tests.support.ports import free_port
from tests.support.processes import Node, environment, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.__main__ import main
from trunkline.client import Client
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.role import MemberRole
from trunkline.documents.values.invitation_text import SECRET_BYTES, read_invitation
from trunkline.errors import Conflict, Unauthorized
from trunkline.joining.join import carrier_warnings
from trunkline.joining.nodes import first_node, port_of
from trunkline.results.joining import Welcome

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def ns1(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with inviting_node(tmp_path_factory.mktemp("ns1")) as node:
        eventually(node.is_ready)
        yield node


@pytest.fixture
def gtm(ns1: Node) -> Iterator[Client]:
    with ns1.client() as client:
        yield client


def token_in(state: Path) -> str:
    return (state / "member-token").read_text().strip()


def holder_of(state: Path, node: Node) -> str:
    """The name under which the node knows the token in this folder."""
    with Client(f"http://127.0.0.1:{node.http}", token_in(state)) as client:
        return client.me().name


def test_an_agent_joins_from_a_file_and_no_secret_is_shown(ns1: Node, gtm: Client, tmp_path: Path) -> None:
    printed = ns1.run("invite", "agent", "beijing", "--line", "mobile").stdout
    (tmp_path / "invitation").write_text(printed)
    state = tmp_path / "state"
    joined = run_join(str(tmp_path / "invitation"), state)
    assert (
        joined.stdout == f"joined as beijing; it reaches all nodes; start it with:\n  trunkline agent --state {state}\n"
    )
    assert stat.S_IMODE((state / "member-token").stat().st_mode) == 0o600
    assert gtm.json("GET", "/v1/places/beijing")["lines"] == ["mobile"]

    at_agent = run(["status", "--state", str(state)], environment(), TIMEOUT)
    assert (at_agent.returncode, "is the agent beijing, not a node" in at_agent.stderr) == (7, True)

    second = run_join(printed, tmp_path / "second")
    assert (second.returncode, "was already used" in second.stderr) == (6, True)
    as_node = ns1.run("log", "history", "--json").stdout + ns1.run("export").stdout + json.dumps([ns1.log, ns1.audit])
    stored = b"".join(path.read_bytes() for path in ns1.state.glob("store.sqlite*"))
    for secret in (read_invitation(printed).secret, printed.split()[-1], token_in(state)):
        assert secret not in as_node + second.stderr
        assert secret.encode() not in stored


def test_a_refused_invitation_does_no_harm_and_an_undo_lets_no_removed_agent_in(gtm: Client, tmp_path: Path) -> None:
    word = gtm.invite("agent", "xian").invitation
    unknown = replace(read_invitation(word), secret="00" * SECRET_BYTES).encode()
    assert [run_join(text, tmp_path).returncode for text in (word, unknown, word)] == [0, 6, 0]
    gtm.undo(gtm.delete("place", "xian").revision)
    assert "joined-xian" not in [token.name for token in gtm.tokens()]


def test_adding_replaces_no_member_and_a_withdrawn_invitation_lets_nobody_in(gtm, tmp_path):
    assert run_join(gtm.invite("agent", "harbin", replaces=False).invitation, tmp_path / "first").returncode == 0
    word = gtm.invite("agent", "dalian", replaces=False).invitation
    for name in ("harbin", "dalian"):
        with pytest.raises(Conflict, match=name):
            gtm.invite("agent", name, replaces=False)
    assert {invitation.name for invitation in gtm.invitations()} & {"harbin", "dalian"} == {"dalian"}
    gtm.withdraw_invitation("dalian")
    assert run_join(word, tmp_path / "second").returncode == 6


def test_an_invitation_of_an_agent_makes_no_node(gtm: Client, tmp_path: Path) -> None:
    word = gtm.invite("agent", "shanghai").invitation
    with_other_role = replace(read_invitation(word), role=MemberRole.NODE).encode()
    for text in (word, with_other_role):
        assert "cannot make a node" in run_join(text, tmp_path, *own_port()).stderr
    assert run_join(word, tmp_path).returncode == 0
    with running_node(tmp_path, wait=False) as node:
        assert node.process.wait(TIMEOUT) == 5


def test_a_server_with_another_authority_receives_no_secret(gtm: Client, tmp_path: Path) -> None:
    """The node would accept the secret, so the join would succeed if it were sent."""
    invitation = read_invitation(gtm.invite("agent", "wuhan").invitation)
    result = run_join(replace(invitation, key_hash="00" * 32).encode(), tmp_path)
    assert (result.returncode, "received no secret" in result.stderr) == (7, True)


def test_a_closed_port_is_named_and_the_invitation_stays_valid(gtm: Client, tmp_path: Path) -> None:
    word = gtm.invite("node", "behind-a-firewall").invitation
    port = free_port()
    https = "--https", f"127.0.0.1:{port}"
    result = run_join(word, tmp_path, *https, "--advertise", f"https://127.0.0.1:{free_port()}")
    assert (result.returncode, f"open TCP port {port} on this machine" in result.stderr) == (7, True)
    assert json.loads(run_join(word, tmp_path, *https, "--json").stdout)["url"] == f"https://127.0.0.1:{port}"

    gtm.remove_node("behind-a-firewall")  # which has never started
    assert "joined-behind-a-firewall" not in [token.name for token in gtm.tokens()]


@pytest.mark.parametrize("role", ["node", "agent"])
def test_an_invitation_is_refused_on_the_node_that_has_made_it(ns1: Node, gtm: Client, role: str) -> None:
    name = f"other-{role}"
    result = run_join(gtm.invite(role, name).invitation, ns1.state)
    assert f"run the command on {name} instead" in result.stderr
    assert not list(ns1.state.glob("before-join-*"))
    assert f"joined-{name}" not in [token.name for token in gtm.tokens()]


def test_only_a_stopped_node_without_a_configuration_is_replaced(ns1: Node, gtm: Client, tmp_path: Path) -> None:
    word = gtm.invite("node", "ns2").invitation
    (tmp_path / "lines").mkdir()
    with running_node(tmp_path) as node:
        eventually(node.is_ready)
        refusal = node.run("invite", "node", "ns3")
        assert "restart it with --https 0.0.0.0:8443 --location " in refusal.stderr
        assert "stop it" in run_join(word, tmp_path, *own_port()).stderr
        with node.client() as client:
            client.apply([monitor("web")])
            assert "never overwrites" in run_join(word, tmp_path, *own_port()).stderr
            client.delete("monitor", "web")
    assert run_join(word, tmp_path, *own_port()).returncode == 0
    (before,) = tmp_path.glob("before-join-*")
    assert {"store.sqlite", "lines"} <= {path.name for path in before.iterdir()}
    assert not {"store.sqlite", "lines"} & {path.name for path in tmp_path.iterdir()}


def test_a_machine_joins_behind_a_filter_of_tls_names(gtm: Client, tmp_path: Path) -> None:
    invitation = read_invitation(gtm.invite("agent", "hangzhou").invitation)
    with name_filter(port_of(invitation.urls[0])) as box:
        result = run_join(replace(invitation, urls=(f"https://127.0.0.1:{box.port}",)).encode(), tmp_path)
    assert result.returncode == 0, result.stderr


def test_a_join_uses_the_proxy_and_names_a_stopped_one(gtm: Client, tmp_path: Path) -> None:
    invitation = read_invitation(gtm.invite("agent", "nanjing").invitation)
    word = replace(invitation, urls=("https://192.0.2.1:8443",)).encode()
    stopped = f"http://127.0.0.1:{free_port()}"
    error = run_join(word, tmp_path, https_proxy=stopped).stderr
    assert (f"through the proxy {stopped}" in error, "open TCP port" in error) == (True, False)
    with http_proxy(port_of(invitation.urls[0])) as proxy:
        assert run_join(word, tmp_path, https_proxy=proxy.url).returncode == 0


def test_a_machine_becomes_another_agent_only_on_request(gtm: Client, tmp_path: Path) -> None:
    for _ in range(2):
        assert run_join(gtm.invite("agent", "dalian").invitation, tmp_path).returncode == 0
    word = gtm.invite("agent", "harbin").invitation
    assert "is the agent dalian" in run_join(word, tmp_path).stderr
    assert "is the agent dalian" in run_join(gtm.invite("node", "ns8").invitation, tmp_path, *own_port()).stderr
    assert run_join(word, tmp_path, "--replace").stdout.startswith("joined as harbin")


def test_an_invitation_in_pieces_is_read_and_further_words_are_named(gtm: Client, tmp_path: Path) -> None:
    invitation = read_invitation(gtm.invite("agent", "xiamen").invitation)
    words = (replace(invitation, urls=(*invitation.urls, f"https://127.0.0.1:9/{'~' * n}")).encode() for n in (3, 4))
    word = next(word for word in words if "-" in word)
    first, _, rest = word.partition("-")
    result = run(["join", first, f"-{rest}", "thanks", "--state", str(tmp_path)], environment(), TIMEOUT)
    assert (result.returncode, "words after the invitation are ignored" in result.stderr) == (0, True)
    assert "No such option" in run_join(word, tmp_path, "--stat").stderr


def test_a_new_location_is_named_with_a_similar_one(ns1: Node, gtm: Client) -> None:
    gtm.apply([Location(name="Tianjin"), Location(name="office-1")])
    notes = ns1.run("invite", "agent", "Tianjin", "tianjin", "Tianjing", "office-2").stderr
    assert [line.partition(" (")[0] for line in notes.splitlines() if not line.startswith("Run this")] == [
        "warning: tianjin is a new name, but Tianjin exists",
        "warning: Tianjing is a new name, but Tianjin exists",
        "note: office-2 will be a new location",
    ]


def test_an_agent_on_another_carrier_is_named_with_a_remedy(ns1: Node, gtm: Client, tmp_path: Path) -> None:
    """The node trusts loopback as a proxy, so a header gives the machine an address of China Mobile."""
    invitation = read_invitation(gtm.invite("agent", "foshan", lines=["unicom"]).invitation)
    node, _ = first_node(invitation, "token", None)
    with node.client() as client:
        client.act_for("101.144.0.1")
        application = {"secret": invitation.secret, "role": "agent", "token_hash": "0" * 64}
        (warning,) = carrier_warnings(client.read(Welcome, "POST", "/join/check", json=application))
    assert "from 101.144.0.1 on mobile" in str(warning)
    assert run_join(invitation.encode(), tmp_path).stderr == ""
    assert ns1.run(*shlex.split(str(warning).split("`")[1])[1:]).returncode == 0
    assert gtm.json("GET", "/v1/places/foshan")["lines"] == ["mobile"]


def die_at_step(step: int) -> None:
    """Runs the command, and kills its process before it puts a file in place for the `step`th time."""
    steps = count(1)

    def note(event: str, arguments: tuple[object, ...]) -> None:
        if event == "os.rename" and next(steps) == step:
            os.kill(os.getpid(), signal.SIGKILL)

    sys.addaudithook(note)
    main()


def test_a_join_that_is_killed_at_any_step_can_be_repeated(ns1: Node, gtm: Client, tmp_path: Path) -> None:
    """Each attempt gets one step further than the last."""
    arguments = ["join", gtm.invite("node", "killed").invitation, "--state", str(tmp_path), *own_port()]
    with Path(os.devnull).open("w") as sink:
        for step in count(1):
            process = ForkedProcess(arguments, environment(), sink.fileno(), 2, entry=partial(die_at_step, step))
            if process.wait(TIMEOUT) != -signal.SIGKILL:
                break
    assert (process.poll(), step > 3) == (0, True)
    assert holder_of(tmp_path, ns1) == "joined-killed"

    first_token = token_in(tmp_path)
    assert run_join(gtm.invite("node", "killed").invitation, tmp_path).returncode == 0
    assert holder_of(tmp_path, ns1) == "joined-killed"
    with Client(gtm.url, first_token) as former, pytest.raises(Unauthorized):
        former.me()


SYSTEMCTL = """#!/bin/sh
[ "$1" = show ] && printf 'LoadState=loaded\\nUser=nobody\\nStateDirectory=%s\\n' "$STATE" && exit
echo "$@" >> "$0.calls"
"""


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can start services")
def test_the_service_is_started_and_its_user_owns_the_files(gtm: Client, tmp_path: Path) -> None:
    systemctl = tmp_path / "systemctl"
    systemctl.write_text(SYSTEMCTL)
    systemctl.chmod(0o755)
    with TemporaryDirectory() as parent:  # other users cannot enter `tmp_path`
        Path(parent).chmod(0o755)
        state = Path(parent, "trunkline")
        result = run_join(gtm.invite("agent", "chengdu").invitation, state, PATH=str(tmp_path), STATE=str(state))
        assert result.stdout == "joined as chengdu; it reaches all nodes; trunkline-agent.service is started\n"
        assert {path.stat().st_uid for path in (state, *state.iterdir())} == {pwd.getpwnam("nobody").pw_uid}
    assert (tmp_path / "systemctl.calls").read_text().splitlines() == [
        "stop trunkline-agent.service",
        "disable --now trunkline.service",
        "enable trunkline-agent.service",
        "restart --no-block trunkline-agent.service",
    ]


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can start services")
def test_a_join_follows_the_options_of_the_service(gtm: Client, tmp_path: Path) -> None:
    options = tmp_path / "options"
    state = tmp_path / "state"
    properties = f"LoadState=loaded\nStateDirectory={state}\nEnvironmentFiles={options} (ignore_errors=yes)"
    (tmp_path / "systemctl").write_text(f"#!/bin/sh\necho '{properties}'\n")
    (tmp_path / "systemctl").chmod(0o755)
    join = partial(run_join, PATH=str(tmp_path), https_proxy=f"http://127.0.0.1:{free_port()}")

    options.write_text('OPTIONS="--dns auto:53 --https=0.0.0.0:8443"\n')
    assert "sets --https too" in join(gtm.invite("node", "ns9").invitation, state, *own_port()).stderr

    invitation = read_invitation(gtm.invite("agent", "suzhou").invitation)
    with http_proxy(port_of(invitation.urls[0])) as proxy:
        options.write_text(f'#HTTPS_PROXY=http://127.0.0.1:9\nHTTPS_PROXY="{proxy.url}"\n')
        assert join(replace(invitation, urls=("https://192.0.2.1:8443",)).encode(), state).returncode == 0
