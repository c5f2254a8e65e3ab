"""Decodes the text of files and requests, whatever encoding they are in.

Text with a byte-order mark is decoded as that mark says, and other text as UTF-8. If that fails, the text is decoded as
GB 18030, provided that the result looks like Chinese. Otherwise each invalid byte becomes a surrogate (PEP 383). The
parser of a format ignores such a byte in a comment, keeps it where any byte is allowed, and elsewhere reports it with
`undecoded_problem`.
"""

from __future__ import annotations

import codecs
import re
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.reading.secret_values import is_near_secret, without_text
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

SURROGATE = re.compile("[\udc80-\udcff]")
"""Matches a byte that could not be decoded."""

_BYTE_ORDER_MARKS = (
    (codecs.BOM_UTF8, "utf-8"),
    (codecs.BOM_UTF32_LE, "utf-32-le"),  # must be tried before UTF-16, whose mark is a prefix of this mark
    (codecs.BOM_UTF32_BE, "utf-32-be"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)
_INNER_MARK = re.compile("(?<=[^\r\n\ufeff])\ufeff")
_SAMPLE_BYTES = 4096
_CHINESE_WORD = re.compile("[\u4e00-\u9fff]{2}")
_END_OF_FILE = "\x1a"
"""Ctrl-Z, which marked the end of text in DOS; some editors still write it."""

GUESSED = "GB 18030"
"""The name of the only encoding that is guessed, spelled as it appears in warnings."""


_ARCHIVE_SIGNATURES = (b"\x1f\x8b", b"PK\x03\x04", b"BZh", b"\xfd7zXZ", b"7z\xbc\xaf", b"\x28\xb5\x2f\xfd")
"""The first bytes of gzip, zip (and so of Excel workbooks), bzip2, xz, 7z and zstd."""


class Decoded(NamedTuple):
    """A decoded text, and what was noticed while decoding it."""

    text: str
    """The text, with line feeds as line ends."""
    encoding: str
    """The original encoding."""
    mark: int = 0
    """The number of the first line that had a byte-order mark in its middle; 0 if there is none. A mark at the start of
    a line does not count, because concatenated files have marks there."""


def is_packed(head: bytes) -> bool:
    """Whether a file that begins with these bytes is an archive, compressed or an Excel workbook."""
    return head.startswith(_ARCHIVE_SIGNATURES)


def encoding_of(head: bytes) -> str:
    """The encoding of a file that begins with `head`. UTF-16 without a byte-order mark is recognised by its zero bytes.

    The default is UTF-8.
    """
    for mark, encoding in _BYTE_ORDER_MARKS:
        if head.startswith(mark):
            return encoding
    sample = head[:_SAMPLE_BYTES]
    if len(sample) % 2:  # a text in UTF-16 has an even number of bytes
        return "utf-8"
    even_zeros = sample[::2].count(0)
    odd_zeros = sample[1::2].count(0)
    more_zeros = max(even_zeros, odd_zeros)
    fewer_zeros = min(even_zeros, odd_zeros)
    has_many_zeros = more_zeros * 10 > len(sample)  # more than a tenth of all bytes
    is_one_sided = fewer_zeros * 10 <= more_zeros  # nearly all zeros are at even offsets, or nearly all at odd offsets
    if has_many_zeros and is_one_sided:  # in UTF-16, the high byte of each ASCII character is zero
        return "utf-16-le" if odd_zeros > even_zeros else "utf-16-be"
    return "utf-8"


def decode(data: bytes, *, keep_bytes: bool = False) -> Decoded:
    """The text of a file or a request.

    Set `keep_bytes` if the format allows any byte. GB 18030 is then not tried, and invalid bytes become surrogates.
    """
    encoding = encoding_of(data)
    if encoding != "utf-8":
        return _decoded(data.decode(encoding, "replace"), encoding)
    try:
        return _decoded(data.decode(), encoding)
    except UnicodeDecodeError:
        text = data.decode(errors="surrogateescape")
    if not keep_bytes and (chinese := _as_chinese(data, text)):
        return _decoded(chinese, GUESSED)
    return _decoded(text, encoding)


def _decoded(text: str, encoding: str) -> Decoded:
    inner_mark = _INNER_MARK.search(text) if "\ufeff" in text else None
    line = text.count("\n", 0, inner_mark.start()) + 1 if inner_mark else 0
    return Decoded(normalize_lines(text), encoding, line)


def decode_text(data: bytes, *, keep_bytes: bool = False) -> str:
    """Like `decode`, but returns only the text."""
    return decode(data, keep_bytes=keep_bytes).text


def guess_warning(decoded: Decoded, location: str) -> list[Problem]:
    """Warnings if the encoding was guessed, or a byte-order mark was removed from a value."""
    warnings = []
    if decoded.encoding == GUESSED:
        warnings.append(Problem(location, "", Reason("read_as", encoding=GUESSED)))
    if decoded.mark:
        warnings.append(Problem(f"{location}:{decoded.mark}", "", Reason("mark_ignored")))
    return warnings


def normalize_lines(text: str) -> str:
    """Converts all line ends to line feeds, and removes byte-order marks and a final Ctrl-Z."""
    if "\r" in text:
        text = text.replace("\r\n", "\n").replace("\r", "\n")
    return text.replace("\ufeff", "").removesuffix(_END_OF_FILE)


def undecoded_problem(text: str, location: str) -> Problem | None:
    """The problem of the first undecodable byte in `text`, if there is one."""
    surrogate = None if text.isascii() else SURROGATE.search(text)
    if surrogate is None:
        return None
    line = text.count("\n", 0, surrogate.start()) + 1
    problem = undecoded_byte_problem(text, f"{location}:{line}")
    return replace(problem, reason=without_text(problem.reason)) if is_near_secret(text, line) else problem


def undecoded_byte_problem(text: str, location: str, field: str = "") -> Problem:
    """The problem of the first undecodable byte; `text` must contain one."""
    surrogate = SURROGATE.search(text)
    assert surrogate
    surroundings = text[max(0, surrogate.start() - 10) : surrogate.end() + 10]
    first_line, _, _ = surroundings.strip().partition("\n")
    shown = SURROGATE.sub("\ufffd", first_line)
    byte = ord(surrogate[0]) - 0xDC00  # the surrogate for a byte is U+DC00 plus that byte (PEP 383)
    return Problem(location, field, Reason("not_utf8", byte=f"{byte:#04x}", given=repr(shown)))


def _as_chinese(data: bytes, text: str) -> str:
    """`data` decoded as GB 18030, which includes GBK and GB 2312; empty if the result does not look like Chinese.

    `text` is the same data decoded as UTF-8. If most of its non-ASCII characters are valid, the data is damaged UTF-8.
    Text in a European encoding is rejected too: read as GB 18030, it is invalid or has mostly rare characters.
    """
    invalid_count = len(data) - len(text.encode(errors="ignore"))
    valid_count = len(text) - _count_ascii(text) - invalid_count
    if valid_count > invalid_count:
        return ""
    try:
        chinese = data.decode("gb18030")
    except UnicodeDecodeError:
        return ""
    ascii_count = _count_ascii(chinese)
    # GB 2312 has only the common characters, and needs two bytes for each.
    common_count = (len(chinese.encode("gb2312", "ignore")) - ascii_count) // 2
    is_mostly_common = common_count * 5 >= (len(chinese) - ascii_count) * 4  # at least 80 %
    return chinese if is_mostly_common and _CHINESE_WORD.search(chinese) else ""


def _count_ascii(text: str) -> int:
    return len(text.encode("ascii", "ignore"))
