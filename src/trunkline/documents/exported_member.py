"""The active member of a list, as a file has it. A node adds it to exports, and never stores it in the list."""

from pydantic import Field

from trunkline.documents.document import Name, Part

ACTIVE = "in an export: the active member of the list, which a new installation starts with"


class ExportedMember(Part):
    """The active member of a list at the time of an export."""

    member: Name = Field(description="the active pool or address")
    returns: int = Field(0, ge=0, description="how often the list had moved back, to tell which move is the later one")
    is_ordered: bool | None = Field(None, description="whether an operator had caused or confirmed the move")
    by: str = Field("", max_length=500, description="set by the node, to mark it as exported")
