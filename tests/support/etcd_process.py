"""A real etcd on the loopback interface, for tests."""

import shutil
import subprocess
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import httpx
import pytest

from tests.support.ports import free_port
from tests.support.waiting import eventually


@contextmanager
def running_etcd(folder: Path, port: int = 0, **more: str) -> Iterator[str]:
    """Runs etcd and yields its URL. Skips the test if etcd is not installed.

    Data that an earlier etcd left in the folder is kept. `more` has additional options, with _ instead of -.
    """
    if not shutil.which("etcd"):
        pytest.skip("needs etcd: `make tools` installs it")
    url = f"http://127.0.0.1:{port or free_port()}"
    peers = f"http://127.0.0.1:{free_port()}"
    options = {
        "name": "one",
        "data-dir": str(folder),
        "listen-client-urls": url,
        "advertise-client-urls": url,
        "listen-peer-urls": peers,
        "initial-advertise-peer-urls": peers,
        "initial-cluster": f"one={peers}",
        **{name.replace("_", "-"): value for name, value in more.items()},
    }
    command = ["etcd", "--unsafe-no-fsync", *(f"--{name}={value}" for name, value in options.items())]
    folder.mkdir(exist_ok=True)
    with folder.with_suffix(".log").open("w") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            eventually(lambda: _is_healthy(url))
            yield url
        finally:
            process.terminate()


def _is_healthy(url: str) -> bool:
    try:
        return httpx.get(f"{url}/health", verify=False).json()["health"] == "true"
    except httpx.HTTPError, ValueError:
        return False


class Operator:
    """Changes users and roles of etcd."""

    def __init__(self, url: str) -> None:
        self._http = httpx.Client(base_url=url, verify=False, timeout=60)
        self._token = ""

    def post(self, path: str, **body: Any) -> Any:
        response = self._http.post(path, json=body, headers={"Authorization": self._token} if self._token else {})
        assert response.is_success, response.text
        return response.json()

    def log_in(self) -> None:
        self._token = self.post("/v3/auth/authenticate", name="root", password="secret")["token"]

    def require_users(self, first: str = "/", end: str = "0") -> None:
        """The user trunkline may use the keys from `first` up to `end`."""
        for name in ("root", "trunkline"):
            self.post("/v3/auth/user/add", name=name, password="secret")
            self.post("/v3/auth/role/add", name=name)
            self.post("/v3/auth/user/grant", user=name, role=name)
        keys = {"key": b64encode(first.encode()).decode(), "range_end": b64encode(end.encode()).decode()}
        self.post("/v3/auth/role/grant", name="trunkline", perm={"permType": "READWRITE", **keys})
        self.post("/v3/auth/enable")
        self.log_in()
