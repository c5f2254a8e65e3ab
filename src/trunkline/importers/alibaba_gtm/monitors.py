"""Converts a monitor template of GTM 3.0."""

import json
from collections.abc import Iterator
from typing import NamedTuple

from trunkline.importers.alibaba_gtm.responses import GtmObject
from trunkline.importers.answers import Body
from trunkline.importers.conversion import Conversion
from trunkline.importers.settings import Settings, Unusable

NUMBERS = {"Interval": "interval", "EvaluationCount": "evaluation_count", "FailureRate": "failure_rate"}
EXTENDED_FIELDS = ("packetNum", "packetLossRate", "host", "path", "code", "followRedirect", "sni")
"""The fields in `ExtendInfo`. Each protocol uses some of them, and ignores the others."""


class Template(NamedTuple):
    """A monitor, and the objects of the export that it is made from."""

    monitor: Body
    sources: list[Settings]


def read_template(template: GtmObject, conversion: Conversion) -> Template:
    """Converts a template to a monitor. Raises ValueError if it has no equivalent."""
    protocol = template.text("Protocol").lower()
    if not protocol:
        raise Unusable("it has no Protocol")
    extended = conversion.settings(_extend_info(template), f"the template {template.name}")
    body: Body = {"name": template.name, "protocol": protocol, "ip_version": template.text("IpVersion") or None}
    body |= {field: template.number(setting) for setting, field in NUMBERS.items()}
    if milliseconds := template.number("Timeout"):
        body["timeout"] = milliseconds / 1000
    body |= dict(_extended_fields(protocol, extended))
    extended.skip(*EXTENDED_FIELDS)
    body["remark"] = template.text("Remark")
    if nodes := template.longest(lambda copy: copy.child("IspCityNodes").children("IspCityNode")):
        note = f"Alibaba Cloud checks from {len(nodes)} of its locations: after the move, your nodes and agents do"
        conversion.note(f"the template {template.name}", note)
    for copy in template.copies:
        for node in copy.child("IspCityNodes").children("IspCityNode"):
            node.skip("CityCode", "CityName", "CountryCode", "CountryName", "GroupName", "GroupType")
            node.skip("IspCode", "IspName")
    check = conversion.check({field: value for field, value in body.items() if value not in (None, "")})
    return Template(check.monitor | {"name": template.name}, [*template.copies, extended])


def _extend_info(template: GtmObject) -> object:
    try:
        return json.loads(template.text("ExtendInfo", "{}"))
    except ValueError, RecursionError:
        raise Unusable("its ExtendInfo is not JSON") from None


def _extended_fields(protocol: str, extended: Settings) -> Iterator[tuple[str, object]]:
    if protocol == "ping":
        yield "packets", extended.number("packetNum", None)
        yield "loss_rate", extended.number("packetLossRate", None)
    if protocol in ("http", "https"):
        yield "host", extended.text("host", None)
        yield "path", extended.text("path", None)
        yield "status_threshold", extended.number("code", None)
        yield "follow_redirects", extended.flag("followRedirect", None)
    if protocol == "https":
        yield "sni", extended.flag("sni", None)
