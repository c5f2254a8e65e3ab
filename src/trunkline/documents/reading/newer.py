"""Reads the objects that a node has sent. If it is of a newer release, they may have unknown fields and values."""

from collections.abc import Mapping
from typing import Any, cast

from pydantic import ValidationError

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.reading.known_domains import domain_in_data
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason


def read_if_known[D: Document](model: type[D], body: Mapping[str, Any]) -> D | None:
    """The object; None if this release does not understand all of it."""
    body = model.with_former_defaults(body)
    if model is AccessDomain and (domain := domain_in_data(body)):
        return cast(D, domain)
    try:
        return model.model_validate(model.with_plain_parts(body)).compact()
    except ValidationError:
        return None


def read_known_fields[D: Document](model: type[D], body: Mapping[str, Any]) -> D:
    """The object without its unknown fields, so it must not be written back.

    Raises DocumentError for an unknown value, because any other value in its place would be a guess.
    """
    try:
        known = read_if_known(model, body)
        return known or cast(D, model.model_for(body).model_validate(model.with_former_defaults(body), extra="ignore"))
    except ValidationError as error:
        field = ".".join(map(str, error.errors()[0]["loc"]))
        raise DocumentError([Problem(f"{model.kind} {body['name']}", field, Reason("node_is_newer"))]) from None
