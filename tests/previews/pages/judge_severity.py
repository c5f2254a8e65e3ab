"""Judges whether severity follows the users, once the node has had the time to ask every server for every name."""

import json
from collections.abc import Iterator

from tests.previews.company import Json
from tests.previews.pages.scene import Message, Scene, Verdict

MAYBE_ONLY_FOR_CHECKS = "status 403"

PROBLEMS_OF_PAGES = ("shared_name_fails", "unexpected_status", "server_certificate")
"""The beginnings of their codes."""


class SeverityJudge:
    def __init__(self) -> None:
        self._have_worked: set[str] = set()
        self._critical_alerts: set[str] = set()

    def note_message(self, message: Message) -> None:
        for alert in message.alerts:
            if alert["state"] != "failing":
                self._critical_alerts.discard(alert["id"])
            elif alert["severity"] == "critical":
                self._critical_alerts.add(alert["id"])

    def note_write(self, scene: Scene) -> None:
        """A name that is removed and added again is a new name."""
        self._have_worked &= {use.page.name for use in scene.uses()}

    def judge(self, scene: Scene, problems: list[Json]) -> Iterator[Verdict]:
        """`problems` are those of `trunkline status`."""
        visited = {page for pages in scene.visits.values() for page in pages} & {use.page for use in scene.uses()}
        self._have_worked |= {page.name for page in visited if not scene.errors[page]}
        failing = {page for page in visited if scene.errors[page] not in ("", MAYBE_ONLY_FOR_CHECKS)}
        critical = [problem for problem in problems if problem["severity"] == "critical"]
        listed = "".join("\n{severity}: {id}: {summary}; {because}".format(**problem) for problem in problems)
        if not failing:
            is_alarmed = any(code in problem["id"] for problem in critical for code in PROBLEMS_OF_PAGES)
            yield Verdict("needlessly critical", f"users have pages{listed}") if is_alarmed else Verdict("rightly calm")
        for name in sorted({page.name for page in failing}):
            errors = "; ".join(f"{page}: {scene.errors[page]}" for page in sorted(failing) if page.name == name)
            if name not in self._have_worked:
                yield Verdict("excused: the page has never worked")
            elif not any(_is_about(problem, name) for problem in critical):
                yield Verdict("no critical problem", errors + listed)
            elif not self._critical_alerts:
                yield Verdict("no critical alert", errors + listed)
            else:
                yield Verdict("rightly critical")


def _is_about(problem: Json, name: str) -> bool:
    """A problem lists only the first few of its names."""
    has_further_names = problem["access_domains"] > len(problem["examples"])
    has_further_names |= '"more":' in json.dumps(problem["summary_reason"])
    return has_further_names or name in str(problem).replace(".gtm.", ".")
