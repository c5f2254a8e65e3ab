"""A node with --dnstap, and the examples for keeping its messages."""

import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import dns.message
import dns.opcode
import dns.query
import dns.rcode
import dns.tsigkeyring
import dns.update
import pytest

from tests.stories.as_nobody import NOBODY, command, threads_run_as_nobody
from tests.stories.one_name import DOCUMENTS, NAME, SERVER
from tests.stories.programs import running_program
from tests.stories.streams import Stream
from tests.support.dnstap import EXAMPLES, entries, frames, needs_readers, read_with_bind, receiving
from tests.support.processes import Node, running_node
from tests.support.systemd import complaints_about
from tests.support.waiting import TIMEOUT, eventually
from trunkline.results.logs import LoggedAlert

pytestmark = needs_readers

NO_RESOLVER = ("--resolver", "127.0.0.1:9")
SECRET = "c2VjcmV0IG9mIHRoaXJ0eS10d28gYnl0ZXMgLi4uLi4="
DAY = 86_400


def apply(node: Node, **zone_fields: object) -> None:
    eventually(node.is_fresh)
    zones = [zone | zone_fields for zone in DOCUMENTS["zones"]]
    with node.client() as client:
        client.json("POST", "/v1/apply", {}, json=DOCUMENTS | {"zones": zones})


def metrics(node: Node) -> str:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.http}/metrics", timeout=TIMEOUT) as response:
        return str(response.read().decode())


def example(name: str, replacements: dict[str, str]) -> str:
    text = (EXAMPLES / name).read_text()
    for original, replacement in replacements.items():
        assert original in text
        text = text.replace(original, replacement)
    return text


@pytest.mark.needs_root
@pytest.mark.skipif(not shutil.which("logrotate"), reason="needs logrotate: `make tools` installs it")
def test_without_privileges_a_file_has_every_response_across_a_reload_and_a_rotation(folder: Path) -> None:
    logs = folder / "logs"
    logs.mkdir(mode=0o750)
    os.chown(logs, NOBODY, -1)
    rotation = folder / "logrotate.conf"
    user = {"su trunkline trunkline": "su nobody nogroup"}
    rotation.write_text(example("logrotate.conf", {"/var/log/trunkline": str(logs), **user}))
    program, variables = command()
    variables["TRUNKLINE_DNSTAP"] = f"file:{logs}/queries.dnstap"
    options = ["--user", "nobody", *NO_RESOLVER]
    with running_program(folder / "state", *options, command=program, variables=variables) as node:
        apply(node)
        with Stream(node, NAME) as stream:
            assert node.replace() == 0
            subprocess.run(["logrotate", "--force", "--state", folder / "rotated", rotation], check=True)
            eventually(lambda sent=stream.sent: stream.answered > sent + 200)
        threads_run_as_nobody(node.pid)
        node.end()
    assert (stream.lost, stream.answers) == (0, [{SERVER}])
    counts = [len(read_with_bind(file)) for file in logs.iterdir()]
    assert (len(counts), sum(counts)) == (2, stream.answered)
    written = [re.findall(r"(\d+) written, 0 lost", line) for line in node.log_lines("dnstap messages")]
    assert sum(int(count) for (count,) in written) == stream.answered


def test_a_missing_collector_is_a_problem_and_gets_the_waiting_messages_later(folder: Path) -> None:
    unit = example("dnstap-collector.service", {"/run/dnstap": str(folder), "/var/log/dnstap": str(folder), "%%": "%"})
    (collector,) = re.findall(r"^ExecStart=(.*)", unit, re.MULTILINE)
    with running_node(folder / "state", "--dnstap", f"unix:{folder}/socket", *NO_RESOLVER) as node:
        apply(node)
        assert node.ask("192.0.2.53", NAME) == {SERVER}
        eventually(lambda: node.log_lines("dnstap cannot write"))
        eventually(lambda: "warning   dnstap cannot write to unix:" in node.run("status").stdout)
        for line in ("dnstap_up 0", "dnstap_waiting 1", 'problems{kind="dnstap",severity="warning"} 1'):
            assert f"trunkline_{line}.0" in metrics(node)
        with node.client() as client:
            eventually(lambda: any("dnstap cannot write" in str(alert) for alert in client.log(LoggedAlert)))
        with receiving(shlex.split(collector)):
            eventually(lambda: node.log_lines("over: dnstap cannot write"))
            for line in ("dnstap_up 1", "dnstap_written_total 1", "dnstap_lost_total 0"):
                assert f"trunkline_{line}.0" in metrics(node)
            node.end()
    (file,) = folder.glob("*.dnstap")
    entry = json.loads(subprocess.check_output([sys.executable, EXAMPLES / "to_json.py", file]))
    assert (entry["subnet"], entry["line"], entry["answers"]) == ("192.0.2.53/32", "default", [SERVER])


