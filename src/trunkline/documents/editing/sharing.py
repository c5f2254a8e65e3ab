"""The requests that let names share the pools of another name, or give a name checks of its own."""

from typing import Annotated, Self

from pydantic import Field, StrictBool, model_validator

from trunkline.documents.document import Part
from trunkline.documents.values.dns_name import DomainName
from trunkline.reasons.reason import Reason

MAX_NAMES = 1000
"""The most names that one request lists."""

DomainNames = Annotated[tuple[DomainName, ...], Field(max_length=MAX_NAMES)]


class Share(Part):
    """Replaces copies of a name's pools with these pools, and deletes what is then unused."""

    pools_of: DomainName = Field(description="the name whose pools and checks remain")
    names: DomainNames = Field((), description="the names with copies; default: all that have one of its servers")
    drop_checks: StrictBool = Field(False, description="with names, true: also if their own checks are different")

    @model_validator(mode="after")
    def _drops_only_checks_of_given_names(self) -> Self:
        if self.drop_checks and not self.names:
            raise ValueError(Reason("drop_checks_needs_names"))
        return self


class Unshare(Part):
    """Gives a name copies of its pools, addresses and monitors, whose checks ask for that name."""

    name: DomainName = Field(description="a name that shares its pools")
    path: str | None = Field(None, description="the path for http and https; default: that of the shared check")
