"""The addresses that pages had in earlier versions. Bookmarks and links may still have them."""

from __future__ import annotations

from collections.abc import Mapping
from urllib.parse import urlencode

from trunkline.console.parts.formatting import OBJECT_PATHS, object_path

_PAGES: Mapping[str, tuple[str, Mapping[str, str]]] = {
    "/history": ("/events", {"log": "writes"}),
    "/alerts": ("/events", {"log": "alerts"}),
    "/explain": ("/probe", {"view": "explain"}),
    "/simulate": ("/weak-points", {"view": "simulate"}),
}
"""Former path → the present path, and the parameters that select its view."""

_SETTINGS_PARTS: Mapping[str, tuple[str, Mapping[str, str]]] = {
    "channels": ("/contacts", {}),
    "places": ("/nodes", {}),
    "nodes": ("/settings", {"part": "general"}),
}
"""Former value of the parameter `part` of /settings → the present path, and its parameters."""

FORMER_PATHS = ("/health", *_PAGES)


def present_url(path: str, query: Mapping[str, str]) -> str | None:
    """The URL that has replaced this one, with the same parameters; None if the page has not moved."""
    parameters = dict(query)
    if path == "/health":
        address = parameters.get("address")
        return object_path("address", address) if address else OBJECT_PATHS["address"]
    if path == "/settings" and parameters.get("part") in _SETTINGS_PARTS:
        new_path, view = _SETTINGS_PARTS[parameters.pop("part")]
    elif path in _PAGES:
        new_path, view = _PAGES[path]
    else:
        return None
    parameters |= view
    return f"{new_path}?{urlencode(parameters)}" if parameters else new_path
