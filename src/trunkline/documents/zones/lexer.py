"""Splits a zone file into entries and words (RFC 1035 section 5.1). Parentheses join several lines into one entry.

$GENERATE is expanded as in BIND: `$GENERATE 1-9/2 host${0,3,d} 60 IN A 192.0.2.$`. Non-standard notations in the
exports of some providers are converted to those of RFC 1035.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from trunkline.documents.reading.filled_lines import filled_lines
from trunkline.documents.reading.text_length import MAX_VALUE, byte_count
from trunkline.reasons.reason import Reason

_TOKEN = re.compile(
    r"""
      (?P<space>\s+)
    | (?P<comment>;.*)
    | (?P<parenthesis>[()])
    | (?P<quoted>"(?:[^"\\]|\\.)*")
    | (?P<word>
        (?:[^\s;()"\\]|\\.)+
        (?:(?<==)"(?:[^"\\]|\\.)*")?    # a quoted value directly after =, as in alpn="h2"
      )
    | (?P<broken>.)                     # a quote that is not closed, or a backslash at the end
    """,
    re.VERBOSE,
)
_SPECIAL_CHARACTER = re.compile(r'[;()"\\]')
_TO_ASCII_PUNCTUATION = str.maketrans("\uff08\uff09\uff1b\u201c\u201d\uff02", '();"""')
"""Replaces full-width and typographic characters, which Chinese input methods and word processors insert."""


class Entry(NamedTuple):
    """One record or directive of a zone file."""

    line: int
    """The number of its first line."""
    indented: bool
    """An indented entry has the same owner name as the previous entry."""
    words: list[str]
    """Quoted words keep their quotes. `alpn="h2"` is a single word."""
    last_line: str
    """The text of its last line."""


class LexerError(ValueError):
    """A syntax error, and its line."""

    def __init__(self, line: int, reason: Reason) -> None:
        super().__init__(reason)
        self.line = line


class EntryTooLong(LexerError):
    """An entry has more than MAX_VALUE characters, so it cannot be a valid record."""


def not_closed(character: str) -> Reason:
    """The reason for a text that ends inside quotes, or with a backslash. `character` is that quote or backslash."""
    return Reason("quote_not_closed" if character == '"' else "nothing_escaped")


def read_entries(text: str, skip: Callable[[LexerError], None] | None = None) -> Iterator[Entry]:
    """All entries except empty ones; raises LexerError. `skip` gets the error instead if its entry has one line."""
    first_line = 0
    words: list[str] = []
    open_parentheses = 0
    indented = False
    length = 0
    for number, line in filled_lines(text):
        if not open_parentheses:
            first_line = number
            words = []
            indented = line[:1].isspace()
            length = 0
        _limit_length(len(line), number)
        length += len(line)
        if length > MAX_VALUE:
            raise EntryTooLong(first_line, Reason("record_not_closed", limit=MAX_VALUE))
        if not open_parentheses and not _SPECIAL_CHARACTER.search(line) and line.isascii():
            words = line.split()  # fast path
        else:
            try:
                open_parentheses = _read_line(line, number, words, open_parentheses)
            except LexerError as error:
                if skip is None or open_parentheses or "(" in line:
                    raise
                skip(error)
                continue
        if words and not open_parentheses:
            yield Entry(first_line, indented, words, line)
    if open_parentheses:
        raise LexerError(first_line, Reason("record_not_closed"))


def _limit_length(length: int, line: int) -> None:
    if length > MAX_VALUE:
        raise EntryTooLong(line, Reason("value_too_long", count=length, limit=MAX_VALUE))


def split_words(text: str) -> list[str]:
    """The words of a single line; raises LexerError."""
    words: list[str] = []
    open_parentheses = _read_line(text, number=1, words=words, depth=0)
    if open_parentheses:
        raise LexerError(1, Reason("parenthesis_not_closed"))
    return words


def comment_in(line: str) -> str:
    """The comment at the end of a line, with its semicolon; empty if there is none."""
    return next((token[0] for token in _TOKEN.finditer(line) if token.lastgroup == "comment"), "")


def _read_line(line: str, number: int, words: list[str], depth: int) -> int:
    """Appends the words of the line with this `number` to `words`. `depth` is how many parentheses are open at the
    start of the line. Returns how many are open at its end."""
    if not line.isascii() and '"' not in line:
        line = line.translate(_TO_ASCII_PUNCTUATION)
    for token in _TOKEN.finditer(line):
        match token.lastgroup:
            case "quoted" | "word":
                words.append(token[0])
            case "parenthesis" if token[0] == ")" and not depth:
                raise LexerError(number, Reason("parenthesis_not_opened"))
            case "parenthesis":
                depth += 1 if token[0] == "(" else -1
            case "broken":
                raise LexerError(number, not_closed(token[0]))
    return depth


_ESCAPE = re.compile(r"\\(?:(\d{3})|.)", re.DOTALL)
_OCTAL = re.compile("[0-3][0-7]{2}")
_OCTAL_IN_NAMES = re.compile("04[01345]|05[0-7]|07[2-7]|100")
"""The octal codes of punctuation, such as 052 for *. Read as decimal, as is usual in zone files, these codes would be
characters that nobody escapes in a name, such as digits. So they show that the file uses octal escapes."""
_START_OF_WORD = re.compile(r'[^\s"]*\Z')
_REST_OF_WORD = re.compile(r'[^\s"]*')

_APEX_LABEL = re.compile(r"(?<!\\)\.@(?:\.?$|(?=\.))|^@\.(?=.)")
"""Matches the label @ in a longer name, as in `_sip._tls.@`."""


class OctalEscape(NamedTuple):
    """The first escape in a file that can only be octal: its line number, and the decoded word that contains it."""

    line: int
    word: str


def to_decimal_escapes(text: str) -> tuple[str, OctalEscape | None]:
    """Converts octal escapes, which Route 53 writes, to decimal ones. Returns the text and the first escape that must
    be octal. A file without such an escape is returned unchanged, with None."""
    if "\\" not in text:
        return text, None
    if not all(_OCTAL.fullmatch(escape[1]) for escape in _numeric_escapes(text)):
        return text, None
    first_octal = next((escape for escape in _numeric_escapes(text) if _must_be_octal(escape, text)), None)
    if first_octal is None:
        return text, None
    line = text.count("\n", 0, first_octal.start()) + 1
    octal = OctalEscape(line, _decode_octal(_word_at(text, first_octal.start())))
    return _ESCAPE.sub(_to_decimal, text), octal


def _numeric_escapes(text: str) -> Iterator[re.Match[str]]:
    return (escape for escape in _ESCAPE.finditer(text) if escape[1])


def _word_at(text: str, position: int) -> str:
    earliest_start = max(0, position - 255)  # a name has at most 255 bytes
    prefix = _START_OF_WORD.search(text, earliest_start, position)
    start = prefix.start() if prefix else position
    word = _REST_OF_WORD.match(text, start)
    return word[0] if word else ""


def without_apex_label(name: str) -> str:
    """Removes the label @ from a longer name. GoDaddy writes it for the apex, but it would be an ordinary label."""
    return _APEX_LABEL.sub("", name) if "@" in name else name


def without_apex_labels(data: str) -> str:
    """The data of a record without the label @ in its names. Quoted text stays as it is."""

    def replace(token: re.Match[str]) -> str:
        return without_apex_label(token[0]) if token.lastgroup == "word" else token[0]

    return _TOKEN.sub(replace, data) if "@" in data else data


def _must_be_octal(escape: re.Match[str], text: str) -> bool:
    """Whether a numeric escape cannot be meant as decimal: it is above 255, or it is punctuation in an owner name."""
    if int(escape[1]) > 255:
        return True
    if not _OCTAL_IN_NAMES.fullmatch(escape[1]):
        return False
    line_start = text.rfind("\n", 0, escape.start()) + 1
    return not re.search(r'[\s";]', text[line_start : escape.start()])


def _to_decimal(escape: re.Match[str]) -> str:
    return f"\\{int(escape[1], 8):03}" if escape[1] else escape[0]


def _decode_octal(word: str) -> str:
    """Decodes the octal escapes in a word, as UTF-8 if possible."""
    data = _ESCAPE.sub(lambda escape: chr(int(escape[1], 8)) if escape[1] else escape[0], word)
    try:
        return data.encode("latin-1").decode()
    except UnicodeError:
        return data


_RANGE = re.compile(r"(\d{1,10})-(\d{1,10})(?:/(\d{1,10}))?")
"""start-stop/step"""
_PLACEHOLDER = re.compile(r"\\.|\$\$|\$(\{[^}]*\}?)?")
"""An escaped character, `$$`, or a `$` with an optional modifier."""
_MODIFIER = re.compile(r"\{([-+]?\d{1,10})(?:,(\d{1,3})(?:,([doxXnN]))?)?\}")
"""{offset,width,base}"""


class EntrySize(NamedTuple):
    """How many records the entry on a line stands for, and how many bytes they have if it generates them."""

    line: int
    records: int
    generated_bytes: int = 0


def entry_sizes(text: str, max_errors: int) -> Iterator[EntrySize]:
    """The size of each entry, without parsing its records. Raises EntryTooLong. Other errors are left to the reader,
    which stops after `max_errors`."""
    errors = []

    def skip(error: LexerError) -> None:
        errors.append(error)
        if len(errors) > max_errors:
            raise error

    try:
        for entry in read_entries(text, skip):
            if entry.indented or not entry.words[0].startswith("$"):
                yield EntrySize(entry.line, 1)
            elif entry.words[0].upper() == "$GENERATE":
                yield _generated_size(entry)
    except EntryTooLong:
        raise
    except LexerError:
        return


def _generated_size(entry: Entry) -> EntrySize:
    """Each record counts as the longer of the first and the last. An offset can make the first one longer."""
    words = entry.words[1:]
    try:
        numbers = _generated_numbers(words)
        name, *ttl_class_and_type, data = words[1:]
        first_and_last = numbers[0], numbers[-1]
        ends = [" ".join([_expand(name, end), *ttl_class_and_type, _expand(data, end)]) for end in first_and_last]
        longest = max(ends, key=len)
    except ValueError:
        return EntrySize(entry.line, 0)
    _limit_length(len(longest), entry.line)
    return EntrySize(entry.line, len(numbers), len(numbers) * byte_count(longest))


def _generated_numbers(words: Sequence[str]) -> range:
    if len(words) < 4:
        raise ValueError(Reason("generate_incomplete"))
    match = _RANGE.fullmatch(words[0])
    if match is None:
        raise ValueError(Reason("not_a_range", given=words[0]))
    start, stop, step = map(int, match.groups(default="1"))
    if start > stop or step < 1:
        raise ValueError(Reason("not_a_range", given=words[0]))
    return range(start, stop + 1, step)


def generated_words(words: Sequence[str]) -> Iterator[list[str]]:
    """The words of each record that a $GENERATE directive stands for. `words` are the directive's arguments. Raises
    ValueError for invalid syntax."""
    numbers = _generated_numbers(words)
    name, *ttl_class_and_type, data = words[1:]
    if data.startswith('"'):
        data = data[1:-1].replace('\\"', '"')  # escaped quotes belong to the record
    for number in numbers:
        yield [_expand(name, number), *ttl_class_and_type, *split_words(_expand(data, number))]


def _expand(text: str, number: int) -> str:
    return _PLACEHOLDER.sub(lambda placeholder: _format_number(placeholder, number), text)


def _format_number(placeholder: re.Match[str], number: int) -> str:
    if placeholder[0].startswith("\\"):
        return placeholder[0]
    if placeholder[0] == "$$":
        return "$"
    if placeholder[1] is None:
        return str(number)
    modifier = _MODIFIER.fullmatch(placeholder[1])
    if modifier is None:
        raise ValueError(Reason("not_a_modifier", given=placeholder[0]))
    value = number + int(modifier[1])
    width = int(modifier[2] or 0)
    base = modifier[3] or "d"
    if base not in "nN":
        return f"{value:0{width}{base}}"
    if value < 0:
        raise ValueError(Reason("not_a_modifier", given=placeholder[0]))
    return _nibbles(value, width, base)


def _nibbles(value: int, width: int, base: str) -> str:
    """Hexadecimal digits as labels in reverse order, as below ip6.arpa; `width` includes the dots."""
    digit_format = "x" if base == "n" else "X"
    digits = f"{value:0{(width + 1) // 2}{digit_format}}"
    return ".".join(reversed(digits)).ljust(width, ".")
