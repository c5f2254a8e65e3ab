"""The advised check of a web site, given as the URL of a page."""

from collections.abc import Mapping
from string import punctuation
from typing import Annotated, Any
from urllib.parse import quote, urlsplit

from pydantic import AfterValidator

from trunkline.documents.monitors.host import host_for
from trunkline.documents.reading.text_length import ADDRESS
from trunkline.documents.values.ip_text import is_address
from trunkline.reasons.reason import Reason

ADVISED_THRESHOLD = 400
"""The `status_threshold` of a check for a known page. A proxy answers 404 when its application has gone."""

USUAL_PORTS = {"http": 80, "https": 443}


def advised_check(url: str) -> dict[str, Any]:
    """The fields of a monitor that fails if a browser would not show this page. Raises ValueError.

    No error quotes the URL, which may contain a secret.
    """
    url = url.strip()
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError:
        raise ValueError(Reason("check_not_url")) from None
    name = parts.hostname or ""
    if parts.username is not None:
        raise ValueError(Reason("check_with_credentials"))
    if is_address(name):
        raise ValueError(Reason("check_of_address", address=name))
    host = None if "*" in name.removeprefix("*.") or "\\" in name else host_for(name)
    if parts.scheme not in USUAL_PORTS or not host or port == 0 or parts.netloc.endswith(":") or not url.isprintable():
        raise ValueError(Reason("check_not_url"))
    path = parts.path or "/"
    target = f"{path}?{parts.query}" if parts.query else path
    fields: dict[str, Any] = {"protocol": parts.scheme, "host": host, "path": quote(target, safe=punctuation)}
    fields["status_threshold"] = ADVISED_THRESHOLD
    if port not in (None, USUAL_PORTS[parts.scheme]):
        fields["port"] = port
        fields["host"] = f"{host}:{port}"  # as browsers send it (RFC 9110 section 7.2), and proxies compare it
    if parts.scheme == "https":
        fields["verify"] = True
    return fields


def require_agreement(url: str, given: Mapping[str, Any]) -> None:
    """Raises ValueError if one of the given parameters contradicts the URL."""
    fields = advised_check(url)
    fields.setdefault("port", USUAL_PORTS[fields["protocol"]])
    for field in ("protocol", "host", "port", "path"):
        value = given.get(field, fields[field])
        agrees = _is_same_host(value, fields["host"], fields["port"]) if field == "host" else value == fields[field]
        if not agrees:
            raise ValueError(Reason("check_contradicted", field=field))


def _is_same_host(given: str, of_url: str, port: int) -> bool:
    """Both may have the port, or leave it out."""
    return host_for(given.removesuffix(f":{port}")) == of_url.removesuffix(f":{port}")


def _valid_url(url: str) -> str:
    advised_check(url)
    return url


CheckUrl = Annotated[str, ADDRESS, AfterValidator(_valid_url)]
