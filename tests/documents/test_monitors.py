"""Monitors: one model for each protocol, each with its own fields, and the same few for all."""

import re
from pathlib import Path
from types import GenericAlias
from typing import Any

import pytest
from pydantic import TypeAdapter

from tests.support.given import address, monitor, problems
from trunkline.documents.monitors.monitor import PROTOCOLS, Monitor
from trunkline.documents.monitors.requests import (
    HttpReply,
    HttpRequest,
    MysqlRequest,
    PingRequest,
    PostgresRequest,
    TcpRequest,
    TlsOptions,
    UdpRequest,
)
from trunkline.documents.reading.read import read_data, read_texts
from trunkline.errors import DocumentError, Problem

REQUIRED_FIELDS: dict[str, dict[str, Any]] = {name: {} for name in PROTOCOLS} | {
    "dns": {"query_name": "example.com"},
    "postgresql": {"user": "checks"},
    "mysql": {"user": "checks"},
}
"""The required fields of each protocol."""


def of(protocol: str, **fields: Any) -> Monitor:
    return monitor(protocol=protocol, **REQUIRED_FIELDS[protocol] | fields)


def refused(**fields: Any) -> Problem:
    with pytest.raises(DocumentError) as caught:
        read_data({"monitors": [{"name": "m", **fields}]})
    (problem,) = caught.value.problems
    return problem


REQUESTS = {
    "ping": PingRequest, "tcp": TcpRequest, "udp": UdpRequest, "dns": UdpRequest,
    "http": HttpRequest, "https": HttpRequest,
    "grpc": HttpRequest,
    "postgresql": PostgresRequest, "mysql": MysqlRequest, "redis": TcpRequest,
}  # fmt: skip


def test_all_protocols() -> None:
    assert PROTOCOLS.keys() == REQUESTS.keys()


@pytest.mark.parametrize("protocol", REQUESTS)
def test_data_is_parsed_as_the_monitor_of_its_protocol(protocol: str) -> None:
    made = of(protocol)
    assert type(made) is PROTOCOLS[protocol]
    assert type(made.request(1)) is REQUESTS[protocol]


@pytest.mark.parametrize("protocol", REQUESTS)
@pytest.mark.parametrize("short", [True, False])
def test_monitors_survive_json(protocol: str, short: bool) -> None:
    made = of(protocol)
    assert Monitor.model_validate(made.model_dump(mode="json", exclude_defaults=short)) == made
    assert Monitor.model_validate_json(made.model_dump_json(exclude_defaults=short)) == made


def test_a_list_of_monitors_is_serialized_with_all_fields() -> None:
    several = tuple(of(protocol) for protocol in REQUESTS)
    dumped = TypeAdapter(GenericAlias(tuple, (Monitor, ...))).dump_python(several, mode="json")
    assert dumped == [one.model_dump(mode="json") for one in several]
    assert {"path", "headers", "query_name", "service", "send", "packets"} <= {name for one in dumped for name in one}


def test_the_schema_has_one_entry_per_protocol() -> None:
    schema = TypeAdapter(GenericAlias(tuple, (Monitor, ...))).json_schema()
    monitors = schema["$defs"]["Monitor"]
    assert monitors["discriminator"]["propertyName"] == "protocol"
    assert monitors["discriminator"]["mapping"].keys() == PROTOCOLS.keys()
    assert len(monitors["oneOf"]) == len(PROTOCOLS)
    assert "path" in schema["$defs"]["HttpMonitor"]["properties"]
    assert "path" not in schema["$defs"]["TcpMonitor"]["properties"]


PORTS = [
    ("ping", None), ("tcp", 80), ("http", 80), ("https", 443), ("dns", 53), ("grpc", 50051), ("udp", None),
]  # fmt: skip


@pytest.mark.parametrize(("protocol", "port"), PORTS)
def test_the_port_comes_from_address_monitor_or_protocol(protocol: str, port: int | None) -> None:
    assert of(protocol).port_for(None) == port
    if PROTOCOLS[protocol].takes_port:
        assert of(protocol, port=7).port_for(None) == 7
        assert of(protocol, port=7).port_for(8) == 8


