"""The settings for sign-in by OpenID Connect, and the rights that follow from a user's groups."""

import re
from collections.abc import Collection, Iterable
from typing import Annotated, Literal, NamedTuple, Self

from pydantic import AfterValidator, Field, StringConstraints, model_validator

from trunkline.documents.document import PRINTABLE, Name, Part
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.monitors.tls import Certificates, first_public_key
from trunkline.documents.role import ROLES_WITH_TEAMS, Role
from trunkline.reasons.reason import Reason

SIGN_IN_AUTHOR = "trunkline (sign-in/out)"
"""The author of the writes that add and remove users' tokens. The history leaves these writes out. No token can have
this name, because names contain no slash."""

MAX_RULES = 1000

USER_ROLES = (Role.ADMIN, Role.OPERATOR, Role.VIEWER)
"""The roles that users can get, the highest first."""

_LOOPBACK_HOST = r"(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d+)?"
_PROVIDER_URL = re.compile(rf"(https://[\w.:\[\]-]+|http://{_LOOPBACK_HOST})(/[!-~]*)?", re.ASCII)
_ORIGIN = re.compile(r"https?://[\w.:\[\]-]+", re.ASCII)


def is_provider_url(url: str) -> bool:
    """Whether secrets may be sent to this URL: it uses TLS, or leads to this machine."""
    return _PROVIDER_URL.fullmatch(url) is not None


def _issuer(url: str) -> str:
    if url and (not is_provider_url(url) or re.search(r"[?#]|/\.well-known/", url)):
        raise ValueError(Reason("not_an_issuer"))
    return url


def _origin(url: str) -> str:
    """The URL of a console as browsers write it: in lower case, and without a default port."""
    origin = url.rstrip("/").lower()
    if not _ORIGIN.fullmatch(origin):
        raise ValueError(Reason("not_a_console_url"))
    return origin.removesuffix(":443" if origin.startswith("https:") else ":80")


Text = Annotated[str, StringConstraints(max_length=255)]
Origin = Annotated[Text, AfterValidator(_origin)]
Scope = Annotated[Text, StringConstraints(pattern=PRINTABLE)]


class GroupRule(Part):
    """The rights of the members of one group."""

    group: Annotated[Text, StringConstraints(min_length=1)] = Field(description="as the provider writes it")
    role: Literal["viewer", "operator", "admin"] = Field(description="the role of its members")
    team: Name | None = Field(None, description="the team that limits them; default: none, so they are not limited")

    @model_validator(mode="after")
    def _team_fits_role(self) -> Self:
        if self.team and Role(self.role) not in ROLES_WITH_TEAMS:
            raise ValueError(Reason("admin_rule_with_team"))
        return self


class SignIn(Part):
    """Sign-in by OpenID Connect. It is on if `issuer` is set."""

    issuer: Annotated[Text, AfterValidator(_issuer)] = Field(
        "", description="the provider's URL, exactly as its tokens name it; default: users log in with tokens only"
    )
    title: Annotated[str, StringConstraints(max_length=64)] = Field(
        "", description="the provider's name on the login page; default: the host name of the issuer"
    )
    client_id: Text = Field("", description="the name under which trunkline is registered at the provider")
    client_secret: Annotated[str, StringConstraints(max_length=1024)] = Field(
        "", repr=False, description="only admins can read it; default: none, for a public client"
    )
    ca_certificate: Annotated[Certificates, AfterValidator(str.strip)] | None = Field(
        None, description="the certificates of the provider's private CA, in PEM; default: the system's"
    )
    console_urls: Annotated[tuple[Origin, ...], Field(max_length=100)] = Field(
        (), description="the URLs at which users open the console; `trunkline login` names the first"
    )
    scopes: Annotated[tuple[Scope, ...], Field(max_length=100)] = Field(
        ("profile",), description="the scopes to ask for beside openid; some providers need groups"
    )
    groups_claim: Annotated[Text, StringConstraints(min_length=1)] = Field(
        "groups", description="the claim that lists a user's groups; a dot leads into a nested claim"
    )
    groups: Annotated[tuple[GroupRule, ...], Field(max_length=MAX_RULES)] = Field(
        (), description="the role and team of each group; users in none of these groups have no access"
    )
    hours: Annotated[float, Field(strict=True, gt=0, le=720)] = Field(8, description="how long a sign-in lasts")

    def problems(self) -> FieldProblems:
        """What would make every sign-in fail."""
        if not self.issuer:
            return
        for field in ("client_id", "console_urls", "groups"):
            if not getattr(self, field):
                yield FieldProblem(f"sign_in.{field}", Reason("sign_in_needs", field=field))
        if self.ca_certificate and not first_public_key(self.ca_certificate):
            yield FieldProblem("sign_in.ca_certificate", Reason("not_pem_certificate"))


class Rights(NamedTuple):
    """A role, and the teams that limit it. Without teams it is not limited."""

    role: Role
    teams: tuple[str, ...] = ()


def rights_of(groups: Collection[str], rules: Iterable[GroupRule]) -> Rights | None:
    """The highest role that a rule gives to one of these groups; None if no rule applies.

    Only the rules with that role decide on the teams, so a team that the user may only view does not become writable.
    Teams that are missing in the configuration stay in the result. Such a team permits nothing, whereas an empty list
    of teams would permit everything.
    """
    matching_rules = [rule for rule in rules if rule.group in groups]
    for role in USER_ROLES:
        teams = {rule.team for rule in matching_rules if rule.role == role}
        if None in teams:
            return Rights(role)
        if teams:
            return Rights(role, tuple(sorted(filter(None, teams))))
    return None
