"""One JSON line for each change and login, also if it is refused."""

import json
import re
import time
from pathlib import Path

import pytest
from structlog.testing import capture_logs

from tests.api.two_teams import SECRET, two_teams
from tests.support.audit_lines import audit_lines
from tests.support.given import override
from tests.support.waiting import wait_until
from trunkline.api.app import ROUTERS
from trunkline.api.router import PREFIX
from trunkline.errors import StoreUnreadable
from trunkline.runtime.audit import MAX_ANONYMOUS_LINES, MAX_OBJECTS, MAX_TEXT, AuditLog, Entry, audited
from trunkline.runtime.logs import set_up_logs

pytestmark = pytest.mark.anyio

NOT_LOGGED = re.compile(
    r"POST /(plan|plan/.*|scenarios/.*|servers/statuses|line_table/(test|diff|agreement)|reports"
    r"|replication/(nodes|promotion|reports|unwritten|demand.*))"
)
"""Routes that change nothing unless asked to, and the messages of nodes and agents."""

REQUESTS = [
    ("a", "PATCH /pools/a?why=why+not", {"remark": "new"}, {"outcome": "accepted", "objects": ["pool a"]}),
    ("a", "PATCH /pools/a", {"remark": "new"}, {"outcome": "accepted", "object_count": 0, "teams": ("a",)}),
    ("a", "PATCH /pools/b", {"remark": "new"}, {"outcome": "refused", "user": "a", "role": "operator"}),
    ("a", "PATCH /pools/a", {"policy": "best"}, {"outcome": "refused", "user": "a"}),
    ("a", "POST /undo?revision=last", None, {"outcome": "refused", "request": "POST /v1/undo"}),
    ("viewer-a", "DELETE /pools/a", None, {"outcome": "refused", "code": "role_refused", "user": "viewer-a"}),
    ("guessed", "DELETE /pools/a", None, {"outcome": "refused", "code": "token_unknown", "client": "127.0.0.1"}),
    ("admin", "POST /tokens", {"name": "ci", "role": "viewer"}, {"outcome": "accepted", "objects": ["token ci"]}),
    ("viewer-a", "POST /scenarios/health_check_only", {}, {"outcome": "refused", "client": "127.0.0.1"}),
    ("admin", "POST /line_table/rollback?why=wrong+data", None, {"why": "wrong data", "dry_run": None}),
    ("admin", "DELETE /line_table/layers/old?plan=true", None, {"user": "admin", "dry_run": True}),
    ("b", "POST /sign_out", None, {"event": "sign_out", "outcome": "refused", "user": "b", "role": "operator"}),
    ("b", "POST /sign_in/confirm", {"ticket": "t", "code": "c"}, {"event": "sign_in", "user": "b"}),
    ("b", "POST /logins", None, {"event": "sign_in", "outcome": "accepted", "user": "b"}),
    (
        "a",
        "GET /deletion?kind=access_domain&key=www.shop.example.com/A",
        None,
        {"code": "team_refused", "dry_run": True},
    ),
    ("admin", "GET /replication/documents", None, {"event": "read_secrets", "outcome": "accepted", "user": "admin"}),
    ("admin", "GET /replication/history?before=9", None, {"event": "read_secrets", "outcome": "accepted"}),
    ("operator", "GET /replication/documents", None, {"event": "read_secrets", "outcome": "refused"}),
    ("guessed", "POST /logins", None, {"event": "sign_in", "outcome": "refused"}),
]


async def test_each_request_has_one_line(tmp_path: Path) -> None:
    async with two_teams(tmp_path) as teams:
        for token, route, body, expected in REQUESTS:
            with audit_lines() as lines:
                response = await teams.send(token, route, body)
            (line,) = lines
            assert {field: line.get(field) for field in expected} == expected, route
            assert ("message" in line) == response.is_error
            assert "guessed" not in str(line)
            for kind, name in map(str.split, line.get("objects", ())):
                assert line["revision"] == teams.node.stored.revisions[kind, name]


@pytest.mark.slow
async def test_every_route_that_changes_something_is_logged_and_no_other(tmp_path: Path) -> None:
    routes = [(method, route.path_format) for router in ROUTERS for route in router.routes for method in route.methods]
    async with two_teams(tmp_path) as teams:
        for method, path in routes:
            route = f"{method} {path.removeprefix(PREFIX)}"
            if path.startswith(PREFIX):
                with audit_lines() as lines:
                    await teams.send("guessed", re.sub(r"\{\w+\}", "a", route))
                assert len(lines) == (method != "GET" and not NOT_LOGGED.fullmatch(route)), route


async def test_a_line_has_no_secret_and_a_limited_size(tmp_path: Path) -> None:
    monitor = {"name": "new", "protocol": "http", "headers": {"Cookie": SECRET}}
    addresses = [{"name": f"many-{number}", "endpoint": "192.0.2.1"} for number in range(200)]
    async with two_teams(tmp_path) as teams:
        with audit_lines() as lines:
            await teams.do("admin", f"POST /apply?why={'x' * 1000}", {"monitors": [monitor], "addresses": addresses})
            await teams.send("admin", "POST /apply", {"monitors": [{**monitor, "headers": {"Cookie": [SECRET]}}]})
    accepted, refused = lines
    assert (len(accepted["objects"]), accepted["object_count"], len(accepted["why"])) == (
        MAX_OBJECTS,
        201,
        MAX_TEXT + 1,
    )
    assert refused["outcome"] == "refused"
    assert SECRET not in str(lines)


async def test_a_change_by_the_node_itself_is_logged(tmp_path: Path) -> None:
    def authors(lines):
        return [line["user"] for line in lines if line.get("objects") == ["override a1"]]

    async with two_teams(tmp_path) as teams:
        with capture_logs() as captured:
            await teams.do("a", "PUT /overrides/a1", {"state": "down", "reason": "a test"})
            await teams.harness.put(override("a1", "down", expires=time.time()))
            await wait_until(lambda: len(authors(captured)) == 2)
    assert authors(captured) == ["a", "trunkline"]


@pytest.mark.parametrize(
    ("error", "message"),
    [(StoreUnreadable("the disk is full"), "the disk is full"), (KeyError("a secret"), "internal error")],
)
def test_a_failure_is_json_also_in_a_text_log(error, message, capsys) -> None:
    set_up_logs("text")
    with pytest.raises(type(error)), audited() as entry:  # noqa: PT012
        entry.user = "ann\nforged"
        raise error
    line = json.loads(capsys.readouterr().err)
    assert (line["logger"], line["outcome"], line["user"]) == ("trunkline.audit", "failed", "ann\nforged")
    assert message in line["message"]
    assert "a secret" not in line["message"]


def test_unknown_callers_cannot_fill_the_log_and_a_gap_shows_it() -> None:
    log = AuditLog(lambda: 0.0)
    with audit_lines() as lines:
        for _ in range(MAX_ANONYMOUS_LINES + 5):
            log.write(Entry("change", "refused"))
        log.write(Entry("sign_in", "refused"))
        log.write(Entry("change", user="ann"))
    assert [line["number"] - MAX_ANONYMOUS_LINES for line in lines[-3:]] == [0, 6, 7]
