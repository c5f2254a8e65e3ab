"""Looks up hosts in the node's own zones in its engine.

That needs no resolver that passes client subnets on, and works before the zone is delegated.
"""

from __future__ import annotations

from trunkline.checks.host_query import HostResponse, LookupFailed, Question, read_response, write_query
from trunkline.engine import Engine

_SENDER = "127.0.0.1"


def ask_engine(engine: Engine, question: Question, own_subnet: str) -> HostResponse | None:
    """The engine's response. A question without a subnet is asked with `own_subnet`, that of the node's own line.

    Returns None if a resolver has to be asked: the name is delegated, leads to a CNAME in another zone, or does not
    exist here. The zone may still be served elsewhere, with more names.
    """
    asked = question._replace(subnet=question.subnet or own_subnet)
    wire = engine.answer(write_query(asked), _SENDER, tcp=True)
    if wire is None:
        return None
    try:
        response = read_response(wire, asked)
    except LookupFailed:
        return None
    if not response.exists:
        return None
    return response if question.subnet else response._replace(ignores_subnet=False)
