"""Imports libraries without the optional packages that they would load, and that a node or an agent never uses."""

import sys
from importlib import import_module

UNUSED_PACKAGES = {"structlog": ("rich", "greenlet"), "uvicorn": ("watchfiles",)}
"""By the library that imports them if they are installed."""


def import_lean(*libraries: str) -> None:
    """Imports these libraries without their UNUSED_PACKAGES."""
    for library in libraries:
        import_without(UNUSED_PACKAGES[library], library)


def import_without(optional: tuple[str, ...], module: str) -> None:
    """Imports a module as if the `optional` packages were not installed. They can still be imported later."""
    hidden = [package for package in optional if package not in sys.modules]
    for package in hidden:
        sys.modules[package] = None  # type: ignore[assignment]  # `import` raises ImportError for it
    try:
        import_module(module)
    finally:
        for package in hidden:
            del sys.modules[package]
