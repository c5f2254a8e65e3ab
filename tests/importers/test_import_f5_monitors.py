"""`import f5`: a converted monitor judges what the original judges, at the same place."""

import threading
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from tests.importers.bigip_text import EAST, IN_ORDER, SERVERS, WWW, import_f5, pool, server, wide_ip
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.waiting import eventually

STANDBY = SERVERS + pool("p", "east west", f"{IN_ORDER} monitor m") + wide_ip("p")
PARENT = "gtm monitor http parent { defaults-from http_head_f5 destination *:81 interval 9 }\n"


def first_check(result):
    """The fields of the eastern server's monitor, with the port and the address that it checks."""
    (address,) = [address for address in result.config.addresses.values() if address.endpoint == EAST]
    (reference,) = address.monitors
    fields = result.config.monitors[reference.monitor].model_dump(mode="json")
    return fields | {"port": reference.port, "endpoint": reference.endpoint}


CONVERTED = {
    "https m { username a password b }": {"protocol": "https", "verify": False, "sni": False},
    'http m { recv "200 OK" }': {"pattern": "(?is)200 OK", "status_codes": ["100-599"], "port": 8080},
    r'http m { recv "HTTP/1\\.[01] (2|3)" }': {"pattern": r"(?is)HTTP/1\.[01] (2|3)"},
    "http m { recv down reverse enabled }": {"pattern": None, "absent_pattern": "(?is)down"},
    'http m { recv-status-code "200 302" }': {"status_codes": [200, 302]},
    r'http m { send "GET /ok\?a=1\r\n" }': {"path": "/ok?a=1"},
    r'http m { send "HEAD / HTTP/1.1\\r\\nHost: A.example.com\\r\\nX-A: b\\r\\n\\r\\n" }': {
        "method": "HEAD",
        "host": "a.example.com",
        "headers": {"X-A": "b"},
    },
    r'http m { send "POST / HTTP/1.0\r\nContent-Length: 8\r\n\r\n{\"a\": 1}" }': {"request_body": '{"a": 1}'},
    r'http m { send "TRACE / HTTP/1.0\r\n\r\n" recv 200 }': {"protocol": "tcp", "send": "TRACE / HTTP/1.0\r\n\r\n"},
    "http m { username a password b }": {"headers": {"Authorization": "Basic YTpi"}},
    "http m { destination 10.0.0.1%1:https }": {"endpoint": "10.0.0.1", "port": 443},
    "http m { destination *.webcache }": {"endpoint": None, "port": 8080},
    "http m { defaults-from /Common/parent interval 7 }": {"method": "HEAD", "port": 81, "interval": 7},
    "http m { interval 3 }": {"interval": 3, "timeout": 3, "evaluation_count": 1},
    "http m { interval 5 timeout 16 ignore-down-response enabled }": {"evaluation_count": 4},
    "https m { cert none key none }": {"protocol": "https", "sni": False},
    "https m { sni-server-name a.example.com }": {"tls_name": "a.example.com"},
    r'tcp m { send "PING\r\n" recv PONG }': {"send": "PING\r\n", "pattern": "(?is)PONG"},
    r"udp m { send \x00\xff\101 }": {"protocol": "udp", "send": "hex: 00ff41", "accept_silence": True},
    "tcp-half-open m { }": {"protocol": "tcp"},
    "gateway-icmp m { probe-attempts 2 }": {"protocol": "ping", "packets": 2, "port": None},
}


@pytest.mark.parametrize("monitor", CONVERTED)
def test_a_monitor_is_converted(monitor):
    result = import_f5(STANDBY, PARENT, f"gtm monitor {monitor}\n")
    fields = first_check(result)
    assert {key: fields.get(key) for key in CONVERTED[monitor]} == CONVERTED[monitor]
    assert result.differences == {}


