"""The http and https monitors."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from http import HTTPStatus
from typing import Annotated, Any, ClassVar, Final, Literal, Self

from pydantic import AfterValidator, Field, StringConstraints, field_validator, model_validator

from trunkline.documents.document import HEADER_VALUE, PATH
from trunkline.documents.field_problem import FieldProblems
from trunkline.documents.monitors.certificate_notes import expiry_of, transport_of, with_notes
from trunkline.documents.monitors.fronts import is_challenge, seconds_expired
from trunkline.documents.monitors.host import Host, host_problems
from trunkline.documents.monitors.load_header import load_text
from trunkline.documents.monitors.page_text import contains, in_utf8
from trunkline.documents.monitors.patterns import SEARCHED_BYTES, PatternMonitor
from trunkline.documents.monitors.payload import quoted
from trunkline.documents.monitors.requests import CheckResult, HttpReply, HttpRequest, TlsOptions, round_milliseconds
from trunkline.documents.monitors.status_codes import StatusCodes, is_listed
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.documents.reading.secrecy import (
    HARMLESS,
    NAMES_SECRET,
    SECRET_BY_HEADER,
    SECRET_BY_QUERY,
    SECRET_BY_WORDS,
)
from trunkline.documents.reading.text_length import ADDRESS, CONTENT, SHORT_TEXT
from trunkline.reasons.reason import Reason, several

DEFAULT_THRESHOLD: Final = 500

REDIRECTS = (301, 302, 303, 307, 308)
MAX_REDIRECTS = 5
BODY_LIMIT = 64 * 1024
"""How many bytes at the beginning of the body are searched for `body_text` and `absent_text`."""

AWAITED_BYTES = 8 * 1024
"""How much of each body a check waits for. That is more than one packet, and servers send it without waiting for an
acknowledgement (RFC 6928), so it costs no further round trip."""

DECODED = ("", "identity", "gzip", "x-gzip", "deflate")
"""Values of Content-Encoding that the HTTP client decodes."""

REFRESH_TIME = 60
"""Seconds that a cache may need to replace an expired copy, after the next check has asked for it."""

REFUSALS = (HTTPStatus.FORBIDDEN, HTTPStatus.TOO_MANY_REQUESTS)
"""The statuses with which firewalls and rate limits refuse a client."""

GATE_STATUSES = (401, 403, 429)
"""A sign-in gateway, a firewall or a rate limit may give these statuses only to checks."""

HEADER_VARIABLES = "TRUNKLINE_HEADER_"
"""The prefix of the environment variables that headers may use. Any operator can write a monitor, so without this limit
an operator could send a node's other variables, which may be secret, to any server."""

_VARIABLE = re.compile(HEADER_VARIABLES + "[A-Za-z0-9_]+")
_REDIRECT_IN_PATTERN = re.compile(r"(?<!\d)30[12378\[\\.]|location", re.IGNORECASE)
"""A status such as 302, 30[12] or 30\\d, or the header Location."""

_HEADER_NAME = re.compile(r"[!#$%&'*+.^_`|~0-9A-Za-z-]+")
_RESERVED_HEADERS = {
    "host": "header_host",
    "connection": "header_connection",
    "content-length": "header_content_length",
    "transfer-encoding": "header_transfer_encoding",
}
"""Headers that `headers` may not set, each with the code of the reason that explains why."""


def _valid_header_name(value: str) -> str:
    if not _HEADER_NAME.fullmatch(value):
        raise ValueError(Reason("invalid_header_name", given=repr(value)))
    return value


def _settable_header_name(value: str) -> str:
    if code := _RESERVED_HEADERS.get(value.lower()):
        raise ValueError(Reason("header_set_elsewhere", given=value, cause=Reason(code)))
    return value


HeaderName = Annotated[str, AfterValidator(_valid_header_name), AfterValidator(_settable_header_name)]
ResponseHeaderName = Annotated[str, StringConstraints(max_length=100), AfterValidator(_valid_header_name)]
HeaderValue = Annotated[str, StringConstraints(pattern=HEADER_VALUE, max_length=8192)]


def _header_variable(value: str) -> str:
    if not _VARIABLE.fullmatch(value):
        raise ValueError(Reason("invalid_header_variable", given=repr(value), prefix=HEADER_VARIABLES))
    return value


HeaderVariable = Annotated[str, SHORT_TEXT, AfterValidator(_header_variable)]


