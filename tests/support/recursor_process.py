"""A real PowerDNS Recursor on the loopback interface that passes client subnets on.

It knows only one server: it has no root hints, and sends no query for security updates.
"""

import shutil
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from tests.support.ports import free_port

RECURSOR = shutil.which("pdns_recursor") or shutil.which("pdns_recursor", path="/usr/sbin")


@contextmanager
def running_recursor(folder: Path, server_port: int, more_settings: Mapping[str, str] = {}) -> Iterator[int]:
    """Runs the resolver before the name server at that port of 127.0.0.1, and yields its own port."""
    assert RECURSOR, "needs PowerDNS Recursor: `make tools` installs it"
    port = free_port()
    settings = {
        "local-address": f"127.0.0.1:{port}",
        "query-local-address": "127.0.0.1",
        "socket-dir": ".",
        "hint-file": "no",
        "dnssec": "off",
        "security-poll-suffix": "",
        "dont-query": "",
        "threads": "1",
        "forward-zones": f".=127.0.0.1:{server_port}",
        "use-incoming-edns-subnet": "yes",
        "edns-subnet-allow-list": "0.0.0.0/0",
        **more_settings,
    }
    (folder / "recursor.conf").write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    command = [RECURSOR, f"--config-dir={folder}"]
    with (folder / "recursor.log").open("w") as log, subprocess.Popen(command, cwd=folder, stderr=log) as resolver:
        try:
            yield port
        finally:
            resolver.kill()
