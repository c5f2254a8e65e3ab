"""Converts the monitors of BIG-IP to checks that give the same results."""

import re
from base64 import b64encode
from dataclasses import dataclass, field
from math import ceil

from trunkline.importers.answers import Body, Check
from trunkline.importers.conversion import Conversion
from trunkline.importers.f5.destinations import Destination, port_number, read_destination
from trunkline.importers.f5.objects import EXPORT_ALL, Objects, is_on, optional_text, plain_name, without_folder
from trunkline.importers.listing import Caveat
from trunkline.importers.settings import Settings, Unusable

PROTOCOLS = {
    **{"http": "http", "https": "https", "tcp": "tcp", "udp": "udp"},
    **{"tcp-half-open": "tcp", "gateway-icmp": "ping"},
}
"""The types of monitors that have an equivalent, each with its protocol."""

_HEAD_F5 = {"send": r"HEAD / HTTP/1.0\r\n\r\n", "recv": r"Server\:"}

BUILT_IN: dict[str, tuple[str, dict[str, str]]] = {
    "http_head_f5": ("http", _HEAD_F5),
    "https_head_f5": ("https", _HEAD_F5),
    "udp": ("udp", {"send": "default send string"}),
    **{type.replace("-", "_"): (type, {}) for type in ("http", "https", "tcp", "tcp-half-open", "gateway-icmp")},
    **{type.replace("-", "_"): (type, {}) for type in ("bigip", "bigip-link", "snmp-gtm", "real-server")},
}
"""The monitors that every BIG-IP has, and that are therefore not in its files: their types and settings."""

UDP_PORTS = (53, 69, 123, 161, 162, 500, 514, 1812, 1813, 2123, 4500, 5060)
"""Ports whose services may not accept TCP connections."""

WEB_PORTS = {80: "http", 443: "https"}
ANY_STATUS = ["100-599"]
MAX_PACKETS = 100
DEFAULT_INTERVAL = 30

PATTERN_FLAGS = "(?is)"
"""Makes a receive string ignore case, and lets its `.` match line ends."""

OWN_MONITOR = "give the addresses a monitor that tests the service"

