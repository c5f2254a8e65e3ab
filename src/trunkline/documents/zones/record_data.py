"""Parses the data of one record, in the notation of documents and of zone files."""

import re
from collections.abc import Iterable, Iterator

import dns.exception
import dns.name
import dns.rdata
import dns.rdataclass
import dns.tokenizer
from dns.rdatatype import RdataType
from dns.rdtypes.txtbase import TXTBase

from trunkline.documents.values.dns_name import TYPOGRAPHIC_QUOTES
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.lexer import not_closed, without_apex_labels
from trunkline.documents.zones.plain import text_data
from trunkline.reasons.reason import Reason, reason_of

MAX_STRING_LENGTH = 255
"""The maximum number of bytes in one string of a TXT record (RFC 1035 section 3.3)."""

MALFORMED = dns.exception.SyntaxError.__doc__
"""The generic message that dnspython gives a syntax error without details."""

_PART = re.compile(r'"((?:[^"\\]|\\.)*)"|((?:[^"\\]|\\.)+)|(.)', re.DOTALL)
"""Matches a quoted string, or unquoted text, or else a quote or backslash that is left open."""
_ESCAPE = re.compile(rb"\\([0-9]{3}|.)", re.DOTALL)
_ESCAPED_TEXT = re.compile(r"((?:\\(?:12[89]|1[3-9]\d|2\d\d))+)|\\.")
"""Matches a run of escaped non-ASCII bytes in group 1. It also matches any other escape, so that digits after an
escaped backslash are not mistaken for an escaped byte."""


EXAMPLES = {
    RdataType.A: "192.0.2.1",
    RdataType.AAAA: "2001:db8::1",
    RdataType.CNAME: "www.example.com.",
    ALIAS: "cdn.example.net.",
    RdataType.MX: "10 mail.example.com.",
    RdataType.NS: "ns1.example.com.",
    RdataType.SRV: "0 5 443 www.example.com.",
    RdataType.TXT: '"v=spf1 -all"',
    RdataType.CAA: '0 issue "ca.example.net"',
    RdataType.SOA: "ns1.example.com. hostmaster.example.com. 1 7200 900 1209600 300",
}


class UnquotedSemicolon(ValueError):
    """The data has a semicolon outside quotes, so the text after it would be lost as a comment."""


class MultipleLines(ValueError):
    """The data of a record must be a single line."""


def is_text_type(type_: RdataType) -> bool:
    """Whether the data consist of strings only, as for TXT and SPF."""
    return issubclass(_class_of(type_), TXTBase)


def read_record_data(type_: RdataType, text: str, origin: dns.name.Name) -> dns.rdata.Rdata:
    r"""Parses the data of a record; relative names are below `origin`.

    Unquoted text is one string, so `v=spf1 mx -all` needs no quotes. Quoted strings stay separate.
    Raises UnquotedSemicolon, MultipleLines, or ValueError and dnspython's errors for invalid data.
    """
    if is_text_type(type_) and not text.startswith("\\#"):  # \# begins the generic notation of RFC 3597
        return text_record(type_, _strings_in(text))
    tokens = dns.tokenizer.Tokenizer(without_apex_labels(text))
    rdata = dns.rdata.from_text(dns.rdataclass.IN, type_, tokens, origin=origin, relativize=False)
    if rdata.rdcomment is not None:
        raise UnquotedSemicolon
    if not tokens.get().is_eof():
        raise MultipleLines
    return rdata


def text_record(type_: RdataType, strings: Iterable[str]) -> dns.rdata.Rdata:
    """A record of these strings, which may contain escapes. Strings above 255 bytes are split."""
    pieces = [piece for string in strings for piece in split_long_string(_unescape(string))]
    if not pieces:
        raise ValueError(Reason("record_empty"))
    return _class_of(type_)(dns.rdataclass.IN, type_, pieces)  # type: ignore[call-arg]


