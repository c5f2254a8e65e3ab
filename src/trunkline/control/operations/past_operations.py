"""Keeps an old file from undoing what operators have done since it was written.

An export has the drains, forced states, silences and maintenance of its moment. The fields that only a node fills in
tell them from those that a user has declared, whichever release or program made the export.
"""

from collections.abc import Sequence

from trunkline.control.writes.authors import without_author
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.operations import has_ended, is_exported
from trunkline.documents.pool import Address
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason


def without_past_operations(
    documents: Sequence[Document], present: Config, now: float
) -> tuple[list[Document], list[Problem]]:
    """The objects to write, and warnings about those that are left out.

    Operations that are sent without any configuration are an order, and so are written. So are those of an
    address that the objects create: the node knows nothing newer, and a drained server would get users.
    """
    has_configuration = any(document.kind not in OPERATIONS for document in documents)
    created = {document.key for document in documents if document.kind == Address.kind} - present.addresses.keys()
    written = []
    warnings = []
    for document in documents:
        if document.kind not in OPERATIONS:
            written.append(document)
            continue
        place = f"{document.kind} {document.key}"
        stored = present.documents.get((document.kind, document.key))
        is_restored = document.name in created and stored is None
        if has_ended(document, now) and (has_configuration or is_exported(document)):
            warnings.append(Problem(place, "", Reason("operation_ended")))
        elif is_restored or not (has_configuration and is_exported(document)):
            written.append(document)
        elif isinstance(document, Maintenance) and document.repeat:  # its schedule lasts; only its next start passes
            written.append(document.model_copy(update={"next_start": None}) if stored else document)
        elif without_author(document) != without_author(stored):
            warnings.append(Problem(place, "", Reason("operation_exported")))
    return written, warnings
