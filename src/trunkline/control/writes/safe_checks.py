"""Decides how much of a check a trial may send.

A new endpoint may be mistyped, so it gets no credentials. And a plan must change nothing at a server.
"""

from urllib.parse import urlsplit

from trunkline.documents.monitors.database import DatabaseMonitor
from trunkline.documents.monitors.dns import DnsMonitor
from trunkline.documents.monitors.grpc import GrpcMonitor
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.payload import NO_BYTES
from trunkline.documents.monitors.ping import PingMonitor
from trunkline.documents.monitors.requests import UdpRequest
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.monitors.udp import UdpMonitor
from trunkline.documents.reading.secrecy import SECRET
from trunkline.errors import CannotProbe
from trunkline.impact.trial.responses import Request
from trunkline.reasons.reason import Reason


def whole_check(request: Request) -> Monitor | None:
    """The check, if it is safe to send. It stays at its endpoint."""
    monitor = request.monitor
    if not (_suits_any_endpoint(monitor) or any(_may_follow(request, running) for running in request.running)):
        return None
    if isinstance(monitor, WebMonitor) and monitor.follow_redirects:
        return monitor.model_copy(update={"same_host_only": True})
    return monitor


def only_connecting(monitor: Monitor) -> Monitor:
    """A check that sends nothing, but may see the certificate. Raises CannotProbe for UDP, which has no connections."""
    if isinstance(monitor.request(0), UdpRequest):
        raise CannotProbe(Reason("trial_credentials", monitor=monitor.name))
    connecting = TcpMonitor(
        name=monitor.name, protocol="tcp", send=NO_BYTES, timeout=monitor.timeout, ip_version=monitor.ip_version
    ).run_for(monitor.team)
    match monitor:
        case TcpMonitor(tls=True, client_key=None):
            name = monitor.tls_name
        case HttpsMonitor(verify=True, client_key=None):
            name = monitor.tls_name or urlsplit(f"//{monitor.host or ''}").hostname
        case _:
            return connecting
    tls = {"tls": True, "tls_name": name, "verify": monitor.verify, "ca_certificate": monitor.ca_certificate}
    return connecting.model_copy(update=tls)


def _suits_any_endpoint(monitor: Monitor) -> bool:
    is_known_protocol = isinstance(monitor, PingMonitor | DnsMonitor | TcpMonitor | GrpcMonitor | WebMonitor)
    return is_known_protocol and monitor.suits_any_server


def _may_follow(request: Request, running: Request) -> bool:
    """Whether a check is safe for an endpoint that gets the `running` one already."""
    new = request.monitor
    old = running.monitor
    has_same_port = request.task.port == running.task.port
    guarded = new.guarded_fields | old.guarded_fields
    if isinstance(new, WebMonitor) and isinstance(old, WebMonitor):
        loses_tls = (old.protocol, new.protocol) == ("https", "http")
        if loses_tls or new.method not in ("GET", "HEAD") or new.header_env not in ({}, old.header_env):
            return False
        credentials = guarded.keys() - {"header_env", "request_body"}  # the rules above cover these two
        return (has_same_port and new.name == old.name) or _agree(new, old, *credentials)
    is_known_protocol = isinstance(new, TcpMonitor | UdpMonitor | GrpcMonitor | DatabaseMonitor)
    # A monitor may renew its own secret, but must not change what it says to the server.
    fixed = [name for name, mark in guarded.items() if mark is not SECRET or new.name != old.name]
    return is_known_protocol and has_same_port and _agree(new, old, "protocol", "tls", *fixed)


def _agree(new: Monitor, old: Monitor, *fields: str) -> bool:
    return all(_value(new, field) == _value(old, field) for field in fields)


def _value(monitor: Monitor, field: str) -> object:
    value = getattr(monitor, field, None)
    return "" if (field, value) == ("send", NO_BYTES) else value
