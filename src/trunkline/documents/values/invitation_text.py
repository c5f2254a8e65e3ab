"""An invitation as the one word that an operator pastes.

    tl1.BASE64URL(role | hash of the authority's key | secret | URLs, separated by spaces | CRC-32 of all that)

The checksum distinguishes a damaged copy from an invitation that the nodes do not know.
"""

import base64
import re
import struct
import zlib
from contextlib import suppress
from dataclasses import dataclass, field

from trunkline.documents.role import MemberRole
from trunkline.errors import Unauthorized
from trunkline.reasons.reason import Reason

VERSION = "1"

SECRET_BYTES = 16

MAX_LIFETIME = 7 * 86_400
"""The most seconds for which an invitation is valid."""

_HEAD = struct.Struct(f"c32s{SECRET_BYTES}s")
_CHECKSUM_BYTES = 4
_LETTERS = {MemberRole.NODE: b"n", MemberRole.AGENT: b"a"}
_ROLES = {letter: role for role, letter in _LETTERS.items()}

_MAX_PAYLOAD = 4096
"""The most characters that are read after the beginning of an invitation."""

_BEGINNING = re.compile(r"tl(?P<version>[0-9]{1,3})\.")
_PAYLOAD = re.compile(rf"[A-Za-z0-9_-]{{0,{_MAX_PAYLOAD}}}")
_ADDED_BY_PASTING = re.compile(r"[\s\\>\0\u00ad\u200b\ufeff]")
"""What terminals, shells and mail programs put into a long line that they wrap, and what UTF-16 adds to ASCII."""


@dataclass(frozen=True, slots=True)
class InvitationText:
    """What a machine needs to join. `key_hash` and `secret` are in hexadecimal."""

    role: MemberRole
    urls: tuple[str, ...]
    key_hash: str
    secret: str = field(repr=False)

    def encode(self) -> str:
        """The word, which needs no quotes in a shell."""
        head = _HEAD.pack(_LETTERS[self.role], bytes.fromhex(self.key_hash), bytes.fromhex(self.secret))
        content = head + " ".join(self.urls).encode()
        payload = base64.urlsafe_b64encode(content + _checksum(content)).decode()
        return f"tl{VERSION}.{payload.rstrip('=')}"


def has_invitation(text: str) -> bool:
    """Whether a text contains the beginning of an invitation."""
    return _BEGINNING.search(text) is not None


def read_invitation(text: str) -> InvitationText:
    """Finds the invitation in a text, which may have the whole command, quotes, line breaks and other sentences. Raises
    Unauthorized, whose message never repeats the text."""
    text = _ADDED_BY_PASTING.sub("", text)
    beginnings = list(_BEGINNING.finditer(text))
    if not beginnings:
        raise Unauthorized(Reason("invitation_missing"))
    starts = [beginning.end() for beginning in beginnings if beginning["version"] == VERSION]
    if not starts:
        raise Unauthorized(Reason("invitation_version", version=beginnings[0]["version"]))
    invitations = set(filter(None, (_intact_at(text, start) for start in starts)))
    if len(invitations) > 1:
        raise Unauthorized(Reason("several_invitations", count=len(invitations)))
    if not invitations:
        raise Unauthorized(Reason("invitation_damaged"))
    return invitations.pop()


def _intact_at(text: str, start: int) -> InvitationText | None:
    """The invitation whose payload begins there. Only the checksum shows where it ends, and the next word begins."""
    payload = _PAYLOAD.match(text, start)
    assert payload, "the pattern also matches nothing"
    for end in range(payload.end(), start, -1):
        with suppress(ValueError, KeyError, struct.error):
            return _decode(text[start:end])
    return None


def _decode(payload: str) -> InvitationText:
    data = base64.urlsafe_b64decode(payload)
    content = data[:-_CHECKSUM_BYTES]
    if data[-_CHECKSUM_BYTES:] != _checksum(content):
        raise ValueError("wrong checksum")
    letter, key_hash, secret = _HEAD.unpack_from(content)
    urls = tuple(content[_HEAD.size :].decode().split(" "))
    if not all(url.lower().startswith("https://") for url in urls):
        raise ValueError("a URL without TLS")
    return InvitationText(_ROLES[letter], urls, key_hash.hex(), secret.hex())


def _checksum(content: bytes) -> bytes:
    return zlib.crc32(content).to_bytes(_CHECKSUM_BYTES)
