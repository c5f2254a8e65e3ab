"""Fields that the product gives to the objects that it writes, although they are not the defaults."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Set

from trunkline.errors import DocumentError, TrunklineError
from trunkline.reasons.reason import Reason

OWN_REDIRECTS: Mapping[str, bool] = {"follow_redirects": True, "same_host_only": True}
"""Most sites redirect port 80 to HTTPS without asking the application. The response of another host, such as a sign-in
service, says nothing about the checked server."""

AVOID_UNSTEADY: Mapping[str, bool] = {"avoid_unsteady": True}

ADVISED_THRESHOLD = 400
"""That of the advised check, with `all_down: responding`. A proxy answers 404 when its application has gone."""

EXTRAS = frozenset({"server", "public_names", "fail_over_alone", "same_host_only", *AVOID_UNSTEADY})
"""These fields are left out while a node of an earlier release refuses them. The printed failover time still holds."""


def fields_too_new(error: TrunklineError) -> frozenset[str]:
    """The fields that were refused because a node of an earlier release does not know them or their values."""
    problems = error.problems if isinstance(error, DocumentError) else ()
    return frozenset(problem.field for problem in problems if problem.reason.codes & {"field_too_new", "value_too_new"})


def notes_on_left_out(fields: Set[str]) -> Iterator[Reason]:
    """What the operator must know if these EXTRAS were refused."""
    if of_monitor := fields - {"server", "public_names", "fail_over_alone"}:
        yield Reason("extras_left_out", fields=tuple(sorted(of_monitor)))
    if "server" in fields:
        yield Reason("server_left_out")
    if "public_names" in fields:
        yield Reason("public_names_left_out")
    if "fail_over_alone" in fields:
        yield Reason("fail_over_alone_left_out")
