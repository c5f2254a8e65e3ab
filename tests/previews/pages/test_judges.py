"""The judges of pages notice each broken rule, and accept only their excuses."""

import math
from dataclasses import replace

import pytest

from tests.previews.pages.browser import TOO_SLOW, Page
from tests.previews.pages.judge_messages import MessageJudge
from tests.previews.pages.judge_severity import SeverityJudge
from tests.previews.pages.judge_writes import judge_passed, judge_refused
from tests.previews.pages.machines import NAMES
from tests.previews.pages.network import IPS
from tests.previews.pages.scene import Message, Reply, Scene, User, Write

OLD = Page(IPS[0], NAMES[0], 443)
NEW = Page(IPS[1], NAMES[0], 443)
PAGES = f"node/all/pages/{OLD.name}"
MIXED = f"web-2 is up again\n\nthe site may still fail at {OLD.ip}"
MOVED = "{} is up again\n\n{} has another endpoint now\nThis does not mean that it works again"


def scene_at(page, error="", **settings):
    """One user, who gets the only address."""
    monitor = {"host": page.name, "port": page.port, "path": "/", "status_threshold": 400, "timeout": 5, "headers": {}}
    documents = {
        "monitors": {"check": monitor | settings},
        "addresses": {"web-1": {"endpoint": page.ip, "monitors": [{"monitor": "check", "port": None}]}},
        "pools": {"web": {"addresses": [{"address": "web-1"}]}},
        "access_domains": {page.name: {"pools": [{"pool": "web"}]}},
    }
    for section in documents.values():
        for name, document in section.items():
            document.update(name=name, enabled=True)
    return Scene(documents, {User(page.name, "mobile"): {page}}, {OLD: "", NEW: ""} | {page: error})


def could_not_try(part, page, cause):
    entry = {"code": f"trial_left_out_{part}", "subjects": {"names": [page.name]}, "servers": {"names": [page.ip]}}
    note = {"requests": [entry], "causes": [{"code": cause}]}
    return Reply("done", "", reasons=({"code": "trial_incomplete"} | note,))


def loading(errors):
    return lambda pages, seconds: {page: errors.get(page, "") for page in pages}


@pytest.mark.parametrize(
    ("errors", "kind"),
    [
        ([""], "passed"),
        (["status 404"], "page lost by a new machine"),
        (["no response", ""], "page lost by a new machine"),
    ],
)
def test_a_write_that_passes_must_keep_the_page(errors, kind):
    after = [scene_at(NEW, error) for error in errors]
    assert judge_passed(Write(Reply("done", "", {"trial_worse"}), scene_at(OLD), after, loading({}))).kind == kind


@pytest.mark.parametrize(
    ("reply", "tried", "is_excused"),
    [
        (could_not_try("pages", NEW, "trial_over_limit"), {OLD}, True),
        (could_not_try("pages", NEW, "trial_over_limit"), {NEW}, False),
        (could_not_try("pages", NEW, "trial_over_limit"), {NEW._replace(port=80)}, False),
        (could_not_try("pages", OLD, "trial_over_limit"), set(), False),
        (could_not_try("pages", NEW._replace(name=NAMES[1]), "trial_over_limit"), set(), False),
        (could_not_try("checks", NEW, "trial_over_limit"), set(), False),
        (could_not_try("pages", NEW, "trial_credentials"), set(), False),
        (could_not_try("pages", NEW, "trial_no_response_yet"), set(), False),
    ],
)
def test_only_a_page_that_was_said_to_be_left_out_is_excused(reply, tried, is_excused):
    write = Write(reply, scene_at(OLD), [scene_at(NEW, TOO_SLOW)], loading({NEW: TOO_SLOW}), tried)
    assert judge_passed(write).kind.startswith("excused") == is_excused


@pytest.mark.parametrize(("within_two_seconds", "is_excused"), [(TOO_SLOW, True), ("status 502", False)])
def test_a_drain_must_hear_what_arrives_in_its_time(within_two_seconds, is_excused):
    reply = could_not_try("pages", NEW, "trial_no_response_yet")
    load = loading({NEW: within_two_seconds})
    write = Write(reply, scene_at(OLD), [scene_at(NEW, "status 502")], load, {NEW}, is_drain=True)
    assert judge_passed(write).kind.startswith("excused") == is_excused


@pytest.mark.parametrize(("former_headers", "is_excused"), [({}, True), ({"Token": "1"}, False)])
def test_headers_are_no_excuse_at_an_endpoint_that_gets_them_already(former_headers, is_excused):
    reply = could_not_try("checks", OLD, "trial_credentials")
    after = [scene_at(OLD, path="/helth", headers={"Token": "1"}), scene_at(NEW, "status 502")]
    load = loading({OLD._replace(path="/helth"): "status 404"})
    write = Write(reply, scene_at(OLD, headers=former_headers), after, load)
    assert judge_passed(write).kind.startswith("excused") == is_excused


