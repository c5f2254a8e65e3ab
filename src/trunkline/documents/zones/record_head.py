"""Parses the fields before the data of a record in a zone file: TTL and class in either order, and type."""

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from typing import NamedTuple

import dns.rdatatype
from dns.rdatatype import RdataType

from trunkline.documents.zones.alias import ALIAS, type_from_text
from trunkline.reasons.reason import Reason

_TTL = re.compile(r"\d{1,10}|(?:\d{1,10}[wdhms])+", re.IGNORECASE)
_TTL_PART = re.compile(r"(\d+)([wdhms]?)")
_SECONDS = {"": 1, "s": 1, "m": 60, "h": 3600, "d": 86_400, "w": 604_800}

_TTL_RANGE = re.compile(r"\d\w*/\d\w*")
_DYNAMIC_TYPES = {"DYNA", "DYNC"}
"""The entries of gdnsd's plugins. They may have a highest and a lowest TTL, as in 600/30."""

_MAX_USUAL_WORDS = 4
"""TTL, class, type, and one word of data."""

_INTERNET = ("IN", "CLASS1")
_CLASS = re.compile(r"CH|CHAOS|HS|HESIOD|CS|ANY|CLASS\d+")

_UNSUPPORTED: Mapping[str, tuple[str, str]] = {
    "WINS": ("windows_only", "write_a"),
    "WINSR": ("windows_only", "write_ptr"),
    "WINS-R": ("windows_only", "write_ptr"),
    "PROXY": ("extension", "write_addresses"),
    **dict.fromkeys(("LUA", "DYNA", "DYNC"), ("computed_entry", "write_access_domain")),
    "AWS ALIAS": ("alias_of_other_type", "write_target_records"),
    "AZURE ALIAS": ("alias_of_resource", "write_alias"),
    **dict.fromkeys(
        ("URL", "URL301", "URL302", "CURL", "FRAME", "CLOAK", "REDIRECT", "REDIRECT_URL", "FORWARD", "FORWARD_URL",
         "FORWORD_URL", "HTTPRED", "WEBFWD", "WR", "显性URL", "隐性URL"),
        ("web_redirect", "write_web_server"),
    ),
    **dict.fromkeys(("MXE", "MAILFW", "MBOXFW"), ("extension", "write_mx")),
}  # fmt: skip
"""Entries that other servers export and that are not DNS records, with the codes of the cause and of the remedy."""

_UNKNOWN = ("unknown_entry", "correct_type")
"""The codes of cause and remedy for an unknown type that looks like an entry of another server."""

_TYPE = re.compile(r"[^\W\d_][\w-]+")
_COMMON = ("A", "AAAA", "CAA", "CNAME", "DNAME", "DS", "HTTPS", "MX", "NAPTR", "NS", "PTR", "SOA", "SRV", "SVCB", "TXT")


class Head(NamedTuple):
    """A record without its owner name. `ttl` is None if it is not given, and `data` are the words after the type.

    `aliased_type` is set only for a Route 53 alias. Such an alias is for either A or AAAA, whereas an ALIAS record
    answers both types.
    """

    ttl: int | None
    type: RdataType
    data: Sequence[str]
    aliased_type: str = ""


class UnsupportedRecord(Exception):
    """An entry that only the exporting server supports."""

    def __init__(self, type_: str) -> None:
        super().__init__(type_)
        self.type = type_

    def warning(self, name: str) -> Reason:
        """Says that this entry of `name` is skipped, and what to write instead."""
        cause, remedy = map(Reason, _UNSUPPORTED.get(self.type, _UNKNOWN))
        return Reason("record_skipped", name=name, type=self.type, cause=cause, remedy=remedy)


def read_head(words: Sequence[str]) -> Head:
    """Parses a record without its owner name; raises UnsupportedRecord, or ValueError with the reason."""
    if 1 < len(words) <= _MAX_USUAL_WORDS and (usual := _usual_head(*words[:-1])):
        ttl, type_ = usual
        return Head(ttl, type_, words[-1:])
    return _read_head(words)


