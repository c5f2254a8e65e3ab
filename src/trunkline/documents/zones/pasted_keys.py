"""Reads DNSKEY records as users paste them: from `dig`, a zone file, a `.key` file of BIND, or a provider's console.

Errors never quote the text, because it may be a private key.
"""

import binascii
import re
from base64 import b64decode
from collections.abc import Iterator
from typing import NamedTuple

from dns.dnssectypes import Algorithm

from trunkline.documents.values.dns_name import normalize_name
from trunkline.documents.zones.public_key import PROTOCOL, ZONE_KEY, PublicKey
from trunkline.reasons.reason import Reason

MAX_TEXT_LENGTH = 65_536
"""The maximum number of characters in one pasted text."""

_KEY_LENGTHS = {
    Algorithm.ECDSAP256SHA256: 64,
    Algorithm.ECDSAP384SHA384: 96,
    Algorithm.ED25519: 32,
    Algorithm.ED448: 57,
}
"""Bytes of a public key (RFC 6605, RFC 8080)."""

_RSA = (Algorithm.RSASHA1, Algorithm.RSASHA1NSEC3SHA1, Algorithm.RSASHA256, Algorithm.RSASHA512)
_RSA_MODULUS_LENGTHS = range(64, 513)
"""Bytes of an RSA modulus (RFC 3110 section 2)."""

_ALGORITHMS = {
    text: algorithm for algorithm in (*_RSA, *_KEY_LENGTHS) for text in (algorithm.name, str(algorithm.value))
}
"""The supported algorithms, by name and by number as text."""

_PRIVATE_KEY_MARKER = re.compile(r"PRIVATE KEY|Private-key-format|PrivateKey:|PrivateExponent:", re.IGNORECASE)
_COMMENT = re.compile(r";.*")
_PARENTHESES = re.compile(r"\(([^()]*)\)")
_BASE64_LINE = re.compile(r"[A-Za-z0-9+/=\s]+")
_DATA_START = re.compile(r"\s*\d{1,5}\s+\d{1,3}\s+\w+(\s|$)")
_TYPE = re.compile(r"(?:^|\s)(C?DNSKEY|C?DS|RRSIG)\s+(?=\d|DNSKEY)", re.IGNORECASE)
_SIGNATURE_DATA = re.compile(r"\w+ \d+ \d+ \d{14} \d{14} ")
"""The data of an RRSIG record after the type that it covers, as in the output of `dig +short +dnssec`."""

_KEY_DATA = re.compile(r"(\d{1,5}) (\d{1,3}) (\w{1,20}) (.+)", re.ASCII)
"""Flags, protocol, algorithm, and the key in Base64."""
_DIGEST = re.compile(r"[0-9a-f]{40}|[0-9a-f]{64}|[0-9a-f]{96}", re.IGNORECASE)
"""The digest in a DS record: SHA-1, SHA-256 or SHA-384 in hexadecimal."""
_TTL_OR_CLASS = re.compile(r"IN|\d+|(\d+[smhdw])+", re.IGNORECASE)


class PastedKey(NamedTuple):
    """A key from pasted text. `owner` is the owner name of its record, or empty if the text has no owner name."""

    owner: str
    key: PublicKey


def read_keys(text: str) -> list[PastedKey]:
    """The keys in a text. Comments and signatures are skipped. Raises ValueError with the reason."""
    if len(text) > MAX_TEXT_LENGTH:
        raise ValueError(Reason("value_too_long", count=len(text), limit=MAX_TEXT_LENGTH))
    if _PRIVATE_KEY_MARKER.search(text):
        raise ValueError(Reason("private_key_pasted"))
    pasted = []
    for record in _records(text):
        head, type_, data = _split_at_type(record)
        if type_ in ("DS", "CDS"):
            raise ValueError(Reason("ds_pasted"))
        if type_ != "RRSIG" and not _SIGNATURE_DATA.match(data):
            key = _read_key(data)
            pasted.append(PastedKey(_owner(head), key))
    if not pasted:
        raise ValueError(Reason("not_a_dnskey"))
    return pasted


def _records(text: str) -> Iterator[str]:
    """Yields each record as one line. A line with only Base64 continues the previous record, because e-mail programs
    wrap long lines."""
    without_comments = _COMMENT.sub("", text)
    joined = _PARENTHESES.sub(lambda inside: f" {' '.join(inside[1].split())} ", without_comments)
    words: list[str] = []
    for line in filter(str.strip, joined.splitlines()):
        is_continued = _BASE64_LINE.fullmatch(line) and not _DATA_START.match(line) and not _TYPE.search(line)
        if words and not is_continued:
            yield " ".join(words)
            words = []
        words += line.split()
    if words:
        yield " ".join(words)


def _split_at_type(record: str) -> tuple[str, str, str]:
    """Splits a record into the text before its type, the type, and the data. A record without a type is all data."""
    type_ = _TYPE.search(record)
    if type_ is None:
        return "", "", record
    return record[: type_.start()], type_[1].upper(), record[type_.end() :]


def _owner(head: str) -> str:
    names = [word for word in head.split() if word != "@" and not _TTL_OR_CLASS.fullmatch(word)]
    if len(names) > 1:
        raise ValueError(Reason("not_a_dnskey"))
    return normalize_name(names[0]) if names else ""


def _read_key(data: str) -> PublicKey:
    fields = _KEY_DATA.fullmatch(data)
    if fields is None:
        raise ValueError(Reason("not_a_dnskey"))
    flags = int(fields[1])
    protocol = int(fields[2])
    encoded = fields[4].replace(" ", "")
    if _DIGEST.fullmatch(encoded):
        raise ValueError(Reason("ds_pasted"))
    if protocol != PROTOCOL or not flags & ZONE_KEY or flags > 0xFFFF:
        raise ValueError(Reason("not_a_zone_key", flags=flags, protocol=protocol))
    algorithm = _ALGORITHMS.get(fields[3].upper())
    if algorithm is None:
        supported = tuple(str(algorithm.value) for algorithm in (*_RSA, *_KEY_LENGTHS))
        raise ValueError(Reason("key_algorithm_unknown", algorithm=fields[3], known=supported))
    try:
        key = b64decode(encoded, validate=True)
    except binascii.Error, ValueError:
        key = b""
    if not _is_complete(key, algorithm):
        raise ValueError(Reason("key_damaged", algorithm=algorithm.value))
    return PublicKey.of(flags, algorithm, key)


def _is_complete(key: bytes, algorithm: Algorithm) -> bool:
    """Whether the key has a length that its algorithm permits."""
    if algorithm in _KEY_LENGTHS:
        return len(key) == _KEY_LENGTHS[algorithm]
    if not key:
        return False
    exponent_length = key[0]  # an RSA key consists of this byte, the exponent and the modulus
    modulus_length = len(key) - 1 - exponent_length
    return modulus_length in _RSA_MODULUS_LENGTHS
