"""Limits the bodies of requests. The framework leaves the limit of an upload to the browser."""

import re

from nicegui import Client, ui
from starlette.middleware.body_limit import RequestBodyLimitMiddleware
from starlette.types import ASGIApp, Receive, Scope, Send

MAX_FORM_BYTES = 1 << 20
"""The most bytes of a body, besides an uploaded file. The framework's own messages have at most a million."""

_UPLOAD_PATH = re.compile(r"/_nicegui/client/(?P<page>[^/]+)/upload/(?P<element>[0-9]{1,9})")


def with_body_limit(app: ASGIApp) -> ASGIApp:
    """The application, which now stops reading a body that is too large, and responds with status 413."""

    async def limited_app(scope: Scope, receive: Receive, send: Send) -> None:
        max_bytes = MAX_FORM_BYTES + _max_file_size(scope.get("path", ""))
        await RequestBodyLimitMiddleware(app, max_bytes)(scope, receive, send)

    return limited_app


def _max_file_size(path: str) -> int:
    """The limit of the button that uploads files to this path; 0 if there is no such button."""
    match = _UPLOAD_PATH.fullmatch(path)
    if match is None or match["page"] not in Client.instances:
        return 0
    page = Client.instances[match["page"]]
    element = page.elements.get(int(match["element"]))
    return int(element.props["max-file-size"]) if isinstance(element, ui.upload) else 0