def why_invalid(error: Exception) -> Reason:
    """The reason for an error of `read_record_data`. dnspython's message for malformed text has no details."""
    if str(error).startswith("expected EOL"):
        return Reason("comment_with_hash" if '"#' in str(error) else "text_after_data")
    return Reason("record_malformed") if str(error) == MALFORMED else reason_of(error)


def invalid_data(type_: RdataType, text: str, error: Exception) -> Reason:
    """The problem of data that `read_record_data` refused with this error."""
    example = repr(EXAMPLES[type_]) if type_ in EXAMPLES else None
    cause = Reason("typographic_quotes") if TYPOGRAPHIC_QUOTES.search(text) else why_invalid(error)
    return Reason("record_invalid", given=short_data(text), type=type_.name, error=cause, example=example)


def short_data(text: str) -> str:
    """The data of a record in quotes, shortened for an error message."""
    return repr(text if len(text) <= 60 else f"{text[:57]}...")


def data_text(rdata: dns.rdata.Rdata) -> str:
    """The data as in a zone file. UTF-8 text is shown as characters, where dnspython would write escaped bytes."""
    text = text_data(rdata)
    return _ESCAPED_TEXT.sub(_decode_escapes, text) if "\\" in text and isinstance(rdata, TXTBase) else text


def _decode_escapes(escapes: re.Match[str]) -> str:
    """The characters of escaped bytes. Invisible characters and invalid UTF-8 stay escaped."""
    if not escapes[1]:
        return escapes[0]
    numbers = escapes[1].removeprefix("\\").split("\\")
    text = bytes(map(int, numbers)).decode(errors="surrogateescape")
    return "".join(character if character.isprintable() else _escape(character) for character in text)


def _escape(character: str) -> str:
    return "".join(f"\\{byte:03}" for byte in character.encode(errors="surrogateescape"))


def comparable_data(rdata: dns.rdata.Rdata) -> dns.rdata.Rdata | bytes:
    """A form of the data for comparisons, in which it does not matter how a long text is split into strings."""
    return b"".join(rdata.strings) if isinstance(rdata, TXTBase) else rdata


def _class_of(type_: RdataType) -> type[dns.rdata.Rdata]:
    rdata_class: type[dns.rdata.Rdata] = dns.rdata.get_rdata_class(dns.rdataclass.IN, type_)  # type: ignore[no-untyped-call]
    return rdata_class


def quoted_strings(text: str) -> str:
    """The valid data of a TXT record, with each of its strings in quotes."""
    return " ".join(f'"{string}"' for string in _strings_in(text))


def _strings_in(text: str) -> Iterator[str]:
    """The strings in the data of a TXT record: each quoted string, and each stretch of unquoted text without the spaces
    around it."""
    has_seen_quoted_string = False
    for quoted, plain, broken in _PART.findall(text):
        if broken:
            raise ValueError(not_closed(broken))
        words = plain.strip()
        if "\n" in words or "\n" in quoted:
            raise MultipleLines
        if not plain:
            has_seen_quoted_string = True
            yield quoted
            continue
        if has_seen_quoted_string and words.startswith(";"):
            raise UnquotedSemicolon
        is_grouping = words in ("(", ")") and '"' in text  # parentheses around quoted strings, as in a zone file
        if words and not is_grouping:
            yield words


def _unescape(text: str) -> bytes:
    """The bytes of a text with escapes: \\065 is a byte in decimal, other escaped characters stand for themselves."""
    data = text.encode()
    return _ESCAPE.sub(_unescaped_byte, data) if b"\\" in data else data


def _unescaped_byte(escape: re.Match[bytes]) -> bytes:
    code = escape[1]
    if len(code) == 1:
        return code
    if int(code) > 255:
        raise ValueError(Reason("not_a_byte", given=f"\\{code.decode()}"))
    return bytes([int(code)])


def split_long_string(string: bytes) -> Iterator[bytes]:
    """A text in pieces that fit into the strings of a TXT record. An empty text is one empty string."""
    yield string[:MAX_STRING_LENGTH]
    for start in range(MAX_STRING_LENGTH, len(string), MAX_STRING_LENGTH):
        yield string[start : start + MAX_STRING_LENGTH]
