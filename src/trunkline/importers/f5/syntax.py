"""Parses what tmsh writes: `bigip_gtm.conf`, and the output of `list`.

That output may have been made with the option `one-line`, and may have been copied from a terminal.
"""

import re
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from trunkline.documents.reading.filled_lines import filled_lines
from trunkline.importers.export import ExportFile, refused

Block = dict[str, Any]
"""Settings by name. A value is text, or another block."""

MAX_DEPTH = 20

FLAGS = ("enabled", "disabled", "vlans-enabled", "vlans-disabled")
"""The settings that have no value."""

COLLECTIONS = (
    *("addresses", "aliases", "depends-on", "devices", "members", "pools", "pools-cname", "rules"),
    *("region-members", "virtual-servers", "wideips"),
)
"""The settings whose block has names, each of which may have a block of its own."""

RECORD_TYPES = ("a", "aaaa", "cname", "mx", "naptr", "srv")

_MODULES = "gtm|ltm|net|sys|apm|asm|auth|cli|cm|pem|security|analytics|ilx|wam|wom"
_HEADER = re.compile(rf"^(?:[ \t]*gtm|{_MODULES}) [^\n{{]*\{{", re.MULTILINE)
_TOKEN = re.compile(r'^[ \t]*#.*|(?:"(?:[^"\\]|\\[\s\S])*"|\\.|[^\s{}"])+|[{}\n"]', re.MULTILINE)
"""Matches a comment, a word with any quoted parts, a brace, a line end, or a quote that is never closed."""
_QUOTE_OR_ESCAPE = re.compile(r'"|\\(["\\?*#;{} ])')
_TERMINAL_OUTPUT = re.compile(
    r"\x1b\[[0-9;?]*[A-Za-z]|\x1b[=>]|\x08|---\(less(?: \d+%)?\)---|^\(END\)|Display all \d+ items\? \(y/n\) ?y?",
    re.MULTILINE,
)
"""Matches what a terminal adds to the output: control sequences, and the prompts of the pager."""
_COMMENT_OR_PROMPT = re.compile(r"\s*(#|\[.*\].*[#$]|.*\(tmos[\w.-]*\)#|(\S*[#$] *)?tmsh |$)")
_CLOSING_LINE = re.compile(r"^[ \t]*\}[ \t]*$", re.MULTILINE)


class Stanza(NamedTuple):
    """An object. `header` has the words before its block, such as gtm, pool, a, /Common/web."""

    header: tuple[str, ...]
    block: Block


@dataclass(slots=True)
class ParsedFile:
    """The objects of a file, and the numbers of the text lines between them that are neither comments nor prompts.

    The blocks of iRules and of objects that do not belong to BIG-IP DNS are empty.
    """

    stanzas: list[Stanza] = field(default_factory=list)
    stray_lines: list[int] = field(default_factory=list)


def parse(file: ExportFile) -> ParsedFile:
    """The objects in a file. Raises DocumentError for an incomplete object, because others may then be missing."""
    text = re.sub(r"\r+\n", "\n", file.text)
    text = _TERMINAL_OUTPUT.sub("", text).replace("\r", "")
    starts = [match.start() for match in _HEADER.finditer(text)]
    parsed = ParsedFile()
    line_number = 1
    for start, end in zip([0, *starts], [*starts, len(text)], strict=True):
        part = text[start:end]
        try:
            rest = _add_stanza(part, parsed) if _HEADER.match(part) else part
        except _Damaged as error:
            raise refused(file, f"the object in line {line_number} {error}", "export it again") from None
        line_number += part.count("\n")
        first_line_of_rest = line_number - rest.count("\n")
        for number, line in filled_lines(rest):
            if not _COMMENT_OR_PROMPT.match(line):
                parsed.stray_lines.append(first_line_of_rest + number - 1)
    return parsed


class _Damaged(Exception):
    """The text of an object is not what tmsh writes."""


