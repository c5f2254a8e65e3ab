"""Which parts of documents are secret, and what their placeholders stand for when a document is written."""

from collections.abc import Mapping
from typing import Any

import pytest

from tests.support.given import monitor
from trunkline.documents.config import Config
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.secrets import body_without_secrets, with_stored_secrets, without_secrets
from trunkline.documents.settings import Settings
from trunkline.errors import DocumentError


def web(headers: Mapping[str, str], **fields: Any) -> Document:
    return monitor("web", **{"protocol": "http", "headers": headers, **fields})


def group(*channels: str) -> ContactGroup:
    """Channels as "title=url" or "url"."""
    parts = [channel.rpartition("=") for channel in channels]
    return ContactGroup.model_validate(
        {"name": "ops", "channels": [{"title": title, "url": url} for title, _, url in parts]}
    )


@pytest.mark.parametrize(
    "name",
    ["Authorization", "proxy-authorization", "Cookie", "X-Api-Key", "X-Auth-Token", "Session-Id", "X-Password",
     "X-Hub-Signature"],
)  # fmt: skip
def test_values_of_headers_with_credentials_are_secret(name: str) -> None:
    document = web({name: "x", "Accept": "text/html"}, header_env={"X-Token-2": "TRUNKLINE_HEADER_WEB"})
    hidden = without_secrets(document)
    assert hidden == document.model_copy(update={"headers": {name: HIDDEN, "Accept": "text/html"}})
    assert body_without_secrets("monitor", document.model_dump()) == hidden.model_dump()


def test_request_bodies_with_credentials_are_secret() -> None:
    for body, shown in {"user=a&password=b": HIDDEN, '{"ping": 1}': '{"ping": 1}', "": ""}.items():
        document = web({}, method="POST", request_body=body)
        assert without_secrets(document) == document.model_copy(update={"request_body": shown})
        assert body_without_secrets("monitor", document.model_dump())["request_body"] == shown


def sign_in(secret: str) -> Settings:
    return Settings.model_validate({"sign_in": {"client_secret": secret}})


def test_the_client_secret_of_the_sign_in_is_secret() -> None:
    assert without_secrets(sign_in("x")) == sign_in(HIDDEN)


WEB = web({"Authorization": "x"})

CASES: dict[str, tuple[Document, Document, Document | str]] = {
    "a header": (WEB, web({"authorization": HIDDEN, "Accept": "*/*"}), web({"authorization": "x", "Accept": "*/*"})),
    "another protocol": (
        WEB,
        web({"Authorization": HIDDEN}, protocol="https"),
        web({"Authorization": "x"}, protocol="https"),
    ),
    "a request body": (
        web({}, method="POST", request_body="password=x"),
        web({}, method="POST", request_body=HIDDEN),
        web({}, method="POST", request_body="password=x"),
    ),
    "a new request body": (WEB, web({}, method="POST", request_body=HIDDEN), "request_body"),
    "a new header": (WEB, web({"Cookie": HIDDEN}), "headers.Cookie"),
    "no secret": (WEB, web({"Accept": HIDDEN}), web({"Accept": HIDDEN})),
    "a new monitor": (monitor("other"), web({"Cookie": HIDDEN}), "headers.Cookie"),
    "another kind of monitor": (monitor("web"), web({"Cookie": HIDDEN}), "headers.Cookie"),
    "a client secret": (sign_in("x"), sign_in(HIDDEN), sign_in("x")),
    "a new client secret": (sign_in(""), sign_in(HIDDEN), "sign_in.client_secret"),
    "channels by title": (group("a=json://1", "b=json://2"), group(f"b={HIDDEN}"), group("b=json://2")),
    "channels without a title": (group("json://1", "json://2"), group(HIDDEN, HIDDEN), group("json://1", "json://2")),
    "one fewer without a title": (group("json://1", "json://2"), group(HIDDEN), "channels.0.url"),
    "one more without a title": (group("json://1"), group("a=json://2", HIDDEN), group("a=json://2", "json://1")),
    "a new title": (group("a=json://1"), group("a=json://1", f"b={HIDDEN}"), "channels.1.url"),
}


@pytest.mark.parametrize(("stored", "written", "result"), CASES.values(), ids=CASES)
def test_a_placeholder_stands_for_the_stored_secret(
    stored: Document, written: Document, result: Document | str
) -> None:
    config = Config.of([stored])
    if isinstance(result, Document):
        assert with_stored_secrets([written], config) == [result]
        return
    with pytest.raises(DocumentError) as refused:
        with_stored_secrets([written], config)
    (problem,) = refused.value.problems
    assert (problem.place, problem.field) == (f"{written.kind} {written.key}", result)
    assert "write the secret itself" in str(problem)
