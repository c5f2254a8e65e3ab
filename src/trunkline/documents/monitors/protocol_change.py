"""What remains of a monitor when a patch changes its protocol."""

from collections.abc import Mapping
from typing import Any

from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor, PortMonitor
from trunkline.documents.monitors.payload import NO_BYTES
from trunkline.documents.monitors.tls import TLS_FIELDS


def fields_for_protocol(monitor: Monitor, patch: Mapping[str, Any]) -> tuple[dict[str, Any], tuple[str, ...]]:
    """The fields that the patch is applied to, and the names of the settings that are lost without being in it."""
    fields = monitor.model_dump(mode="json")
    model = Monitor.model_for(patch)
    if model in (Monitor, type(monitor)):
        return fields, ()
    usable = set(model.model_fields)
    if isinstance(monitor, WebMonitor) != issubclass(model, WebMonitor):
        usable -= {"pattern", "absent_pattern"}  # a pattern for a page does not suit a greeting
    settings = monitor.model_dump(exclude_defaults=True)
    if settings.get("send") == NO_BYTES:  # it says something only to a tcp monitor
        del settings["send"]
    kept = {name: fields[name] for name in settings if name in usable}
    if "tls" in usable and kept.keys() & {"verify", *TLS_FIELDS}:
        kept["tls"] = True
    if isinstance(monitor, PortMonitor):
        if patch["protocol"] in ("tcp", "udp"):  # these can check any service, so they stay with the present one
            kept["port"] = monitor.port_for(None)
        elif monitor.port == monitor.default_port:
            kept.pop("port", None)
    return kept, tuple(name for name, value in settings.items() if value and name not in kept and name not in patch)
