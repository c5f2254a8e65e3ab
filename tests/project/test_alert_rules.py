"""The alert rules for Prometheus."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

MONITORING = Path(__file__).parents[2] / "packaging" / "monitoring"


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("promtool"), reason="needs promtool: `make tools` installs it")
def test_promtool_accepts_the_rules_and_each_alert_fires_as_expected() -> None:
    for command in (["check", "config", "prometheus.yml"], ["test", "rules", "alerts.test.yml"]):
        done = subprocess.run(["promtool", *command], cwd=MONITORING, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr


def test_each_alert_has_a_test() -> None:
    alerts = re.findall(r"- alert: (\w+)", (MONITORING / "alerts.yml").read_text())
    tested = re.findall(r'alertname="(\w+)"', (MONITORING / "alerts.test.yml").read_text())
    assert alerts
    assert sorted(alerts) == sorted(set(tested))