LISTED = {
    "bigip m { }": ("asks a BIG-IP LTM", "tcp"),
    "external m { run script user-defined PASSWORD s3cret }": ("has the type external", "tcp"),
    "ldap m { password s3cret destination *:53 }": ("has the type ldap", "ping"),
    r'http m { recv "(a)\\1" }': ("receive string", "http"),
    "udp m { recv pong }": ("cannot check over udp", "udp"),
    "http m { username a password $M$s3cret }": ("only BIG-IP can decrypt", "http"),
    "http m { password s3cret interval soon }": ("must be a whole number", "tcp"),
    "https m { cert /Common/a.crt key /Common/a.key }": ("client certificate", "https"),
    "http m { transparent enabled }": ("is transparent", "http"),
    "http m { reverse enabled recv a recv-status-code 500 }": ("recv-status-code", "http"),
    "http m { destination *:no-such-service }": ("no known port", "ping"),
    "http m { defaults-from gone }": ("inherits from gone", "http"),
    "http m { defaults-from m }": ("inherits from m", "http"),
    "http other { }": ("m is not in the export", "tcp"),
}


@pytest.mark.parametrize("monitor", LISTED)
def test_a_monitor_without_an_equivalent_is_listed_and_keeps_failover(monitor):
    difference, protocol = LISTED[monitor]
    result = import_f5(STANDBY, f"gtm monitor {monitor}\n")
    (text,) = result.differences[WWW]
    assert difference in text
    assert first_check(result)["protocol"] == protocol
    assert "s3cret" not in result.messages + result.yaml


def test_a_virtual_server_behind_nat_is_answered_and_checked_at_its_public_address():
    behind_nat = server("east", f"{EAST}:https", "monitor tcp", "translation-address 10.0.0.1 translation-port 81")
    result = import_f5(behind_nat, pool("p", "east"), wide_ip("p"))
    assert first_check(result).items() >= {"endpoint": None, "port": 443}.items()
    assert result.differences == {}


@contextmanager
def web_server(address, port, pages):
    """`pages` has the status and the body for each path, and may change."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = pages[self.path]
            self.send_response(status)
            self.end_headers()
            self.wfile.write(body.encode())

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer((address, port), Handler) as listening:
        threading.Thread(target=listening.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield
        finally:
            listening.shutdown()


@pytest.mark.slow
def test_a_node_fails_over_by_the_converted_monitors(tmp_path):
    main = "127.44.1.1"
    spare = "127.44.1.2"
    dead = "127.44.2.1"
    port = free_port()
    result = import_f5(
        r'gtm monitor http status { interval 1 recv "200 OK" send "GET /status HTTP/1.0\r\n\r\n" }' "\n",
        r'gtm monitor http closed { interval 1 recv "closed.*today" reverse enabled send "GET /shop\r\n" }' "\n",
        "gtm monitor http alive { interval 1 }\n",
        server("dead", f"{dead}:{port}", "monitor alive"),
        server("main", f"{main}:{port}", "monitor alive", "monitor closed"),
        server("spare", f"{spare}:{port}"),
        pool("p", "dead main spare", f"{IN_ORDER} monitor status"),
        wide_ip("p"),
    )
    assert result.differences == {}
    (tmp_path / "gtm.yaml").write_text(result.yaml)
    healthy = {"/": (503, "any reply will do"), "/status": (200, ""), "/shop": (200, "open")}
    pages = dict(healthy)
    with ExitStack() as stack:
        stack.enter_context(web_server(main, port, pages))
        stack.enter_context(web_server(spare, port, healthy))
        node = stack.enter_context(running_node(tmp_path / "state", "--resolver", "127.0.0.1:9"))
        eventually(node.is_ready)
        applied = node.run("apply", str(tmp_path / "gtm.yaml"))
        assert applied.returncode == 0, applied.stderr
        steps = [
            ({}, main),
            ({"/status": (404, "")}, spare),
            ({}, main),
            ({"/shop": (200, "Closed\nfor today")}, spare),
        ]
        for changes, expected in steps:
            pages.update(healthy | changes)
            eventually(lambda: node.ask("192.0.2.9", WWW), {expected}.__eq__)
