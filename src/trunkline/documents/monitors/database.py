"""The base class of the monitors that log in to a database, and ask whether it accepts writes."""

from typing import Annotated

from pydantic import Field, StringConstraints

from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.monitors.payload import quoted
from trunkline.documents.monitors.requests import CheckResult, Login, TlsOptions, round_milliseconds
from trunkline.documents.monitors.tls import TLS_FIELDS, TlsMonitor
from trunkline.documents.reading.secrecy import HARMLESS, HIDDEN, SECRET
from trunkline.reasons.reason import Reason

MAX_QUOTED_LENGTH = 160

AccountName = Annotated[str, StringConstraints(pattern=r"^[^\x00-\x1f]*$", max_length=255)]
Password = Annotated[str, StringConstraints(strip_whitespace=False, pattern=r"^[^\x00]*$", max_length=1024)]


class DatabaseMonitor(TlsMonitor):
    """A server that responds but accepts no writes is a standby: it is well, and gets no clients."""

    user: Annotated[AccountName, HARMLESS] = Field(min_length=1, description="the account; it needs no privileges")
    password: Annotated[Password, SECRET] = Field("", repr=False, description="its password; always shown as (hidden)")
    accept_replicas: bool = Field(
        False, strict=True, description="a server also passes if it accepts no writes, and several may accept them"
    )
    tls: bool = Field(False, description="use TLS")
    verify: bool = Field(True, description="with tls: fail if the certificate is not trusted or is for another name")

    @property
    def needs_writes(self) -> bool:
        """See Monitor.needs_writes."""
        return not self.accept_replicas

    def problems(self) -> FieldProblems:
        """See Monitor.problems."""
        yield from super().problems()
        settings = [field for field in TLS_FIELDS if getattr(self, field)]
        if self.verify and "verify" in self.model_fields_set:
            settings.append("verify")
        for field in () if self.tls else settings:
            yield FieldProblem(field, Reason("setting_needs", field=field, other="tls: true"))

    @property
    def _tls(self) -> TlsOptions | None:
        return self.tls_options() if self.tls else None

    def _answered(self, latency: float, *, accepts_writes: bool) -> CheckResult:
        milliseconds = round_milliseconds(latency)
        if accepts_writes:
            return CheckResult(True, Reason("accepts_writes", milliseconds=milliseconds))
        return CheckResult(True, Reason("read_only", milliseconds=milliseconds), is_standby=self.needs_writes)

    def _refused(self, message: str) -> CheckResult:
        """The server has turned away this account, which says nothing about its clients."""
        reason = Reason("login_refused", received=self._quoted(message), monitor=self.name)
        return CheckResult(False, reason, login=Login.REFUSED)

    def _failed(self, message: str) -> CheckResult:
        return CheckResult(False, Reason("database_error", received=self._quoted(message)))

    def _quoted(self, message: str) -> str:
        """A server may repeat in its error what it was sent."""
        return quoted(message.replace(self.password, HIDDEN) if self.password else message, MAX_QUOTED_LENGTH)
