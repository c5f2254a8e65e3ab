"""Translation of the console. The source code has the English texts, `locale_zh` the Chinese ones."""

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, timedelta, timezone, tzinfo
from functools import cached_property
from importlib import import_module
from pkgutil import iter_modules
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from trunkline.console import locale_zh
from trunkline.console.locale_zh.fields import FIELDS
from trunkline.documents.line_names import lines_in
from trunkline.documents.line_summary import region_in_chinese
from trunkline.documents.sites import site_in_chinese
from trunkline.errors import Conflict, DocumentError, Problem
from trunkline.reasons.catalogue import (
    OUTCOME_START,
    TITLE_END,
    console_templates,
    without_marks,
)
from trunkline.reasons.chinese import chinese_language, place_in_chinese
from trunkline.reasons.direction import without_direction_marks
from trunkline.reasons.reason import ENGLISH, UNNAMED, Language, Reason, reason_of
from trunkline.reasons.stored_changes import read_change_reason
from trunkline.reasons.times import date_of
from trunkline.reasons.titles import TitleTable
from trunkline.results.line_table import CatalogueLine

LANGUAGES: Mapping[str, str] = {"en": "English", "zh": "中文"}
"""Code → name of the language, in that language."""


KINDS: Mapping[str, str] = {
    "zone": "Zone",
    "monitor": "Monitor",
    "address": "Address",
    "pool": "Pool",
    "access_domain": "Access domain",
    "line": "Line",
    "override": "Override",
    "maintenance": "Maintenance",
    "silence": "Silence",
    "place": "Location",
    "contact_group": "Contact",
    "team": "Team",
    "settings": "Settings",
    "token": "Token",
}
"""The names of the kinds of documents that users edit."""

TIME_FORMAT = "%Y-%m-%d %H:%M:%S"

ANY_LINE = "any"
"""The pseudo line code of an answer that is the same for all clients."""

PROGRAMS = ("trunkline", "etcd", "dnstap")
"""Names that have no capital at the start of a sentence either."""

_FIRST_WORD = re.compile(r"[a-z]+(?=[,:;]? |$)")

_LOCALE_MODULES = [import_module(module.name) for module in iter_modules(locale_zh.__path__, f"{locale_zh.__name__}.")]

CHINESE: Mapping[str, str] = {
    english: chinese for module in _LOCALE_MODULES for english, chinese in getattr(module, "WORDS", {}).items()
}
"""English text → Chinese text, of all pages."""

_MARKED_REASONS = {language: console_templates(language) for language in LANGUAGES}

REASONS = {
    language: {code: without_marks(template) for code, template in templates.items()}
    for language, templates in _MARKED_REASONS.items()
}
"""Language → reason code → template."""

REASONS["en"]["change_folder_token_and_secret"] = "initial token and cookie secret"  # the history has the usual text

_ITEMS = {"records": "record", "data": "value", "addresses": "address", "pools": "pool", "monitors": "monitor"}
"""What one entry of a list is called."""

_PART_OF_REQUEST = re.compile(r"(body|query|header|path)([.:].*)?")
"""The places of problems that only a client of the API can find."""

_OTHER_REVISION = frozenset({"document_changed", "store_changed", "revision_changed"})
"""The conflicts that only give numbers of revisions, for a client of the API."""

_OVERTAKEN = _OTHER_REVISION | {"document_exists", "document_deleted", "preview_outdated", "conflicts_with_newer_write"}
"""The conflicts in which another write came first. The others have their own remedies."""


