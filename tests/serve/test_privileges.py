"""Which user the process may change to, and who owns the state folder."""

import os
import pwd
import subprocess
import sys
from pathlib import Path

import pytest
import typer

from trunkline.errors import StoreUnreadable
from trunkline.serve.options import read_identity
from trunkline.serve.privileges import find_identity, make_folder

NOBODY = pwd.getpwnam("nobody")
US = pwd.getpwuid(os.getuid())
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can become another user")


@as_root
@pytest.mark.needs_root
@pytest.mark.parametrize("name", ["nobody", str(NOBODY.pw_uid)])
def test_user_by_name_or_id_has_its_own_group(name: str) -> None:
    identity = find_identity(name)
    assert (identity.name, identity.user, identity.group) == ("nobody", NOBODY.pw_uid, NOBODY.pw_gid)
    assert 0 not in identity.groups


@as_root
@pytest.mark.needs_root
def test_group_can_be_chosen() -> None:
    identity = find_identity("nobody", "daemon")
    assert identity.group != NOBODY.pw_gid
    assert identity.group in identity.groups


REFUSED = [
    ("no-such-user", None, "there is no user no-such-user"),
    ("4000000000", None, "there is no user 4000000000"),
    (US.pw_name, "no-such-group", "there is no group no-such-group"),
    ("root", None, "root would keep all privileges"),
    (None, "daemon", "--group needs --user"),
]


@pytest.mark.parametrize(("user", "group", "message"), REFUSED)
def test_invalid_user_or_group_is_a_usage_error(user: str | None, group: str | None, message: str) -> None:
    with pytest.raises(typer.BadParameter, match=message):
        read_identity(user, group)


AS_NOBODY = f"""
import os, sys
from trunkline.serve.privileges import find_identity
if os.geteuid() == 0:
    os.setresuid({NOBODY.pw_uid}, {NOBODY.pw_uid}, {NOBODY.pw_uid})
    assert find_identity("nobody").is_current  # no root needed for the user that it is already
try:
    find_identity("daemon")
except ValueError as refused:
    print(refused)
"""


def test_only_root_can_change_the_user() -> None:
    done = subprocess.run([sys.executable, "-c", AS_NOBODY], capture_output=True, text=True)
    assert done.stdout.startswith("only root can become daemon: start it as root"), done.stderr


@as_root
@pytest.mark.needs_root
def test_new_folders_belong_to_the_user_and_existing_ones_keep_their_owner(tmp_path: Path) -> None:
    theirs = tmp_path / "a" / "theirs"
    ours = tmp_path / "ours"
    ours.mkdir()
    for folder in (theirs, ours):
        make_folder(folder, find_identity("nobody"))
    assert [folder.stat().st_uid for folder in (theirs, theirs.parent, ours)] == [NOBODY.pw_uid, NOBODY.pw_uid, 0]


def test_error_names_the_folder_that_cannot_be_created(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    with pytest.raises(StoreUnreadable, match=r"cannot make the state folder .*/file/state"):
        make_folder(tmp_path / "file" / "state", None)
