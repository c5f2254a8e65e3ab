"""The token in the state folder: kept once created, and readable only for its owner."""

import stat
from pathlib import Path

import pytest

from trunkline.control.tokens import local_secret
from trunkline.errors import StoreUnreadable


@pytest.mark.parametrize("before", [None, "", "\n"], ids=["missing", "empty", "blank"])
def test_a_new_token_file_is_readable_only_for_its_owner(tmp_path: Path, before: str | None) -> None:
    path = tmp_path / "token"
    if before is not None:
        path.write_text(before)
        path.chmod(0o644)
    secret = local_secret(path)
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert local_secret(path) == secret == path.read_text().strip()


def test_an_unusable_token_file_is_reported(tmp_path: Path) -> None:
    with pytest.raises(StoreUnreadable, match="cannot be used"):
        local_secret(tmp_path / "nowhere" / "token")
