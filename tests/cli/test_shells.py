"""Names stay text in real shells, when they are completed with Tab and when a printed command is pasted."""

import os
import pty
import select
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.support.given import address
from tests.support.node_process import NodeProcess
from tests.support.patience import PATIENT_COMPLETION
from trunkline.client import Client
from trunkline.reasons.chinese import chinese_language
from trunkline.reasons.reason import ENGLISH, Language, Reason
from trunkline.reasons.shell import shell_arguments

SHELLS = [
    pytest.param(shell, marks=pytest.mark.skipif(not shutil.which(shell), reason=f"needs {shell}: make tools"))
    for shell in ("bash", "zsh", "fish")
]

COMPLETED = {
    "db": "db$(date>marker) `date>marker`;date>marker",
    "qu": "qu\\'\"; (date>marker) '\\\\ \"$(date>marker)",
    "北": "北京  a:b=c *?[x] {1,2} !! #&|~%^\\",
}
"""What is typed, and the one name that begins with it."""

START = {
    "bash": (["bash", "--norc", "-i"], 'eval "$(_TRUNKLINE_COMPLETE=source_bash trunkline)"'),
    "zsh": (["zsh", "-fi"], 'autoload compinit; compinit -uD; eval "$(_TRUNKLINE_COMPLETE=source_zsh trunkline)"'),
    "fish": (["fish", "--no-config", "-i"], "_TRUNKLINE_COMPLETE=source_fish trunkline | source"),
}

PROGRAM = """#!/bin/sh
[ -n "$_TRUNKLINE_COMPLETE" ] || { printf '<%s>' "$@" > arguments; printf 'has run\\n'; exit; }
[ "$_TYPER_COMPLETE_FISH_ACTION" != is-args ] || exit 0
exec "$PYTHON" -c "$PREPARE; import sys; sys.argv[0] = 'trunkline'; from trunkline.__main__ import main; main()"
"""
"""Completes as trunkline does. Otherwise it only writes its arguments to a file."""


@contextmanager
def terminal_of(shell: str, folder: Path, node: NodeProcess) -> Iterator[int]:
    """The terminal of an interactive shell that has loaded the printed script."""
    program = folder / "trunkline"
    program.write_text(PROGRAM)
    program.chmod(0o755)
    environment = {"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder), "TERM": "xterm", "LANG": "C.UTF-8"}
    environment |= {"PYTHON": sys.executable, "PREPARE": PATIENT_COMPLETION, "TRUNKLINE_STATE": str(node.state)}
    (folder / ".local/share/fish/generated_completions").mkdir(parents=True)  # or it reads all man pages
    command, load_script = START[shell]
    prompt = "function fish_prompt; echo 'ready> '; end" if shell == "fish" else "PS1='ready> '"
    terminal, device = pty.openpty()
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), device)
    with subprocess.Popen(["setsid", "--ctty", *command], cwd=folder, env=environment, **streams) as process:
        try:
            type_line(terminal, f"{load_script}; {prompt}; trunkline")
            yield terminal
        finally:
            process.kill()
            os.close(terminal)
            os.close(device)


def type_line(terminal: int, keys: str) -> None:
    """Types the keys and Enter, and waits until the program has run and the prompt is back."""
    os.write(terminal, f"{keys}\n".encode())
    screen = b""
    while b"ready>" not in screen.partition(b"has run")[2]:
        assert select.select([terminal], [], [], 60)[0], screen
        screen += os.read(terminal, 4096)


@pytest.mark.slow
@pytest.mark.parametrize("shell", SHELLS)
def test_tab_inserts_a_name_as_one_word(node: NodeProcess, gtm: Client, tmp_path: Path, shell: str) -> None:
    gtm.apply([address(name) for name in COMPLETED.values()])
    with terminal_of(shell, tmp_path, node) as terminal:
        for typed, name in COMPLETED.items():
            type_line(terminal, f"trunkline show address {typed}\t")
            assert (tmp_path / "arguments").read_text() == f"<show><address><{name}>"
        type_line(terminal, "trunkline dra\t")
        assert (tmp_path / "arguments").read_text() == "<drain>"
    assert not (tmp_path / "marker").exists()


@pytest.mark.slow
@pytest.mark.parametrize("shell", SHELLS)
def test_pasted_names_are_read_as_they_are(tmp_path: Path, shell: str) -> None:
    names = [*COMPLETED.values(), "=ls", "~root", "%self", "a.b-c", ""]
    command = [shell, "-c", f"printf '<%s>' {shell_arguments(*names)}"]
    environment = {**os.environ, "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"}
    printed = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=60)
    assert printed.stdout == "".join(f"<{name}>" for name in names)


@pytest.mark.parametrize("language", [ENGLISH, chinese_language(ENGLISH.shown)], ids=["en", "zh"])
@pytest.mark.parametrize(
    ("reason", "command"),
    [
        (Reason("change_or_delete", kind="access_domain", name="a|b/A"), "trunkline delete access_domain 'a|b/A'"),
        (Reason("or_clear_override", name="--url=x"), "trunkline undrain -- --url=x"),
        (Reason("listed_by", command="show pools"), "trunkline show pools"),
    ],
    ids=["special", "option", "command"],
)
def test_names_in_the_commands_of_reasons_are_quoted(language: Language, reason: Reason, command: str) -> None:
    assert f"`{command}`" in language(reason)
