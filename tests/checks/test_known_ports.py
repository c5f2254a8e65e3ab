"""Which tcp monitors speak the protocol of their port, and how they judge replies."""

import pytest

from tests.support import given
from trunkline.checks.agent_protocol import encode_assignments
from trunkline.control.writes.safe_checks import only_connecting
from trunkline.documents.monitors.known_ports import POSTGRES, REDIS, SMTP
from trunkline.documents.monitors.requests import TcpReply
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task
from trunkline.reasons.causes import causes_in
from trunkline.store.document_codec import document_of, stored_body_of


def written(**fields):
    return TcpMonitor(name="check", protocol="tcp", **fields)


@pytest.mark.parametrize(
    ("monitor", "port", "service"),
    [
        (written(port=587), 587, SMTP),
        (written(), 5432, POSTGRES),
        (written(port=5432), 6432, POSTGRES),
        (written(port=5432), 6379, REDIS),
        (written(port=22), 22, None),
        (written(port=3306, send="hex:"), 3306, None),
        (written(port=6379, send="ROLE\r\n"), 6379, None),
        (written(port=25, expect="2"), 25, None),
        (written(port=25, absent_pattern="4"), 25, None),
        (written(port=25, quit="QUIT\r\n"), 25, None),
        (given.monitor(port=3306), 3306, None),
        (only_connecting(written(port=3306, send="login")), 3306, None),
    ],
)
def test_the_port_decides_unless_the_user_or_an_earlier_release_has(monitor, port, service):
    assert monitor.at_port(port).pattern == (service.pattern if service else None)
    assert document_of("monitor", monitor.name, stored_body_of(monitor)) == monitor
    assert TcpMonitor.model_validate(monitor.without_defaults()) == monitor, "as in an export"
    assert (monitor.at_port(port).check_key == monitor.check_key) or port != monitor.port


@pytest.mark.parametrize(
    ("fields", "timeout"),
    [({}, 10), ({"interval": 7}, 7), ({"timeout": 5}, 5), ({"send": "hex:"}, 5), ({"port": 3306}, 5)],
)
def test_the_default_timeout_for_mail_outlasts_a_delayed_greeting(fields, timeout):
    monitor = written(**{"port": 25} | fields)
    assert monitor.timeout == timeout
    assert document_of("monitor", monitor.name, stored_body_of(monitor)).timeout == timeout


@pytest.mark.parametrize(("ports", "pattern"), [([25, 587], SMTP.pattern), ([25, 3306, 25], None), ([22, 25], None)])
def test_agents_get_the_conversation_if_all_ports_of_the_monitor_have_the_same(ports, pattern):
    assignment = Assignment(written(), "192.0.2.1")
    tasks = {Task(f"server-{number}", "check", port): assignment for number, port in enumerate(ports)}
    (sent,) = encode_assignments("there", tasks).monitors
    assert sent.pattern == pattern


def packet(number, body):
    return len(body).to_bytes(3, "little") + bytes([number]) + body


def postgres_error(code, message):
    return b"E\0\0\0\x50SFATAL\0VFATAL\0C%s\0M%s\0Fpostinit.c\0\0" % (code, message)


GREETING = packet(0, b"\n9.6.0\0\0\0\2\0abcdefgh\0\xff\xf7\xff\2\0\xff\xdf\x15" + bytes(10) + b"ijklmnopqrst\0plugin\0")


@pytest.mark.parametrize(
    ("port", "reply", "error"),
    [
        (25, b"220-mail.example.com\r\n220\r\n", None),
        (25, b"554 no service\r\n", r"554 no service\r\n"),
        (3306, packet(0, b"\xff\x6a\x04Host is not allowed to connect"), None),
        (3306, GREETING + packet(2, b"\xff\x57\x0c#HY000Insecure transport is prohibited"), None),
        (3306, GREETING + packet(2, b"\0\0\0\2\0\0\0"), None),
        (3306, GREETING + packet(2, b"\xff\x1d\x04#08S01Server shutdown in progress"), "Server shutdown in progress"),
        (3306, GREETING + packet(2, b"\xff\xd8\x0b#HY000The server is offline"), "The server is offline"),
        (5432, postgres_error(b"28000", b"no pg_hba.conf entry"), None),
        (5432, postgres_error(b"53300", b"sorry, too many clients already"), "sorry, too many clients already"),
        (5432, b"R\0\0\0\x17\0\0\0\x0aSCRAM-SHA-256\0\0", None),
        (5432, postgres_error(b"XX000", b"SCRAM authentication failed"), None),
        (5432, postgres_error(b"55000", b"database is not currently accepting connections"), None),
        (5432, postgres_error(b"08P01", b"no such user"), None),
        (5432, postgres_error(b"08P01", b"no more connections allowed"), "no more connections allowed"),
        (5432, postgres_error(b"57P03", b"starting up"), "starting up"),
        (5432, postgres_error(b"58P01", b"could not open file"), "could not open file"),
        (6379, b"+PONG\r\n", None),
        (6379, b"-NOPERM no access to ping\r\n", None),
        (6379, b"-MASTERDOWN no link\r\n", r"-MASTERDOWN no link\r\n"),
    ],
)
def test_a_server_is_down_only_if_it_refuses_every_client(port, reply, error):
    result = written().at_port(port).judge(TcpReply(0.1, reply))
    assert result.ok == (error is None)
    assert result.ok or str(result.reason).startswith(f"received '{error}' (expected the reply of a working ")


@pytest.mark.parametrize(("port", "beginning"), [(25, b"220-a\r\n"), (25, b"220-a\r\n220 b"), (3306, GREETING)])
def test_the_beginning_of_a_reply_decides_nothing(port, beginning):
    assert not written().at_port(port).request(0).enough(beginning)


@pytest.mark.parametrize(
    ("timeout", "reply", "is_up"),
    [(5, b"220-a\r\n", True), (7, b"220-a\r\n", False), (5, b"220-a\r\n421 busy\r\n", False), (5, b"", False)],
)
def test_the_first_line_of_a_greeting_suffices_only_if_there_is_no_time_for_the_last(timeout, reply, is_up):
    result = written(timeout=timeout).at_port(25).judge(TcpReply(0.1, reply, is_late=True))
    assert result.ok == is_up
    assert [*causes_in(result.reason, is_cause=True)] == [result.reason]
