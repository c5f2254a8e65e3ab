"""The mark on a field of a monitor decides who gets its value."""

from typing import Annotated, get_args
from unittest.mock import patch

import pytest

from trunkline.control.writes.safe_checks import whole_check
from trunkline.documents.monitors.http import HttpMonitor
from trunkline.documents.monitors.monitor import GUARDED_FIELDS, PROTOCOLS, Monitor
from trunkline.documents.reading.secrecy import HARMLESS, SECRET, Secrecy
from trunkline.documents.reading.secret_values import is_secret
from trunkline.documents.secrets import body_without_secrets, ignoring_new_secrets, without_secrets
from trunkline.health.observation import Task
from trunkline.impact.trial.responses import Request

NEVER_SENT = ("name", "remark", "team", "places")


def has_text(annotation):
    return annotation in (str, bytes) or any(map(has_text, get_args(annotation)))


def unmarked(model):
    """A field must have the same mark in all protocols."""
    for name, field in model.model_fields.items():
        marks = [mark for mark in field.metadata if isinstance(mark, Secrecy)]
        if has_text(field.annotation) and name not in NEVER_SENT and marks != [GUARDED_FIELDS.get(name, HARMLESS)]:
            yield name


def who_gets(monitor, field):
    shown = without_secrets(monitor)
    assert body_without_secrets("monitor", monitor.model_dump()) == shown.model_dump()
    assert ignoring_new_secrets(shown, monitor) == monitor
    request = Request("192.0.2.1", (), Task("new", monitor.name, 80), monitor)
    readers = {"viewers": shown == monitor, "errors": not is_secret([field]), "trial": whole_check(request)}
    return " ".join(reader for reader, gets_it in readers.items() if gets_it)


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_every_text_field_of_a_monitor_has_a_mark(protocol):
    assert not list(unmarked(PROTOCOLS[protocol])), "choose one in documents/reading/secrecy.py"


@pytest.mark.parametrize(
    ("protocol", "fields", "readers"),
    [
        ("http", {"path": "/token"}, "viewers errors trial"),
        ("http", {"path": "/?sig=1"}, "errors"),
        ("http", {"path": "/?token=1"}, "errors"),
        ("http", {"headers": {"Accept": "*/*"}}, "viewers"),
        ("http", {"headers": {"user-agent": "ours"}}, "viewers"),
        ("http", {"headers": {"X-Origin-Verify": "1"}}, ""),
        ("http", {"headers": {"Cookie": "1"}}, ""),
        ("http", {"header_env": {"Cookie": "TRUNKLINE_HEADER_A"}}, "viewers"),
        ("http", {"request_body": "ping", "method": "POST"}, "viewers"),
        ("http", {"request_body": "token", "method": "POST"}, ""),
        ("http", {"method": "PUT"}, "viewers errors"),
        ("http", {"body_text": "token", "host": "auth.example.com", "pattern": "key"}, "viewers errors trial"),
        ("https", {"client_key": "1", "client_certificate": "2"}, ""),
        ("grpc", {"client_key": "1", "client_certificate": "2", "tls": True}, ""),
        ("grpc", {"service": "auth"}, "viewers errors trial"),
        ("tcp", {"send": "PING"}, "viewers errors"),
        ("tcp", {"send": "LOGIN a b"}, "errors"),
        ("tcp", {"quit": "QUIT"}, "viewers errors"),
        ("tcp", {"expect": "AUTH"}, "viewers errors trial"),
        ("udp", {"send": "AUTH a"}, "errors"),
        ("udp", {"expect": "PONG"}, "viewers errors"),
        ("dns", {"query_name": "auth.example.com"}, "viewers errors trial"),
    ],
)
def test_a_value_reaches_only_those_who_may_have_it(protocol, fields, readers):
    monitor = Monitor.model_validate({"name": "web", "protocol": protocol, **fields})
    assert who_gets(monitor, next(iter(fields))) == readers


@patch.dict(PROTOCOLS)
@patch.dict(GUARDED_FIELDS)
def test_a_new_field_needs_only_its_mark():
    class WithToken(HttpMonitor):
        bearer_token: Annotated[str | None, SECRET] = None
        forgotten: str | None = None

    assert list(unmarked(WithToken)) == ["forgotten"]
    assert who_gets(WithToken(name="web", protocol="http", bearer_token="1"), "bearer_token") == ""