@pytest.mark.parametrize(("warnings", "is_wrong"), [(set(), True), ({"trial_worse"}, False)])
def test_a_new_name_that_fails_on_some_servers_needs_a_warning(warnings, is_wrong):
    scene = scene_at(NEW, "status 502")
    before = replace(scene, visits={user: set() for user in scene.visits})
    after = replace(scene, visits={user: {OLD, NEW} for user in scene.visits})
    assert bool(judge_passed(Write(Reply("done", "", warnings), before, [after], loading({}))).complaint) == is_wrong


@pytest.mark.parametrize(
    ("at_first", "error", "listed", "alerted", "kind"),
    [
        ("", "status 502", "critical", "critical", "rightly critical"),
        ("", "status 502", "warning", "critical", "no critical problem"),
        ("", "refused certificate", "critical", "warning", "no critical alert"),
        ("status 404", "status 404", "warning", "warning", "excused: the page has never worked"),
        ("", "status 403", "warning", "warning", "rightly calm"),
        ("", "status 403", "critical", "critical", "needlessly critical"),
        ("", "", "critical", "critical", "needlessly critical"),
    ],
)
def test_severity_must_follow_the_users(at_first, error, listed, alerted, kind):
    judge = SeverityJudge()
    assert not any(verdict.complaint for verdict in judge.judge(scene_at(OLD, at_first), []))
    scene = scene_at(OLD, error)
    judge.note_message(Message("", [{"id": "shared_name_fails", "state": "failing", "severity": alerted}], scene))
    problem = {"id": "shared_name_fails", "severity": listed, "summary": f"{OLD.name} fails", "because": ""}
    problem |= {"access_domains": 0, "examples": [], "summary_reason": {}}
    assert [verdict.kind for verdict in judge.judge(scene, [problem])] == [kind]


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
    assert judge_refused(Write(reply, scene_at(OLD), [scene_at(NEW, error)], loading(errors_of_checks))).kind == kind


@pytest.mark.parametrize(
    ("alert_id", "error", "text", "later", "is_false"),
    [
        ("address/web-1", "status 502", "web-1 is up again", scene_at(OLD), False),
        ("address/web-1", "status 502", "web-1 is up again", scene_at(NEW, "status 404"), True),
        ("address/web-1", "status 502", MOVED.format("web-2", "web-1"), scene_at(NEW, "status 404"), False),
        ("address/web-1", "status 502", MOVED.format("web-1", "web-2"), scene_at(NEW, "status 404"), True),
        ("pool/web", "status 502", "resolved\npool web may still fail", scene_at(OLD, "status 404"), False),
        ("pool/web", "status 502", "resolved\npool other may still fail", scene_at(OLD, "status 404"), True),
        ("address/web-1", "status 502", MIXED, scene_at(OLD, "status 404"), False),
        ("address/web-1", "status 502", f"{OLD.name} is back: {MIXED}", scene_at(OLD, "status 404"), True),
        (PAGES, "status 502", f"{OLD.name} is back after up to 3 min", scene_at(OLD, "status 502"), True),
        (PAGES, "no response", "users get a page again after up to 9 s", scene_at(OLD, "refused certificate"), True),
        (PAGES, "status 502", f"{OLD.name} is back after up to 3 min", scene_at(NEW), False),
        (PAGES, "status 502", "closed without a repair", scene_at(OLD, "status 502"), False),
        ("node/all/shared_name_fails", "status 502", "resolved", scene_at(OLD, "status 502"), True),
        ("node/all/shared_name_fails", "status 502", "resolved", scene_at(NEW), False),
        ("node/all/shared_name_fails", "status 502", "no longer watched", scene_at(OLD, "status 502"), False),
        ("node/all/server_certificate_refused", "refused certificate", "resolved", scene_at(OLD, "no response"), True),
        ("node/all/server_certificate_refused", "refused certificate", "resolved", scene_at(OLD, "status 502"), False),
    ],
)
def test_good_news_must_be_true(alert_id, error, text, later, is_false):
    kind, key, *_ = alert_id.split("/")
    alert = {"id": alert_id, "kind": kind, "key": key, "at": math.inf}
    judge = MessageJudge()
    assert not [*judge.judge(Message("web-1 fails", [alert | {"state": "failing"}], scene_at(OLD, error)))]
    [verdict] = judge.judge(Message(text, [alert | {"state": "resolved"}], later))
    assert bool(verdict.complaint) == is_false


@pytest.mark.parametrize(
    ("failed_at", "states", "is_false"),
    [
        (math.inf, ["failing", "resolved"], True),
        (0, ["failing", "resolved"], False),
        (math.inf, ["failing", "resolved", "failing"], False),
    ],
)
def test_an_end_is_true_if_the_page_has_worked_since_the_failure_or_a_new_failure_follows(failed_at, states, is_false):
    judge = MessageJudge()
    judge.note_repairs(scene_at(OLD))
    alert = {"id": "address/web-1", "kind": "address", "key": "web-1", "at": failed_at}
    message = Message("web-1 is up again", [alert | {"state": state} for state in states], scene_at(OLD, "status 502"))
    assert any(verdict.complaint for verdict in judge.judge(message)) == is_false
