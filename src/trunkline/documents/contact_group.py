"""Contact groups: recipients of alerts, and the events that cause alerts."""

from enum import StrEnum
from typing import Annotated, ClassVar, Literal, Self, get_args

from pydantic import Field, model_validator

from trunkline.documents.document import Name, Part
from trunkline.documents.reading.text_length import ADDRESS, SHORT_TEXT
from trunkline.documents.team import TeamObject
from trunkline.reasons.reason import Reason


class Event(StrEnum):
    """State changes of addresses, pools and nodes."""

    ADDR_ALERT = "addr_alert"
    ADDR_RESUME = "addr_resume"
    ADDR_POOL_UNAVAILABLE = "addr_pool_unavailable"
    ADDR_POOL_AVAILABLE = "addr_pool_available"
    NODE_PROBLEM = "node_problem"
    NODE_RECOVERED = "node_recovered"


BAD = frozenset({Event.ADDR_ALERT, Event.ADDR_POOL_UNAVAILABLE, Event.NODE_PROBLEM})
"""Events that may need action."""


class Severity(StrEnum):
    """Critical: access domains have no working server, or a node has an urgent problem. Warning: all other alerts."""

    WARNING = "warning"
    CRITICAL = "critical"


LanguageCode = Literal["en", "zh"]
"""The languages of alerts: English and Simplified Chinese."""

DomainEvent = Literal["addr_alert", "addr_resume", "addr_pool_unavailable", "addr_pool_available"]
"""Events that belong to an access domain; problems of a node do not."""

DOMAIN_EVENTS: tuple[DomainEvent, ...] = get_args(DomainEvent)

MAX_GROUPS = 5
"""The maximum number of contact groups that receive one event."""

Groups = Annotated[tuple[Name, ...], Field(max_length=MAX_GROUPS)]


class Channel(Part):
    """One destination: an Apprise URL, given directly or in an environment variable of the node."""

    title: Annotated[str, SHORT_TEXT] = Field(
        "",
        description="shown in place of the URL, which can contain secrets; at most 500 characters",
    )
    url: Annotated[str, ADDRESS] = Field(
        "",
        description="an Apprise URL: mailto://, dingtalk://, wecombot://, feishu://, slack://, json:// …; "
        "or the plain URL of a webhook, which is stored as an Apprise URL; "
        "at most 16,000 characters",
    )
    url_env: Annotated[str, SHORT_TEXT] = Field(
        "",
        pattern=r"^([A-Za-z_][A-Za-z0-9_]*)?$",
        description="name of an environment variable that holds the URL; at most 500 characters",
    )
    severity: Severity = Field(
        Severity.WARNING,
        description="the least severity that it receives; critical: only if access domains have no working server, or "
        "a node has an urgent problem, and when that is over",
    )
    events: tuple[Event, ...] = Field((), description="the only events that it receives; default: all")
    language: LanguageCode = Field("en", description="the language of its messages: en is English, zh is Chinese")

    def wants(self, event: Event, severity: Severity) -> bool:
        """Whether this channel receives an alert with this event and severity when its group is alerted."""
        is_severe_enough = self.severity in (Severity.WARNING, severity)
        wants_event = not self.events or event in self.events
        return is_severe_enough and wants_event

    @model_validator(mode="after")
    def _has_one_url(self) -> Self:
        if bool(self.url) == bool(self.url_env):
            raise ValueError(Reason("one_url"))
        return self


class ContactGroup(TeamObject):
    """Alerts go to all channels of the group that want them."""

    kind: ClassVar[str] = "contact_group"

    channels: tuple[Channel, ...] = Field(
        min_length=1, description="each receives every alert, unless it has a severity or events"
    )
