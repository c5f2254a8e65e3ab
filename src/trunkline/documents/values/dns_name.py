"""Domain names in normalized form: lower case, absolute, without the final dot."""

import re
from functools import lru_cache
from typing import Annotated

import dns.exception
import dns.name
from pydantic import AfterValidator

from trunkline.reasons.reason import Reason

_TOP_LABEL = re.compile(r"[a-z0-9_*-]+")
"""Matches the last label of a name that can be delegated. Other labels may contain anything (RFC 2181 section 11)."""

_URL = re.compile(r"https?:|[a-z]+://")
_HOST_IN_URL = re.compile(r"(?:https?:/*|[a-z]+://)?(?:[^/@]*@)?([\w*.-]*\w)", re.IGNORECASE)
_DOT = re.compile("[.\u3002\uff0e\uff61]")
"""Characters that separate labels in typed text (RFC 3490 section 3.1)."""

TYPOGRAPHIC_QUOTES = re.compile("[\u2018\u2019\u201c\u201d\uff02]")

MAX_LABEL_LENGTH = 63
MAX_NAME_LENGTH = 253
"""The maximum number of characters in the ASCII form of a name (RFC 1035 section 2.3.4)."""

_LABEL_IN_ERROR = re.compile(r""" (?:of |in )?['"].*['"]""", re.DOTALL)
"""IDNA errors repeat the label, which may be a secret that was typed into the wrong field."""

_NORMALIZED = re.compile(r"[a-z0-9_*-]{1,63}(?:\.[a-z0-9_*-]{1,63})*")
"""Matches normalized names without escapes. Most names are like this, and need no parser unless they are too long."""


def normalize_name(text: str) -> str:
    """The normalized form of a name; raises ValueError with the reason if it is invalid (RFC 1035 section 2.3.4)."""
    if is_normalized(text):
        return text
    refuse_typographic_quotes(text)
    try:
        return to_text(dns.name.from_text(text))
    except (dns.exception.DNSException, UnicodeError) as error:
        cause = _why_invalid(text) or Reason("text", text=_LABEL_IN_ERROR.sub("", str(error)))
        raise ValueError(Reason("not_a_domain_name", given=_quoted_excerpt(text), cause=cause)) from None


def refuse_typographic_quotes(text: str) -> None:
    """Raises ValueError if a name has typographic quotes, which word processors insert in place of straight ones. They
    would become part of the name's ASCII form."""
    if not text.isascii() and TYPOGRAPHIC_QUOTES.search(text):
        raise ValueError(Reason("not_a_domain_name", given=_quoted_excerpt(text), cause=Reason("typographic_quotes")))


def is_normalized(text: str) -> bool:
    """Whether a name is normalized and needs no parser. False for a name with escapes, even if it is normalized."""
    return len(text) <= MAX_NAME_LENGTH and _NORMALIZED.fullmatch(text) is not None


@lru_cache(4096)
def parse_name(text: str) -> dns.name.Name:
    """Parses a normalized name. The result is cached, because the checks of a document parse its name several times."""
    if is_normalized(text):
        return dns.name.Name((*text.encode().split(b"."), b""))
    return dns.name.from_text(text)


def unicode_name(text: str) -> str:
    """A normalized name with U-labels (RFC 5890) for display. The name is returned unchanged if its Unicode form is not
    printable, or would not convert back to the same name."""
    if "xn--" not in text:
        return text
    try:
        readable = dns.name.from_text(text).to_unicode(omit_final_dot=True, idna_codec=dns.name.IDNA_2008)
        return readable if readable.isprintable() and normalize_name(readable) == text else text
    except dns.exception.DNSException, ValueError:
        return text


def _quoted_excerpt(text: str) -> str:
    return repr(text if len(text) <= 80 else f"{text[:40]}...{text[-37:]}")


def _why_invalid(text: str) -> Reason | None:
    """Why the name is invalid and what to write instead; None if the cause is not one of the common mistakes."""
    if _URL.match(text.lower()) and (host := host_in_url(text.lower())):
        return Reason("is_url", name=host)
    labels = _DOT.split(text)
    if "" in labels[:-1]:
        corrected = ".".join(filter(None, labels))
        return Reason("label_empty", name=corrected if corrected and len(corrected) <= MAX_NAME_LENGTH else None)
    longest_label = max(map(len, labels))
    if text.isascii() and longest_label > MAX_LABEL_LENGTH:
        return Reason("label_too_long", count=longest_label, limit=MAX_LABEL_LENGTH)
    if text.isascii() and len(text) > MAX_NAME_LENGTH:
        return Reason("name_too_long", count=len(text), limit=MAX_NAME_LENGTH)
    return None


def to_text(name: dns.name.Name) -> str:
    """An absolute name in normalized form; the root is "."."""
    text = b".".join(name.labels).lower().decode("latin-1").removesuffix(".")
    needs_no_escape = is_normalized(text) and text.count(".") == len(name.labels) - 2 and not name.labels[-1]
    return text if needs_no_escape else name.to_text(omit_final_dot=True).lower()


def to_wire(name: dns.name.Name) -> bytes:
    """Wire format without compression, in lower case, as the engine compares names."""
    return b"".join([_LENGTH_BYTES[len(label)] + label.lower() for label in name.labels])


_LENGTH_BYTES = tuple(bytes([length]) for length in range(64))
"""The length byte before a label, by the label's length."""


def text_to_wire(text: str) -> bytes:
    """Wire format of a normalized name. Names without escapes need no parser, which is faster."""
    if "\\" in text or text == ".":
        return to_wire(dns.name.from_text(text))
    return b"".join([_LENGTH_BYTES[len(label)] + label for label in text.encode().split(b".")]) + b"\0"


def with_parents(text: str) -> list[str]:
    """A normalized name and all its parents except the root, the closest first."""
    labels = re.findall(r"(?:\\.|[^.\\])+", text) if "\\" in text else text.split(".")
    return [".".join(labels[depth:]) for depth in range(len(labels))]


def normalize_hosted_name(text: str) -> str:
    """The normalized form of a name to be served. It must have no spaces, and must not be the root ("", "@" or ".")."""
    if is_normalized(text):
        return text
    if text in ("", "@", ".") or any(letter.isspace() for letter in text):
        raise ValueError(Reason("not_a_name_to_answer", given=_quoted_excerpt(text)))
    return normalize_name(text)


def host_in_url(name: str) -> str:
    """The host part of a text that is a URL or has a port or path.

    Returns an empty string if the text is a plain domain name. If no host is found, returns the words "a name such as
    example.com", which a message can show instead of the host.
    """
    if not _URL.match(name) and _TOP_LABEL.fullmatch(name.rpartition(".")[2]):
        return ""
    match = _HOST_IN_URL.match(name)
    return match[1] if match else "a name such as example.com"


DomainName = Annotated[str, AfterValidator(normalize_hosted_name)]
"""A domain name in normalized form; internationalised labels become A-labels."""
