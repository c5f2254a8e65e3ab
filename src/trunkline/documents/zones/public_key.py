"""The public key in a DNSKEY record, and its DS record."""

import hashlib
import struct
from base64 import b64encode
from dataclasses import dataclass

ZONE_KEY = 256
"""The flag of keys that may sign a zone (RFC 4034 section 2.1.1)."""

ENTRY_POINT = 1
"""The flag of keys that are meant to have a DS record."""

PROTOCOL = 3
"""The fixed value of the protocol field in a DNSKEY record."""

SHA256 = 2
"""The digest type of the DS records that are shown (RFC 4509)."""

DIGESTS = {1: "sha1", SHA256: "sha256", 4: "sha384"}
"""Digest types of DS records that a parent may have, the weakest first."""

_KEY_HEAD = struct.Struct("!HBB")
"""Flags, protocol and algorithm."""

_DS_HEAD = struct.Struct("!HBB")
"""Key tag, algorithm and digest type."""


@dataclass(frozen=True, slots=True, order=True)
class PublicKey:
    """A public key. `data` is the data of its DNSKEY record in wire format."""

    data: bytes

    @classmethod
    def of(cls, flags: int, algorithm: int, key: bytes) -> PublicKey:
        """The key with these fields."""
        return cls(_KEY_HEAD.pack(flags, PROTOCOL, algorithm) + key)

    @property
    def flags(self) -> int:
        return int.from_bytes(self.data[:2])

    @property
    def algorithm(self) -> int:
        return self.data[3]

    @property
    def text(self) -> str:
        """The data of its DNSKEY record in zone file notation."""
        flags, protocol, algorithm = _KEY_HEAD.unpack_from(self.data)
        return f"{flags} {protocol} {algorithm} {b64encode(self.data[_KEY_HEAD.size :]).decode()}"

    @property
    def tag(self) -> int:
        """The key tag (RFC 4034 appendix B)."""
        total = (sum(self.data[::2]) << 8) + sum(self.data[1::2])
        return (total + (total >> 16)) & 0xFFFF

    def ds(self, origin: bytes, digest_type: int = SHA256) -> bytes | None:
        """The data of the key's DS record; None for an unknown digest type. `origin` is the zone's name in wire
        format."""
        if digest_type not in DIGESTS:
            return None
        digest = hashlib.new(DIGESTS[digest_type], origin + self.data, usedforsecurity=False).digest()
        return _DS_HEAD.pack(self.tag, self.algorithm, digest_type) + digest

    def matches(self, origin: bytes, ds: bytes) -> bool:
        """Whether the data of a DS record belongs to this key."""
        return self.ds(origin, digest_type_of(ds)) == ds


def digest_type_of(ds: bytes) -> int:
    """The digest type in the data of a DS record."""
    return ds[3]


def ds_text(data: bytes) -> str:
    """The data of a DS record in zone file notation."""
    tag, algorithm, digest_type = _DS_HEAD.unpack_from(data)
    return f"{tag} {algorithm} {digest_type} {data[_DS_HEAD.size :].hex().upper()}"
