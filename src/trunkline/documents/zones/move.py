"""The move of a signed zone from or to another provider. During the move, each provider signs the zone with its own
keys, and publishes the other's public keys too (RFC 8901 section 2.1.2, RFC 6781 section 4.3.5)."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Any, Literal

from pydantic import Field, field_validator

from trunkline.documents.document import Part
from trunkline.documents.values.endpoint import Endpoint
from trunkline.documents.values.words import items_of
from trunkline.documents.zones.pasted_keys import read_keys
from trunkline.documents.zones.public_key import PublicKey
from trunkline.reasons.reason import Reason

MAX_KEYS = 16
"""The maximum number of the other provider's keys. Few providers have more than four, even during a key roll."""

MAX_NAMESERVERS = 16

Direction = Literal["in", "out"]


class Move(Part):
    """The other provider of a signed zone, while the zone moves."""

    direction: Direction = Field("in", description="`in` from the other provider to trunkline, or `out` to it")
    nameservers: tuple[Endpoint, ...] = Field(
        min_length=1,
        max_length=MAX_NAMESERVERS,
        description="the other provider's name servers: their names, or IP addresses if your nodes have the same names",
    )
    keys: tuple[str, ...] = Field(
        (), description=f"the other provider's DNSKEY records, as `dig` or a `.key` file has them; at most {MAX_KEYS}"
    )

    @field_validator("nameservers", mode="before")
    @classmethod
    def _from_text(cls, value: Any) -> Any:
        if not isinstance(value, str):
            return value
        return [name for item in items_of(value) for name in item.split()]

    @field_validator("keys", mode="before")
    @classmethod
    def _from_pasted(cls, value: Any) -> Any:
        """Keeps only the data of each pasted record, so that the notation of a key does not matter."""
        texts = _pasted_texts(value)
        if texts is None:
            return value
        texts_to_read = texts[: MAX_KEYS + 1]  # bounds the work for a list that is too long anyway
        keys = dict.fromkeys(pasted.key for text in texts_to_read for pasted in read_keys(text))
        if len(texts) > MAX_KEYS or len(keys) > MAX_KEYS:
            raise ValueError(Reason("too_many_keys", limit=MAX_KEYS))
        return tuple(key.text for key in keys)

    @property
    def public_keys(self) -> tuple[PublicKey, ...]:
        """The parsed `keys`."""
        return tuple(pasted.key for text in self.keys for pasted in read_keys(text))


def require_keys_of(zone: str, raw_move: Any) -> None:
    """Raises ValueError if a pasted key record belongs to another zone. `raw_move` is the field before validation."""
    for owner in _owners(raw_move):
        if owner not in ("", zone):
            raise ValueError(Reason("key_of_other_zone", owner=owner, zone=zone))


def _owners(raw_move: Any) -> Iterator[str]:
    texts = _pasted_texts(raw_move.get("keys")) if isinstance(raw_move, dict) else None
    for text in (texts or [])[:MAX_KEYS]:
        with suppress(ValueError):  # the validator of `keys` reports invalid text
            yield from (pasted.owner for pasted in read_keys(text))


def _pasted_texts(value: Any) -> list[str] | None:
    """The non-empty texts in a value that is a string or a list of strings; None for any other value."""
    texts = [value] if isinstance(value, str) else value
    if isinstance(texts, list | tuple) and all(isinstance(text, str) for text in texts):
        return [text for text in texts if text.strip()]
    return None


class MoveProgress(Part):
    """What the checks of a move have seen so far. Times are in seconds since the epoch, and TTLs in seconds.

    Each TTL is the longest that was seen: after a TTL is lowered, caches still hold records with the old one.
    """

    began: float = Field(description="when the move was configured")
    direction: Direction = Field(description="the direction that `drained` and `finished` are about")
    exchange: str = Field("", description="a digest of the keys that `ready` is about")
    ready: float | None = Field(None, description="when all caches accept the answers of both providers")
    drained: float | None = Field(None, description="when no cache has anything from the provider that the zone leaves")
    finished: bool = Field(False, description="whether only the configuration remains to be cleaned up")
    ds_ttl: int | None = Field(None, description="of the DS records at the parent")
    dnskey_ttl: int = Field(0, description="of the DNSKEY records at both providers")
    ns_ttl: int = Field(0, description="of the NS records at the parent and at the provider that the zone leaves")

    def is_drained(self, now: float) -> bool:
        """Whether all answers of the provider that the zone leaves have expired from caches."""
        return self.drained is not None and self.drained <= now


def progress_of(move: Move, stored: MoveProgress | None, now: float) -> MoveProgress:
    """The progress of a move: new if none is `stored`, and partly reset if the direction was reversed. The exchange of
    keys stays valid for the reverse direction."""
    if stored is None:
        return MoveProgress(began=now, direction=move.direction)
    if stored.direction == move.direction:
        return stored
    return stored.model_copy(update={"began": now, "direction": move.direction, "drained": None, "finished": False})
