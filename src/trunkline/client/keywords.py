"""Former names of keyword arguments, which programs for earlier releases still use."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

F = TypeVar("F", bound=Callable[..., Any])


def also_named(**present_names: str) -> Callable[[F], F]:
    """`@also_named(place="location")` lets a method take its argument `location` as `place` too."""

    def decorate(method: F) -> F:
        @wraps(method)
        def call(*arguments: Any, **keywords: Any) -> Any:
            renamed = {present_names.get(name, name): value for name, value in keywords.items()}
            return method(*arguments, **renamed)

        return cast(F, call)

    return decorate
