"""What differs in the container image. It has no service, and its ports may be published under other numbers."""

import os
from contextlib import suppress
from pathlib import Path

DNS_PORT = 53
IMAGE_DNS_PORT = 5300

MAIN_COMMAND = Path("/proc/1/cmdline")


def is_in_image() -> bool:
    """Whether this process runs in trunkline's image, which sets the variable."""
    return bool(os.environ.get("TRUNKLINE_IN_IMAGE"))


def outer_dns_port(port: int) -> int:
    """The port at which other machines most likely query a node that listens on `port`."""
    return DNS_PORT if is_in_image() and port == IMAGE_DNS_PORT else port


def container_serves(state: Path) -> bool:
    """Whether this container was started to run a node with this folder. The node may still be starting."""
    if is_in_image() and str(state) == os.environ.get("TRUNKLINE_STATE"):
        with suppress(OSError):
            words = MAIN_COMMAND.read_bytes().split(b"\0")
            return b"serve" in words and not any(word.startswith(b"--state") for word in words)
    return False
