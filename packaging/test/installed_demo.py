"""Runs `trunkline demo` of an installation as a user would, and tries the commands that it prints.

`installed_demo.py PROGRAM SECONDS` needs only the standard library and dig. demo.sh starts it.
"""

import os
import re
import signal
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable
from contextlib import suppress
from itertools import takewhile
from pathlib import Path
from urllib.parse import urlencode

MOBILE, TELECOM, UNICOM = "127.1.1.1", "127.2.2.2", "127.3.3.3"
ZONE_RECORD = "127.9.9.9"
TIME_LIMIT = float(sys.argv[2])


def require(condition: object, failure: str) -> None:
    """Exits with this message unless the condition is true."""
    if not condition:
        raise SystemExit(f"WRONG: {failure}")


def paste(command: str) -> str:
    """Runs a command in a shell, and returns its output."""
    return subprocess.check_output(command, shell=True, text=True, timeout=TIME_LIMIT).strip()


def wait_until(condition: Callable[[], bool], failure: str) -> None:
    """Exits with this message if the condition does not become true in time."""
    deadline = time.monotonic() + TIME_LIMIT
    while not condition():
        require(time.monotonic() < deadline, failure)
        time.sleep(0.1)


def expect_answer(dig: str, address: str) -> None:
    """Repeats a query until this address is the answer."""
    wait_until(lambda: paste(dig) == address, f"`{dig}` does not return {address}")


def try_commands(instructions: str) -> None:
    """Runs the printed commands, and checks their output and their effect on the answers."""
    digs = re.findall(r"^  (dig .*)", instructions, re.MULTILINE)
    for dig, address in zip(digs, (MOBILE, TELECOM, UNICOM, MOBILE), strict=True):
        expect_answer(dig, address)
    dig_for_mobile = digs[0]

    probe, explain, disable, enable = re.findall(r"^  (\S*trunkline .*)", instructions, re.MULTILINE)
    stop, resume = re.findall(r"(kill -STOP \d+); sleep \d+; (kill -CONT \d+) +# mobile", instructions)[0]

    # Waits for the failover instead of the printed seconds, which may be too few on a busy machine.
    paste(stop)
    try:
        require(UNICOM in paste(probe), f"`{probe}` does not show {UNICOM}")
        require(MOBILE in paste(explain), f"`{explain}` does not show {MOBILE}")
        expect_answer(dig_for_mobile, TELECOM)
    finally:
        paste(resume)

    paste(disable)
    expect_answer(dig_for_mobile, ZONE_RECORD)
    paste(enable)
    expect_answer(dig_for_mobile, MOBILE)


def try_console(instructions: str) -> None:
    """Loads the console's login page with its scripts and styles, and logs in with the token."""
    url, token_file = re.findall(r"(http://\S+)/ \(log in with the token in (.*)\)", instructions)[0]
    browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
    page = browser.open(f"{url}/login", timeout=TIME_LIMIT).read().decode()
    require("<title>Log in · trunkline</title>" in page, f"{url}/login is not the login page")
    for path in re.findall(r'(?:src|href)="(/[^"]+)"', page):
        require(browser.open(url + path, timeout=TIME_LIMIT).read(), f"{url}{path} is empty")
    form = urlencode({"token": Path(token_file).read_text()}).encode()
    home = browser.open(f"{url}/session", form, timeout=TIME_LIMIT)
    require(home.url == f"{url}/", f"the login leads to {home.url}")


def process_ids() -> set[str]:
    """The ids of all processes in this PID namespace."""
    return {folder.name for folder in Path("/proc").glob("[0-9]*")}


def main(program: str) -> None:
    """Exits with a message at the first fault."""
    processes_before = process_ids()
    log = Path("demo.log")
    with log.open("w") as log_file:
        demo = subprocess.Popen([program, "demo"], stdout=subprocess.PIPE, stderr=log_file, text=True, process_group=0)
    try:
        instructions = "".join(takewhile(lambda line: not line.startswith("Ctrl-C"), demo.stdout))
        print(instructions, end="")
        require(instructions, "the demo did not start")
        try_commands(instructions)
        try_console(instructions)
        os.killpg(demo.pid, signal.SIGINT)  # as a terminal does for Ctrl-C
        last_output, _ = demo.communicate(timeout=TIME_LIMIT)
        require(demo.returncode == 0, f"exit code {demo.returncode} after Ctrl-C")
        require(last_output == "stopped\n", f"the output after Ctrl-C is {last_output!r}")
        wait_until(lambda: process_ids() <= processes_before, "processes are left after Ctrl-C")
        require("Traceback" not in log.read_text(), "the log has a traceback")
        require(list(Path().iterdir()) == [log], "files are left after Ctrl-C")
    except BaseException:
        print(log.read_text())
        with suppress(ProcessLookupError):
            os.killpg(demo.pid, signal.SIGKILL)
        raise
    print("These commands and the console work, and Ctrl-C leaves nothing behind.")


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.default_int_handler)  # in a background job, the demo would ignore Ctrl-C
    main(sys.argv[1])
