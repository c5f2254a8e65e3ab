"""An agent that has joined with an invitation: it starts from its state folder, and keeps the nodes' URLs in it."""

from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from trunkline.documents.role import MemberRole
from trunkline.errors import StoreUnreadable, Unauthorized
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log
from trunkline.runtime.member_file import MEMBER_TOKEN, SavedMember, read_member, save_member


class JoinedAgent:
    """`urls` are those of the nodes that the agent knew last."""

    def __init__(self, state: Path, member: SavedMember) -> None:
        self.location = member.name
        self.token_file = state / MEMBER_TOKEN
        self.urls = member.urls
        self._state = state
        self._member = member

    def remember(self, urls: Iterable[str]) -> None:
        """Saves the URLs if they have changed, so that a restart finds the nodes even if all earlier ones are gone."""
        new_urls = tuple(sorted(urls))
        if set(new_urls) == set(self.urls):
            return
        try:
            saved = read_member(self._state)
            if saved and saved.invitation == self._member.invitation:  # otherwise another join has replaced this one
                save_member(self._state, replace(saved, urls=new_urls))
        except (OSError, StoreUnreadable) as error:
            log.warning(f"the URLs of the nodes are not saved, so a restart may not find them: {error}")
        else:
            self.urls = new_urls

    def removal(self) -> Unauthorized:
        """What it means if a node does not accept this agent's token."""
        return Unauthorized(Reason("agent_removed", name=self.location))


def find_joined_agent(state: Path) -> JoinedAgent | None:
    """The agent that has joined with this state folder, if any. Raises StoreUnreadable."""
    member = read_member(state)
    return JoinedAgent(state, member) if member and member.role is MemberRole.AGENT else None