_REQUEST_LINE = re.compile(r"(GET|HEAD|POST|PUT|OPTIONS) +(/\S*)(?: +HTTP/1\.[01])? *")
_ESCAPE = re.compile(r"\\(x[0-9A-Fa-f]{2}|[0-3][0-7]{2}|[abefnrtv\\'])")
_CONTROLS = {"a": "\a", "b": "\b", "e": "\x1b", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v"}


@dataclass(slots=True)
class Monitor:
    """A monitor of BIG-IP.

    `body` has the fields of the equivalent monitor in trunkline. If there is no equivalent, `body` has no protocol.
    `alias` is the destination that the monitor checks instead of the address and port of a virtual server.
    """

    name: str
    type: str
    body: Body
    alias: Destination = field(default_factory=lambda: Destination("", ""))
    caveats: list[Caveat] = field(default_factory=list)

    @property
    def needs_a_port(self) -> bool:
        """Whether it checks the port of a virtual server. Other monitors need no virtual server to check."""
        return self.body.get("protocol") != "ping" and not self.alias.port

    def check(self, conversion: Conversion, port: str, endpoint: str) -> tuple[Check, list[Caveat]]:
        """The check of a virtual server with this port. `endpoint` is set if another address is checked."""
        number = port_number(self.alias.port or port)
        body = self.body
        caveats = list(self.caveats)
        if "protocol" not in body:
            body = body | _stand_in(number)
        elif number is None and body["protocol"] != "ping":
            name_and_timing = {key: body[key] for key in ("name", "interval", "timeout", "evaluation_count")}
            body = name_and_timing | _stand_in(None)
            text = f"the monitor {self.name} has no known port to check ({self.alias.port or port or 'any'}): it pings"
            caveats.append(Caveat(text, "set the port of the address's monitor"))
        number = None if body["protocol"] == "ping" else number
        return conversion.check(body, port=number, endpoint=self.alias.address or endpoint), caveats


def read_monitor(objects: Objects, reference: str) -> Monitor:
    """The monitor with this name. If it is missing or has no equivalent, returns a stand-in with a caveat."""
    name = without_folder(reference)
    if entry := objects.find("monitor", reference):
        try:
            return _read(objects.conversion, name, entry.type, entry.settings)
        except Unusable as error:
            entry.settings.skip_all()  # what remains may be a password
            return _unknown(name, Caveat(f"{error}: only reachability is checked", OWN_MONITOR))
    if plain_name(reference) in BUILT_IN:
        type, defaults = BUILT_IN[plain_name(reference)]
        return _read(objects.conversion, name, type, objects.conversion.settings(defaults, f"monitor {name}"))
    return _unknown(name, Caveat(f"the monitor {name} is not in the export: only reachability is checked", EXPORT_ALL))


def _unknown(name: str, caveat: Caveat) -> Monitor:
    return Monitor(name, "", {"name": name, "interval": DEFAULT_INTERVAL}, caveats=[caveat])


def _read(conversion: Conversion, name: str, type: str, settings: Settings) -> Monitor:
    monitor = Monitor(name, type, {"name": name, **_timing(settings)})
    monitor.alias = read_destination(settings.text("destination", "*:*"))
    if type not in PROTOCOLS:
        settings.skip_all()  # the whole monitor is listed
        text = f"the monitor {name} has the type {type}, which has no equivalent: only reachability is checked"
        if type == "bigip":
            text = f"the monitor {name} asks a BIG-IP LTM: addresses without another monitor are checked for a reply"
        monitor.caveats.append(Caveat(text, OWN_MONITOR))
        return monitor
    parent = plain_name(optional_text(settings, "defaults-from"))
    if parent and parent not in BUILT_IN:
        monitor.caveats.append(Caveat(f"the monitor {name} inherits from {parent}, which is missing", EXPORT_ALL))
    if is_on(settings, "transparent"):
        text = f"the monitor {name} is transparent, but trunkline checks the destination directly"
        monitor.caveats.append(Caveat(text, "route the nodes' checks through the server"))
    _, defaults = BUILT_IN.get(parent, (type, {}))
    send = optional_text(settings, "send") if "send" in settings else defaults.get("send", "")
    receive = optional_text(settings, "recv") if "recv" in settings else defaults.get("recv", "")
    _add_conversation(conversion, monitor, settings, _unescaped(send), receive)
    return monitor


def _timing(settings: Settings) -> Body:
    """The timing of a monitor.

    One failed check marks a server as down, unless ignore-down-response makes BIG-IP wait for the whole `timeout`.
    """
    interval = max(settings.number("interval", DEFAULT_INTERVAL), 1)
    timeout = settings.number("timeout", 120)
    count = ceil(timeout / interval) if is_on(settings, "ignore-down-response") else 1
    return {"interval": interval, "timeout": settings.number("probe-timeout", 5), "evaluation_count": count}


def _add_conversation(conversion: Conversion, monitor: Monitor, settings: Settings, send: str, receive: str) -> None:
    """Adds the protocol, the request, and what the reply must be."""
    protocol = PROTOCOLS[monitor.type]
    attempts = settings.number("probe-attempts", 3)
    is_reverse = is_on(settings, "reverse")
    if protocol in ("http", "https"):
        monitor.body |= _web_request(conversion, monitor, settings, send, is_reverse=is_reverse)
    elif protocol == "ping":
        monitor.body |= {"protocol": protocol, "packets": min(max(attempts, 1), MAX_PACKETS)}
    else:
        monitor.body |= {"protocol": protocol, **_payload(send)}
    pattern_field = "absent_pattern" if is_reverse else "pattern"
    expectation = {pattern_field: PATTERN_FLAGS + receive}
    if receive and _is_valid(conversion, monitor.body | expectation):
        monitor.body |= expectation
    elif receive or is_reverse:
        lost = f"the receive string {receive!r}" if receive else "`reverse` without a receive string"
        text = f"the monitor {monitor.name} has {lost}, which trunkline cannot check over {protocol}"
        monitor.caveats.append(Caveat(text, "set the monitor's `pattern` or `expect` by hand"))


def _web_request(conversion: Conversion, monitor: Monitor, settings: Settings, send: str, *, is_reverse: bool) -> Body:
    """An HTTP check, or else a TCP check that sends the same bytes. Any status passes unless codes are named."""
    codes = optional_text(settings, "recv-status-code").split()
    tls = _tls(monitor, settings) if monitor.type == "https" else {}
    authorization = _authorization(monitor, settings)
    request = _http_fields(send or "GET /", authorization)
    body: Body = {"protocol": monitor.type, **(request or {}), "status_codes": ANY_STATUS, **tls}
    is_http = request is not None and _is_valid(conversion, monitor.body | body)
    if not is_http:
        terminated_send = send if "\n" in send else f"{send}\r\n"
        body = {"protocol": "tcp", **_payload(terminated_send)}
        if monitor.type == "https":
            body["tls"] = True
            body |= {key: value for key, value in tls.items() if key != "sni"}
    status_codes = [int(code) if code.isdecimal() else code for code in codes]
    with_codes = body | {"status_codes": status_codes}
    if codes and not is_reverse and _is_valid(conversion, monitor.body | with_codes):
        return with_codes
    if codes or (authorization and not is_http):
        lost = "recv-status-code" if codes else "username"
        text = f"the monitor {monitor.name} has a {lost} that cannot be combined with its other settings"
        monitor.caveats.append(Caveat(text, "complete the monitor by hand"))
    return body


def _http_fields(send: str, authorization: str) -> Body | None:
    """The fields of a monitor for the HTTP request in `send`; None if that is not an ordinary HTTP request."""
    head, _, content = send.replace("\r\n", "\n").partition("\n\n")
    request_line, *header_lines = head.strip("\n").split("\n")
    request = _REQUEST_LINE.fullmatch(request_line)
    if request is None:
        return None
    method, path = request.groups()
    fields: Body = {"path": path}
    if method != "GET":
        fields["method"] = method
    headers = {"Authorization": authorization} if authorization else {}
    for line in header_lines:
        name, _, value = (part.strip() for part in line.partition(":"))
        if name.lower() == "host" and value:
            fields["host"] = value.lower()
        elif name.lower() not in ("host", "connection", "content-length"):  # trunkline sets these itself
            headers[name] = value
    if headers:
        fields["headers"] = headers
    if content.strip():
        fields["request_body"] = re.split(r"\r?\n\r?\n", send, maxsplit=1)[1]
    return fields


def _authorization(monitor: Monitor, settings: Settings) -> str:
    """The value of the header for basic authentication; empty if there is none, or if the password is encrypted."""
    username = optional_text(settings, "username")
    password = optional_text(settings, "password")
    if password.startswith("$M$"):
        text = f"the monitor {monitor.name} has a password that only BIG-IP can decrypt: checks are made without it"
        monitor.caveats.append(Caveat(text, "add the header Authorization to the monitor"))
        return ""
    if not username:
        return ""
    credentials = f"{username}:{password}".encode()
    return f"Basic {b64encode(credentials).decode()}"


def _tls(monitor: Monitor, settings: Settings) -> Body:
    """The fields for TLS. BIG-IP sends a name in the handshake only if the monitor has one."""
    certificate = optional_text(settings, "cert")
    settings.skip("key")  # it belongs to the certificate
    if certificate:
        text = f"the monitor {monitor.name} has a client certificate, which is not in the export"
        monitor.caveats.append(Caveat(text, "set the monitor's `client_certificate` and `client_key`"))
    server_name = optional_text(settings, "sni-server-name")
    return {"tls_name": server_name} if server_name else {"sni": False}


def _stand_in(port: int | None) -> Body:
    """A check that a healthy server with this port passes.

    A virtual server of an LTM accepts connections even if its pool is down, so a web server has to respond.
    """
    if port is None or port in UDP_PORTS:
        return {"protocol": "ping"}
    if port in WEB_PORTS:
        return {"protocol": WEB_PORTS[port], "status_codes": ANY_STATUS}
    return {"protocol": "tcp"}


def _payload(send: str) -> Body:
    """The field `send`. Escapes above \\x7f stand for single bytes, which text in UTF-8 cannot express."""
    if not send:
        return {}
    is_text = all(character.isprintable() or character in "\r\n\t" for character in send)
    if is_text and not send.startswith("hex:"):
        return {"send": send}
    return {"send": f"hex: {send.encode(errors='surrogateescape').hex()}"}


def _unescaped(text: str) -> str:
    """Replaces each escape, such as `\\r`, `\\x22` or `\\042`, with the character that it stands for."""

    def character(match: re.Match[str]) -> str:
        escape = match[1]
        if len(escape) == 1:
            return _CONTROLS.get(escape, escape)
        byte = int(escape[1:], 16) if escape.startswith("x") else int(escape, 8)
        return bytes([byte]).decode("ascii", errors="surrogateescape")

    return _ESCAPE.sub(character, text)


def _is_valid(conversion: Conversion, body: Body) -> bool:
    try:
        conversion.check(body)
    except Unusable:
        return False
    return True
