"""Converts what other DNS providers export to a configuration. Each format is one file here with a PROVIDER.

export        the files of an export
conversion    collects names, servers and decisions, and writes the objects
by_line       records that belong to a line, which several providers have
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from importlib import import_module
from pkgutil import iter_modules
from types import MappingProxyType

from trunkline.providers.export import Provider


@cache
def providers() -> Mapping[str, Provider]:
    """All providers by name, in alphabetical order."""
    modules = (import_module(f"{__name__}.{module.name}") for module in iter_modules(__path__))
    defined: list[Provider] = [module.PROVIDER for module in modules if hasattr(module, "PROVIDER")]
    defined.sort(key=lambda provider: provider.name)
    return MappingProxyType({provider.name: provider for provider in defined})
