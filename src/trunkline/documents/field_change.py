"""The change of one field of a document."""

from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True, slots=True)
class FieldChange:
    """`before` is None if the field or list member is new, `after` is None if it was removed."""

    field: str
    before: Any
    after: Any
