"""The Python client: it raises the node's errors, and recognizes servers that are no node."""

import asyncio
import json
import socket

import httpx
import pytest
from fastapi import FastAPI

from tests.support.given import address, override
from trunkline import errors
from trunkline.api.errors import STATUS, AccessLog, translate_errors
from trunkline.client import Client, Rows, is_local, tls
from trunkline.console.i18n import Translator
from trunkline.errors import DocumentError, Problem, TrunklineError, Unauthorized, Unreachable
from trunkline.reasons.reason import text
from trunkline.results.status import AddressStatus

FAMILY = [kind for kind in TrunklineError.__subclasses__() if kind.__module__ == errors.__name__]
"""The errors that reach clients. Other modules have private ones, which are only known once they are imported."""


def client_of(error: Exception) -> Client:
    """A client of a node that can do nothing but raise this."""
    app = FastAPI()
    app.state.access_log = AccessLog()
    translate_errors(app)

    @app.get("/v1/status")
    async def status() -> None:
        raise error

    return Client(transport=httpx.MockTransport(lambda request: asyncio.run(_answer(app, request))))


async def _answer(app: FastAPI, request: httpx.Request) -> httpx.Response:
    transport = httpx.ASGITransport(app, raise_app_exceptions=False)
    async with httpx.AsyncClient(transport=transport) as inside:
        response = await inside.get(request.url)
    return httpx.Response(response.status_code, content=response.content)


@pytest.mark.parametrize("kind", FAMILY, ids=[kind.__name__ for kind in FAMILY])
def test_every_error_class_is_raised_by_the_client(kind: type[TrunklineError]) -> None:
    problems = [Problem("pool P", "weight", text("is 0", "1 to 100")), Problem("pool Q", "", text("is odd"))]
    error = DocumentError(problems) if kind is DocumentError else kind("a sentence for a person")
    with pytest.raises(kind) as raised:
        client_of(error).status()
    assert type(raised.value) is kind
    assert str(raised.value) == str(error)
    assert getattr(raised.value, "problems", ()) == getattr(error, "problems", ())


def test_an_internal_error_reveals_no_details() -> None:
    with pytest.raises(TrunklineError, match="internal error") as raised:
        client_of(ValueError("secret innards")).status()
    assert "innards" not in str(raised.value)


def test_every_status_code_belongs_to_an_error_class() -> None:
    assert set(STATUS) <= set(FAMILY)


def test_every_error_with_a_status_code_takes_a_reason() -> None:
    """The end of `errors.py` makes mypy check that such a class refuses a plain text."""
    assert {kind for kind in STATUS if not issubclass(kind, errors._TakesReason)} == {DocumentError}


@pytest.mark.parametrize(
    ("error", "sentence"),
    [
        (errors.NotFound(), ""),
        (errors.Conflict("a text"), "a text"),
        (errors.LayerRefused("a text"), "a text"),
        (errors.LayerRefused("list.txt:3", "is odd"), "list.txt:3: is odd"),
        (errors.LayerRefused(place="list.txt", message="is odd", remedy="mend it"), "list.txt: is odd (mend it)"),
    ],
)
def test_programs_may_create_errors_with_plain_texts(error: TrunklineError, sentence: str) -> None:
    assert str(error) == sentence


@pytest.mark.parametrize(
    "reasons",
    [{"reasons": [{"code": "of_a_later_release"}]}, {"reasons": [{"code": "located", "where": "a", "cause": {}}]}],
    ids=["unknown code", "unknown cause"],
)
def test_an_error_of_another_release_keeps_its_class_and_message(reasons: dict[str, object]) -> None:
    body = {"error": "Conflict", "message": "a sentence", "problems": [], **reasons}
    client = Client(transport=httpx.MockTransport(lambda request: httpx.Response(412, json=body)))
    with pytest.raises(errors.Conflict, match=r"^a sentence$") as raised:
        client.status()
    assert Translator("zh").refusal(raised.value) == "a sentence"


@pytest.mark.parametrize("url", ["http://127.0.0.1:{port}", "127.0.0.1:{port}", "http://[::1", "ftp://127.0.0.1"])
def test_a_closed_port_is_unreachable(url: str) -> None:
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        with Client(url.format(port=taken.getsockname()[1])) as client, pytest.raises(Unreachable, match="no node"):
            client.status()


@pytest.mark.parametrize("status", [200, 404, 502])
def test_a_server_that_is_no_node_is_recognized(status: int) -> None:
    foreign = httpx.MockTransport(lambda request: httpx.Response(status, html="<h1>Welcome</h1>"))
    with Client(transport=foreign) as client, pytest.raises(TrunklineError, match="is it a trunkline node"):
        client.status()


