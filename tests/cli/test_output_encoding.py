"""Commands work in a locale that is not UTF-8, and their JSON and YAML stay UTF-8."""

import os
import subprocess
import sys

import pytest

NAME = "电信"
REMARK = "café 🚀"


@pytest.fixture
def output_in(node, gtm, tmp_path):
    gtm.apply({"addresses": [{"name": NAME, "endpoint": "127.0.0.1", "remark": REMARK}]})

    def run(encoding, *arguments):
        locale = {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0", "PYTHONIOENCODING": encoding}
        command = [sys.executable, "-m", "trunkline", *arguments, "--url", node.url, "--state", node.state]
        return subprocess.check_output(command, env=os.environ | locale, cwd=tmp_path)

    return run


@pytest.mark.slow_cases
@pytest.mark.parametrize(("encoding", "name", "arrow"), [("ascii", r"\u7535\u4fe1", "->"), ("gbk", NAME, "→")])
def test_text_has_substitutes_for_what_the_encoding_lacks(output_in, tmp_path, encoding, name, arrow):
    (tmp_path / "new.yaml").write_text(f"addresses: [{{name: {NAME}, endpoint: 127.0.0.2, remark: 🚢}}]", "utf-8")
    text = output_in(encoding, "plan", "new.yaml").decode(encoding)
    assert name in text
    assert f"127.0.0.1 {arrow} 127.0.0.2" in text


@pytest.mark.slow
@pytest.mark.parametrize("command", ["export", "show addresses --json"])
def test_data_stays_utf8(output_in, command):
    assert NAME in output_in("gbk", *command.split()).decode("utf-8")