class WebMonitor(PatternMonitor):
    """The common part of http and https: one request, evaluated by its status code, texts and patterns."""

    host: Annotated[Host | None, SHORT_TEXT, HARMLESS] = Field(
        None, description="the Host header; default: the address's endpoint; at most 500 characters"
    )
    path: Annotated[str, ADDRESS, SECRET_BY_QUERY] = Field(
        "/", pattern=PATH, description="path of the request, whose query is a secret; at most 16,000 characters"
    )
    method: Literal["GET", "HEAD", "POST", "PUT", "OPTIONS"] = Field("GET", description="HTTP method")
    headers: Annotated[Mapping[HeaderName, HeaderValue], SECRET_BY_HEADER] = Field(
        {}, description="additional request headers; their values are secrets, except for plain ones such as Accept"
    )
    header_env: Annotated[Mapping[HeaderName, HeaderVariable], NAMES_SECRET] = Field(
        {},
        description="headers whose values are in environment variables of the node and agents, by header name; the "
        f"names of the variables begin with {HEADER_VARIABLES}",
    )
    request_body: Annotated[str, SECRET_BY_WORDS] = Field(
        "", max_length=BODY_LIMIT, description="body of the request, in UTF-8"
    )
    status_threshold: Literal[400, 500] = Field(
        DEFAULT_THRESHOLD, description="lowest status code that fails the check"
    )
    status_codes: Annotated[StatusCodes, HARMLESS] = Field(
        (),
        max_length=100,
        description="the only status codes that pass, such as [200, 300-399], in place of status_threshold",
    )
    follow_redirects: bool = Field(
        True,
        description="follow up to five redirects and check the last response. The default is false if status_codes or "
        "pattern asks for a redirect",
    )
    same_host_only: bool = Field(
        True, description="with follow_redirects: follow only redirects to the same host, at the checked server"
    )
    body_text: Annotated[str | None, CONTENT, HARMLESS] = Field(
        None, min_length=1, description="text that the first 64 KiB of the body must contain; at most 65,536 characters"
    )
    absent_text: Annotated[str | None, HARMLESS] = Field(
        None, min_length=1, max_length=1000, description="text that the first 64 KiB of the body must not contain"
    )
    load_header: Annotated[ResponseHeaderName | None, HARMLESS] = Field(
        None, description="response header in which the server states its utilisation, as 0.83 or 83%"
    )

    @model_validator(mode="after")
    def _expected_redirect_is_not_followed(self) -> Self:
        if "follow_redirects" not in self.model_fields_set and self._expects_redirect:
            self.__dict__["follow_redirects"] = False
        return self

    @property
    def _expects_redirect(self) -> bool:
        """Whether the check is about the redirect itself. The page behind it might then fail on every server."""
        is_in_pattern = self.pattern and _REDIRECT_IN_PATTERN.search(self.pattern)
        return bool(is_in_pattern) or any(is_listed(status, self.status_codes) for status in REDIRECTS)

    def without_defaults(self) -> dict[str, Any]:
        """See Part.without_defaults."""
        data = super().without_defaults()
        if self._expects_redirect:
            data["follow_redirects"] = self.follow_redirects
        return data

    @property
    def utilisation_header(self) -> str | None:
        """See Monitor.utilisation_header."""
        return self.load_header

    @property
    def suits_any_server(self) -> bool:
        """See Monitor.suits_any_server."""
        return self.method in ("GET", "HEAD") and super().suits_any_server

    def request(self, token: int) -> HttpRequest:
        """The HTTP request. The body is kept only if a text or a pattern has to be searched in it."""
        return HttpRequest(
            self.judge,
            self.path,
            method=self.method,
            host=self.host,
            headers=self.headers,
            header_env=self.header_env,
            body=self.request_body.encode(),
            read=BODY_LIMIT if self.body_text or self._needs_whole_body else 0,
            enough=self._is_decided,
            redirects=MAX_REDIRECTS if self.follow_redirects else 0,
            tls=self._tls(),
            pattern_size=self.pattern_size,
            awaited=AWAITED_BYTES,
            same_host=self.same_host_only,
            compressed=not (self.pattern or self.absent_pattern),  # patterns see the headers, which gzip changes
        )

    def problems(self) -> FieldProblems:
        """See Monitor.problems."""
        yield from super().problems()
        yield from host_problems(self.host)

    def judge(self, reply: HttpReply) -> CheckResult:
        """Evaluates the response, and adds a note if browsers refuse the certificate, or soon will."""
        if obstacle := self._obstacle(reply):
            return CheckResult(False, obstacle, says_nothing=True)
        return with_notes(self._judge_response(reply), reply.certificate, self._warning_days)

    def _obstacle(self, reply: HttpReply) -> Reason | None:
        """Why the response says nothing about the server; None if it counts."""
        if is_challenge(reply.headers):
            return Reason("http_challenged", status=reply.status)
        is_limited = reply.status == HTTPStatus.TOO_MANY_REQUESTS and self.passes_unasked(reply.status)
        if is_limited and not self._pattern_failure(reply):  # a pattern may be a rule about the status
            return Reason("http_rate_limited")
        return None

    @property
    def _warning_days(self) -> int:
        return 0

    def _judge_response(self, reply: HttpReply) -> CheckResult:
        """The check passes if the status code is accepted, the body begins, and it satisfies all texts and patterns."""
        failure = self._status_failure(reply) or self._text_failure(reply) or self._pattern_failure(reply)
        if failure:
            return CheckResult(False, failure)
        if reply.is_late and reply.lacks_body:
            return CheckResult(False, Reason("http_no_body", status=reply.status, seconds=self.timeout))
        if reply.is_late and (self.absent_text or self.absent_pattern):
            # The forbidden text may be in the part of the body that did not arrive in time.
            return CheckResult(False, Reason("http_body_late", status=reply.status, seconds=self.timeout))
        transport = None if self.protocol == "https" else transport_of(reply.certificate)
        milliseconds = round_milliseconds(reply.latency)
        reason = Reason(
            "http_ok", status=reply.status, milliseconds=milliseconds, transport=transport, other_host=reply.other_host
        )
        if seconds_expired(reply.headers) > self.interval + REFRESH_TIME:
            reason = several([reason, Reason("http_expired_copy")])
        load = load_text(reply, self.load_header) if self.load_header else None
        return CheckResult(True, reason, load)

    def accepts(self, status: int) -> bool:
        """Whether a response with this status can pass."""
        return is_listed(status, self.status_codes) if self.status_codes else status < self.status_threshold

    def passes_unasked(self, status: int) -> bool:
        """Whether this is a 3xx or 4xx status that passes, although neither `status_codes` nor `pattern` names it."""
        is_asked_for = bool(self.status_codes) or str(status) in (self.pattern or "")
        return HTTPStatus.MULTIPLE_CHOICES <= status < self.status_threshold and not is_asked_for

    def _status_failure(self, reply: HttpReply) -> Reason | None:
        status = reply.status
        if self.accepts(status):
            return None
        if status == HTTPStatus.SERVICE_UNAVAILABLE and "retry-after" in reply.headers:
            return Reason("http_retry_later")  # a failure all the same: users may get the same response
        refusal = status if status in REFUSALS else None
        if self.status_codes:
            return Reason(
                "http_status_unlisted", status=status, codes=tuple(map(str, self.status_codes)), refusal=refusal
            )
        return Reason("http_status", status=status, threshold=self.status_threshold, refusal=refusal)

    def _text_failure(self, reply: HttpReply) -> Reason | None:
        status = reply.status
        if not self._has_text(reply):
            wanted = repr(self.body_text)
            if reply.is_late:
                return Reason("http_text_late", status=status, wanted=wanted, seconds=self.timeout)
            if _is_encoded(reply):
                return Reason("http_encoded", status=status)
            return Reason("http_without_text", status=status, wanted=wanted)
        if self._needs_whole_body and reply.body and _is_encoded(reply):
            return Reason("http_encoded", status=status)
        if self.absent_text and contains(reply.body, reply.headers.get("content-type", ""), self.absent_text):
            return Reason("http_with_text", status=status, unwanted=quoted(self.absent_text))
        return None

    def _pattern_failure(self, reply: HttpReply) -> Reason | None:
        if not (self.pattern or self.absent_pattern):
            return None
        head = reply.head[:SEARCHED_BYTES]
        body = reply.body[: SEARCHED_BYTES - len(head)]
        response = in_utf8(head, content_type="") + in_utf8(body, reply.headers.get("content-type", ""))
        if self.absent_pattern and self.has_absent_pattern(response):
            return Reason("http_with_pattern", status=reply.status, pattern=quoted(self.absent_pattern))
        if self.pattern and self.lacks_pattern(response):
            return Reason(
                "http_without_pattern",
                status=reply.status,
                size=len(head) + len(body),
                seconds=self.timeout if reply.is_late else None,
                pattern=quoted(self.pattern),
            )
        return None

    def _has_text(self, reply: HttpReply) -> bool:
        return self.body_text is None or contains(reply.body, reply.headers.get("content-type", ""), self.body_text)

    @property
    def _needs_whole_body(self) -> bool:
        """Whether the whole body has to be read before it is judged. A forbidden text may be anywhere in it, and
        patterns are searched only once, at the end, because a search can be slow."""
        return bool(self.absent_text or self.pattern or self.absent_pattern)

    def _is_decided(self, reply: HttpReply) -> bool:
        """Whether the result of the check is certain, so that the rest of the body need not be read."""
        if self._status_failure(reply):
            return True
        return bool(self.body_text) and not self._needs_whole_body and self._has_text(reply)

    def _tls(self) -> TlsOptions | None:
        return None

    @field_validator("headers", "header_env")
    @classmethod
    def _headers_are_unique(cls, value: Mapping[str, str]) -> Mapping[str, str]:
        _require_unique(value)
        return value

    @model_validator(mode="after")
    def _header_has_one_source(self) -> Self:
        _require_unique([*self.headers, *self.header_env])
        return self

    @model_validator(mode="after")
    def _method_allows_body(self) -> Self:
        if self.request_body and self.method in ("GET", "HEAD"):
            raise ValueError(Reason("method_without_body", method=self.method))
        if self.body_text is not None and self.method == "HEAD":
            raise ValueError(Reason("head_without_body"))
        if self.absent_text is not None and self.method == "HEAD":
            raise ValueError(Reason("setting_needs", field="absent_text", other="method: GET"))
        return self

    @model_validator(mode="after")
    def _status_has_one_rule(self) -> Self:
        if self.status_codes and self.status_threshold != DEFAULT_THRESHOLD:
            raise ValueError(Reason("two_status_rules"))
        return self


