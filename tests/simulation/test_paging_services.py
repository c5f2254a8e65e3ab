"""When all is over, no paging service has an open incident. Messages go through Apprise to imitations on loopback."""

import json
from collections import defaultdict
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from urllib.parse import unquote

import pytest
from apprise.plugins.opsgenie import OPSGENIE_API_LOOKUP
from apprise.plugins.pagerduty import PAGERDUTY_API_LOOKUP

from tests.simulation.fault_pairs import read, story_of
from tests.simulation.name_stage import NameStage, name_of, play_names
from tests.simulation.watched_stage import CHANNELS
from trunkline.alerts.send import plugin_of
from trunkline.documents.contact_group import ContactGroup

pytestmark = pytest.mark.slow

URLS = {
    "Splunk On-Call": "splunk://team@{key}",
    "GoAlert": "goalert://127.0.0.1:{port}/{key}?action=map&dedup=trunkline",
    "PagerDuty": "pagerduty://{key}@unused",
    "Opsgenie": "opsgenie://{key}",
}
ACCOUNTS = {
    f"{row:08}-0000-4000-8000-{column:012}": (service, channel)
    for row, service in enumerate(URLS)
    for column, channel in enumerate(CHANNELS)
}
"""Each channel has an account at each service, by its key."""


class Services(HTTPServer):
    """`open` has the keys of the open incidents, by account. `called` has the accounts that have had one."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Request)
        self.open = defaultdict(set)
        self.called = set()

    def take(self, path, token, body):
        """As the published APIs say. Splunk On-Call also opens an incident for a warning."""
        match path.split("/")[1:]:
            case ["splunk", key, _] if body["message_type"] != "INFO":
                self._set(key, body["entity_id"], is_open=body["message_type"] != "RECOVERY")
            case ["api", "v2", "generic", "incoming"]:
                self._set(token, body["dedup"], is_open=body.get("action") != "close")
            case ["pagerduty"]:
                self._set(body["routing_key"], body["dedup_key"], is_open=body["event_action"] != "resolve")
            case ["opsgenie"]:
                self._set(token, body["alias"], is_open=True)
            case ["opsgenie", alias, "close?identifierType=alias"]:
                self._set(token, unquote(alias), is_open=False)

    def _set(self, account_key, key, *, is_open):
        account = ACCOUNTS[account_key]
        if is_open:
            self.open[account].add(key)
            self.called.add(account)
        else:
            self.open[account].discard(key)


class Request(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.take(self.path, self.headers.get("Authorization", "").partition(" ")[2], body)
        self.do_GET()

    def do_GET(self):
        self.send_response_only(HTTPStatus.OK)
        self.end_headers()
        self.wfile.write(b'{"requestId": "1"}')


@pytest.fixture
def services(monkeypatch):
    with Services() as server:
        base = f"http://127.0.0.1:{server.server_port}"
        for name, urls in ("pagerduty", PAGERDUTY_API_LOOKUP), ("opsgenie", OPSGENIE_API_LOOKUP):
            for region in urls:
                monkeypatch.setitem(urls, region, f"{base}/{name}")
        splunk = type(plugin_of(URLS["Splunk On-Call"].format(key="key")))
        monkeypatch.setattr(splunk, "notify_url", base + "/splunk/{apikey}/{routing_key}")
        monkeypatch.setattr(SendingStage, "port", server.server_port)
        Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server
        server.shutdown()


class SendingStage(NameStage):
    """Sends each message at once, while the story's clock stands still."""

    port = 0

    def _write(self, documents):
        channels = [
            {"url": URLS[service].format(key=key, port=self.port), **CHANNELS[channel]}
            for key, (service, channel) in ACCOUNTS.items()
        ]
        group = ContactGroup.model_validate({"name": "on call", "channels": channels})
        super()._write(group if isinstance(document, ContactGroup) else document for document in documents)

    def _send(self, send, url, write, message_type):
        if self._is_recording and (error := send(url, write, message_type)):
            self._record.errors.append(f"{url}: {error}")
        sent = self._timeline.current.create_future()
        sent.set_result(None)
        return sent


def story(name):
    faults, details = read(name)
    return story_of(faults, **details)


def with_deleted_name():
    """The page is repaired only after its name was deleted."""
    failing = story("shop-502@all:30-100")
    failing.writes[90] = [("access_domain", f"{name_of(1)}/A")]
    return failing


STORIES = {
    "a standby is still down when the outage ends": (
        story("silence@unicom:10-160 silence@telecom:10-160 silence@mobile:35-100"),
        {"all", "critical", "pools"},
    ),
    "a page still fails when the server is back": (
        story("silence@mobile:10-80 shop-502@telecom:30-160"),
        {"all", "pools", "nodes"},
    ),
    "a server is still down when the page is back": (
        story("silence@mobile:10-160 shop-502@all:30-100"),
        set(CHANNELS),
    ),
    "the failing name is deleted": (with_deleted_name(), {"all", "critical", "nodes"}),
}
"""Each with the channels that are told of it."""


@pytest.mark.parametrize(("played", "channels"), STORIES.values(), ids=STORIES)
def test_each_service_opens_an_incident_and_closes_it(played, channels, services):
    play_names(played, stage_class=SendingStage)
    assert services.called == {(service, channel) for service in URLS for channel in channels}
    assert [account for account, keys in services.open.items() if keys] == []
