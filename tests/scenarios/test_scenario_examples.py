"""The examples are up to date, and the page about them names every one."""

import importlib.util
from pathlib import Path

import pytest

from trunkline.scenarios.presets import SCENARIOS

ROOT = Path(__file__).parents[2]
_spec = importlib.util.spec_from_file_location("write_scenarios", ROOT / "scripts" / "write_scenarios.py")
assert _spec
assert _spec.loader
write_scenarios = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(write_scenarios)


@pytest.mark.parametrize("code", SCENARIOS)
def test_examples_are_up_to_date(code: str) -> None:
    committed = (ROOT / "examples" / "scenarios" / f"{code}.yaml").read_text()
    assert committed == write_scenarios.text_of(code), "run `make docs`"


def test_every_scenario_has_an_example_and_is_documented() -> None:
    folder = ROOT / "examples" / "scenarios"
    assert {path.stem for path in folder.glob("*.yaml")} == set(SCENARIOS)
    for page in (folder / "README.md", ROOT / "docs" / "steering.md"):
        text = page.read_text()
        assert [code for code in SCENARIOS if code.replace("_", "-") not in text] == []
