"""Refuses objects that leave out a field whose absence is dangerous. Stored objects may lack it, and keep working."""

from collections.abc import Iterable, Iterator, Mapping

from trunkline.documents.config import Key
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem
from trunkline.documents.monitors.udp import UdpMonitor
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason


def unstated_fields(sent: Iterable[Document], stored: Mapping[Key, Document] = frozendict()) -> Iterator[Problem]:
    """The problems of objects as a user has written them, except those that their stored versions have too."""
    for document in sent:
        if problems := _problems_of(document):
            known = {problem.reason for problem in _problems_of(stored.get((document.kind, document.key)))}
            place = f"{document.kind} {document.key}"
            yield from (problem.at(place) for problem in problems if problem.reason not in known)


def _problems_of(document: Document | None) -> list[FieldProblem]:
    if type(document) is UdpMonitor and not (document.expect or document.accept_silence):
        return [FieldProblem("expect", Reason("silence_passes"))]
    if type(document) is Zone:
        return [
            FieldProblem(f"updates.{index}.names", Reason("key_needs_names", name=permission.key.name))
            for index, permission in enumerate(document.updates)
            if not permission.names
        ]
    return []
