"""Judges a write by the pages that users load before and after it."""

from __future__ import annotations

from tests.previews.pages.browser import Page
from tests.previews.pages.scene import Reply, Scene, User, Verdict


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


def judge_refused(reply: Reply, before: Scene, after: list[Scene], errors: dict[Page, str]) -> Verdict:
    """The trial refuses no change to working machines.

    `after` has the scenes after the write was made anyway, and `errors` the results of loading its `new_pages`.
    """
    if not any(code.startswith("trial_") for code in reply.harm):
        return Verdict("refused without a trial")
    if _losses(before, after):
        return Verdict("refused to save a page")
    if any(errors.values()):
        return Verdict("refused for a failing request")
    return Verdict("needless refusal", f"no user loses a page, and all new requests work: {[*map(str, errors)]}")


def new_pages(before: Scene, after: Scene) -> list[Page]:
    """What monitors or users may ask machines for because of a write."""
    checked = {page for page, _ in after.checks() - before.checks()}
    usable = {use.page for use in after.uses()} - {use.page for use in before.uses()}
    return sorted(checked | usable)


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
    if {use.page for use in after.uses()} - {use.page for use in before.uses()}:
        return "a new machine"
    return "a new check" if after.checks() - before.checks() else "a move between known machines"
