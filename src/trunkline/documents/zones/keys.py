"""The keys that sign a zone (DNSSEC). Nodes create them, and all nodes of a store use the same ones."""

from typing import Annotated, ClassVar

from pydantic import ConfigDict, Field, StringConstraints

from trunkline.documents.document import Document, Part
from trunkline.documents.values.dns_name import DomainName
from trunkline.documents.zones.move import MoveProgress
from trunkline.documents.zones.public_key import ENTRY_POINT, SHA256, ZONE_KEY, PublicKey

DNSKEY_FLAGS = ZONE_KEY | ENTRY_POINT
"""The Zone Key and Secure Entry Point bits (RFC 4034 section 2.1.1): one key signs the zone and has the DS record."""

ALGORITHM = 13
"""ECDSA P-256 with SHA-256 (RFC 6605)."""

_HIDE_SECRETS_IN_ERRORS = ConfigDict(hide_input_in_errors=True)


class SigningKey(Part):
    """A key pair. Once caches know the key, it is `announced`: CDS and CDNSKEY records ask the parent to publish its DS
    record."""

    model_config = _HIDE_SECRETS_IN_ERRORS

    private: Annotated[str, StringConstraints(pattern="^[0-9a-f]{64}$")] = Field(
        repr=False, description="32 bytes in hexadecimal"
    )
    public: Annotated[str, StringConstraints(pattern="^[0-9a-f]{128}$")] = Field(
        description="X and Y in hexadecimal, as in the DNSKEY record"
    )
    made: float = Field(description="when the key was created, in seconds since the epoch")
    announced: bool = Field(False, description="whether CDS and CDNSKEY records ask the parent for its DS record")
    ends: float | None = Field(None, description="when a replaced key is deleted, in seconds since the epoch")

    @property
    def public_key(self) -> PublicKey:
        """The part that is published."""
        return PublicKey.of(DNSKEY_FLAGS, ALGORITHM, bytes.fromhex(self.public))

    @property
    def dnskey(self) -> bytes:
        """The data of its DNSKEY record."""
        return self.public_key.data

    @property
    def dnskey_text(self) -> str:
        """The data of its DNSKEY record in zone file notation."""
        return self.public_key.text

    @property
    def tag(self) -> int:
        """The key tag (RFC 4034 appendix B)."""
        return self.public_key.tag

    def ds(self, origin: bytes, digest_type: int = SHA256) -> bytes | None:
        """The data of its DS record for a zone with this name in wire format; None for an unknown digest type."""
        return self.public_key.ds(origin, digest_type)


class ZoneKeys(Document):
    """The signing keys of one zone, oldest first. Each key signs every record. The API never shows this document."""

    model_config = _HIDE_SECRETS_IN_ERRORS
    kind: ClassVar[str] = "zone_keys"

    name: DomainName = Field(description="the name of the zone")
    keys: tuple[SigningKey, ...] = Field(min_length=1, repr=False, description="the oldest first")
    since: float = Field(description="when signing began, in seconds since the epoch")
    ended: float | None = Field(None, description="when signing ended, in seconds since the epoch")
    move: MoveProgress | None = Field(None, description="how far the zone's move from or to another provider is")

    @property
    def newest(self) -> SigningKey:
        """The most recently created key. The parent should get its DS record once the key is announced."""
        return self.keys[-1]

    @property
    def announced(self) -> SigningKey | None:
        """The newest announced key, whose DS record the parent should have now. None as long as caches may still have
        unsigned answers."""
        return next((key for key in reversed(self.keys) if key.announced), None)

    def rolled(self, key: SigningKey) -> ZoneKeys:
        """A copy with a new key. The other keys stay until they are retired."""
        return self.model_copy(update={"keys": (*self.keys, key)})

    def retired(self, at: float) -> ZoneKeys:
        """A copy in which all keys except the newest end at the time `at`. A key that already has an end keeps it."""
        old_keys = [key if key.ends else key.model_copy(update={"ends": at}) for key in self.keys[:-1]]
        return self.model_copy(update={"keys": (*old_keys, self.newest)})
