"""Adds to the result of a check why browsers refuse the server's certificate, or soon will."""

from dataclasses import replace
from datetime import UTC

from trunkline.documents.monitors.requests import CheckResult, SeenCertificate
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import SHOWN, Reason, several
from trunkline.reasons.times import date_of

NOTICE_SHARE = 1 / 6
"""By default, an expiry is reported in this last share of a certificate's life. ACME clients renew at a third."""

MAX_NOTICE_DAYS = 30


def with_notes(result: CheckResult, certificate: SeenCertificate | None, notice_days: int = 0) -> CheckResult:
    """The result, followed by the flaws of the certificate. They do not fail the check."""
    notes = []
    if result.ok and certificate and certificate.refusal:
        notes.append(Reason("browsers_refuse", cause=certificate.refusal))
    if expiry := expiry_of(certificate, notice_days):
        notes.append(expiry)
    return replace(result, reason=several([result.reason, *notes])) if notes else result


def transport_of(certificate: SeenCertificate | None) -> str | None:
    """With this parameter, a passed check says that it has seen a certificate."""
    return "TLS" if certificate else None


def expiry_of(certificate: SeenCertificate | None, notice_days: int) -> Reason | None:
    """None unless the certificate has expired, or expires soon."""
    if certificate is None:
        return None
    seconds_left = certificate.seconds_left
    usual_notice = min(MAX_NOTICE_DAYS * DAY, NOTICE_SHARE * certificate.lifetime)
    if seconds_left >= (notice_days * DAY or usual_notice):
        return None
    date = certificate.date
    if seconds_left <= 0:
        return Reason("certificate_expired", date=date)
    if seconds_left < DAY:
        with_hour = f"{date_of(certificate.expires, UTC):%Y-%m-%d %H:%M} UTC" if certificate.expires else None
        return Reason("certificate_expires_today", date=date, **{SHOWN + "date": with_hour})
    return Reason("certificate_expires", days=int(seconds_left // DAY), date=date)
