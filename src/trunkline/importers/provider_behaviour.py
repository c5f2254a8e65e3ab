"""Writes out what providers do where that differs from our defaults, so that an import changes no answer.

It is added after the objects have their names, which contain a hash of their other fields.
"""

from collections.abc import Mapping, Sequence

from trunkline.documents.monitors.known_ports import MYSQL_PORT
from trunkline.documents.monitors.payload import NO_BYTES
from trunkline.importers.answers import Body, Check
from trunkline.importers.conversion import Conversion, as_at_providers

TIMING: Body = {"interval": 60, "evaluation_count": 2, "retry_interval": None, "avoid_unsteady": False}
"""For a check whose export states its timing. Providers count consecutive failures, at a steady interval."""

FALLBACKS: Body = {"all_down": "all_addresses", "parent_lines": False}


def write_out(sections: Mapping[str, Sequence[Body]], conversion: Conversion) -> None:
    """Completes the objects that have checks of the provider. The others get our defaults: the provider never
    noticed a failure of their servers."""
    monitors = [body for body in sections["monitors"] if not _is_made_from(conversion.default_check, body)]
    addresses = _referring(sections["addresses"], "monitors", "monitor", monitors)
    pools = _referring(sections["pools"], "addresses", "address", addresses)
    references = (ref for address in addresses for ref in address["monitors"] if not isinstance(ref, str))
    sent_to_mysql = {ref["monitor"] for ref in references if ref.get("port") == MYSQL_PORT}
    for monitor in monitors:
        _complete(monitor, as_at_providers(monitor))
        if monitor["protocol"] == "tcp" and (monitor.get("port") == MYSQL_PORT or monitor["name"] in sent_to_mysql):
            monitor["send"] = monitor.get("send") or NO_BYTES
        if monitor["protocol"] == "udp" and not monitor.get("expect"):
            monitor["accept_silence"] = True
        if monitor.keys() & {"interval", "evaluation_count"}:
            _complete(monitor, TIMING)
        if monitor["protocol"] in ("http", "https"):
            _complete(
                monitor, {"same_host_only": False} if monitor.get("follow_redirects") else {"follow_redirects": False}
            )
    for address in addresses:
        if len(address["monitors"]) > 1:
            _complete(address, {"judgement": "any_ok"})
    for domain in _referring(sections["access_domains"], "pools", "pool", pools):
        _complete(domain, FALLBACKS | {"fail_over_alone": False})
    for domain in conversion.objects.get("access_domains", ()):  # their pools can also be switched off by hand
        _complete(domain, FALLBACKS)


def _is_made_from(check: Check | None, monitor: Body) -> bool:
    """Whether the monitor is that of the check, for any host."""
    labels = {"name": "", "host": ""}
    return check is not None and check.monitor | labels == monitor | labels


def _referring(bodies: Sequence[Body], field: str, kind: str, members: Sequence[Body]) -> list[Body]:
    """The objects whose `field` has a reference to one of the members."""
    names = {member["name"] for member in members}

    def is_member(reference: Body | str) -> bool:
        return (reference if isinstance(reference, str) else reference[kind]) in names

    return [body for body in bodies if any(map(is_member, body.get(field, ())))]


def _complete(body: Body, fields: Body) -> None:
    for name, value in fields.items():
        body.setdefault(name, value)
