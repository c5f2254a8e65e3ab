"""`make install` fetches Rust only where it is missing or too old, and names a package if it cannot."""

from __future__ import annotations

import hashlib
import io
import platform
import runpy
import shutil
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
TARGET = f"{platform.machine()}-unknown-linux-gnu"
INSTALLER = f"rustup/archive/{FETCH['RUSTUP_VERSION']}/{TARGET}/rustup-init"


def fetch_offline(home: Path, **scripts: str) -> subprocess.CompletedProcess[str]:
    """Runs the script on a machine that has only these commands, and a mirror without Rust."""
    for command, script in scripts.items():
        (home / command).write_text(f"#!/bin/sh\n{script}\n")
        (home / command).chmod(0o755)
    environment = {"PATH": str(home), "HOME": str(home), "RUSTUP_DIST_SERVER": (home / "mirror").as_uri()}
    return subprocess.run([sys.executable, SCRIPT, home / "rust"], env=environment, capture_output=True, text=True)


@pytest.mark.parametrize("version", ["1.85.0", "1.100.0-nightly"])
def test_a_rust_that_is_new_enough_is_used(tmp_path: Path, version: str) -> None:
    done = fetch_offline(tmp_path, cargo=f"echo cargo {version}", rustc=f"echo rustc {version}")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    assert not (tmp_path / "rust").exists()


@pytest.mark.parametrize(
    ("scripts", "found"),
    [
        ({"cargo": "echo cargo 1.90.0", "rustc": "echo rustc 1.63.0"}, "this machine has 1.63.0"),
        ({"cargo": "echo no toolchain is configured >&2; exit 1"}, "none was found"),
    ],
)
def test_a_failed_download_names_a_package_and_leaves_no_commands(
    tmp_path: Path, scripts: dict[str, str], found: str
) -> None:
    done = fetch_offline(tmp_path, **scripts)
    assert done.returncode == 1
    assert f"needs Rust 1.85 or newer, and {found}" in done.stdout
    assert "apt install cargo-web" in done.stderr
    assert not (tmp_path / "rust" / "bin").exists()


def put(file: Path, content: bytes) -> str:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(content)
    return hashlib.sha256(content).hexdigest()


def test_a_changed_installer_is_refused_and_not_kept(tmp_path: Path) -> None:
    put(tmp_path / "mirror" / INSTALLER, f"#!/bin/sh\necho > {tmp_path}/ran\n".encode())
    done = fetch_offline(tmp_path)
    assert done.returncode == 1
    assert "rustup-init is not the file that Rust has published" in done.stderr
    assert not (tmp_path / "ran").exists()
    assert not list((tmp_path / "rust").iterdir())


def archive_of(part: str) -> bytes:
    """A part of Rust as rustup expects it, with one command that prints its name."""
    files = {
        "rust-installer-version": "3",
        "components": part,
        f"{part}/manifest.in": f"file:bin/{part}",
        f"{part}/bin/{part}": f"#!/bin/sh\necho {part} 1.95.0",
    }
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w:xz") as archive:
        for name, text in files.items():
            entry = tarfile.TarInfo(f"top/{name}")
            entry.size, entry.mode = len(text) + 1, 0o755
            archive.addfile(entry, io.BytesIO(f"{text}\n".encode()))
    return content.getvalue()


def write_channel(mirror: Path) -> str:
    """Returns its checksum."""
    lines = ['manifest-version = "2"', 'date = "2026-04-16"', f"profiles.minimal = {list(FETCH['PARTS'])}"]
    for part in (*FETCH["PARTS"], "rust"):
        url = f"{FETCH['OFFICIAL_SERVER']}/dist/{part}.tar.xz"
        checksum = put(mirror / "dist" / f"{part}.tar.xz", archive_of(part))
        lines += [f"[pkg.{part}]", 'version = "1.95.0"', f"[pkg.{part}.target.{TARGET}]", "available = true"]
        lines += [f'xz_url = "{url}"', f'xz_hash = "{checksum}"']
    for part in FETCH["PARTS"]:
        lines += [f"[[pkg.rust.target.{TARGET}.components]]", f'pkg = "{part}"', f'target = "{TARGET}"']
    return put(mirror / "dist" / f"channel-rust-{FETCH['RUST_VERSION']}.toml", "\n".join(lines).encode())


class RedirectingMirror(SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        if not self.path.startswith("/front/"):
            return super().do_GET()
        self.send_response(302)
        self.send_header("Location", self.path.removeprefix("/front"))
        return self.end_headers()


@pytest.mark.parametrize("changed", [None, "cargo.tar.xz", f"channel-rust-{FETCH['RUST_VERSION']}.toml"])
def test_rustup_installs_only_verified_files_from_a_mirror_that_redirects(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, changed: str | None
) -> None:
    rustup = shutil.which("rustup")
    if not rustup or put(tmp_path / INSTALLER, Path(rustup).read_bytes()) != FETCH["RUSTUP_SHA256"].get(TARGET):
        pytest.skip("needs the installer, which is the command rustup of that version")
    monkeypatch.setitem(FETCH["fetch"].__globals__, "CHANNEL_SHA256", write_channel(tmp_path))
    with HTTPServer(("127.0.0.1", 0), partial(RedirectingMirror, directory=tmp_path)) as mirror:
        threading.Thread(target=mirror.serve_forever, args=[0.01], daemon=True).start()
        monkeypatch.setenv("RUSTUP_DIST_SERVER", f"http://127.0.0.1:{mirror.server_port}/front/")
        monkeypatch.delenv("RUSTUP_UPDATE_ROOT", raising=False)
        monkeypatch.setenv("all_proxy", "socks5://127.0.0.1:9")
        monkeypatch.setenv("no_proxy", "127.0.0.1,fd00::/8")
        if changed:
            put(tmp_path / "dist" / changed, b"changed")
            with pytest.raises(FETCH["FetchFailed"], match=f"{changed} is not the file"):
                FETCH["fetch"](tmp_path / "rust")
        else:
            FETCH["fetch"](tmp_path / "rust")
            assert subprocess.check_output([tmp_path / "rust/bin/cargo"], text=True) == "cargo 1.95.0\n"
        mirror.shutdown()
