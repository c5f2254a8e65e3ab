"""What overrides, silences and maintenance have in common: a node signs them, and they may end."""

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override, Pool
from trunkline.documents.silence import Silence


def is_exported(document: Document) -> bool:
    """Whether the object is an operation with the fields that a node fills in."""
    if isinstance(document, Override | Silence):
        return bool(document.by and document.since)
    return isinstance(document, Maintenance) and bool(document.by)


def has_ended(document: Document, now: float) -> bool:
    """Whether the object is an operation whose time is over."""
    if isinstance(document, Override | Silence):
        return document.expires is not None and document.expires <= now
    return isinstance(document, Maintenance) and next(document.occurrences(now), None) is None


def as_declared(document: Document, now: float) -> Document:
    """An exported operation or active member as if a user had written it, unless it has ended. Other objects stay as
    they are."""
    if (type(document) is AccessDomain or type(document) is Pool) and document.active:
        return document.model_copy(update={"active": document.active.model_copy(update={"by": ""})})
    if is_exported(document) and not has_ended(document, now):
        return document.model_copy(update={"by": ""})
    return document
