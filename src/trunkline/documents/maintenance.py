"""Planned maintenance of an address. At its start, it becomes an override that drains the address."""

from __future__ import annotations

from typing import Annotated, ClassVar, Self

from pydantic import AwareDatetime, Field, StringConstraints, model_validator

from trunkline.documents.document import Document
from trunkline.documents.pool import Override
from trunkline.documents.reading.text_length import REASON, SHORT_TEXT
from trunkline.reasons.reason import Reason


class Maintenance(Document):
    """Planned work on the address of the same name. At its start, it is replaced with an override that drains the
    address until its end."""

    kind: ClassVar[str] = "maintenance"

    reason: Annotated[str, StringConstraints(min_length=1), REASON] = Field(
        description="the reason of the drain; at most 4,000 characters"
    )
    starts: AwareDatetime = Field(description="with its time zone, such as 2030-03-01T02:00:00+08:00")
    ends: AwareDatetime = Field(description="with its time zone, such as 2030-03-01T04:00:00+08:00")
    alert: bool = Field(False, description="as in an override")
    by: Annotated[str, SHORT_TEXT] = Field(
        "", description="the author, always set from the token; at most 500 characters"
    )

    @model_validator(mode="after")
    def _ends_after_start(self) -> Self:
        if self.ends <= self.starts:
            raise ValueError(Reason("ends_before_start"))
        return self

    def drain(self, existing: Override | None, now: float) -> Override | None:
        """The override that drains the address from now until the maintenance ends.

        Returns None if the maintenance is over. Also returns None if the `existing` override keeps the address out for
        at least as long, because the end of the maintenance must not bring back a server that is out for another
        reason.
        """
        ends = min(self.ends.timestamp(), LAST_SECOND)
        if ends <= now:
            return None
        if existing and existing.state != "up":
            outlasts_maintenance = existing.expires is None or existing.expires >= ends
            if outlasts_maintenance:
                return None
        return Override(
            name=self.name, state="drain", reason=self.reason, by=self.by, since=now, expires=ends, alert=self.alert
        )


LAST_SECOND = 253_402_300_799
"""The end of the year 9999 in UTC, the latest end of an override."""
