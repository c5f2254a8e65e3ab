"""Passes on the objects that only a newer node understands, so that its export can be applied again."""

from collections.abc import Iterable, Mapping, Sequence
from itertools import islice

from trunkline.client import Client, Json, sections_of
from trunkline.client.harm import without_trial
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS, SECTION_OF
from trunkline.documents.kinds import KINDS
from trunkline.documents.operations import as_declared
from trunkline.documents.reading.newer import read_known_fields
from trunkline.documents.reading.read import MAX_PROBLEMS, ParsedDocument, RawDocument, invalid_documents, split_texts
from trunkline.errors import DocumentError, Forbidden, Problem, TrunklineError
from trunkline.reasons.reason import text

IN_REQUEST = "body."
"""The start of the place of a problem if the node cannot read an object, as in `body.pools.3.site`."""


class NewerObjects:
    """Collects such objects as JSON."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._sections: dict[str, list[Json]] = {}

    def add(self, section: str, body: Json) -> None:
        """Adds an object that is to be sent as it is."""
        self._sections.setdefault(section, []).append(body)

    def zone_settings(self, name: str) -> Json:
        """The collected zone of this name if it has no records, which are then in a zone file; otherwise None."""
        zones = (body for body in self._sections.get("zones", ()) if "records" not in body)
        return next((body for body in zones if body["name"] == name), None)

    def take_from(self, texts: Sequence[tuple[str, str]], refusal: DocumentError) -> tuple[ParsedDocument, ...]:
        """Takes the objects for which this release has refused the texts, and returns the others.

        Only the node can tell a new field from a mistyped one. Raises DocumentError unless it can read them all.
        """
        sources: dict[str, list[RawDocument]] = {}
        try:
            if len(refusal.problems) > MAX_PROBLEMS and self._stops_node_too(texts):
                raise refusal
            known, unknown = split_texts(texts)
            for raw in unknown:
                sources.setdefault(raw.section, []).append(raw)
                self.add(raw.section, raw.data)
            problems = self._problems_at_node(self._sections)
        except TrunklineError, ValueError:  # a syntax error, no node, or a value that JSON cannot hold
            raise refusal from None
        if not problems:
            return known
        if any(problem.place == IN_REQUEST + problem.field for problem in problems):
            raise refusal  # the node has stopped at a section, so the refusal says more
        raise DocumentError([_in_file(problem, sources) for problem in problems])

    def _stops_node_too(self, texts: Sequence[tuple[str, str]]) -> bool:
        """Whether the node stops reading at the first invalid objects. Then the others need not be looked at."""
        sections: dict[str, list[Json]] = {}
        for raw in islice(invalid_documents(texts), MAX_PROBLEMS + 1):
            sections.setdefault(raw.section, []).append(raw.data)
        return len(self._problems_at_node(sections)) > MAX_PROBLEMS

    def _problems_at_node(self, sections: dict[str, list[Json]]) -> list[Problem]:
        try:
            with without_trial():
                self._client.plan(sections)
        except DocumentError as error:  # other problems may come from the missing rest of the files
            return [problem for problem in error.problems if problem.place.startswith(IN_REQUEST)]
        except Forbidden:
            pass  # rights are judged after reading, and again with all objects
        return []

    def declare_operations(self, now: float) -> None:
        """Does what `as_declared` does for known objects."""
        for kind in OPERATIONS:
            for body in self._sections.get(SECTION_OF[kind], ()):
                operation = read_known_fields(KINDS[kind], body)
                if as_declared(operation, now) != operation:
                    del body["by"]

    def sections_with(self, documents: Iterable[Document], *, is_part: bool) -> dict[str, list[Json]]:
        """The body of a request with these objects and the collected ones."""
        sections = sections_of(documents, is_part=is_part)
        for section, bodies in self._sections.items():
            sections.setdefault(section, []).extend(bodies)
        return sections


def with_upgrade_advice(problem: Problem) -> Problem:
    """For a problem of objects that this release has read: a node that cannot read them is older."""
    if problem.place.startswith(IN_REQUEST) and problem.reason.code != "second_document":
        return Problem(problem.place, problem.field, text(problem.message, "the node is too old for this: upgrade it"))
    return problem


def _in_file(problem: Problem, sources: Mapping[str, Sequence[RawDocument]]) -> Problem:
    """The problem with its file and line, instead of its place in the request."""
    _, section, index, *steps = problem.place.split(".")
    path = tuple(int(step) if step.isdecimal() else step for step in steps)
    return Problem(sources[section][int(index)].locate(path), problem.field, problem.reason)
