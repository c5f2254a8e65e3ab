"""Changes single fields of an object that is given as JSON."""

from collections.abc import Mapping
from typing import Any

from trunkline.documents.monitors.tls import must_verify


def merge_monitor_patch(monitor: Mapping[str, Any], patch: Mapping[str, Any]) -> Any:
    """Like `merge_patch`, with the rules of three fields."""
    replaced = {"status_threshold": None} if patch.get("status_codes") else {}
    merged = merge_patch(monitor, {**replaced, **patch})
    if "retry_interval" in patch:
        merged["retry_interval"] = patch["retry_interval"]  # null is a value here, and not the default
    if "verify" not in patch and must_verify(merged) and not must_verify(monitor):
        merged.pop("verify", None)  # its value was chosen for a monitor without credentials
    return merged


def merge_patch(target: Any, patch: Any) -> Any:
    """Applies a JSON merge patch (RFC 7396): null deletes a field, objects are merged, and all other values replace the
    old value. `target` is not changed."""
    if not isinstance(patch, Mapping):
        return patch
    merged = dict(target) if isinstance(target, Mapping) else {}
    for name, value in patch.items():
        if value is None:
            merged.pop(name, None)
        else:
            merged[name] = merge_patch(merged.get(name), value)
    return merged
