"""What the reviewer of a pull request reads, with a token that cannot write."""

from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest
from typer.testing import CliRunner

from tests.cli.conftest import Run
from trunkline.__main__ import command_line
from trunkline.client import Client

FILE = """
zones: [{name: example.com, records: [{type: NS, data: ns1.example.net.}]}]
addresses:
  - {name: mobile-1, endpoint: 192.0.2.1}
  - {name: telecom-1, endpoint: 192.0.2.2}
  - {name: canary-1, endpoint: 192.0.2.3}
pools:
  - name: web
    policy: source_nearest
    addresses: [{address: mobile-1, lines: [mobile]}, {address: telecom-1, lines: [default]}]
  - {name: canary, addresses: [canary-1]}
access_domains:
  - {name: api.example.com, enabled: true, policy: weight, pools: [{pool: web, weight: 90}, {pool: canary, weight: 10}]}
"""


@pytest.fixture
def review(run: Run, gtm: Client) -> Iterator[Run]:
    Path("gtm.yaml").write_text(FILE)
    assert run("apply", "gtm.yaml").exit_code == 0
    yield partial(run, TRUNKLINE_TOKEN=gtm.create_token("reviewer", role="viewer").secret)
    gtm.revoke_token("reviewer")


def test_an_object_is_found_by_its_name_alone(review: Run) -> None:
    assert "192.0.2.1" in review("show", "mobile-1").stdout
    assert "canary" in review("show", "api.example.com").stdout
    assert "did you mean mobile-1" in review("show", "mobile-11").stderr


def test_a_plan_shows_shares(review: Run) -> None:
    Path("gtm.yaml").write_text(FILE.replace("90", "75").replace("weight: 10", "weight: 25"))
    plan = review("plan", "gtm.yaml").stdout
    assert "90 % mobile-1, 10 % canary-1" in plan
    assert "75 % mobile-1, 25 % canary-1" in plan


def test_a_drain_is_a_note_with_author_and_reason(run: Run, review: Run) -> None:
    assert run("drain", "canary-1", "--reason", "new disks").exit_code == 0
    plan = review("plan", "gtm.yaml", "--prune", "--detailed-exitcode")
    assert plan.exit_code == 0
    assert plan.output.splitlines()[:-1] == [
        "note: the drain of canary-1 continues, ordered by local (new disks)",
    ]


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        (FILE.replace("api.example.com", "db"), "write the full name, such as db.example.com"),
        (FILE + r"monitors: [{name: redis, protocol: tcp, send: 'PING\r\n'}]", "only in double quotes"),
    ],
    ids=["short name", "single quotes"],
)
def test_check_says_what_to_write(tmp_path: Path, text: str, advice: str) -> None:
    (tmp_path / "gtm.yaml").write_text(text)
    assert advice in CliRunner().invoke(command_line(), ["check", str(tmp_path / "gtm.yaml")]).output
