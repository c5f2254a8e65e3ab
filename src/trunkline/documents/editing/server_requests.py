"""The requests that add, change or remove a server, for all names and both IP versions."""

from typing import Annotated, Self

from pydantic import Field, StrictBool, field_validator, model_validator

from trunkline.documents.document import LineReference, Name, Part, Weight
from trunkline.documents.pool import SiteName
from trunkline.documents.values.endpoint import Endpoint
from trunkline.documents.values.ip_text import is_address
from trunkline.reasons.reason import Reason

PerCent = Annotated[int, Field(strict=True, ge=1, le=99)]
ServerText = Annotated[str, Field(min_length=1, max_length=300)]

MAX_ITEMS = 1000
SERVER = "the server's name, one of its IP addresses, or the name of one of its addresses"
SHARE = "its per cent of the answers of each pool with the policy weight or round_robin, which becomes weight"


class AddServer(Part):
    """Adds a server to the end of all pools of other servers, or to a site, with the same monitors."""

    name: Name = Field(description="a name for the new server, such as mobile-2")
    endpoints: tuple[Endpoint, ...] = Field(min_length=1, max_length=MAX_ITEMS, description="IPv4, IPv6 or both")
    beside: tuple[ServerText, ...] = Field(
        (), max_length=MAX_ITEMS, description="the servers, or single addresses, whose pools it joins"
    )
    site: SiteName | None = Field(
        None,
        description="the names of `beside` get it in their pool for this site, or in a new one. Without `beside`: all "
        "names with the policy proximity, if they have the same servers",
    )
    share: PerCent | None = Field(None, description=SHARE)
    weight: Weight | None = Field(None, description="its weight in pools with weights; with round_robin, its share")
    lines: tuple[LineReference, ...] = Field(
        (), max_length=MAX_ITEMS, description="it joins no pools: the names of `beside` get a new one for these lines"
    )

    @field_validator("name")
    @classmethod
    def _is_no_ip(cls, name: str) -> str:
        if is_address(name.partition(",")[0]):
            raise ValueError(Reason("server_name_is_ip", name=name))
        return name

    @model_validator(mode="after")
    def _has_one_way_to_get_users(self) -> Self:
        if not (self.beside or self.site):
            raise ValueError(Reason("beside_or_site"))
        if sum(map(bool, (self.share, self.weight, self.lines))) > 1:
            raise ValueError(Reason("share_weight_or_lines"))
        return self


class ChangeServer(Part):
    """Changes all addresses of a server. What is not given stays as it is."""

    name: ServerText = Field(description=SERVER)
    endpoints: tuple[Endpoint, ...] = Field(
        (), max_length=MAX_ITEMS, description="each new one replaces the one of its IP version that is not listed"
    )
    share: PerCent | None = Field(None, description=SHARE)
    enabled: StrictBool | None = Field(
        None,
        description="false disables all its addresses; true enables all but those that were disabled apart from it",
    )


class RemoveServer(Part):
    """Deletes a server's addresses with their drains, maintenance and silences, and what is then empty or unused."""

    name: ServerText = Field(description=SERVER)


class RetireSite(Part):
    """Removes the servers and the pools of a site. Servers of other sites that stand by in these pools stay."""

    site: SiteName = Field(description="in any spelling")
    servers: tuple[ServerText, ...] = Field(
        (), max_length=MAX_ITEMS, description="remove these servers instead, such as those that one name has there"
    )