@dataclass(frozen=True)
class Translator:
    """`t("Delete {name}", name=name)` is that text in the user's language.

    `zone` is the user's time zone; None means this machine's time zone. `lines` is the node's catalogue of lines, by
    their codes.
    """

    language: str = "en"
    zone: tzinfo | None = None
    lines: Mapping[str, CatalogueLine] = field(default_factory=dict, compare=False)
    titles: Callable[[], TitleTable] = field(default=TitleTable, compare=False)

    def __call__(self, english: str, **values: object) -> str:
        """Translates a text and fills in its values. A text without a translation, such as a name, stays as it is."""
        translated = CHINESE.get(english, english) if self.language == "zh" else english
        return without_direction_marks(translated.format(**values)) if values else translated

    def line(self, code: str) -> str:
        """The name of a line, such as `China Mobile`; its code if it has no name."""
        combined_codes = lines_in(code)
        if len(combined_codes) > 1:
            return " + ".join(map(self.line, combined_codes))
        line = self.lines.get(code)
        if line is None:
            return self("Everyone") if code == ANY_LINE else code
        return line.zh if self.language == "zh" else line.name

    def clients(self, line: str, regions: Reason | None) -> str:
        """The title of a row: the summary of its regions if it has one, or else the name of its line."""
        if regions is None:
            return self.line(line)
        return capitalized(self.reason(regions))

    def name(self, kind: str, key: str) -> str:
        """The name of an object. An address has that of its machine."""
        return self.titles().of_object(kind, key)

    def machine(self, address: str) -> str:
        """The name of an address where it is clear which part of its machine is meant, as in a pool."""
        return self.titles().server_name(address)

    def location(self, name: str) -> str:
        """The name of a location. A single node's own location is named `here` unless the user chose a name."""
        return self("this node") if name == UNNAMED else name

    def time(self, at: float, form: str = TIME_FORMAT) -> str:
        """Date and time in the user's time zone. `at` is Unix time."""
        date = date_of(at, self.zone)
        lacks_local_date = date.tzinfo is UTC and self.zone is not UTC
        return f"{date:{form}} UTC" if lacks_local_date else date.strftime(form)

    def change_reason(self, stored_text: str) -> str:
        """Translates the reason of a write if a node generated it. Reasons that users typed stay as they are."""
        reason = read_change_reason(stored_text) if self.language == "zh" else None
        return self.reason(reason) if reason else stored_text

    @cached_property
    def _reasons(self) -> Language:
        """Turns reasons into text in the user's language. A formatter's key is the name of the parameter it formats."""
        formatters = {**ENGLISH.shown, **dict.fromkeys(("line", "lines", "carrier"), self.line)}
        formatters["at"] = self.time
        if self.language == "zh":
            formatters["site"] = site_in_chinese
            formatters["region"] = region_in_chinese
            formatters |= dict.fromkeys(("location", "places"), self.location)
            return replace(chinese_language(formatters, ("“", "”")), templates=REASONS["zh"])
        return Language(REASONS["en"], formatters, ("“", "”"))

    def reason(self, reason: Reason) -> str:
        """The reason as a sentence."""
        return without_direction_marks(self._reasons(self.retitled(reason)))

    @cached_property
    def _marked_reasons(self) -> Language:
        return replace(self._reasons, templates=_MARKED_REASONS[self.language])

    def title_and_outcome(self, reason: Reason) -> tuple[str, str]:
        """The reason without its remedy, in the two parts that its templates mark. The outcome may be empty."""
        message, _ = self._marked_reasons.parts(reason)
        title, _, rest = without_direction_marks(message).partition(TITLE_END)
        _, _, outcome = rest.partition(OUTCOME_START)
        return self.capitalized_in(reason, title), self.capitalized_in(reason, without_marks(outcome))

    def retitled(self, reason: Reason) -> Reason:
        """The reason with the names of machines in place of those of their only addresses."""
        titles = self.titles()
        return titles.retitled(reason) if titles.alone else reason

    def sentence(self, reason: Reason) -> str:
        """The reason with a capital at its start, unless it begins with a name."""
        return self.capitalized_in(reason, self.reason(reason))

    def capitalized_in(self, reason: Reason, text: str) -> str:
        """Like `sentence`, for a `text` that is a part of the reason."""
        first_word = _FIRST_WORD.match(text)
        if not first_word or first_word[0] in PROGRAMS:
            return text
        names = _texts_in(self.retitled(reason))
        is_name = any(name.split()[:1] == [first_word[0]] for name in names)
        return text if is_name else capitalized(text)

    def without_remedy(self, reason: Reason) -> str:
        """Only what is wrong."""
        message, _ = self._reasons.parts(reason)
        return without_direction_marks(message)

    def remedy(self, reason: Reason) -> str:
        """Only what to do; empty if there is nothing."""
        _, remedy = self._reasons.parts(reason)
        return without_direction_marks(remedy)

    def problem(self, problem: Problem) -> str:
        """What is wrong with a field, and the remedy. It is shown beside the field."""
        return self.reason(problem.reason)

    def located_problem(self, problem: Problem) -> str:
        """A problem with its document and field in front."""
        kind, space, key = problem.place.partition(" ")
        place = kind + space + self.name(kind, key)
        place = place_in_chinese(place) if self.language == "zh" else place
        place = "" if _PART_OF_REQUEST.fullmatch(problem.place) else place
        return ": ".join(filter(None, (place, self._field_in_words(problem.field), self.problem(problem))))

    def _field_in_words(self, path: str) -> str:
        """`record 8, value 1` for `records.7.data.0`."""
        steps: list[str] = []
        for step in path.split("."):
            if steps and step.isascii() and step.isdigit():
                field = _ITEMS.get(steps[-1], steps[-1])
                steps[-1] = self("{field} {number}", field=field, number=int(step) + 1)
            elif not (steps and steps[-1].startswith(f"{step} ")):  # `addresses.3.address` is one thing
                steps.append(FIELDS.get(step, step) if self.language == "zh" else step.replace("_", " "))
        return self(", ").join(steps)

    def refusal(self, error: Exception) -> str:
        """The message of an error. A DocumentError has a line for each problem."""
        if isinstance(error, DocumentError):
            return "\n".join(map(self.located_problem, error.problems))
        return self.reason(reason_of(error))

    def refusal_with_advice(self, error: Exception) -> str:
        """The message for a failed write. If another write came first, it also says what the user should do."""
        is_overtaken = isinstance(error, Conflict) and not _OVERTAKEN.isdisjoint(reason_of(error).codes)
        advice = self("Another user changed this in the meantime. Check the current version and try again.")
        if is_overtaken and reason_of(error).code in _OTHER_REVISION:
            return advice
        return f"{advice} ({self.refusal(error)})" if is_overtaken else self.refusal(error)


def capitalized(text: str) -> str:
    """The text with a capital at its start. Unlike `str.capitalize`, it keeps the other capitals."""
    return text[:1].upper() + text[1:]


def _texts_in(value: object) -> Iterator[str]:
    """The texts among the parameters of a reason, at any depth."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, Reason):
        yield from _texts_in(tuple(parameter for _, parameter in value.parameters))
    elif isinstance(value, tuple):
        for part in value:
            yield from _texts_in(part)


def zone_of(text: str) -> tzinfo | None:
    """The time zone for a text such as `Asia/Calcutta 330`. If this machine does not know the IANA name, the number
    gives the minutes east of UTC. None if neither is valid."""
    name, _, minutes = text.partition(" ")
    with suppress(ValueError, OSError, ZoneInfoNotFoundError):
        return ZoneInfo(name)
    with suppress(ValueError, OverflowError):
        return timezone(timedelta(minutes=int(minutes)))
    return None


def preferred_language(accept_language: str) -> str:
    """The first supported language of an Accept-Language header (RFC 9110 12.5.4)."""
    for part in accept_language.lower().split(","):
        tag, _, _ = part.strip().partition(";")
        code, _, _ = tag.partition("-")
        if code in LANGUAGES:
            return code
    return "en"
