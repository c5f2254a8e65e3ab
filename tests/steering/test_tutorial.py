"""The tutorial's story as the pure choice, each step with its reason."""

import pytest

from tests.support.given import choice, tutorial_config

MOBILE = "127.1.1.1"
TELECOM = "127.2.2.2"
UNICOM = "127.3.3.3"
OWN = {
    "mobile": f"Mobile {MOBILE}",
    "telecom": f"Telecom {TELECOM}",
    "unicom": f"Unicom {UNICOM}",
    "default": f"Global {MOBILE}",
}

SCENES = [
    ("", OWN),
    ("server-mobile", {**OWN, "mobile": f"Global {TELECOM}", "default": f"Global {TELECOM}"}),
    ("server-telecom", {**OWN, "telecom": f"Global {MOBILE}"}),
    ("server-unicom", {**OWN, "unicom": f"Global {MOBILE}"}),
    (
        "server-mobile server-telecom",
        {**dict.fromkeys(OWN, f"Global {UNICOM}"), "unicom": f"Unicom {UNICOM}"},
    ),
    (
        "server-mobile server-telecom server-unicom",
        dict.fromkeys(OWN, f"Global {MOBILE} {TELECOM} {UNICOM}"),
    ),
]


@pytest.mark.parametrize(("down", "answers"), SCENES, ids=[f"down: {scene[0] or 'none'}" for scene in SCENES])
def test_each_carrier_gets_its_own_server_or_what_is_left(down: str, answers: dict[str, str]) -> None:
    config = tutorial_config()
    for line, expected in answers.items():
        chosen = choice(config, *dict.fromkeys((line, "default")), down=down.split())
        assert chosen is not None
        assert " ".join([*(pool.name for pool in chosen.pools), *chosen.endpoints]) == expected


REASONS = [
    ("", "mobile", "source_nearest", "mobile line → Mobile → server-mobile"),
    (
        "server-mobile",
        "mobile",
        "default_line",
        "Mobile pool down (connection refused) → default line → Global → server-mobile down (connection refused) → "
        "server-telecom",
    ),
    ("server-mobile", "telecom", "source_nearest", "telecom line → Telecom → server-telecom"),
    (
        "server-mobile server-telecom",
        "default",
        "source_nearest",
        "default line → Global → server-mobile, server-telecom down (connection refused) → server-unicom",
    ),
    (
        "server-mobile server-telecom server-unicom",
        "mobile",
        "all_of_default_line",
        "nothing available → default line → Global → all addresses",
    ),
]


@pytest.mark.parametrize(("down", "line", "rule", "reason"), REASONS, ids=[row[0] for row in REASONS])
def test_the_reason_names_each_step_in_order(down: str, line: str, rule: str, reason: str) -> None:
    chosen = choice(tutorial_config(), *dict.fromkeys((line, "default")), down=down.split())
    assert chosen is not None
    assert (chosen.rule_name, str(chosen.reason)) == (rule, reason)