class HttpMonitor(WebMonitor):
    """One request over plain HTTP/1.1."""

    default_port: ClassVar[int | None] = 80

    protocol: Literal["http"] = Field(description="how to check")


class HttpsMonitor(TlsMonitor, WebMonitor):
    """One request over HTTP/1.1 and TLS. Certificates are verified only with `verify`."""

    default_port: ClassVar[int | None] = 443

    protocol: Literal["https"] = Field(description="how to check")
    sni: bool = Field(True, description="send the host name in the TLS handshake (SNI)")
    certificate_days: int | None = Field(
        None,
        strict=True,
        ge=1,
        le=825,
        description="warn when the certificate expires within this number of days; default: a sixth of its "
        "life, at most 30 days",
    )
    certificate_fails: bool = Field(False, description="true: expiry within certificate_days fails the check")

    def judge(self, reply: HttpReply) -> CheckResult:
        """Evaluates the reply as for http, and with `certificate_fails` also by the validity of the certificate."""
        result = super().judge(reply)
        expires = self.certificate_fails and expiry_of(reply.certificate, self._warning_days)
        return replace(result, ok=False) if expires else result

    @property
    def _warning_days(self) -> int:
        return self.certificate_days or 0

    def _tls(self) -> TlsOptions:
        return self.tls_options(sni=self.sni)

    @model_validator(mode="after")
    def _check_tls_options(self) -> Self:
        if self.verify and not self.sni:
            is_stated = "verify" in self.model_fields_set
            raise ValueError(Reason("verify_needs_sni" if is_stated else "credentials_need_sni"))
        if self.tls_name and not self.sni:
            raise ValueError(Reason("setting_needs", field="tls_name", other="sni: true"))
        if self.certificate_fails and self.certificate_days is None:
            raise ValueError(Reason("certificate_fails_needs_days"))
        return self


def _is_encoded(reply: HttpReply) -> bool:
    """Whether the body is in an encoding that the HTTP client does not decode."""
    return reply.headers.get("content-encoding", "").strip().lower() not in DECODED


def _require_unique(headers: Iterable[str]) -> None:
    """Raises ValueError if a header name occurs twice, without regard to case."""
    seen = set()
    for name in map(str.lower, headers):
        if name in seen:
            raise ValueError(Reason("header_twice", name=name))
        seen.add(name)
