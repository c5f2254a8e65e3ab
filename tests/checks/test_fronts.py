"""A rate limit, a firewall or a cache in front of a server may respond in its place."""

from pathlib import Path
from typing import Any

import pytest

from tests.checks.web_servers import responding, serve
from tests.support import given
from tests.support.checked_reasons import unchecked_reason
from tests.support.ports import free_port
from tests.support.real_servers import program, running_server
from trunkline.checks.check_state import CheckState
from trunkline.checks.prober import NetworkProber
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.tally import Rules
from trunkline.reasons.reason import Reason

pytestmark = pytest.mark.anyio

LIMITED = "says nothing: HTTP 429: a rate limit has refused the check"

NGINX = """\
daemon off; master_process off; pid {folder}/pid; error_log stderr crit;
events {{ }}
http {{
  access_log off;
  client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
  uwsgi_temp_path {folder}; scgi_temp_path {folder};
  limit_req_zone $binary_remote_addr zone=clients:32k rate=1r/m;
  server {{
    listen 127.0.0.1:{port};
    location / {{ limit_req zone=clients; limit_req_status 429; proxy_pass http://unix:{folder}/dead; }}
  }}
}}
"""


async def outcome_at(port: int, **fields: Any) -> str:
    monitor = given.monitor("web", protocol="http", **fields)
    try:
        observation = await NetworkProber().check(monitor, "127.0.0.1", port)
    except CannotProbe as error:
        return f"says nothing: {error}"
    return f"{'passes' if observation.ok else 'fails'}: {observation.detail}"


@pytest.mark.parametrize(
    ("status", "header", "fields", "outcome"),
    [
        (429, "", {}, LIMITED),
        (429, "Retry-After: 5", {"body_text": "welcome"}, LIMITED),
        (429, "", {"status_codes": [200, 429]}, "passes: HTTP 429"),
        (429, "", {"status_codes": ["4xx"]}, "passes: HTTP 429"),
        (429, "", {"pattern": "^HTTP/1.1 (200|429)"}, "passes: HTTP 429"),
        (429, "", {"status_codes": [200]}, "fails: HTTP 429 (expected 200)"),
        (429, "", {"status_threshold": 400}, "fails: HTTP 429 (expected below 400)"),
        (429, "", {"absent_pattern": "^HTTP/1.1 429"}, "fails: HTTP 429"),
        (429, "", {"pattern": "^HTTP/1.1 200"}, "fails: HTTP 429"),
        (429, "", {"pattern": "^HTTP"}, LIMITED),
        (503, "", {}, "fails: HTTP 503 (expected below 500)"),
        (503, "Retry-After: 5", {}, "fails: HTTP 503 with Retry-After: maintenance, overload or a rate limit"),
        (503, "Retry-After: 5", {"status_codes": [200, 503]}, "passes: HTTP 503"),
        (403, "", {}, "passes: HTTP 403"),
        (403, "cf-mitigated: challenge", {}, "says nothing: HTTP 403: a firewall has challenged the check"),
        (403, "cf-mitigated: challenge", {"status_codes": [200, 403]}, "says nothing: HTTP 403: a firewall"),
        (202, "x-amzn-waf-action: challenge", {}, "says nothing: HTTP 202: a firewall"),
        (405, "X-Amzn-Waf-Action: CAPTCHA", {"status_threshold": 400}, "says nothing: HTTP 405: a firewall"),
    ],
)
async def test_a_rate_limit_or_a_challenge_says_nothing_unless_the_monitor_has_a_rule_for_429(
    status: int, header: str, fields: dict[str, Any], outcome: str
) -> None:
    async with serve(responding(f"{status} Text", b"wait", *filter(None, [header]))) as port:
        assert (await outcome_at(port, **fields)).startswith(outcome)


def report_after(responses: str) -> Report:
    """Each letter is one check: it has passed (p), failed (f), or got 429 (l) or 503 with Retry-After (r)."""
    state = CheckState(Task("a", "web", 80), "192.0.2.1")
    rules = Rules(evaluation_count=3, recovery_count=2)
    for second, letter in enumerate(responses, 1):
        if letter == "l":
            state.note_unable(Reason("cannot_check", cause=Reason("http_rate_limited")), rules)
        else:
            reason = unchecked_reason({"p": "connected", "f": "refused", "r": "http_retry_later"}[letter])
            state.count_own(Observation(letter == "p", reason), rules, second)
    return state.report("here", given.monitor(), len(responses), late=0)


@pytest.mark.parametrize(
    ("responses", "state"),
    [("plll", "ok"), ("plf", "ok"), ("pffflll", "alert"), ("pflflf", "alert"), ("fffplp", "ok"), ("prrr", "alert")],
)
def test_a_rate_limit_neither_changes_the_state_nor_interrupts_a_row(responses: str, state: str) -> None:
    assert report_after(responses).state.value == state


@pytest.mark.parametrize(
    ("responses", "strikes", "needs_more_checks"),
    [("pfpf", 2, True), ("pfpr", 1, False), ("prr", 1, False), ("prpr", 2, False), ("plpl", 0, False)],
)
def test_a_request_for_fewer_checks_is_a_strike_only_at_the_usual_rate(responses, strikes, needs_more_checks) -> None:
    steadiness = report_after(responses).steadiness
    assert (round(steadiness.strikes), steadiness.needs_more_checks) == (strikes, needs_more_checks)


@pytest.mark.slow
async def test_the_rate_limit_of_nginx_does_not_hide_a_dead_application(tmp_path: Path) -> None:
    port = free_port()
    (tmp_path / "nginx.conf").write_text(NGINX.format(folder=tmp_path, port=port))
    with running_server([program("nginx"), "-e", "stderr", "-c", str(tmp_path / "nginx.conf")], port, tmp_path / "log"):
        assert (await outcome_at(port)).startswith("fails: HTTP 502")
        assert (await outcome_at(port)).startswith(LIMITED)
