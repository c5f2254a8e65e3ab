"""A user has to say what an update key may change, and whether a silent UDP server is up."""

import json
import socket
from pathlib import Path

import pytest

from tests.api.two_teams import two_teams
from tests.support import given
from trunkline.checks.agent_protocol import encode_assignments
from trunkline.checks.prober import NetworkProber
from trunkline.cli.commands.check import check_paths
from trunkline.errors import DocumentError
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task

pytestmark = pytest.mark.anyio

KEY = {"name": "tool", "secret": "c2VjcmV0"}
UDP = {"protocol": "udp", "port": 9}


async def test_a_write_needs_them(tmp_path: Path) -> None:
    async with two_teams(tmp_path) as api:
        refused = await api.send("admin", "PATCH /zones/example.org", {"updates": [{"key": KEY}]})
        assert "could change the whole zone" in refused.text
        assert not api.node.stored.zones["example.org"].updates
        await api.do("admin", "PATCH /zones/example.org", {"updates": [{"key": KEY, "names": ["@"]}]})
        assert not (await api.send("admin", "PATCH /zones/example.org", {"updates": [{"key": KEY}]})).is_success

        assert "accept_silence" in (await api.send("admin", "PATCH /monitors/shared", UDP)).text
        await api.do("admin", "PATCH /monitors/shared", UDP | {"accept_silence": True})
        assert "remove one of them" in (await api.send("admin", "PATCH /monitors/shared", {"expect": "a"})).text


async def test_stored_objects_stay_and_doctor_names_them(tmp_path: Path) -> None:
    async with two_teams(tmp_path) as api:
        await api.harness.put(given.zone("old.example", updates=[{"key": KEY}]), given.monitor("old", **UDP))
        await api.do("admin", "PATCH /zones/old.example", {"ttl": 600})
        await api.do("admin", "PATCH /monitors/old", {"timeout": 3})
        await api.do("admin", "POST /apply", await api.do("admin", "GET /documents?secrets=false"))
        gaps = {gap["id"] for gap in (await api.do("admin", "GET /doctor"))["gaps"]}
        assert gaps >= {"plan_warning:key_needs_names:zone old.example", "plan_warning:silence_passes:monitor old"}


def test_check_refuses_a_file_without_them(tmp_path: Path) -> None:
    zone = given.zone(updates=[{"key": KEY}]).without_defaults()
    file = tmp_path / "gtm.json"
    file.write_text(json.dumps({"monitors": [{"name": "game", **UDP}], "zones": [zone]}))
    with pytest.raises(DocumentError) as refused:
        check_paths([file], None, known_lines=(), warn_of_lines=lambda config: (), as_json=False)
    assert {problem.reason.code for problem in refused.value.problems} == {"silence_passes", "key_needs_names"}


async def test_silence_passes_only_without_expect_and_older_agents_can_check_it() -> None:
    accepting = given.monitor(protocol="udp", timeout=0.1, accept_silence=True)
    expecting = given.monitor(protocol="udp", timeout=0.1, expect="hex:")
    with socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        assert (await NetworkProber().check(accepting, *silent.getsockname())).ok
        assert not (await NetworkProber().check(expecting, *silent.getsockname())).ok
    message = encode_assignments("here", {Task("a", "web", 9): Assignment(accepting, "127.0.0.1")})
    assert "accept_silence" not in message.model_dump_json()
