"""What `trunkline join` saves in a state folder, so that `serve` and `agent` need no options."""

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from trunkline.documents.role import MemberRole
from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.disk import write_whole

MEMBER_FILE = "member.json"

MEMBER_TOKEN = "member-token"
"""The file with the token that the member got for its invitation."""


@dataclass(frozen=True, slots=True)
class SavedMember:
    """A node or an agent that has joined.

    `invitation`  the hash of the invitation's secret; empty for a node whose options `trunkline listen` has saved
    `urls`        the nodes that an agent knows
    `options`     the start options of a node, by the names of the parameters of `serve.settings.Settings`
    """

    role: MemberRole
    name: str
    invitation: str
    urls: tuple[str, ...] = ()
    options: Mapping[str, Any] = frozendict()


def read_member(state: Path) -> SavedMember | None:
    """The member of a state folder; None if none has joined with it. Raises StoreUnreadable for a damaged file."""
    path = state / MEMBER_FILE
    try:
        path.stat()
    except OSError:  # also if the user may not enter the folder, which a command with a token need not do
        return None
    try:
        saved = json.loads(path.read_bytes())
        role = MemberRole(saved["role"])
        return SavedMember(role, saved["name"], saved["invitation"], tuple(saved["urls"]), dict(saved["options"]))
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise StoreUnreadable(Reason("member_file_unusable", path=str(path), error=str(error))) from None


def save_member(state: Path, member: SavedMember) -> None:
    """Raises OSError."""
    text = json.dumps(asdict(member), ensure_ascii=False, indent=2)
    write_whole(state / MEMBER_FILE, f"{text}\n".encode(), sync_name=True)
