"""The beginning of one story of `make previews PAGES=1`. It has its own process, because it replaces the clocks."""

import os
import subprocess
import sys

import pytest

from tests.previews.pages.network import NO_NAMESPACE


@pytest.mark.slow
def test_random_changes_take_the_page_from_no_user(pytestconfig):
    command = [sys.executable, "-m", "tests.previews.pages", "--seed", "8", "--changes", "10"]
    environment = os.environ | {"PYTHONHASHSEED": "0"}
    run = subprocess.run(
        command, cwd=pytestconfig.rootpath, env=environment, capture_output=True, text=True, check=False
    )
    if NO_NAMESPACE in run.stderr:
        pytest.skip(NO_NAMESPACE)
    assert run.returncode == 0, run.stdout + run.stderr
    for verdict in ("passed", "refused to save a page", "true end of an alert"):
        assert verdict in run.stdout, f"this seed no longer leads to '{verdict}': choose another"
