"""The rules of invitations: who may use one, what it creates, and what the removal of a member revokes."""

import pytest

from trunkline.control.change import ConfigChange
from trunkline.control.invitations import admit, invite, keys_of_member
from trunkline.control.operations.apply import apply, delete
from trunkline.control.operations.rename import rename
from trunkline.control.tokens import create_token, hash_of, revoke_token
from trunkline.documents.config import Config
from trunkline.documents.invitation import Invitation
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ClusterNode
from trunkline.documents.role import MemberRole, Role
from trunkline.errors import Conflict, DocumentError, StillReferenced, Unauthorized
from trunkline.reasons.reason import reason_of

NODE, AGENT = MemberRole.NODE, MemberRole.AGENT
EXPIRES = 3600.0
CLUSTER = Config.of([ClusterNode(name="ns1", joined=0), ClusterNode(name="ns2", joined=0)])


def after(*changes: ConfigChange, config: Config = CLUSTER) -> Config:
    for change in changes:
        draft = change.derive(config)
        config = config.changed(draft.written, draft.deleted, config.revision + 1)
    return config


def invited(role: MemberRole, name: str, *lines: str, secret: str = "secret") -> ConfigChange:
    invitation = Invitation(name=name, role=role, hash=hash_of(secret), by="alice", expires=EXPIRES, lines=lines)
    return invite(invitation, "ns1")


def used(role: MemberRole, *, secret: str = "secret", token: str = "token", now: float = 1.0) -> ConfigChange:
    return admit(secret, role, hash_of(token), "ns1", now)


BEIJING = invited(AGENT, "beijing", "mobile"), used(AGENT)


def test_an_agent_gets_its_location_and_a_token_for_only_that_location() -> None:
    config = after(*BEIJING)
    token = config.tokens["joined-beijing"]
    assert (token.role, token.place, token.hash) == (Role.AGENT, "beijing", hash_of("token"))
    assert config.location_documents["beijing"].lines == ("mobile",)


def test_an_existing_location_keeps_what_the_invitation_does_not_name() -> None:
    location = Location(name="beijing", city="Beijing", lines=("unicom",))
    assert after(apply([location]), invited(AGENT, "beijing"), used(AGENT)).location_documents["beijing"] == location
    assert after(apply([location]), *BEIJING).location_documents["beijing"].city == "Beijing"


def test_the_machine_that_used_an_invitation_can_repeat_that_even_after_the_expiry() -> None:
    assert used(AGENT, now=2 * EXPIRES).derive(after(*BEIJING)).written == []


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ([*BEIJING, used(AGENT, token="of another machine")], "invitation_used"),
        ([*BEIJING, revoke_token("joined-beijing"), used(AGENT)], "invitation_used"),
        ([*BEIJING, delete("place", "beijing"), used(AGENT)], "invitation_unknown"),
        ([invited(AGENT, "beijing"), used(AGENT, now=EXPIRES)], "invitation_expired"),
        ([invited(AGENT, "beijing"), used(AGENT, secret="another")], "invitation_unknown"),
        ([invited(AGENT, "beijing"), invited(AGENT, "beijing", secret="newer"), used(AGENT)], "invitation_unknown"),
        ([invited(AGENT, "beijing"), used(NODE)], "invitation_of_agent"),
        ([invited(NODE, "ns3"), used(AGENT)], "invitation_of_node"),
    ],
)
def test_an_invitation_is_refused_with_its_cause(changes: list[ConfigChange], code: str) -> None:
    with pytest.raises(Unauthorized) as refusal:
        after(*changes)
    assert reason_of(refusal.value).code == code


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ([invited(NODE, "ns1")], "name_of_node"),
        ([invited(AGENT, "ns2")], "name_of_node"),
        ([*BEIJING, invited(NODE, "beijing")], "name_of_agent"),
        ([create_token("joined-ns3", "other", role=Role.ADMIN), invited(NODE, "ns3")], "token_taken"),
        ([invited(NODE, "ns3"), create_token("joined-ns3", "other", role=Role.ADMIN), used(NODE)], "token_taken"),
    ],
)
def test_a_name_that_is_taken_is_refused(changes: list[ConfigChange], code: str) -> None:
    with pytest.raises(Conflict) as refusal:
        after(*changes)
    assert reason_of(refusal.value).code == code


def test_an_unknown_line_is_refused_when_the_invitation_is_made() -> None:
    with pytest.raises(DocumentError, match="there is no line mobil"):
        after(invited(AGENT, "beijing", "mobil"))


def test_a_node_that_is_replaced_loses_its_tokens_when_its_successor_joins() -> None:
    first = invited(NODE, "ns2"), used(NODE), create_token("local-ns2", "of its folder", role=Role.ADMIN)
    waiting = after(*first, invited(NODE, "ns2", secret="newer"))
    assert waiting.tokens.keys() == {"joined-ns2", "local-ns2"}
    replaced = after(used(NODE, secret="newer", token="new"), config=waiting)
    assert [(token.role, token.hash) for token in replaced.tokens.values()] == [(Role.REPLICA, hash_of("new"))]


def test_deleting_a_location_revokes_only_the_token_from_its_invitation() -> None:
    by_hand = create_token("by hand", "other", role=Role.AGENT, location="beijing")
    config = after(*BEIJING, by_hand, delete("place", "beijing"))
    assert (list(config.tokens), list(config.invitations)) == (["by hand"], [])


def test_a_member_is_not_removed_as_one_of_the_other_role() -> None:
    assert keys_of_member(after(*BEIJING), "beijing", NODE) == []
    assert keys_of_member(after(invited(NODE, "ns2"), used(NODE)), "ns2", AGENT) == []


def test_a_renamed_location_warns_of_its_agent_and_a_new_agent_revokes_the_old_token() -> None:
    renaming = rename(("place", "beijing"), "peking")
    (warning,) = renaming.derive(after(*BEIJING)).warnings
    assert warning.reason.code == "renaming_stops_agent"
    config = after(*BEIJING, renaming, invited(AGENT, "peking", secret="new"), used(AGENT, secret="new", token="new"))
    assert list(config.tokens) == ["joined-peking"]


def test_the_token_of_a_nodes_state_folder_is_revocable_only_once_the_node_is_not_listed() -> None:
    config = after(
        create_token("local-ns2", "of its folder", role=Role.ADMIN),
        create_token("local-ns9", "of a removed node", role=Role.ADMIN),
    )
    with pytest.raises(StillReferenced, match=r"node ns2.*remove that file.*trunkline nodes remove ns2"):
        after(revoke_token("local-ns2"), config=config)
    assert after(revoke_token("local-ns9"), config=config).tokens.keys() == {"local-ns2"}
