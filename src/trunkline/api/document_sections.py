"""Parses the JSON body of a request one document at a time.

Parsing the whole body first would take several times as much memory as the resulting documents.
"""

import re
from collections.abc import Iterator
from functools import partial

from trunkline.api.bodies import parse_json_text
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.json_text import DECODER, has_escaped_surrogate
from trunkline.documents.reading.read import NONE_KNOWN, Known, ParsedDocument, RawDocument, read_data, read_raw
from trunkline.documents.reading.text_length import MAX_VALUE, Path

_PUNCTUATION = re.compile(r"[ \t\n\r]*([][{}:,])[ \t\n\r]*")


class _UnexpectedText(ValueError):
    """The text is not JSON, or is not an object that maps sections to lists of documents."""


def read_sections(text: str, known: Known = NONE_KNOWN) -> tuple[ParsedDocument, ...]:
    """All documents in a request; raises BadRequest if it is not JSON, DocumentError if they are invalid."""
    if not has_escaped_surrogate(text):  # only `parse_json_text` checks that surrogates come in pairs
        try:
            return read_raw(_documents(_Scanner(text)), known=known)
        except _UnexpectedText, RecursionError:
            pass  # parse the whole text below, which either succeeds or says exactly what is wrong
    return read_data(parse_json_text(text))


class _Scanner:
    """Reads JSON piece by piece. Raises _UnexpectedText at the first character that does not fit."""

    def __init__(self, text: str) -> None:
        self._text = text
        self.position = 0

    @property
    def is_at_end(self) -> bool:
        return self.position == len(self._text)

    def punctuation(self, expected: str) -> str:
        """Reads one of the characters in `expected`, with the white space around it. Returns the character."""
        match = _PUNCTUATION.match(self._text, self.position)
        if not match or match[1] not in expected:
            raise _UnexpectedText
        self.position = match.end()
        return match[1]

    def value(self) -> object:
        """Reads a complete value."""
        try:
            value, self.position = DECODER.raw_decode(self._text, self.position)
        except ValueError:
            raise _UnexpectedText from None
        return value


def _documents(scanner: _Scanner) -> Iterator[RawDocument]:
    """Yields the documents of a JSON object that maps sections to non-empty lists. Raises _UnexpectedText for any other
    text, even for a valid one with an empty list."""
    unread_sections = set(SECTIONS)
    separator = scanner.punctuation("{")
    while separator != "}":
        section = scanner.value()
        if not isinstance(section, str) or section not in unread_sections:
            raise _UnexpectedText
        unread_sections.remove(section)
        scanner.punctuation(":")
        yield from _documents_of_section(scanner, section)
        separator = scanner.punctuation(",}")
    if not scanner.is_at_end:
        raise _UnexpectedText


def _documents_of_section(scanner: _Scanner, section: str) -> Iterator[RawDocument]:
    separator = scanner.punctuation("[")
    index = 0
    while separator != "]":
        start = scanner.position
        data = scanner.value()
        is_short = scanner.position - start <= MAX_VALUE  # then no value in the document can be too long
        separator = scanner.punctuation(",]")
        yield RawDocument(section, data, partial(_locate, section, index), is_short)
        index += 1


def _locate(section: str, index: int, path: Path) -> str:
    """Where a field is in the request, for error messages, such as `body.pools.3.name`."""
    return ".".join(map(str, ("body", section, index, *path)))
