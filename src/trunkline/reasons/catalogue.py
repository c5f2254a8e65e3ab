"""Collects the texts of all reasons from the modules in `texts`."""

import re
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

_MARK = re.compile("¦.*?»|[‹›«»]")
_NOT_IN_CONSOLE = re.compile("«[^¦»]*¦?(?P<instead>.*?)»")


def _written(language: str) -> Mapping[str, str]:
    return {code: getattr(text, language) or text.en for code, text in TEXTS.items()}


def _templates(language: str) -> Mapping[str, str]:
    return {code: _MARK.sub("", template) for code, template in _written(language).items()}


def console_templates(language: str) -> Mapping[str, str]:
    """Code → the template in "en" or "zh", with TITLE_END and OUTCOME_START, and in the console's wording."""
    return {
        code: _NOT_IN_CONSOLE.sub(r"\g<instead>", template).replace("‹", TITLE_END).replace("›", OUTCOME_START)
        for code, template in _written(language).items()
    }


def without_marks(sentence: str) -> str:
    """A sentence from marked templates, as other templates give it."""
    return sentence.replace(TITLE_END, "").replace(OUTCOME_START, "")


TEMPLATES = _templates("en")
"""Code → English template."""

CHINESE_TEMPLATES = _templates("zh")
"""Code → Chinese template, or the English one if it has no translation."""
