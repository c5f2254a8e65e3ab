"""Monitors: health checks, one file per protocol.

To add a protocol, add a file with a monitor class for it, as docs/development/extending.md describes. A monitor
defines the request and evaluates the reply. It does no I/O; that is in the package `checks`.
"""

from collections.abc import Iterable
from importlib import import_module
from pkgutil import iter_modules


def find_protocols(folders: Iterable[str]) -> None:
    """Imports every module in these folders, which registers their monitors."""
    for module in iter_modules(folders):
        import_module(f"{__name__}.{module.name}")


find_protocols(__path__)
