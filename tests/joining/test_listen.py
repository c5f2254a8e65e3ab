"""`trunkline listen` against a real node, which a script reloads in place of systemd."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.forked import run
from tests.support.ports import free_port
from tests.support.processes import environment
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.invitation_text import read_invitation

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.geteuid() != 0, reason="only root can reload services")]

SYSTEMCTL = """#!/bin/sh
case $1 in
    show) printf 'LoadState=loaded\\nStateDirectory=%s\\n' "$TRUNKLINE_STATE" ;;
    reload) kill -HUP "$NODE" ;;
    *) exit 1 ;;
esac
"""


def test_a_running_node_gets_https_and_a_name_and_can_invite(tmp_path: Path) -> None:
    systemctl = tmp_path / "systemctl"
    systemctl.write_text(SYSTEMCTL)
    systemctl.chmod(0o755)
    places = tmp_path / "places.yaml"
    places.write_text("places: [{name: here}]")
    state = tmp_path / "state"
    (state / "lines").mkdir(parents=True)  # so it begins without the layer of provinces
    serve = [sys.executable, "-m", "trunkline", "serve", "--state", str(state)]
    serve += ["--dns", "127.0.0.1:0", "--http", "127.0.0.1:0"]
    node = subprocess.Popen(["env", "--default-signal=HUP", *serve], env=environment(), start_new_session=True)

    def trunkline(*arguments: str) -> subprocess.CompletedProcess[str]:
        variables = {"PATH": str(tmp_path), "TRUNKLINE_STATE": str(state), "NODE": str(node.pid)}
        return run(list(arguments), environment() | variables, TIMEOUT)

    try:
        eventually(lambda: (state / "snapshot.bin").exists())
        assert trunkline("apply", str(places)).returncode == 0
        assert "sudo trunkline listen" in trunkline("invite", "node", "ns2").stderr

        address = f"127.0.0.1:{free_port()}"
        url = f"https://{address}"
        result = trunkline("listen", "--place", "ns1", "--https", address, "--advertise", url)
        assert result.stdout.startswith(f"ns1 listens at {url};"), result.stderr
        assert trunkline("get", "place", "ns1").returncode == 0
        assert [*read_invitation(trunkline("invite", "node", "ns2").stdout).urls] == [url]
        assert "has another name" in trunkline("listen", "--place", "other").stderr
    finally:
        os.killpg(node.pid, signal.SIGKILL)
        node.wait()
