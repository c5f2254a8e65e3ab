"""Problems and warnings in responses of the API. Their reasons are in a list beside them."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import chain, repeat
from typing import Any

from trunkline.errors import Problem
from trunkline.reasons.reason import read_reason


def read_problems(written: Iterable[Any], reasons: Iterable[Any]) -> list[Problem]:
    """Nodes of earlier versions send no reasons."""
    return [
        Problem(one["place"], one["field"], read_reason(reason, one["message"], one["remedy"]))
        for one, reason in zip(written, chain(reasons, repeat(None)), strict=False)
    ]