def test_the_example_refuses_a_file_of_another_kind() -> None:
    arguments = [sys.executable, str(EXAMPLES / "to_json.py"), str(EXAMPLES / "logrotate.conf")]
    refused = subprocess.run(arguments, capture_output=True, text=True)
    assert refused.returncode == 1
    assert "logrotate.conf is not a dnstap file" in refused.stderr


def test_what_python_answers_is_logged_once_as_it_is_sent(folder: Path) -> None:
    key = {"name": "key", "secret": SECRET}
    signed = dns.message.make_query(NAME, "A")
    signed.use_tsig(dns.tsigkeyring.from_text({"key": SECRET}))
    update = dns.update.UpdateMessage("example.com")
    update.add("new", 60, "A", SERVER)
    transfer = dns.message.make_query("example.com", "AXFR")
    transfer.use_tsig(signed.keyring)
    notify = dns.message.make_query("example.net", "SOA")
    notify.set_opcode(dns.opcode.NOTIFY)
    expected = []
    with running_node(folder / "state", "--dnstap", f"file:{folder}/log", *NO_RESOLVER) as node:
        apply(node, tsig=key, secondaries=["127.0.0.1:9"], updates=[{"key": key, "names": ["@"]}])
        with node.client() as api:
            api.json(
                "POST",
                "/v1/apply",
                {"refuse_harm": "false"},
                json={"zones": [{"name": "example.net", "primaries": ["127.0.0.1:9"]}]},
            )
        address = (node.host, node.dns)
        with socket.socket(type=socket.SOCK_DGRAM) as udp, socket.create_connection(address) as tcp:
            udp.connect(address)
            # After the transfer, Python also answers the ordinary query on that connection.
            plain = dns.message.make_query(NAME, "A")
            for client, message in [(udp, signed), (udp, update), (udp, notify), (tcp, transfer), (tcp, plain)]:
                client.setblocking(False)
                send = dns.query.udp if client is udp else dns.query.tcp
                response = send(message, node.host, TIMEOUT, node.dns, sock=client)
                line = "default" if message in (signed, plain) else None
                expected.append((client.getsockname()[1], line, response.wire))
        node.end()
    logged = list(zip(entries(folder / "log"), frames(folder / "log"), strict=True))
    for (entry, frame), (port, line, response) in zip(logged, expected, strict=True):
        assert (entry["port"], entry["line"]) == (port, line)
        assert frame.endswith(response)
    assert [entry["code"] for entry, _ in logged] == ["NOERROR", "REFUSED", "NOERROR", "NOERROR", "NOERROR"]


@pytest.mark.skipif(not shutil.which("systemd-tmpfiles"), reason="there is no systemd here")
def test_systemd_accepts_the_collector_and_deletes_only_its_old_files(tmp_path: Path) -> None:
    assert complaints_about(EXAMPLES / "dnstap-collector.service") == []
    logs = tmp_path / "logs"
    logs.mkdir()
    for days in (185, 191):
        (logs / str(days)).touch()
        os.utime(logs / str(days), (time.time(), time.time() - days * DAY))
    retention = tmp_path / "retention.conf"
    retention.write_text(example("dnstap-retention.conf", {"/var/log/dnstap": str(logs)}))
    subprocess.run(["systemd-tmpfiles", "--clean", retention], check=True)
    assert [file.name for file in logs.iterdir()] == ["185"]
