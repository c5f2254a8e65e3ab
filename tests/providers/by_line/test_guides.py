"""The commands on the pages for Alibaba Cloud and DNSPod work word by word."""

import re
from pathlib import Path

import pytest
import yaml
from typer.testing import CliRunner

from tests.providers.by_line.exports import ONE, TWO, WWW
from trunkline.__main__ import command_line

EXPORTS = Path(__file__).parents[1] / "exports"
DOCS = Path(__file__).parents[3] / "docs"
TABLE = f"记录类型,主机记录,线路,记录值\nA,www,默认,{ONE}\nA,www,电信,{TWO}\n"

SAMPLES = {
    "alibaba": {
        "records.json": "alidns-records-*",
        "weights.json": "alidns-weights.json",
        "gtm.json": "alidns-gtm.json",
    },
    "dnspod": {"records.json": "dnspod-records.json", "lines.json": "dnspod-lines.json"},
}
"""For each page, the sample exports that its files consist of."""


@pytest.mark.parametrize("provider", SAMPLES)
def test_the_commands_of_a_page_convert_the_samples(provider, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("records.csv").write_text(TABLE)
    for name, pattern in SAMPLES[provider].items():
        Path(name).write_text("".join(sample.read_text() for sample in EXPORTS.glob(pattern)))
    page = (DOCS / f"move-from-{provider}.md").read_text()
    commands = re.findall(r"^trunkline (import .*) > gtm\.yaml$", page, re.MULTILINE)
    assert len(commands) >= 2
    for command in commands:
        result = CliRunner().invoke(command_line(), command.split())
        assert result.exit_code == 0, result.output
        assert WWW in [domain["name"] for domain in yaml.safe_load(result.stdout)["access_domains"]]
