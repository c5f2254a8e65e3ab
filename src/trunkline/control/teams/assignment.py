"""Assigns a team to each object that a caller sends."""

from collections.abc import Sequence

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kind_names import KINDS_WITH_TEAM
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason


def with_teams(documents: Sequence[Document], present: Config, teams: Sequence[str]) -> Sequence[Document]:
    """Fills in the team of objects that state none: a stored object keeps its team, and a new one gets the caller's.

    If the caller is in several `teams`, a new object gets the team that the other sent objects belong to. Raises
    DocumentError if a new object needs a team, but the other objects belong to several of these teams or to none.
    """
    if not (present.teams or teams):
        return documents
    existing_teams = [team for team in teams if team in present.teams] or teams[:1]
    if len(existing_teams) > 1:
        sent_teams = {_known_team(document, present) for document in documents}
        existing_teams = [team for team in existing_teams if team in sent_teams] or existing_teams
    return [_with_team(document, present, existing_teams) for document in documents]


def _known_team(document: Document, present: Config) -> str | None:
    stored = present.documents.get((document.kind, document.key), document)
    return present.team_of(document) or present.team_of(stored)


def _with_team(document: Document, present: Config, teams: Sequence[str]) -> Document:
    if document.kind not in KINDS_WITH_TEAM or vars(document)["team"] is not None:
        return document
    if stored := present.documents.get((document.kind, document.key)):
        team = present.team_of(stored)
    elif len(teams) > 1:
        reason = Reason("which_team", teams=tuple(teams), team=teams[0])
        raise DocumentError([Problem(f"{document.kind} {document.key}", "team", reason)])
    else:
        team = teams[0] if teams else None
    return document.model_copy(update={"team": team}) if team else document


def as_stored(document: Document) -> Document:
    """The object in its stored form, in which the `team` of a shared object is None instead of ""."""
    return document.model_copy(update={"team": None}) if vars(document).get("team") == "" else document
