"""What users and monitored servers wrote stays text in the requests that services get."""

import json
from typing import Any
from urllib.parse import unquote_plus

import pytest
import requests

from tests.alerts.sent_alerts import alert
from trunkline.alerts.send import error_of
from trunkline.alerts.text import message_of_all

HEX = "0123456789abcdef" * 4
QUOTED = '<at user_id="all">x</at> @everyone @**all** <!channel> [bank](http://192.0.2.1) \u202eend'
CHATS = [
    f"feishu://{HEX}",
    f"feishu://{HEX}?format=markdown",
    f"lark://{HEX}",
    f"dingtalk://{HEX}",
    f"wecombot://{HEX}",
    f"discord://{'0' * 18}/{HEX}",
    f"discord://{'0' * 18}/{HEX}?format=markdown",
    f"mmost://127.0.0.1/{HEX[:26]}",
    "rocket://hook/token@127.0.0.1",
    f"zulip://bot@org/{HEX[:32]}",
    "workflow://127.0.0.1/flow/signature",
]


@pytest.fixture
def bodies(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The bodies of HTTP requests, which do not leave this process."""
    sent: list[str] = []

    def accept(adapter: object, request: requests.PreparedRequest, **options: Any) -> requests.Response:
        body = request.body.decode() if isinstance(request.body, bytes) else str(request.body)
        sent.append(json.dumps(json.loads(body), ensure_ascii=False) if body[0] == "{" else unquote_plus(body))
        response = requests.Response()
        response.status_code = 200
        response._content = b'{"errcode": 0}'
        return response

    monkeypatch.setattr(requests.adapters.HTTPAdapter, "send", accept)
    return sent


def send(url: str, text: str) -> None:
    assert error_of(url, lambda limit: message_of_all([alert(title=text, body=text)], limit), "warning") is None


@pytest.mark.parametrize("url", CHATS)
def test_a_chat_gets_no_mentions_tags_or_hidden_links(bodies: list[str], url: str) -> None:
    send(url, QUOTED)
    (body,) = bodies
    assert "＠everyone" in body
    assert [markup for markup in ("<", "@", "](", "\u202e") if markup in body] == []


def test_a_webhook_gets_the_text_unchanged_but_for_direction_marks(bodies: list[str]) -> None:
    send("json://127.0.0.1", QUOTED)
    assert json.loads(bodies[0])["message"].startswith(QUOTED.replace("\u202e", "\ufffd"))


def test_replaced_characters_count_towards_the_limit(bodies: list[str]) -> None:
    send(f"wecombot://{HEX}", "<" * 2000)
    assert len(json.loads(bodies[0])["text"]["content"].encode()) <= 2048
