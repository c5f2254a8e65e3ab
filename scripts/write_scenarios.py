"""Writes examples/scenarios: the documents that each preset scenario creates."""

from pathlib import Path
from typing import Any

from trunkline.cli.commands.export import documents_to_yaml
from trunkline.scenarios.presets import SCENARIOS, read_scenario
from trunkline.scenarios.scenario import Custom

EXAMPLES = Path(__file__).parent.parent / "examples" / "scenarios"

CHECKS = {"check": "http://gtm.example.com:8080/", "interval": 1, "timeout": 1}
"""A port that needs no privileges, and short intervals for trying it out."""


def main() -> None:
    """Writes one file per scenario."""
    for code in SCENARIOS:
        (EXAMPLES / f"{code}.yaml").write_text(text_of(code))


def text_of(code: str) -> str:
    """The documents as YAML, with a description and the equivalent command."""
    model = SCENARIOS[code]
    options_used: dict[str, Any] = {"enable": True}
    if model is not Custom:
        options_used |= CHECKS
    options = " ".join(f"--{name}" if value is True else f"--{name} {value}" for name, value in options_used.items())
    about = f"# {model.summary[0].upper()}{model.summary[1:]}.\n# The same as: trunkline scenario "
    documents = documents_to_yaml(read_scenario(code, options_used).documents())
    return f"{about}{code.replace('_', '-')} {options}\n\n{documents}"


if __name__ == "__main__":
    main()
