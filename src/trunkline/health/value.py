"""Immutable classes of which a node makes thousands of instances a second."""

from dataclasses import dataclass, field
from typing import dataclass_transform


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def value_class[T](cls: type[T]) -> type[T]:
    """A dataclass with slots that is frozen only for the type checker.

    A frozen dataclass sets each field through a function call, which would take a tenth of a large failover.
    """
    return dataclass(slots=True, unsafe_hash=True)(cls)
