"""Judges a write by the pages that users load before and after it."""

from tests.previews.pages.browser import Page
from tests.previews.pages.excuses import excuse_for
from tests.previews.pages.network import ALL_IPS
from tests.previews.pages.scene import Scene, User, Verdict, Write

Loss = tuple[User, Page | None]
"""A user gets this broken page, or no address."""


def judge_passed(write: Write) -> Verdict:
    """A write that passes --refuse-harm takes the page from no user, unless it says that it left out that request."""
    before = write.before
    excuses = {loss: excuse_for(write, *loss) for loss in _losses(before, write.after)}
    if not excuses:
        return _judge_new_names(write)
    losses = [loss for loss, excuse in excuses.items() if not excuse]
    if not losses:
        return Verdict(f"excused: {min(excuses.values())}")
    duration = "for good" if _losses(before, write.after[-1:]) else "until checks notice"
    lost = "page" if any(before.errors_of(user) == {""} for user, _ in losses) else "last working address"
    return Verdict(f"{lost} lost by {_novelty(before, write.after[-1])}", f"{duration}: {_described(losses, before)}")


def _judge_new_names(write: Write) -> Verdict:
    """A new name has no users to lose. But before they are sent, the operator must hear where it fails."""
    scene = write.after[0]
    known = {user.name for user, pages in write.before.visits.items() if pages}
    visits = [(user, page) for user, pages in scene.visits.items() for page in sorted(pages) if user.name not in known]
    working = {page.name for _, page in visits if not scene.errors[page]}
    failing = [(user, page) for user, page in visits if scene.errors[page] and page.name in working]
    if not failing:
        return Verdict("passed")
    if {"trial_worse", "trial_failed"} & write.reply.warnings:
        return Verdict("warned of a new name")
    if all(excuse_for(write, *loss) for loss in failing):
        return Verdict("excused: the page was left out")
    return Verdict("no warning of a new name", _described(failing, scene))


def judge_refused(write: Write) -> Verdict:
    """The trial refuses no change to working machines."""
    if not any(code.startswith("trial_") for code in write.reply.harm):
        return Verdict("refused without a trial")
    if _losses(write.before, write.after):
        return Verdict("refused to save a page")
    settled = write.after[-1]
    if any(_broken_share(settled, user) > _broken_share(write.before, user) for user in settled.visits):
        return Verdict("refused to save some visits")
    if any(settled.errors[page] for page in _new_pages(write.before, settled)):
        return Verdict("excused: a new machine is broken")
    if _has_broken_check(write):
        return Verdict("excused: a new check is broken")
    return Verdict("needless refusal", "no user loses a page, and no new machine or check is broken")


def _broken_share(scene: Scene, user: User) -> float:
    """A browser takes any address of an answer, so one broken address of two costs more visits than one of three."""
    pages = scene.visits.get(user)
    return sum(bool(scene.errors[page]) for page in pages) / len(pages) if pages else 1.0


def _new_pages(before: Scene, after: Scene) -> set[Page]:
    return {use.page for use in after.uses()} - {use.page for use in before.uses()}


def _has_broken_check(write: Write) -> bool:
    """A new machine is not to blame for a check that fails in the same way on all present ones."""
    new_ips = {page.ip for page in _new_pages(write.before, write.after[-1])}
    running = write.before.checks()
    for check in sorted(write.after[-1].checks() - running):
        present = [other.page for other in map(check.at, ALL_IPS) if other in running]
        errors = write.load([check.page, *present], check.timeout)
        is_usual = check.page.ip in new_ips and present and len(set(errors.values())) == 1
        if errors[check.page] and not is_usual:
            return True
    return False


def _losses(before: Scene, after: list[Scene]) -> list[Loss]:
    """Those of the users who always got their page and now may not, or who could get it and now cannot."""
    losses = []
    for scene in after:
        for user, pages in scene.visits.items():
            if _service(scene, user) < _service(before, user):
                losses += [(user, page) for page in sorted(pages) if scene.errors[page]] or [(user, None)]
    return [*dict.fromkeys(losses)]


def _described(losses: list[Loss], scene: Scene) -> str:
    """Names one user for each page."""
    users = {page: user for user, page in reversed(losses)}
    errors = {page: f"{scene.errors[page]} at {page.ip}" if page else "no address" for page in users}
    return "; ".join(f"{users[page]}: {error}" for page, error in errors.items())


def _service(scene: Scene, user: User) -> tuple[bool, bool]:
    errors = scene.errors_of(user)
    return "" in errors, errors == {""}


def _novelty(before: Scene, after: Scene) -> str:
    if after.documents["access_domains"].keys() - before.documents["access_domains"].keys():
        return "a new access domain"
    if _new_pages(before, after):
        return "a new machine"
    return "a new check" if after.checks() - before.checks() else "a move between known machines"