@pytest.mark.parametrize(("tag", "revision"), [('"12"', 12), ('W/"12"', 12)])
def test_a_weak_etag_of_a_proxy_is_accepted(tag: str, revision: int) -> None:
    proxied = httpx.MockTransport(lambda request: httpx.Response(200, json={}, headers={"ETag": tag}))
    with Client(transport=proxied) as client:
        assert client.documents().revision == revision


@pytest.mark.parametrize("headers", [{}, {"ETag": '"abc"'}])
def test_documents_without_a_revision_are_from_no_node(headers: dict[str, str]) -> None:
    foreign = httpx.MockTransport(lambda request: httpx.Response(200, json={}, headers=headers))
    with Client(transport=foreign) as client, pytest.raises(TrunklineError, match="is it a trunkline node"):
        client.documents()


def test_a_timeout_is_unreachable() -> None:
    with (
        socket.create_server(("127.0.0.1", 0)) as silent,
        Client(f"http://127.0.0.1:{silent.getsockname()[1]}", timeout=0.1) as client,
        pytest.raises(Unreachable, match="in time"),
    ):
        client.status()


def test_a_token_with_invalid_characters_is_refused_before_sending() -> None:
    with pytest.raises(Unauthorized):
        Client(token="geheim\u00adnis\n")


def test_the_error_classes_are_listed_at_the_top_of_their_module() -> None:
    assert errors.__doc__ is not None
    assert all(f"── {kind.__name__} " in errors.__doc__ for kind in FAMILY)


@pytest.mark.parametrize(
    ("url", "local"),
    [
        ("http://127.0.0.1:8300", True),
        ("http://localhost", True),
        ("https://[::1]:1", True),
        ("http://127.evil.example", False),
        ("http://192.0.2.1", False),
        ("http://localhost.example.com", False),
        ("nonsense", False),
    ],
)
def test_only_a_loopback_url_is_local(url: str, local: bool) -> None:
    assert is_local(url) is local


@pytest.mark.parametrize("variable", ["SSL_CERT_FILE", "TRUNKLINE_CA_CERT", "TRUNKLINE_CLIENT_CERT"])
def test_plain_http_needs_no_certificates(monkeypatch: pytest.MonkeyPatch, variable: str) -> None:
    """Reading the trusted certificates takes longer than a short command, and can fail."""
    monkeypatch.setenv(variable, "/nowhere")
    Client("http://192.0.2.1").close()
    with pytest.raises(Unreachable, match=variable):
        Client("https://192.0.2.1")


def test_the_authorities_of_the_machine_are_read_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """A node makes several clients for each other node, and answers no request while it reads."""
    Client("https://127.0.0.1:9").close()
    reads = []
    monkeypatch.setattr(tls, "trusting_context", lambda **options: reads.append(options))
    Client("https://127.0.0.2:9").close()
    assert reads == []


def pages_of(*bodies: str) -> list[httpx.Response]:
    return [httpx.Response(200, text=document) for document in bodies]


def test_unchanged_rows_of_a_list_stay_the_same_objects(gtm: Client) -> None:
    gtm.apply([address("a"), address("b", "127.9.0.2")])
    rows = Rows(AddressStatus)
    first = rows.of(gtm.status_pages(AddressStatus))
    gtm.put(override("b", "down"))
    second = rows.of(gtm.status_pages(AddressStatus))
    assert second == [*gtm.statuses(AddressStatus)] != first
    assert second[0] is first[0]


@pytest.mark.parametrize(
    "body",
    ['[{"a":"]"},\n{"a":"\\n"}]', '[{"a":"]"},{"a":"\\n"}]', '[\n  {\n    "a": "]"},\n  {"a":"\\n"\n}\n]\n', "[]"],
)
def test_rows_may_be_split_over_lines_in_any_way(body: str) -> None:
    rows = Rows(dict)
    for _ in range(2):
        assert rows.of(pages_of(body, "[]", '[{"b":1}]')) == [*json.loads(body), {"b": 1}]


def test_rows_that_are_not_json_are_refused() -> None:
    with pytest.raises(TrunklineError, match="does not return JSON"):
        Rows(dict).of([httpx.Response(200, text="<html>", request=httpx.Request("GET", "http://127.0.0.1:1/"))])


@pytest.mark.parametrize(("options", "expected"), [({}, [60, 300]), ({"timeout": 3}, [3, 3])])
def test_only_the_default_timeout_is_extended_for_a_trial(options, expected) -> None:
    timeouts = []

    def respond(request: httpx.Request) -> httpx.Response:
        timeouts.append(request.extensions["timeout"]["read"])
        return httpx.Response(200)

    with Client(transport=httpx.MockTransport(respond), **options) as client:
        client.request("GET", "/v1/status")
        client.request("POST", "/v1/plan")
    assert timeouts == expected
