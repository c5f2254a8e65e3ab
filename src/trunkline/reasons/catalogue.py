"""Collects the texts of all reasons from the modules in `texts`."""

from collections.abc import Mapping
from importlib import import_module
from pkgutil import iter_modules

from trunkline.reasons import texts

TOPICS: Mapping[str, Mapping[str, texts.Text]] = {
    module.name: import_module(f"{texts.__name__}.{module.name}").TEXTS for module in iter_modules(texts.__path__)
}
"""Name of a module → code → text."""

TEMPLATES: Mapping[str, str] = {code: text.en for topic in TOPICS.values() for code, text in topic.items()}
"""Code → English template."""

CHINESE_TEMPLATES: Mapping[str, str] = {
    code: text.zh or text.en for topic in TOPICS.values() for code, text in topic.items()
}
"""Code → Chinese template, or the English one if it has no translation."""