@lru_cache(256)
def _usual_head(*words: str) -> tuple[int | None, RdataType] | None:
    """TTL and type, if these words are valid by themselves and end with the type. Most records repeat a few."""
    try:
        head = _read_head(words)
    except UnsupportedRecord, ValueError:
        return None
    return None if head.data else (head.ttl, head.type)


def _read_head(words: Sequence[str]) -> Head:
    ttl: int | None = None
    has_class = False
    for index, word in enumerate(words):
        if ttl is None and _TTL.fullmatch(word):
            ttl = read_ttl(word)
        elif not has_class and word.upper() in _INTERNET:
            has_class = True
        elif _TTL_RANGE.fullmatch(word) and not _DYNAMIC_TYPES.isdisjoint(map(str.upper, words)):
            continue
        elif word.upper() == "AWS":
            return _route53_alias(ttl, words[index + 1 :])
        elif word.upper() == "AZURE":
            raise UnsupportedRecord("AZURE ALIAS")
        elif not word.startswith("[AGE:"):  # the time stamp of dynamic records in Windows exports
            data = words[index + 1 :]
            return Head(ttl, _type_of(word, data, may_skip=ttl is not None or has_class), data)
    raise ValueError(Reason("record_type_missing"))


def _route53_alias(ttl: int | None, words: Sequence[str]) -> Head:
    """Parses what cli53 writes after AWS: ALIAS, a type, the target, the id of its zone, and true or false."""
    match [word.upper() for word in words]:
        case ["ALIAS", "A" | "AAAA" as aliased_type, _, *_]:
            target = words[2]
            return Head(ttl, ALIAS, [target], aliased_type)
    raise UnsupportedRecord("AWS ALIAS")


def read_ttl(text: str) -> int:
    """Seconds, from a number or with units as in 1h30m; raises ValueError."""
    if not _TTL.fullmatch(text):
        raise ValueError(Reason("not_a_ttl", given=repr(text)))
    return sum(int(number) * _SECONDS[unit] for number, unit in _TTL_PART.findall(text.lower()))


def is_record(words: Sequence[str]) -> bool:
    """Whether these are TTL, class, type and data."""
    try:
        return bool(read_head(words).data)
    except UnsupportedRecord, ValueError:
        return False


def _type_of(word: str, data: Sequence[str], *, may_skip: bool) -> RdataType:
    name = word.upper()
    if name in _UNSUPPORTED:
        raise UnsupportedRecord(name)
    if _CLASS.fullmatch(name):
        raise ValueError(Reason("other_class", given=word))
    try:
        type_ = type_from_text(name)
    except dns.rdatatype.UnknownRdatatype, ValueError:
        raise _unknown_type(word, data, may_skip=may_skip) from None
    if type_ == RdataType.NONE or dns.rdatatype.is_metatype(type_):
        raise ValueError(Reason("no_type_of_records", given=word))
    return type_


def _unknown_type(word: str, data: Sequence[str], *, may_skip: bool) -> Exception:
    """The exception for an unknown type.

    If the word has capital letters and follows a TTL or class, it is taken for a special entry of another server, since
    programs write a TTL or class for each record. Such an entry is skipped. A mistyped common type is refused.
    """
    similar_type = next((type_ for type_ in _COMMON if _is_mistyped(word.upper(), type_)), None)
    looks_like_entry = not word.islower() and _TYPE.fullmatch(word) and data and not is_record(data)
    if may_skip and looks_like_entry and not similar_type:
        return UnsupportedRecord(word)
    remedy = Reason("did_you_mean", name=similar_type) if similar_type else None
    return ValueError(Reason("unknown_record_type", given=repr(word), remedy=remedy))


def _is_mistyped(word: str, meant: str) -> bool:
    """Whether one character is missing, added or replaced, or two are swapped."""
    common_length = 0
    while word[common_length:] and word[common_length : common_length + 1] == meant[common_length : common_length + 1]:
        common_length += 1
    typed = word[common_length:]
    correct = meant[common_length:]
    is_added = typed[1:] == correct
    is_missing = typed == correct[1:]
    is_replaced = typed[1:] == correct[1:]
    is_swapped = typed[:2] == correct[:2][::-1] and typed[2:] == correct[2:]
    return is_added or is_missing or is_replaced or is_swapped
