"""An invitation as the one word that an operator pastes.

    tl1.BASE64URL(role | hash of the authority's key | secret | URLs, separated by spaces | CRC-32 of all that)

The checksum distinguishes a damaged copy from an invitation that the nodes do not know.
"""

from __future__ import annotations

import base64
import re
import struct
import zlib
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

_INVITATION = re.compile(r"tl(?P<version>[0-9]{1,3})\.(?P<payload>[A-Za-z0-9_-]*)")
_ADDED_BY_PASTING = re.compile(r"[\s\\>\u00ad\u200b\ufeff]")
"""What terminals, shells and mail programs put into a long line that they wrap."""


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
    return _INVITATION.search(text) is not None


def read_invitation(text: str) -> InvitationText:
    """Finds the invitation in a text, which may have the whole command, quotes and line breaks. Raises Unauthorized,
    whose message never repeats the text."""
    match = _INVITATION.search(_ADDED_BY_PASTING.sub("", text))
    if match is None:
        raise Unauthorized(Reason("invitation_missing"))
    if match["version"] != VERSION:
        raise Unauthorized(Reason("invitation_version", version=match["version"]))
    try:
        return _decode(match["payload"])
    except (ValueError, KeyError, struct.error):
        raise Unauthorized(Reason("invitation_damaged")) from None


def _decode(payload: str) -> InvitationText:
    data = base64.urlsafe_b64decode(payload + "==")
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
