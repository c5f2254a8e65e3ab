"""Runs the process as an unprivileged user once root has opened the ports."""

import ctypes
import grp
import os
import pwd
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import trunkline
from trunkline.errors import PrivilegeError, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_word

CAP_NET_ADMIN = 12
CAP_IPC_LOCK = 14
CAP_PERFMON = 38
CAP_BPF = 39
CAPABILITY_VERSION_3 = 0x20080522


@dataclass(frozen=True, slots=True)
class Identity:
    """A user's name, and the numeric ids of the user, its group and its supplementary groups."""

    name: str
    user: int
    group: int
    groups: tuple[int, ...]

    @property
    def is_current(self) -> bool:
        """Whether the process runs as that user already, as after a hot upgrade."""
        return os.getresuid() == (self.user,) * 3  # the real, the effective and the saved user id


def find_identity(user: str, group: str | None = None) -> Identity:
    """The user with this name or id, in `group` or else in the user's own group.

    Raises ValueError, with the cause, if the process cannot run as that user.
    """
    try:
        account = pwd.getpwuid(int(user)) if user.isdecimal() else pwd.getpwnam(user)
    except KeyError:
        raise ValueError(f"there is no user {user} on this system") from None
    group_id = account.pw_gid if group is None else _group_id(group)
    identity = Identity(account.pw_name, account.pw_uid, group_id, _groups(account, group_id))
    if identity.user == 0:
        raise ValueError("root would keep all privileges: name another user")
    if os.geteuid() != 0 and not identity.is_current:
        raise ValueError(f"only root can become {identity.name}: start it as root, or as {identity.name}")
    return identity


def _group_id(group: str) -> int:
    try:
        entry = grp.getgrgid(int(group)) if group.isdecimal() else grp.getgrnam(group)
    except KeyError:
        raise ValueError(f"there is no group {group} on this system") from None
    return entry.gr_gid


def _groups(user: pwd.struct_passwd, group: int) -> tuple[int, ...]:
    """The supplementary groups of the user, without the group root."""
    return tuple(group_id for group_id in os.getgrouplist(user.pw_name, group) if group_id != 0)


def drop_privileges(identity: Identity) -> None:
    """Changes all threads of this process to that user, irreversibly; does nothing if it already runs as that user.

    Raises PrivilegeError if the user cannot read the program's files: later imports would fail.
    """
    if not identity.is_current:
        _change_to(identity)
    for path in (os.__file__, trunkline.__file__):
        if not os.access(path, os.R_OK):
            remedy = "install trunkline, and the Python that it runs by, where all users can read them"
            raise PrivilegeError(f"the user {identity.name} cannot read {path} ({remedy})")


def _change_to(identity: Identity) -> None:
    os.setgroups(identity.groups)
    os.setresgid(identity.group, identity.group, identity.group)
    os.setresuid(identity.user, identity.user, identity.user)  # leaving uid 0 also drops all capabilities
    with suppress(PermissionError):
        os.setuid(0)
        raise RuntimeError(f"this process runs as {identity.name}, but could become root again")


def drop_xdp_capabilities() -> None:
    """Gives up the capabilities that are needed only to attach AF_XDP. A process that runs as root keeps them.

    Call it before other threads start, because each thread has its own capabilities. CAP_NET_RAW stays, because ping
    monitors may need it.
    """
    libc = ctypes.CDLL(None)
    header = (ctypes.c_uint32 * 2)(CAPABILITY_VERSION_3, 0)  # 0: the calling thread
    # The low 32 bits of the effective, permitted and inheritable sets, followed by the high 32 bits of each.
    capability_sets = (ctypes.c_uint32 * 6)()
    if os.geteuid() != 0 and libc.capget(header, capability_sets) == 0:
        for capability in (CAP_NET_ADMIN, CAP_IPC_LOCK, CAP_PERFMON, CAP_BPF):
            half, bit = divmod(capability, 32)
            for index in range(3 * half, 3 * half + 3):  # this half of each of the three sets
                capability_sets[index] &= ~(1 << bit)
        libc.capset(header, capability_sets)


def make_folder(folder: Path, owner: Identity | None) -> None:
    """Creates the state folder and its missing parents, and gives the new folders to `owner`. An existing folder keeps
    its owner, because other files may be in it. Raises StoreUnreadable."""
    try:
        for path in reversed([folder, *folder.parents]):
            if not path.exists():
                path.mkdir()
                if owner and not owner.is_current:
                    os.chown(path, owner.user, owner.group)
        folder.mkdir(exist_ok=True)  # fails if a file has that name
    except OSError as error:
        raise StoreUnreadable(Reason("state_folder_not_made", folder=str(folder), error=str(error.strerror))) from None


def require_writable(folder: Path, owner: Identity) -> None:
    """Raises StoreUnreadable if the process cannot write to the folder. Call it after changing to the user `owner`."""
    if not os.access(folder, os.R_OK | os.W_OK | os.X_OK):
        path = str(folder)
        reason = Reason("state_folder_not_writable", user=owner.name, folder=path, quoted=shell_word(path))
        raise StoreUnreadable(reason)
