"""The example of `make cluster`: the steps that it suggests, on free ports."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

RUN = Path(__file__).parents[2] / "examples" / "cluster" / "run.py"


@pytest.mark.long_form
@pytest.mark.skipif(not shutil.which("etcd"), reason="needs etcd: `make tools` installs it")
def test_three_nodes_continue_without_one_of_them_and_without_etcd(tmp_path: Path) -> None:
    done = subprocess.run([sys.executable, str(RUN), "--demo"], cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    assert done.stdout.splitlines()[-1] == "all is well again"
