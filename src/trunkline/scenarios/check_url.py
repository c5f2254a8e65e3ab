"""The advised check of a web site or a database, given as a URL."""

import re
from collections.abc import Mapping
from string import punctuation
from typing import Annotated, Any
from urllib.parse import SplitResult, parse_qsl, quote, unquote, urlsplit

from pydantic import AfterValidator

from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.known_ports import DATABASE_PROTOCOLS
from trunkline.documents.reading.text_length import ADDRESS
from trunkline.documents.values.ip_text import is_address
from trunkline.reasons.reason import Reason

ADVISED_THRESHOLD = 400
"""The `status_threshold` of a check for a known page. A proxy answers 404 when its application has gone."""

USUAL_PORTS = {"http": 80, "https": 443}

PORT_BY_PROTOCOL = USUAL_PORTS | {"postgresql": 5432, "mysql": 3306, "redis": 6379}

_OTHER_SCHEMES = {"postgres": "postgresql", "mariadb": "mysql", "rediss": "redis"}

_SSL_MODES = {
    "disable": {"tls": False},
    "require": {"tls": True, "verify": False},
    "verify-full": {"tls": True, "verify": True},
}


def advised_check(url: str) -> dict[str, Any]:
    """The fields of a monitor that fails if a browser would not show this page. Raises ValueError.

    The URL of a database gives fields for `database_check`.
    No error quotes the URL, which may contain a secret.
    """
    url = url.strip()
    is_database = is_database_url(url)
    malformed = ValueError(Reason("check_not_database_url" if is_database else "check_not_url"))
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError:
        raise malformed from None
    name = parts.hostname or ""
    if is_database and (parts.password is not None or "password=" in parts.query):
        raise ValueError(Reason("check_with_password"))
    if not is_database and parts.username is not None:
        raise ValueError(Reason("check_with_credentials"))
    if is_address(name):
        raise ValueError(Reason("database_of_address") if is_database else Reason("check_of_address", address=name))
    host = None if "*" in name.removeprefix("*.") or "\\" in name else host_for(name)
    has_scheme = is_database or parts.scheme in USUAL_PORTS
    if not (has_scheme and host and url.isprintable()) or port == 0 or parts.netloc.endswith(":"):
        raise malformed
    if is_database:
        return {"host": host, **_login(parts), **_encryption(parts)}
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


def is_database_url(url: str) -> bool:
    """Whether it begins like the URL of a database. It may still be invalid."""
    scheme = url.strip().lower().partition(":")[0]
    return scheme in (*DATABASE_PROTOCOLS, *_OTHER_SCHEMES)


def _login(parts: SplitResult) -> dict[str, Any]:
    protocol = _OTHER_SCHEMES.get(parts.scheme, parts.scheme)
    is_redis = protocol == "redis"
    # A password with / or # would end the host early, and leave its @ in a later part.
    is_path_valid = re.fullmatch(r"/?\d*" if is_redis else "/?[^/@]*", parts.path)
    if parts.fragment or not is_path_valid or not (parts.username or is_redis):
        raise ValueError(Reason("check_not_database_url"))
    fields: dict[str, Any] = {"protocol": protocol, "user": unquote(parts.username or "")}
    if not is_redis:  # all its databases have the same role
        fields["database"] = unquote(parts.path.removeprefix("/"))
    if parts.port not in (None, PORT_BY_PROTOCOL[protocol]):
        fields["port"] = parts.port
    return fields


def _encryption(parts: SplitResult) -> dict[str, bool]:
    match parse_qsl(parts.query, keep_blank_values=True):
        case []:
            return _SSL_MODES["verify-full"] if parts.scheme == "rediss" else {}
        case [("sslmode", mode)] if mode in _SSL_MODES:
            return _SSL_MODES[mode]
    raise ValueError(Reason("check_with_options", modes=tuple(_SSL_MODES)))


def database_check(url: str, trust: Mapping[str, Any]) -> dict[str, Any]:
    """The fields of a database's monitor. `trust` may have `verify` and `ca_certificate`, which switch TLS on unless
    the URL switches it off. Raises ValueError."""
    fields = advised_check(url)
    name = fields.pop("host")
    if not fields.setdefault("tls", bool(trust)):
        if trust:
            raise ValueError(Reason("check_contradicted", field=min(trust)))
        return fields
    if "ca_certificate" in trust:
        fields["verify"] = True
    return {**fields, "tls_name": name, **trust}


def require_agreement(url: str, given: Mapping[str, Any]) -> None:
    """Raises ValueError if one of the given parameters contradicts the URL."""
    fields = advised_check(url)
    fields.setdefault("port", PORT_BY_PROTOCOL[fields["protocol"]])
    for field in ("protocol", "host", "port", "path"):
        value = given.get(field, fields.get(field, ""))
        is_same = value == fields.get(field, "")
        agrees = _is_same_host(value, fields["host"], fields["port"]) if field == "host" else is_same
        if not agrees:
            raise ValueError(Reason("check_contradicted", field=field))


def _is_same_host(given: str, of_url: str, port: int) -> bool:
    """Both may have the port, or leave it out."""
    return host_for(given.removesuffix(f":{port}")) == of_url.removesuffix(f":{port}")


def _valid_url(url: str) -> str:
    advised_check(url)
    return url


CheckUrl = Annotated[str, ADDRESS, AfterValidator(_valid_url)]
