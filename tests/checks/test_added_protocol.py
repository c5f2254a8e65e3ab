"""A protocol is added with a single new file: documents, the schema and probes then support it."""

import asyncio
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from pydantic import TypeAdapter

from trunkline.checks.prober import NetworkProber
from trunkline.documents import monitors
from trunkline.documents.config import Config
from trunkline.documents.monitors.monitor import PROTOCOLS, Monitor
from trunkline.documents.reading.read import read_data
from trunkline.documents.validation.check import check

MEMCACHED = r'''
from typing import ClassVar, Literal

from trunkline.documents.monitors.requests import UdpReply, UdpRequest, CheckResult
from trunkline.reasons.reason import text
from trunkline.documents.monitors.monitor import PortMonitor


class MemcachedMonitor(PortMonitor):
    """Queries the version of memcached over UDP."""

    default_port: ClassVar[int | None] = 11211
    protocol: Literal["memcached"]
    least: str = "1.6"

    def request(self, token: int) -> UdpRequest:
        return UdpRequest(self.judge, token.to_bytes(2) + b"\0\0\0\1\0\0version\r\n")

    def judge(self, reply: UdpReply) -> CheckResult:
        version = (reply.payload or b"")[8:].decode().removeprefix("VERSION ").strip()
        return CheckResult(version >= self.least, text(f"version {version}"))
'''


@pytest.fixture
def memcached(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """The package with an additional file, during the test."""
    (tmp_path / "memcached.py").write_text(MEMCACHED)
    before = dict(PROTOCOLS)
    monkeypatch.setattr(monitors, "__path__", [*monitors.__path__, str(tmp_path)])
    monitors.find_protocols(monitors.__path__)
    yield
    PROTOCOLS.clear()
    PROTOCOLS.update(before)
    sys.modules.pop(f"{monitors.__name__}.memcached")


@pytest.mark.usefixtures("memcached")
def test_new_protocol_is_parsed_checked_and_described() -> None:
    address = {"name": "a", "endpoint": "192.0.2.1", "monitors": ["m"]}
    written = read_data({"monitors": [{"name": "m", "protocol": "memcached"}], "addresses": [address]})
    config = Config.of(entry.document for entry in written)
    assert check(config, ()) == []
    assert config.monitors["m"].port_for(None) == 11211
    text = TypeAdapter(list[Monitor]).json_schema()["$defs"]
    assert text["Monitor"]["discriminator"]["mapping"]["memcached"] == "#/$defs/MemcachedMonitor"


@pytest.mark.anyio
@pytest.mark.usefixtures("memcached")
@pytest.mark.parametrize(("version", "ok"), [("1.6.9", True), ("1.4", False)])
async def test_new_protocol_is_probed_and_judged(version: str, ok: bool) -> None:
    class Server(asyncio.DatagramProtocol):
        def datagram_received(self, data: bytes, whence: tuple[str, int]) -> None:
            transport.sendto(data[:8] + f"VERSION {version}\r\n".encode(), whence)

    transport, _ = await asyncio.get_running_loop().create_datagram_endpoint(Server, ("127.0.0.1", 0))
    how = Monitor.model_validate({"name": "m", "protocol": "memcached", "timeout": 1})
    seen = await NetworkProber().check(how, "127.0.0.1", transport.get_extra_info("sockname")[1])
    transport.close()
    assert (seen.ok, seen.detail) == (ok, f"version {version}")
