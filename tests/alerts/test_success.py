"""A recovery is a `success` unless a failure of its names is left whose end the channel will get."""

from dataclasses import replace
from unittest.mock import AsyncMock, Mock

import pytest

from tests.alerts.sent_alerts import Results, alert, running
from trunkline.alerts.alert import Remaining
from trunkline.alerts.delivery import Delivery
from trunkline.alerts.limits import TextLimit
from trunkline.documents.contact_group import Channel, ContactGroup, Event, Severity
from trunkline.health.events import AlertReasons
from trunkline.reasons.reason import Reason, text

pytestmark = pytest.mark.anyio

SERVER = Remaining(Event.ADDR_RESUME, Severity.WARNING, frozenset({"ops"}))
PAGE = Remaining(Event.NODE_RECOVERED, Severity.CRITICAL, frozenset({"ops"}))
OF_OTHERS = SERVER._replace(groups=frozenset({"others"}))

CRITICAL = {"severity": "critical"}
ADDRESSES = {"events": [Event.ADDR_ALERT, Event.ADDR_RESUME]}


@pytest.mark.parametrize("title", ["fault_resolved", "fault_closed"])
@pytest.mark.parametrize(
    ("channel", "remaining", "awaited"),
    [
        ({}, [], None),
        ({}, [SERVER], SERVER),
        ({}, [PAGE, SERVER], PAGE),
        ({}, [OF_OTHERS], None),
        (CRITICAL, [], None),
        (CRITICAL, [SERVER], None),
        (CRITICAL, [PAGE, SERVER], PAGE),
        (ADDRESSES, [PAGE], None),
        (ADDRESSES, [PAGE, SERVER], SERVER),
        (ADDRESSES | CRITICAL, [PAGE, SERVER], None),
    ],
)
async def test_each_channel_has_its_own_end(channel, remaining, awaited, title):
    reasons = AlertReasons(Reason(title, title=text("a fails")), text("why"))
    end = replace(alert(event=Event.ADDR_RESUME), severity=Severity.CRITICAL).saying(reasons)
    results = Results()
    send = Mock(return_value=None)
    delivery = Delivery(results, send=send, remaining_problems=AsyncMock(return_value=remaining))
    async with running(delivery):
        delivery.take(end, [ContactGroup(name="ops", channels=[Channel(url="json://127.0.0.1/", **channel)])])
        await results.next()
    _, write, message_type = send.call_args.args
    message = write(TextLimit(250, 2000))
    is_open = "Another alert about these names is still open" in message.body
    assert (message_type, is_open) == (("warning", True) if awaited else ("success", False))
