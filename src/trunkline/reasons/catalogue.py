"""Collects the texts of all reasons from the modules in `texts`."""

from collections.abc import Mapping
from importlib import import_module
from pkgutil import iter_modules

from trunkline.reasons import texts

TOPICS: Mapping[str, Mapping[str, texts.Text]] = {
    module.name: import_module(f"{texts.__name__}.{module.name}").TEXTS for module in iter_modules(texts.__path__)
}
"""Name of a module → code → text."""

TEXTS: Mapping[str, texts.Text] = {code: text for topic in TOPICS.values() for code, text in topic.items()}

TITLE_END = "\x02"
OUTCOME_START = "\x03"
"""What the marks `‹` and `›` become in a sentence. Names and other parameters do not have such control characters."""


def _templates(language: str, title_end: str = "", outcome_start: str = "") -> Mapping[str, str]:
    written = ((code, getattr(text, language) or text.en) for code, text in TEXTS.items())
    return {code: template.replace("‹", title_end).replace("›", outcome_start) for code, template in written}


def marked_templates(language: str) -> Mapping[str, str]:
    """Code → the template in "en" or "zh", with TITLE_END and OUTCOME_START."""
    return _templates(language, TITLE_END, OUTCOME_START)


def without_marks(sentence: str) -> str:
    """A sentence from marked templates, as other templates give it."""
    return sentence.replace(TITLE_END, "").replace(OUTCOME_START, "")


TEMPLATES = _templates("en")
"""Code → English template."""

CHINESE_TEMPLATES = _templates("zh")
"""Code → Chinese template, or the English one if it has no translation."""
