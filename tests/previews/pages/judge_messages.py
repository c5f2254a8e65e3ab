"""Judges the good news that contacts get: nothing is "resolved" or "up again" while users still fail because of it."""

import re
import time
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field

from tests.previews.company import Json
from tests.previews.pages.browser import Page
from tests.previews.pages.machines import NAMES
from tests.previews.pages.scene import Message, Scene, Use, Verdict

GOOD_NEWS = re.compile(
    r"\b(resolved|(is|are) ((up|available) again|back)|users get [^:\n]* again after)\b", re.IGNORECASE
)

ERRORS_OF_PROBLEMS = {
    "/pages/": ("expired certificate", "refused certificate", "status", "no response"),
    "certificate_expired": ("expired certificate",),
    "certificate": ("refused certificate",),
    "name": ("status", "no response"),
    "status": ("status 4",),
}
"""What users see during a problem that has this word in its ID. The first match counts."""


@dataclass
class _OpenAlert:
    subjects: set[Page] = field(default_factory=set)
    repaired: set[Page] = field(default_factory=set)
    """If one of these pages breaks again, that is a new fault, which the node may not know yet."""


class MessageJudge:
    def __init__(self) -> None:
        self._open: defaultdict[str, _OpenAlert] = defaultdict(_OpenAlert)
        self._worked_at: dict[Page, float] = {}

    def note_repairs(self, scene: Scene) -> None:
        used = {use.page for use in scene.uses()}
        self._worked_at |= {page: time.time() for page in used if not scene.errors[page]}
        for key, alert in self._open.items():
            alert.repaired |= {page for page in used | alert.subjects if _is_repaired(key, scene.errors[page])}

    def judge(self, message: Message) -> Iterator[Verdict]:
        """A message may tell of an earlier fault than the present one, or of an end and then of a new failure."""
        last_states = {alert["id"]: alert["state"] for alert in message.alerts}
        for alert in message.alerts:
            if alert["state"] == "failing":
                subjects = _subjects(alert, message)
                self._open[alert["id"]].subjects |= subjects
                self._open[alert["id"]].repaired -= subjects
                self._open[alert["id"]].repaired |= {
                    page for page in subjects if self._worked_at.get(page, 0) > alert["at"]
                }
            elif last_states[alert["id"]] != "failing":
                yield self._judge_end(alert, message)
        self.note_repairs(message.scene)

    def _judge_end(self, alert: Json, message: Message) -> Verdict:
        scene = message.scene
        ended = self._open.pop(alert["id"], _OpenAlert())
        subjects = ended.subjects
        if alert["kind"] in ("address", "pool"):
            subjects = _present_pages(alert, scene, {page.name for page in subjects})
        unrepaired = {page for page in subjects - ended.repaired if not _is_repaired(alert["id"], scene.errors[page])}
        if not unrepaired:
            return Verdict("true end of an alert")
        failing = unrepaired & scene.failing_visits()
        if not failing:
            return Verdict("excused: no user gets the broken page")
        if not any(_claims_recovery(alert, message, page) for page in failing):
            return Verdict("excused: the end claims no recovery")
        errors = "; ".join(f"{page}: {scene.errors[page]}" for page in sorted(failing))
        return Verdict("false recovery", f"{alert['id']} has ended, but users get {errors}\n{message.text}")


def _claims_recovery(alert: Json, message: Message, page: Page) -> bool:
    """A message may bring good news of other servers, if it warns of this one, and does not call the name back."""
    title, _, body = message.text.partition("\n")
    has_warning = any(_warns_of(page, alert, message.scene, paragraph) for paragraph in body.split("\n\n"))
    is_back = f"{page.name} is back" in title or " are back" in title
    return bool(GOOD_NEWS.search(message.text)) and (is_back or not has_warning)


def _warns_of(page: Page, alert: Json, scene: Scene, paragraph: str) -> bool:
    is_about_it = page.ip in paragraph or paragraph.startswith(f"{alert['kind']} {alert['key']} ")
    if is_about_it and "may still fail" in paragraph:
        return True
    if alert["kind"] not in ("address", "pool"):
        is_closed = "closed without a repair" in paragraph or "a server's certificate has expired" in paragraph
        return page.name in paragraph and is_closed
    is_named = any(_is_named(use.address, paragraph) for use in _uses_of(alert, scene) if use.page == page)
    return is_named and ("does not mean that it works" in paragraph or "may still fail" in paragraph)


def _is_repaired(alert_id: str, error: str) -> bool:
    """A browser that shows a status has accepted the certificate."""
    return not error or ("certificate" in alert_id and error.startswith("status"))


def _subjects(alert: Json, message: Message) -> set[Page]:
    """The failing pages that an alert is about."""
    scene = message.scene
    if alert["kind"] in ("address", "pool"):
        return {use.page for use in _uses_of(alert, scene) if scene.errors[use.page] and _is_checked(use, scene)}
    errors = next((errors for word, errors in ERRORS_OF_PROBLEMS.items() if word in alert["id"]), ())
    names = [name for name in NAMES if name in message.text] or NAMES
    on_named_servers = [use for use in scene.uses() if _is_named(use.address, message.text)]
    is_of_check = "status" in alert["id"]
    pages = (use.page for use in on_named_servers or scene.uses() if not is_of_check or _is_checked(use, scene))
    return {page for page in pages if page.name in names and scene.errors[page].startswith(errors)}


def _present_pages(alert: Json, scene: Scene, names: set[str]) -> set[Page]:
    """An address may have another machine by now. A pool has recovered if one of its machines has."""
    pages = {use.page for use in _uses_of(alert, scene) if use.page.name in names}
    return pages if all(scene.errors[page] for page in pages) else set()


def _uses_of(alert: Json, scene: Scene) -> list[Use]:
    return [use for use in scene.uses() if getattr(use, alert["kind"])["name"] == alert["key"]]


def _is_checked(use: Use, scene: Scene) -> bool:
    monitors = scene.documents["monitors"]
    return any(monitors[entry["monitor"]]["host"] == use.page.name for entry in use.address["monitors"])


def _is_named(address: Json, text: str) -> bool:
    titles = filter(None, (address["name"], address["endpoint"], address.get("server")))
    return any(re.search(rf"\b{re.escape(title)}\b", text) for title in titles)
