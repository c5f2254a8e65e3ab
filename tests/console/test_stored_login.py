"""What is stored of a login, and until when it counts."""

import json
from pathlib import Path
from typing import Any

import pytest

from trunkline.console import browser_login as stored_login
from trunkline.console.browser_login import remove_former_logins, store_login, stored_token


def test_only_the_cookie_of_the_last_login_opens_it(monkeypatch: pytest.MonkeyPatch) -> None:
    cookie: dict[str, Any] = {}
    storage: dict[str, Any] = {}
    assert stored_token(cookie, storage) == ""
    store_login(cookie, storage, "tl-secret")
    former = dict(cookie)
    assert stored_token(cookie, storage) == "tl-secret"
    assert "tl-secret" not in json.dumps([cookie, storage])
    store_login(cookie, storage, "tl-other")
    assert [stored_token(candidate, storage) for candidate in (cookie, former, {}, {"key": "?"})] == [
        "tl-other",
        "",
        "",
        "",
    ]
    monkeypatch.setattr(stored_login, "MAX_AGE", -1)
    assert stored_token(cookie, storage) == ""


def test_tokens_that_earlier_versions_stored_are_removed(tmp_path: Path) -> None:
    file = tmp_path / "storage-user-1.json"
    damaged = tmp_path / "storage-user-2.json"
    file.write_text('{"token": "tl-secret", "key": "x", "language": "zh"}')
    damaged.write_text("{")
    remove_former_logins(tmp_path)
    assert json.loads(file.read_text()) == {"language": "zh"}
    assert sorted(tmp_path.iterdir()) == [file, damaged]
