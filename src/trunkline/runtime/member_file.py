"""What `trunkline join` saves in a state folder, so that `serve` and `agent` need no options."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from trunkline.documents.role import MemberRole
from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.disk import sync_folder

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
    options: Mapping[str, Any] = field(default_factory=dict)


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
    save_private(state / MEMBER_FILE, json.dumps(asdict(member), ensure_ascii=False, indent=2) + "\n")


def save_private(path: Path, text: str) -> None:
    """Replaces a file in one step, which survives a crash. Only its owner can read it. Raises OSError."""
    draft = path.with_name(f"{path.name}.new")
    draft.unlink(missing_ok=True)
    with os.fdopen(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    draft.rename(path)
    sync_folder(path.parent)
