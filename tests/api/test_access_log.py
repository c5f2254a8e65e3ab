"""The log of refused requests: what it says, and that nobody can fill it."""

from structlog.testing import capture_logs

from trunkline.api.errors import AccessLog
from trunkline.errors import Forbidden, NotFound, Unauthorized
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import LIMIT_INTERVAL, MAX_LINES

EXPIRED = Unauthorized(Reason("token_expired", name="alice", at=0.0))


def test_each_refusal_is_logged_once_in_a_while() -> None:
    now = 0.0
    log = AccessLog(lambda: now)
    with capture_logs() as lines:
        for address in ("192.0.2.1", "192.0.2.2", "192.0.2.1"):
            log.refused(address, EXPIRED)
        log.refused("192.0.2.1", Forbidden(Reason("token_of_place", name="alice", place="beijing")))
        now = LIMIT_INTERVAL
        log.refused("192.0.2.1", EXPIRED)
    starts = [(one["log_level"], one["event"].partition(";")[0].partition(" on ")[0]) for one in lines]
    expired = "the token alice expired"
    assert starts == [
        ("warning", f"refused a request from 192.0.2.1: {expired}"),
        ("warning", f"refused a request from 192.0.2.2: {expired}"),
        ("warning", "refused a request from 192.0.2.1: the token alice is only for the location beijing"),
        ("warning", f"refused a request from 192.0.2.1: {expired}"),
    ]


def test_many_clients_cannot_fill_the_log_but_are_counted() -> None:
    log = AccessLog(lambda: 0.0)
    with capture_logs() as lines:
        for number in range(2 * MAX_LINES):
            log.refused(f"192.0.2.{number}", Unauthorized(Reason("token_unknown")))
            log.refused(f"192.0.2.{number}", Unauthorized(Reason("token_missing")))
            log.refused(f"192.0.2.{number}", NotFound("no token is concerned"))
        log.logged_in("192.0.2.1", "alice")
    assert len(lines) == MAX_LINES + 1
    assert lines[-1]["event"] == "login to the console from 192.0.2.1 with the token alice"
    counts = log.refusals
    assert (counts["token_unknown"], counts["token_missing"], counts["token_expired"]) == (200, 200, 0)
    assert log.logins == 1
