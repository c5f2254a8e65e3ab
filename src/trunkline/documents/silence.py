"""Silences, with which operators stop the alerts about a known failure without changing answers."""

from typing import Annotated, ClassVar

from pydantic import Field, StringConstraints

from trunkline.documents.document import Document, Name
from trunkline.documents.pool import Seconds
from trunkline.documents.reading.text_length import REASON, SHORT_TEXT
from trunkline.reasons.reason import Reason


class Silence(Document):
    """Temporarily stops the alerts about one address or one name. Answers do not change. For an address, an alert is
    still sent for an outage, or for a failing server that is in answers."""

    kind: ClassVar[str] = "silence"

    name: Name = Field(description="the name of the address, or of the access domains")
    of_name: bool = Field(
        False, description="true: it is for a name, whose failures then page nobody, and count as planned time"
    )
    reason: Annotated[str, StringConstraints(min_length=1), REASON] = Field(
        description="the reason; shown wherever a failure of the address is shown; at most 4,000 characters"
    )
    expires: Seconds = Field(description="seconds since the epoch, when it ends; at most 90 days ahead")
    by: Annotated[str, SHORT_TEXT] = Field(
        "", description="the author, always set from the token; at most 500 characters"
    )
    since: Seconds = Field(0, description="seconds since the epoch; set when it is written")

    def added_to(self, failure: Reason) -> Reason:
        """The reason of a failure, followed by who silenced it, why, and until when."""
        return Reason("silenced", cause=failure, at=self.expires, by=self.by or None, why=self.reason)
