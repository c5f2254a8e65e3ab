"""A request to put addresses back: to end their overrides, or their planned maintenance."""

from __future__ import annotations

from typing import Annotated

from pydantic import Field, StrictBool

from trunkline.documents.document import Name, Part


class Undrain(Part):
    """Ends the overrides of these addresses, or cancels their planned maintenance."""

    addresses: Annotated[tuple[Name, ...], Field(min_length=1)] = Field(description="the names of the addresses")
    planned: StrictBool = Field(False, description="true: overrides stay, and the next maintenance is cancelled")
    series: StrictBool = Field(
        False,
        description="true: maintenance is cancelled with all its occurrences; of the overrides, only the drain of a "
        "running occurrence ends",
    )
