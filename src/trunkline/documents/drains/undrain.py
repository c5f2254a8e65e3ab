"""A request to put addresses back: to end their overrides, or their planned maintenance."""

from typing import Annotated, Self

from pydantic import Field, StrictBool, model_validator

from trunkline.documents.document import Name, Part
from trunkline.reasons.reason import Reason


class Undrain(Part):
    """Ends the overrides of these addresses, or their silences, or cancels their planned maintenance."""

    addresses: Annotated[tuple[Name, ...], Field(min_length=1)] = Field(
        description="the names of the addresses; with silences, also of access domains"
    )
    planned: StrictBool = Field(False, description="true: overrides stay, and the next maintenance is cancelled")
    series: StrictBool = Field(
        False,
        description="true: maintenance is cancelled with all its occurrences; of the overrides, only the drain of a "
        "running occurrence ends",
    )
    tag: Name | None = Field(None, description="only the drains with this tag end; default: all overrides")
    untagged: StrictBool = Field(False, description="true: only the drains without a tag end; of several, the caller's")
    silences: StrictBool = Field(False, description="true: overrides stay, and silences end")

    @model_validator(mode="after")
    def _ends_one_thing(self) -> Self:
        if self.tag and (self.planned or self.series):
            raise ValueError(Reason("tag_needs_drain"))
        if sum(map(bool, (self.tag, self.untagged, self.silences, self.planned or self.series))) > 1:
            raise ValueError(Reason("undrain_one_thing"))
        return self
