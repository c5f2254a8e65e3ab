"""Converts what other DNS providers export to a configuration. Each format is a module here with a PROVIDER.

A provider's reader uses these modules:

export          the files of an export
settings        reads their settings, and remembers which were read
answers         servers, checks and groups: what a name answers
places          lines for the provider's places, in the provider's order
by_line         records that belong to a line, which several providers have
conversion      collects all that, and the `listing` of what differs

These make the configuration from it:

zones           decides what becomes a record, and writes the zones
access_domains  writes access domains with their pools, addresses and monitors; `naming` names them
result          leaves out what a node would refuse, and sums up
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