def test_a_failure_rate_of_zero_is_valid() -> None:
    """Q10; tests/health has its effect."""
    assert of("tcp", failure_rate=0).failure_rate == 0
    assert "0 or more" in refused(protocol="tcp", failure_rate=-1).message


REFUSED = {
    "another's field": (
        {"protocol": "tcp", "path": "/"}, "path", "unknown field: tcp has no path; only http and https have it",
        "leave it out, or use that protocol",
    ),
    "only one has it": ({"protocol": "http", "sni": True}, "sni", "http has no sni; only https has it", ""),
    "nobody's field": ({"protocol": "tcp", "intervall": 1}, "intervall", "unknown field", "did you mean interval?"),
    "no host": ({"protocol": "http", "host": "a/b"}, "host", "'a/b' is not a host", ""),
    "user and host": ({"protocol": "http", "host": "me@a"}, "host", "'me@a' is not a host", ""),
    "a far port": ({"protocol": "http", "host": "a:99999"}, "host", "'a:99999' is not a host", ""),
    "a URL": ({"protocol": "http", "host": "https://a.example/"}, "host", "is not a host: write a.example", ""),
    "header name": ({"protocol": "http", "headers": {"X Y": "1"}}, "headers.X Y", "not a valid header name", ""),
    "header value": ({"protocol": "http", "headers": {"X": "a\r\nY: b"}}, "headers.X", "is not", ""),
    "host as header": ({"protocol": "http", "headers": {"HOST": "a"}}, "headers.HOST", "use the field host", ""),
    "our header": ({"protocol": "http", "headers": {"Content-Length": "1"}}, "headers.Content-Length", "set from", ""),
    "one header twice": ({"protocol": "http", "headers": {"x": "1", "X": "2"}}, "headers", "x is listed twice", ""),
    "headers as a list": ({"protocol": "http", "headers": ["x"]}, "headers", "should be a", ""),
    "GET with a body": ({"protocol": "http", "request_body": "x"}, "", "GET sends no request_body", ""),
    "text of a HEAD": ({"protocol": "http", "method": "HEAD", "body_text": "x"}, "", "HEAD returns no body", ""),
    "method": ({"protocol": "http", "method": "POTS"}, "method", "should be 'GET'", "did you mean POST?"),
    "threshold": ({"protocol": "http", "status_threshold": 404}, "status_threshold", "should be 400 or 500", ""),
    "verify without sni": ({"protocol": "https", "verify": True, "sni": False}, "", "verify needs sni", ""),
    "fails without days": ({"protocol": "https", "certificate_fails": True}, "", "needs certificate_days", ""),
    "dns without a name": ({"protocol": "dns"}, "query_name", "is missing", ""),
    "dns name": ({"protocol": "dns", "query_name": "a..b"}, "query_name", "'a..b' is not a domain name", ""),
    "dns type": ({"protocol": "dns", "query_name": "a", "query_type": "MXX"}, "query_type", "not a record type", ""),
    "dns meta type": ({"protocol": "dns", "query_name": "a", "query_type": "AXFR"}, "query_type", "not a type", ""),
    "dns rcode": ({"protocol": "dns", "query_name": "a", "rcode": "NO"}, "rcode", "not a response code", ""),
    "dns answer": ({"protocol": "dns", "query_name": "a", "answer": "b"}, "", "not valid data of a A record", ""),
    "udp digits": ({"protocol": "udp", "send": "hex: 0"}, "send", "is not hexadecimal", ""),
    "ip version": ({"protocol": "tcp", "ip_version": "ipv4"}, "ip_version", "should be 'IPv4' or 'IPv6'", ""),
    "verify without tls": ({"protocol": "grpc", "verify": True}, "", "verify needs tls", ""),
}  # fmt: skip


@pytest.mark.parametrize(("fields", "field", "message", "remedy"), REFUSED.values(), ids=REFUSED)
def test_invalid_monitors_are_refused(fields: dict[str, Any], field: str, message: str, remedy: str) -> None:
    problem = refused(**fields)
    assert problem.field == field
    assert message in problem.message
    assert remedy in problem.remedy


