"""The command show: a document by its name alone, and again after each change."""

import re

import pytest

from tests.cli.conftest import Run
from tests.support.given import override, pool
from trunkline.cli import watch
from trunkline.client import Client

pytestmark = pytest.mark.usefixtures("tutorial")

EXPECTED_OUTPUT = {
    "GTM.example.com.": (0, "policy: source_nearest .* LINE ANSWER REASON"),
    "Mobile": (0, "policy: round_robin .* HEALTH"),
    "127.1.1.1": (0, "name: server-mobile"),
    "example.com": (0, "records:"),
    "pool Mobile": (0, "name: Mobile"),
    "server-mobil": (4, "there is no object server-mobil: did you mean server-mobile[?]"),
    "gtm.example.con": (4, "did you mean gtm.example.com[?]"),
    "server-telecom": (
        2,
        "several objects are named server-telecom: write address server-telecom or pool server-telecom",
    ),
    "poolz": (2, "there is no kind 'poolz': did you mean pool[?]"),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("typed", EXPECTED_OUTPUT)
def test_a_name_alone_shows_its_document(run: Run, gtm: Client, typed: str) -> None:
    gtm.put(pool("server-telecom"))
    code, expected = EXPECTED_OUTPUT[typed]
    ended = run("get", *typed.split())
    assert ended.exit_code == code, ended.output
    assert re.search(expected, re.sub(r"[\s│]+", " ", ended.output))


def test_it_is_shown_again_after_a_change_until_ctrl_c(run: Run, gtm: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    def change(seconds: float) -> None:
        if gtm.list("override").body:
            raise KeyboardInterrupt
        gtm.put(override("server-mobile", "down", "disk swap"))

    monkeypatch.setattr(watch.time, "sleep", change)
    ended = run("show", "server-mobile", "--watch")
    assert ended.exit_code == 0
    first, second = ended.stdout.split("name: server-mobile")[1:]
    assert ("disk swap" in first, "disk swap" in second) == (False, True)
