"""The options of nodes in compose.yaml and in the Helm chart exist."""

import re
from pathlib import Path

import pytest
import typer.main
import yaml

from trunkline.__main__ import command_line

PACKAGING = Path(__file__).parents[2] / "packaging"
SERVICES = yaml.safe_load((PACKAGING / "compose" / "compose.yaml").read_text())["services"]
CHART = (PACKAGING / "helm" / "trunkline" / "templates" / "statefulset.yaml").read_text()

COMMANDS = {
    "ns1": SERVICES["ns1"]["command"],
    "ns2": SERVICES["ns2"]["command"],
    "chart": ["serve", *(f"{option}=x" for option in re.findall(r"[ \"](--[a-z-]+)=", CHART))],
}


@pytest.mark.parametrize("name", COMMANDS)
def test_options_exist(name: str) -> None:
    command, *options = COMMANDS[name]
    assert len(options) >= 4
    group = typer.main.get_command(command_line())
    context = group.make_context("trunkline", [command, *options])
    _, serve, arguments = group.resolve_command(context, [command, *options])
    serve.make_context("serve", arguments)
