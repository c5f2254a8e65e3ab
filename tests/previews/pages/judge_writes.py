"""Judges a write by the pages that users load before and after it."""

from __future__ import annotations

from collections.abc import Callable

from tests.previews.pages.browser import Page
from tests.previews.pages.machines import IPS
from tests.previews.pages.scene import Reply, Scene, User, Verdict

Load = Callable[[list[Page]], dict[Page, str]]
"""Loads pages, and returns their errors."""


def judge_passed(reply: Reply, before: Scene, after: list[Scene]) -> Verdict:
    """A write that passes --refuse-harm takes the page from no user, unless it says that it could not try.

    `after` has the scenes from the write until the checks have settled.
    """
    losses = _losses(before, after)
    if not losses:
        return Verdict("passed")
    if "trial_incomplete" in reply.warnings:
        return Verdict("excused: could not try")
    duration = "for good" if _losses(before, after[-1:]) else "until checks notice"
    users = [f"{user.name} on {user.carrier}: {errors}" for user, errors in losses.items()]
    lost = "page" if any(before.errors_of(user) == {""} for user in losses) else "last working address"
    return Verdict(f"{lost} lost by {_novelty(before, after[-1])}", f"{duration}: {'; '.join(users)}")


def judge_refused(reply: Reply, before: Scene, after: list[Scene], load: Load) -> Verdict:
    """The trial refuses no change to working machines. `after` has the scenes after the write was made anyway."""
    if not any(code.startswith("trial_") for code in reply.harm):
        return Verdict("refused without a trial")
    if _losses(before, after):
        return Verdict("refused to save a page")
    settled = after[-1]
    if any(settled.errors[page] for page in _new_pages(before, settled)):
        return Verdict("excused: a new machine is broken")
    if _has_broken_check(before, settled, load):
        return Verdict("excused: a new check is broken")
    return Verdict("needless refusal", "no user loses a page, and no new machine or check is broken")


def _new_pages(before: Scene, after: Scene) -> set[Page]:
    return {use.page for use in after.uses()} - {use.page for use in before.uses()}


def _has_broken_check(before: Scene, after: Scene, load: Load) -> bool:
    """A new machine is not to blame for a check that fails in the same way on all present ones."""
    new_ips = {page.ip for page in _new_pages(before, after)}
    for page, threshold in sorted(after.checks() - before.checks()):
        present = [other for other in (page._replace(ip=ip) for ip in IPS) if (other, threshold) in before.checks()]
        errors = load(sorted({page, *present}))
        is_usual = page.ip in new_ips and present and len(set(errors.values())) == 1
        if errors[page] and not is_usual:
            return True
    return False


def _losses(before: Scene, after: list[Scene]) -> dict[User, str]:
    """The users who always got their page and now may not, or who could get it and now cannot."""
    losses = {}
    for scene in after:
        for user, pages in scene.visits.items():
            if _service(scene, user) < _service(before, user):
                errors = [f"{scene.errors[page]} at {page.ip}" for page in sorted(pages) if scene.errors[page]]
                losses[user] = ", ".join(errors) or "no address"
    return losses


def _service(scene: Scene, user: User) -> tuple[bool, bool]:
    errors = scene.errors_of(user)
    return "" in errors, errors == {""}


def _novelty(before: Scene, after: Scene) -> str:
    if _new_pages(before, after):
        return "a new machine"
    return "a new check" if after.checks() - before.checks() else "a move between known machines"