MISFITS = [
    ("192.0.2.1", of("ping"), 7, "monitors.0.port: m is a ping monitor and has no port (leave the port out)"),
    ("192.0.2.1", of("udp"), None, "monitors.0.port: m has no port, and udp has no default port"),
    ("192.0.2.1", of("tcp", ip_version="IPv6"), None, "monitors.0.monitor: m checks over IPv6, the endpoint is IPv4"),
    ("2001:db8::1", of("tcp", ip_version="IPv4"), None, "monitors.0.monitor: m checks over IPv4, the endpoint is IPv6"),
    ("192.0.2.1", of("udp", port=7), None, ""),
    ("192.0.2.1", of("udp"), 7, ""),
    ("192.0.2.1", of("tcp", ip_version="IPv4"), None, ""),
    ("2001:db8::1", of("ping", ip_version="IPv6"), None, ""),
    ("www.example.com", of("ping", ip_version="IPv6"), None, ""),
]


@pytest.mark.parametrize(("endpoint", "how", "port", "message"), MISFITS)
def test_a_monitor_must_fit_its_address(endpoint: str, how: Monitor, port: int | None, message: str) -> None:
    checked = address("a", endpoint, monitors=[{"monitor": "m", "port": port}])
    messages = problems(how.model_copy(update={"name": "m"}), checked)
    assert [one.startswith(f"address a: {message}") for one in messages] == ([True] if message else [])


def test_the_request_has_the_fields_of_the_monitor() -> None:
    fields = {"host": "a.example:8443", "path": "/x", "method": "POST", "request_body": "移", "headers": {"X": "1"}}
    request: Any = of("https", follow_redirects=True, body_text="ok", sni=False, certificate_days=7, **fields).request(
        1
    )
    assert (request.host, request.target, request.method, request.body) == (
        "a.example:8443",
        "/x",
        "POST",
        "移".encode(),
    )
    assert (request.headers, request.read, request.redirects, request.http2) == ({"X": "1"}, 65_536, 5, False)
    assert request.tls == TlsOptions(sni=False, verify=False, read_expiry=True)


CHARSETS = [
    ("text/html; charset=gbk", "移动".encode("gbk"), True), ("text/html; charset=big5", "聯通".encode("big5"), False),
    ("text/html; charset=no-such", "移动".encode(), True), ("", "移动".encode("gb18030"), True), ("", b"", False),
]  # fmt: skip


@pytest.mark.parametrize(("content_type", "body", "ok"), CHARSETS)
def test_body_text_is_found_in_any_charset(content_type: str, body: bytes, ok: bool) -> None:
    how: Any = of("http", body_text="移动")
    assert how.judge(HttpReply(200, 0.1, {"content-type": content_type}, body)).ok is ok


def test_a_pattern_is_found_in_a_page_that_is_in_no_charset() -> None:
    http: Any = of("http", pattern="state: OK")
    assert http.judge(HttpReply(200, 0.1, body=b"\x81 state: OK")).ok


DOCS = Path(__file__).parents[2] / "docs"


@pytest.mark.parametrize("protocol", REQUESTS)
def test_every_protocol_has_an_example_in_the_guide_and_its_fields_in_the_reference(protocol: str) -> None:
    page = (DOCS / "monitors.md").read_text(encoding="utf-8")
    section = re.split(rf"\n## .*\b{protocol}\b.*\n", page)[1].partition("\n## ")[0]
    example, *_ = re.findall(r"```yaml\n(.*?)```", section, re.DOTALL)
    assert PROTOCOLS[protocol] in [type(written.document) for written in read_texts([(f"{protocol}.md", example)])]
    reference = (DOCS / "reference/documents.md").read_text(encoding="utf-8")
    fields = reference.partition(f"\n### monitor: {protocol}\n")[2].partition("\n#")[0]
    inherited = PROTOCOLS["http"] if protocol == "https" else Monitor
    own = PROTOCOLS[protocol].model_fields.keys() - inherited.model_fields.keys()
    assert [name for name in own if f"`{name}`" not in fields] == []


def test_a_monitor_class_needs_a_request_method() -> None:
    class Silent(Monitor):
        protocol: str = "silent"

    with pytest.raises(TypeError, match=r"abstract method '?request"):
        Silent(name="web")  # type: ignore[abstract]


def test_a_protocol_may_be_written_in_capitals() -> None:
    [parsed] = read_data({"monitors": [{"name": "web", "protocol": "HTTP"}]}, "body")
    assert parsed.document.without_defaults()["protocol"] == "http"
