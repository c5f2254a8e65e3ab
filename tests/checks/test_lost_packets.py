"""One lost packet does not fail a check, also if the timeout ends before the kernel repeats a SYN."""

import shutil

import pytest

from tests.checks.network_namespaces import run_in_network_namespace

DROP_FIRST_PACKETS = """nft '
table ip loss {
    chain input {
        type filter hook input priority 0
        tcp dport 80 tcp flags == syn numgen inc mod 1000 0 drop
        tcp sport 81 tcp flags == syn|ack numgen inc mod 1000 0 drop
        udp dport 53 numgen inc mod 1000 0 drop
        tcp dport 82 drop
    }
}'"""

CHECK = """
import asyncio, os, uvloop
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor

class NameServer(asyncio.DatagramProtocol):
    def connection_made(self, transport):
        self.transport = transport
    def datagram_received(self, query, client):
        self.transport.sendto(query[:2] + b"\\x80" + query[3:], client)

class WebServer(asyncio.Protocol):
    def connection_made(self, transport):
        transport.write(b"HTTP/1.1 204 No Content\\r\\n\\r\\n")

async def check(port, **fields):
    monitor = Monitor.model_validate({"name": "web", "timeout": 0.95, **fields})
    return (await NetworkProber().check(monitor, "127.0.0.1", port)).ok

def open_sockets():  # not their number, because those of earlier checks may still be closing
    return {target for entry in os.scandir("/proc/self/fd") if (target := os.readlink(entry)).startswith("socket:")}

async def main():
    loop = asyncio.get_running_loop()
    await loop.create_server(WebServer, "127.0.0.1", 80)
    await loop.create_server(asyncio.Protocol, "127.0.0.1", 81)
    await loop.create_datagram_endpoint(NameServer, ("127.0.0.1", 53))
    print(await asyncio.gather(
        check(80, protocol="http"), check(81, protocol="tcp"), check(53, protocol="dns", query_name="example.com")
    ))
    earlier = open_sockets()
    print(await check(82, protocol="http", timeout=0.2), len(open_sockets() - earlier), "left open")

uvloop.run(main())
"""


@pytest.mark.needs_root
@pytest.mark.skipif(not shutil.which("nft"), reason="nft is not installed")
def test_check_survives_one_lost_packet_and_closes_both_attempts() -> None:
    output = run_in_network_namespace(DROP_FIRST_PACKETS, CHECK, raw=False)
    assert output.splitlines() == ["[True, True, True]", "False 0 left open"]
