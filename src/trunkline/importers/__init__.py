"""Converts what other DNS providers export to a configuration. Each format is a module here with a PROVIDER.

A provider's reader uses these modules:

export          the files of an export
settings        reads the settings in these files, and remembers which were read
answers         servers, checks and groups: what a name answers
places          maps the provider's locations to lines, and keeps the provider's order of precedence
by_line         reads records that belong to a line; several providers have such records
conversion      collects what the reader finds, and the `listing` of what differs

These modules turn the conversion into a configuration:

zones           decides what becomes a record, and writes the zones
access_domains  writes access domains with their pools, addresses and monitors; `naming` names them
result          leaves out what a node would refuse, and sums up
"""

from collections.abc import Mapping
from functools import cache
from importlib import import_module
from pkgutil import iter_modules

from trunkline.importers.export import Provider


@cache
def providers() -> Mapping[str, Provider]:
    """All providers by name, in alphabetical order."""
    modules = (import_module(f"{__name__}.{module.name}") for module in iter_modules(__path__))
    defined: list[Provider] = [module.PROVIDER for module in modules if hasattr(module, "PROVIDER")]
    defined.sort(key=lambda provider: provider.name)
    return frozendict({provider.name: provider for provider in defined})
