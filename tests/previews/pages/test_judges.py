"""The judges of pages notice each broken rule, and accept only their excuses."""

import pytest

from tests.previews.pages.browser import Page
from tests.previews.pages.judge_messages import MessageJudge
from tests.previews.pages.judge_writes import judge_passed, judge_refused
from tests.previews.pages.machines import IPS, NAMES
from tests.previews.pages.scene import Message, Reply, Scene, User

OLD = Page(IPS[0], NAMES[0], 443)
NEW = Page(IPS[1], NAMES[0], 443)


def scene_at(page, error=""):
    """One user, who gets the only address."""
    documents = {
        "monitors": {"check": {"host": page.name, "port": page.port, "path": "/", "status_threshold": 400}},
        "addresses": {"web-1": {"endpoint": page.ip, "monitors": [{"monitor": "check", "port": None}]}},
        "pools": {"web": {"addresses": [{"address": "web-1"}]}},
        "access_domains": {page.name: {"pools": [{"pool": "web"}]}},
    }
    for section in documents.values():
        for name, document in section.items():
            document.update(name=name, enabled=True)
    return Scene(documents, page.port, {User(page.name, "mobile"): {page}}, {OLD: "", NEW: ""} | {page: error})


@pytest.mark.parametrize(
    ("errors", "warning", "kind"),
    [
        ([""], "", "passed"),
        (["status 404"], "trial_fails", "page lost by a new machine"),
        (["no response", ""], "", "page lost by a new machine"),
        (["status 404"], "trial_incomplete", "excused: could not try"),
    ],
)
def test_a_write_that_passes_must_keep_the_page(errors, warning, kind):
    after = [scene_at(NEW, error) for error in errors]
    assert judge_passed(Reply("done", "", warnings={warning}), scene_at(OLD), after).kind == kind


@pytest.mark.parametrize(
    ("error", "errors_of_checks", "kind"),
    [
        ("status 502", {}, "refused to save a page"),
        ("", {OLD: "", NEW: ""}, "needless refusal"),
        ("", {OLD: "status 404", NEW: "status 404"}, "needless refusal"),
        ("", {OLD: "", NEW: "status 404"}, "excused: a new check is broken"),
    ],
)
def test_a_refusal_needs_a_cause(error, errors_of_checks, kind):
    reply = Reply("refused", "", harm={"trial_fails"})
    assert judge_refused(reply, scene_at(OLD), [scene_at(NEW, error)], lambda _: errors_of_checks).kind == kind


@pytest.mark.parametrize(
    ("alert_id", "error", "text", "later", "is_false"),
    [
        ("address/web-1", "status 502", "web-1 is up again", scene_at(OLD), False),
        ("address/web-1", "status 502", "web-1 is up again", scene_at(NEW, "status 404"), True),
        ("node/all/shared_name_fails", "status 502", "resolved", scene_at(OLD, "status 502"), True),
        ("node/all/shared_name_fails", "status 502", "resolved", scene_at(NEW), False),
        ("node/all/shared_name_fails", "status 502", "no longer watched", scene_at(OLD, "status 502"), False),
        ("node/all/server_certificate_refused", "refused certificate", "resolved", scene_at(OLD, "no response"), True),
        ("node/all/server_certificate_refused", "refused certificate", "resolved", scene_at(OLD, "status 502"), False),
    ],
)
def test_good_news_must_be_true(alert_id, error, text, later, is_false):
    kind, key, *_ = alert_id.split("/")
    alert = {"id": alert_id, "kind": kind, "key": key}
    judge = MessageJudge()
    assert not [*judge.judge(Message("web-1 fails", [alert | {"state": "failing"}], scene_at(OLD, error)))]
    [verdict] = judge.judge(Message(text, [alert | {"state": "resolved"}], later))
    assert bool(verdict.complaint) == is_false
