"""The state folder of a machine that joins. After each step, the folder is in a state from which a join can continue.

save a new token as pending ──► the nodes accept it ──► set an empty store aside ──► save the options ──► use the token
"""

import fcntl
import os
import sqlite3
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from secrets import token_urlsafe
from tempfile import mkdtemp

from trunkline.authority import key_hash
from trunkline.cli.node_address import running_node_url
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.role import MemberRole
from trunkline.errors import Conflict, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.disk import sync_folder, write_whole
from trunkline.runtime.member_file import MEMBER_TOKEN, SavedMember, read_member, save_member
from trunkline.runtime.trusted_authority import AUTHORITY_FILE
from trunkline.serve.privileges import Identity, make_folder
from trunkline.store.sqlite.damage import connect_read_only

PENDING_TOKEN = "member-token.pending"
LOCK_FILE = "join.lock"
STORE = "store.sqlite"
SAVED_DOCUMENTS = "documents.jsonl"

FILES_OF_STORE = (SAVED_DOCUMENTS, "snapshot.bin", "state.jsonl", "lines", STORE, f"{STORE}-wal", f"{STORE}-shm")
"""What a node without a configuration leaves, and a replica must not find. The saved documents come before the store,
because without it they would look like the remains of a lost configuration."""

KINDS_IN_USE = (*SECTION_OF, "node")
"""A store with an object of one of these kinds has a configuration, or shares one."""

TOKEN_BYTES = 24


class MemberFolder:
    """A state folder. Its methods raise StoreUnreadable if the folder cannot be used."""

    def __init__(self, path: Path, owner: Identity | None) -> None:
        """`owner` gets the folder if it is new."""
        self.path = path
        self._owner = owner

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Creates the folder if it is missing. Raises Conflict while another join uses it."""
        umask = os.umask(0o027)  # the mode that the services give the folder
        try:
            make_folder(self.path, self._owner)
        finally:
            os.umask(umask)
        with ExitStack() as stack:
            with self._as_owner():
                lock = stack.enter_context((self.path / LOCK_FILE).open("a"))
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise Conflict(Reason("join_runs", folder=str(self.path))) from None
            yield

    @property
    def has_running_node(self) -> bool:
        """Whether a node runs with this folder."""
        with self._as_owner():
            return running_node_url(self.path) is not None

    def member(self) -> SavedMember | None:
        """The member that has joined with this folder; None if there is none, or its file is damaged."""
        with self._as_owner(), suppress(StoreUnreadable):
            return read_member(self.path)
        return None

    def node_name(self, authority_hash: str) -> str:
        """The name of the node that has joined the installation of this authority with this folder; empty if none."""
        member = self.member()
        if member is None or member.role is not MemberRole.NODE:
            return ""
        return member.name if self._trusts(authority_hash) else ""

    def has_store_of(self, authority_hash: str) -> bool:
        """Whether a node of the installation of this authority has run with this folder."""
        with self._as_owner():
            has_store = (self.path / STORE).exists()
        return has_store and self._trusts(authority_hash)

    def _trusts(self, authority_hash: str) -> bool:
        with self._as_owner(), suppress(FileNotFoundError, ValueError):
            return key_hash((self.path / AUTHORITY_FILE).read_text("ascii")) == authority_hash
        return False

    def require_no_configuration(self) -> None:
        """Raises Conflict if the store has a configuration, or may have one."""
        with self._as_owner():
            if self._has_configuration():
                raise Conflict(Reason("folder_has_configuration", folder=str(self.path)))

    def _has_configuration(self) -> bool:
        store = self.path / STORE
        if not store.exists():
            return (self.path / SAVED_DOCUMENTS).exists()
        if not store.stat().st_size:
            return False
        try:
            with closing(connect_read_only(store)) as connection:
                kinds = {kind for (kind,) in connection.execute("SELECT DISTINCT kind FROM documents")}
        except sqlite3.Error:
            return True
        return not kinds.isdisjoint(KINDS_IN_USE)

    def token_for(self, invitation: str) -> str:
        """The secret of the token for the invitation with this hash. It is the same when the join is repeated."""
        member = self.member()
        pending = self.path / PENDING_TOKEN
        in_use = self.path / MEMBER_TOKEN
        with self._as_owner():
            if in_use.exists() and member and member.invitation == invitation:
                return in_use.read_text("ascii").strip()
            if not pending.exists():
                write_whole(pending, f"{token_urlsafe(TOKEN_BYTES)}\n".encode(), sync_name=True)
            return pending.read_text("ascii").strip()

    def set_empty_store_aside(self) -> None:
        """Moves the files of a stopped node into a new subfolder. Raises Conflict if it has a configuration."""
        self.require_no_configuration()
        with self._as_owner():
            paths = [self.path / name for name in FILES_OF_STORE if (self.path / name).exists()]
            if paths:
                target = Path(mkdtemp(prefix="before-join-", dir=self.path))
                for path in paths:
                    path.rename(target / path.name)

    def save(self, member: SavedMember, authority: str, token: str) -> None:
        """Saves all that the member needs to start. `authority` is the certificate, as PEM."""
        with self._as_owner():
            write_whole(self.path / AUTHORITY_FILE, authority.encode(), sync_name=True)
            write_whole(self.path / MEMBER_TOKEN, f"{token}\n".encode(), sync_name=True)
            save_member(self.path, member)
            (self.path / PENDING_TOKEN).unlink(missing_ok=True)
            sync_folder(self.path)

    def save_options(self, member: SavedMember) -> None:
        """Saves the name and the options of a node that needs no token from another."""
        with self._as_owner():
            save_member(self.path, member)

    @contextmanager
    def _as_owner(self) -> Iterator[None]:
        """Lets root act as the folder's owner. So new files belong to that user, and a link in the folder cannot lead
        root to other files."""
        try:
            with ExitStack() as stack:
                folder = self.path.stat()
                if os.geteuid() == 0 and folder.st_uid != 0:
                    stack.callback(os.setegid, os.getegid())
                    stack.callback(os.seteuid, 0)
                    os.setegid(folder.st_gid)
                    os.seteuid(folder.st_uid)
                yield
        except (OSError, UnicodeDecodeError) as error:
            code = "join_needs_root" if isinstance(error, PermissionError) and os.geteuid() else "join_folder_unusable"
            raise StoreUnreadable(Reason(code, folder=str(self.path), error=str(error))) from None
