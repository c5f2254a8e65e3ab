"""Teams, the objects that they can own, and the owners of DNS names."""

from collections.abc import Iterable, Mapping
from typing import Annotated, ClassVar

from pydantic import AfterValidator, Field, StringConstraints

from trunkline.documents.document import Document
from trunkline.documents.values.dns_name import DomainName, with_parents
from trunkline.reasons.reason import Reason

Variable = Annotated[str, StringConstraints(pattern=r"^[A-Za-z_][A-Za-z0-9_]*$", max_length=500)]
"""The name of an environment variable."""


def _without_wildcard(name: str) -> str:
    if any(ancestor.startswith("*.") or ancestor == "*" for ancestor in with_parents(name)):
        raise ValueError(Reason("team_name_with_wildcard", name=name))
    return name


class TeamObject(Document):
    """An object that can belong to a team."""

    team: Annotated[str, StringConstraints(max_length=128)] | None = Field(
        None,
        description="the team that may change and use it; empty: shared by all teams. Default: a stored object keeps "
        "its team, and a new one gets that of the token",
    )


class Team(Document):
    """Operators who may change only their own DNS names and objects."""

    kind: ClassVar[str] = "team"

    names: tuple[Annotated[DomainName, AfterValidator(_without_wildcard)], ...] = Field(
        (),
        max_length=10_000,
        description="the DNS names that it owns, each with everything below it that no other team owns",
    )
    variables: tuple[Variable, ...] = Field(
        (), max_length=1000, description="the environment variables that it may use in header_env and url_env"
    )


class NameOwners:
    """Finds the team of a DNS name: the team that lists the name, or else the team that lists the closest ancestor."""

    def __init__(self, teams: Iterable[Team]) -> None:
        self._team_by_name = {name: team.name for team in teams for name in team.names}
        self._listed_below: dict[str, dict[str, str]] = {}
        for name, team in self._team_by_name.items():
            for ancestor in with_parents(name)[1:]:
                self._listed_below.setdefault(ancestor, {})[name] = team

    def team_of(self, name: str) -> str | None:
        """The team that owns a normalized name; None if no team does."""
        if not self._team_by_name:
            return None
        return next(filter(None, map(self._team_by_name.get, with_parents(name))), None)

    def listed_below(self, name: str) -> Mapping[str, str]:
        """The names strictly below this one that teams list, each with its team."""
        return self._listed_below.get(name, {})

    def teams_within(self, name: str) -> set[str | None]:
        """The teams that own the name or any name below it. None stands for names without a team."""
        return {self.team_of(name), *self.listed_below(name).values()}


def team_of(document: Document, owners: NameOwners) -> str | None:
    """The team of an object; None if it is shared. An access domain or a zone belongs to the team of its name."""
    if document.kind in ("access_domain", "zone"):
        return owners.team_of(document.name)
    if isinstance(document, TeamObject) and document.team:
        return document.team
    return None
