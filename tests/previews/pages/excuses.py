"""When a write that has passed is not to blame for a page: the trial has said that it left out that very request."""

from collections.abc import Iterator

from tests.previews.pages.browser import TOO_SLOW, Page
from tests.previews.pages.network import CLOSED_PORT
from tests.previews.pages.scene import Check, User, Write

DRAIN_SECONDS = 2.0

CAUSES_FOR_PAGES = {"trial_over_limit", "trial_nothing_responds"}
"""The documented causes for not asking for a page, as far as they can be true in these stories."""


def excuse_for(write: Write, user: User, page: Page | None) -> str:
    """Why the trial could not know that the user gets this broken page, or no address. Empty if it could."""
    if page and _is_left_out(write, page):
        return "the page was left out"
    if page and _outlasts_drain(write, user, page):
        return "a drain waits only 2 s"
    at_once = write.after[0].visits[user] or {None}
    if page not in at_once and any(_moves(write, check, user, page) for check in _checks_left_out(write)):
        return "the check that moves the users was left out"
    return ""


def _is_left_out(write: Write, page: Page) -> bool:
    """A request that was sent is not left out, however long its response takes."""
    sent = {request._replace(port=page.port) for request in write.tried if request.port != CLOSED_PORT}
    return page not in sent and bool(_causes(write, page.ip, page.name) & CAUSES_FOR_PAGES)


def _outlasts_drain(write: Write, user: User, page: Page) -> bool:
    """A drain is promised to end in time, so it can hear neither a slower failure nor a slower page to compare with."""
    if not (write.is_drain and _causes(write, page.ip, page.name)):
        return False
    if write.load([page], DRAIN_SECONDS)[page] == TOO_SLOW:
        return True
    return all(write.load(sorted(write.before.visits[user]), DRAIN_SECONDS).values())


def _checks_left_out(write: Write) -> Iterator[Check]:
    """Credentials are no cause at an endpoint that gets them already."""
    present = write.before.checks()
    entrusted = {(check.page.ip, check.headers) for check in present}
    for check in write.after[0].checks() - present:
        causes = _causes(write, check.page.ip)
        has_secrets = check.headers or "?" in check.page.path
        is_withheld = has_secrets and (check.page.ip, check.headers) not in entrusted
        has_cause = "trial_over_limit" in causes or (is_withheld and "trial_credentials" in causes)
        if has_cause and (is_withheld or check.page not in write.tried):
            yield check


def _moves(write: Write, check: Check, user: User, page: Page | None) -> bool:
    """Whether the check lets the broken machine in, or takes one of the user's machines out."""
    if page and page.ip == check.page.ip:
        return True
    ips = {visit.ip for scene in write.after for visit in scene.visits[user]}
    return check.page.ip in ips and any(write.load([check.page], check.timeout).values())


def _causes(write: Write, ip: str, name: str = "") -> set[str]:
    """The causes in the warning that lists this name at this address; without a name, a check there."""
    code = "trial_left_out_pages" if name else "trial_left_out_checks"
    for note in (note for note in write.reply.reasons if note["code"] == "trial_incomplete"):
        for entry in note.get("requests", ()):
            if entry["code"] == code and ip in entry["servers"]["names"] and name in ("", *entry["subjects"]["names"]):
                return {cause["code"] for cause in note["causes"]}
    return set()
