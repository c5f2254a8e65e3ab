"""`make install` fetches Rust only where it is missing or too old, and names a remedy if it cannot."""

import hashlib
import io
import platform
import runpy
import subprocess
import sys
import tarfile
import threading
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parents[2] / "packaging" / "fetch_rust.py"
FETCH = runpy.run_path(str(SCRIPT))
MACHINE = platform.machine()
CARGO = f"dist/{FETCH['RELEASE_DATE']}/cargo-{FETCH['RUST_VERSION']}-{MACHINE}-unknown-linux-gnu.tar.xz"


def fetch_offline(home: Path, *architectures: str, **scripts: str) -> subprocess.CompletedProcess[str]:
    """Runs the script on a machine that has only these commands, and a mirror without Rust."""
    for command, script in scripts.items():
        (home / command).write_text(f"#!/bin/sh\n{script}\n")
        (home / command).chmod(0o755)
    environment = {"PATH": str(home), "HOME": str(home), "RUSTUP_DIST_SERVER": (home / "mirror").as_uri()}
    arguments = [sys.executable, SCRIPT, home / "rust", *architectures]
    return subprocess.run(arguments, env=environment, capture_output=True, text=True)


@pytest.mark.parametrize("version", ["1.100.0", "1.102.0-nightly"])
def test_a_rust_that_is_new_enough_is_used(tmp_path: Path, version: str) -> None:
    done = fetch_offline(tmp_path, cargo=f"echo cargo {version}", rustc=f"echo rustc {version}")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    assert not (tmp_path / "rust").exists()


@pytest.mark.parametrize(
    ("scripts", "found"),
    [
        ({"cargo": "echo cargo 1.100.0", "rustc": "echo rustc 1.99.0"}, "this machine has 1.99.0"),
        ({"cargo": "echo no toolchain is configured >&2; exit 1"}, "none was found"),
    ],
)
def test_a_failed_download_names_rustup_and_leaves_no_commands(
    tmp_path: Path, scripts: dict[str, str], found: str
) -> None:
    done = fetch_offline(tmp_path, **scripts)
    assert done.returncode == 1
    assert f"needs Rust 1.100 or newer, and {found}" in done.stdout
    assert "rustup default stable" in done.stderr
    assert not (tmp_path / "rust" / "bin").exists()


def put(file: Path, content: bytes) -> str:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(content)
    return hashlib.sha256(content).hexdigest()


def test_a_changed_archive_is_refused_and_no_other_source_hides_that(tmp_path: Path) -> None:
    put(tmp_path / "mirror" / CARGO, archive_of_cargo())
    done = fetch_offline(tmp_path, micromamba="true")
    assert done.returncode == 1
    assert f"{CARGO} is not the file that Rust has published" in done.stderr
    assert not list((tmp_path / "rust").iterdir())


def test_conda_forge_is_tried_if_the_archives_cannot_be_had(tmp_path: Path) -> None:
    done = fetch_offline(tmp_path, conda='echo "$@"; exit 1')
    assert f"--channel conda-forge rust={FETCH['RUST_VERSION']}" in done.stdout
    assert "conda has failed too" in done.stderr
    assert not (tmp_path / "rust" / "bin").exists()


def archive_of_cargo() -> bytes:
    """`make test-git-install` uses the real archives."""
    script = b"#!/bin/sh\necho cargo 1.100.1\n"
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w:xz") as archive:
        entry = tarfile.TarInfo("top/cargo/bin/cargo")
        entry.size, entry.mode = len(script), 0o755
        archive.addfile(entry, io.BytesIO(script))
    return content.getvalue()


class RedirectingMirror(SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        if not self.path.startswith("/front/"):
            return super().do_GET()
        self.send_response(302)
        self.send_header("Location", self.path.removeprefix("/front"))
        return self.end_headers()


def test_a_mirror_needs_only_the_archives_and_may_redirect(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(FETCH["SHA256"], MACHINE, {"cargo": put(tmp_path / CARGO, archive_of_cargo())})
    with HTTPServer(("127.0.0.1", 0), partial(RedirectingMirror, directory=tmp_path)) as mirror:
        threading.Thread(target=mirror.serve_forever, args=[0.01], daemon=True).start()
        monkeypatch.setenv("RUSTUP_DIST_SERVER", f"http://127.0.0.1:{mirror.server_port}/front/")
        monkeypatch.setenv("PATH", str(tmp_path))
        monkeypatch.setenv("all_proxy", "socks5://127.0.0.1:9")
        monkeypatch.setenv("no_proxy", "127.0.0.1,fd00::/8")
        FETCH["fetch"](tmp_path / "rust")
        mirror.shutdown()
    assert subprocess.check_output([tmp_path / "rust/bin/cargo"], text=True) == "cargo 1.100.1\n"


def test_rusts_own_server_is_tried_if_the_mirror_lacks_the_version(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    fetch = FETCH["fetch"]
    official = tmp_path / "official"
    monkeypatch.setitem(fetch.__globals__, "OFFICIAL_SERVER", official.as_uri())
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as mirror:
        threading.Thread(target=mirror.serve_forever, args=[0.01], daemon=True).start()
        monkeypatch.setenv("RUSTUP_DIST_SERVER", f"http://127.0.0.1:{mirror.server_port}")
        with pytest.raises(SystemExit, match=r"(?s)the mirror lacks Rust.*with rustup"):
            FETCH["main"](tmp_path / "rust")
        monkeypatch.setitem(FETCH["SHA256"], MACHINE, {"cargo": put(official / CARGO, archive_of_cargo())})
        fetch(tmp_path / "rust")
        mirror.shutdown()
    assert (tmp_path / "rust/bin/cargo").exists()


def test_a_missing_target_is_fetched(tmp_path: Path) -> None:
    other = min(FETCH["SHA256"].keys() - {MACHINE})
    done = fetch_offline(tmp_path, other, cargo="echo 1.100.1", rustc="echo 1.100.1", conda='echo "$@"; exit 1')
    assert f"rust-std-{other}-unknown-linux-gnu" in done.stdout
    assert f"rustup target add {other}-unknown-linux-gnu" in done.stderr