def _add_stanza(text: str, parsed: ParsedFile) -> str:
    """Adds the object with which the text begins, and returns the text after it."""
    parser = _Parser(text)
    header = parser.words_before_block()
    if header[0] == "gtm" and header[1:2] != ("rule",):
        parsed.stanzas.append(Stanza(header, parser.settings()))
        return parser.rest()
    # The quotes and braces of Tcl follow other rules, so this object is not parsed: it ends where the next begins.
    if not _CLOSING_LINE.search(text) and text.count("{") > text.count("}"):
        raise _Damaged("has no closing brace")
    parsed.stanzas.append(Stanza(header, {}))
    return ""


class _Parser:
    """Reads the blocks of one object. Line ends are optional, because `one-line` has none."""

    def __init__(self, text: str) -> None:
        self._text = text
        self._tokens = _TOKEN.finditer(text)
        self._position = 0
        self._depth = 0
        self._next = self._scan()

    def rest(self) -> str:
        """The text that has not been read."""
        return self._text[self._position :]

    def words_before_block(self) -> tuple[str, ...]:
        """The words up to the next brace or the end of the line."""
        words = []
        while self._is_at_word():
            words.append(self._word())
        return tuple(words)

    def settings(self) -> Block:
        """A block of settings; it is empty if no block follows."""
        block: Block = {}
        if not self._open():
            return block
        while not self._close():
            key = self._word()
            block[key] = self._value(key)
        return block

    def _value(self, key: str) -> str | Block:
        if self._peek() == "{":
            return self._collection(key) if key in COLLECTIONS else self.settings()
        if key in FLAGS or not self._is_at_word():
            return "true"
        value = self._word()
        if value == "none" and key in COLLECTIONS:
            return {}
        if key == "monitor":
            return "\n".join(self._monitor_rule(value))
        is_typed = key == "last-resort-pool" and value.lower() in RECORD_TYPES
        if (is_typed or key == "user-defined") and self._is_at_word():
            return f"{value} {self._word()}"
        return value

    def _monitor_rule(self, first_word: str) -> list[str]:
        """The words of `a and b`, `min 1 of { a b }` or `require 1 from 2 { a }`, without braces.

        The caller joins them with line feeds, because names may contain spaces.
        """
        words = [first_word]
        if first_word in ("min", "require"):
            return [*words, *self.words_before_block(), *self._collection("monitor")]
        while self._peek() == "and":
            words += [self._word(), self._word()]
        return words

    def _collection(self, key: str) -> Block:
        members: Block = {}
        if not self._open():
            return members
        while not self._close():
            name = self._word()
            if key == "region-members":
                name = " ".join((name, *self.words_before_block()))
            is_setting = key in ("devices", "virtual-servers") and self._is_at_word()
            members[name] = self._word() if is_setting else self.settings()
        return members

    def _open(self) -> bool:
        if self._peek() != "{":
            return False
        self._take()
        self._depth += 1
        if self._depth > MAX_DEPTH:
            raise _Damaged(f"has blocks that are nested more than {MAX_DEPTH} deep")
        return True

    def _close(self) -> bool:
        while self._peek() == "\n":
            self._take()
        if self._peek() != "}":
            return False
        self._take()
        self._depth -= 1
        return True

    def _is_at_word(self) -> bool:
        return self._peek() not in ("{", "}", "\n", "")

    def _word(self) -> str:
        """The next word without its quotes. Escapes such as `\\r` stay, because they belong to the value."""
        token = self._take()
        if token == '"':
            raise _Damaged("has no closing quote")
        if token in ("{", "}"):
            raise _Damaged("has a brace in place of a name")
        return _QUOTE_OR_ESCAPE.sub(lambda match: match[1] or "", token)

    def _peek(self) -> str:
        return self._next[0] if self._next else ""

    def _take(self) -> str:
        if self._next is None:
            raise _Damaged("has no closing brace")
        token = self._next[0]
        self._position = self._next.end()
        self._next = self._scan()
        return token

    def _scan(self) -> re.Match[str] | None:
        """The next token that is not a comment."""
        return next((match for match in self._tokens if not match[0].lstrip().startswith("#")), None)
