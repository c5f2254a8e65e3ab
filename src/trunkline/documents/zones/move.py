"""The move of a signed zone from or to another provider. Meanwhile both sign the zone, each with its own keys, and both
publish the keys of both (RFC 8901 section 2.1.2, RFC 6781 section 4.3.5)."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Any, Literal

from pydantic import Field, field_validator

from trunkline.documents.document import Part
from trunkline.documents.endpoint import Endpoint
from trunkline.documents.words import items_of
from trunkline.documents.zones.pasted_keys import read_keys
from trunkline.documents.zones.public_key import PublicKey
from trunkline.reasons.reason import Reason

MAX_KEYS = 16
"""Keys of the other provider. Few providers have more than four, even while they replace keys."""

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
        return [name for item in items_of(value) for name in item.split()] if isinstance(value, str) else value

    @field_validator("keys", mode="before")
    @classmethod
    def _from_pasted(cls, value: Any) -> Any:
        """Keeps only the data of each record, so that the same keys are the same configuration in any notation."""
        texts = _pasted_texts(value)
        if texts is None:
            return value
        keys = dict.fromkeys(pasted.key for text in texts[: MAX_KEYS + 1] for pasted in read_keys(text))
        if len(texts) > MAX_KEYS or len(keys) > MAX_KEYS:
            raise ValueError(Reason("too_many_keys", limit=MAX_KEYS))
        return tuple(key.text for key in keys)

    @property
    def public_keys(self) -> tuple[PublicKey, ...]:
        """The parsed `keys`."""
        return tuple(pasted.key for text in self.keys for pasted in read_keys(text))


def require_keys_of(zone: str, written_move: Any) -> None:
    """Raises ValueError if a record in the keys of a move, as the user has written it, names another zone."""
    for owner in _owners(written_move):
        if owner not in ("", zone):
            raise ValueError(Reason("key_of_other_zone", owner=owner, zone=zone))


def _owners(written_move: Any) -> Iterator[str]:
    texts = _pasted_texts(written_move.get("keys")) if isinstance(written_move, dict) else None
    for text in (texts or [])[:MAX_KEYS]:
        with suppress(ValueError):  # it is reported for the field `keys`
            yield from (pasted.owner for pasted in read_keys(text))


def _pasted_texts(value: Any) -> list[str] | None:
    """One text or several as a list, without empty ones; None for other values."""
    texts = [value] if isinstance(value, str) else value
    if isinstance(texts, list | tuple) and all(isinstance(text, str) for text in texts):
        return [text for text in texts if text.strip()]
    return None


class MoveProgress(Part):
    """What the checks of a move have seen so far. Times are in seconds since the epoch, and TTLs in seconds.

    TTLs are the longest that were seen, because caches keep an earlier TTL after it is lowered.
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
        """Whether no cache needs the provider that the zone leaves any more."""
        return self.drained is not None and self.drained <= now


def progress_of(move: Move, stored: MoveProgress | None, now: float) -> MoveProgress:
    """The progress of a move that may just have begun or turned back. The way back needs no new exchange of keys."""
    if stored is None:
        return MoveProgress(began=now, direction=move.direction)
    if stored.direction == move.direction:
        return stored
    return stored.model_copy(update={"began": now, "direction": move.direction, "drained": None, "finished": False})
