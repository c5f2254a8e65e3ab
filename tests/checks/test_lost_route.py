"""When a missing route counts against a server. `make faults` removes a real one."""

import pytest

from trunkline.checks import reach
from trunkline.checks.reach import Checked, Reach

SERVER = Checked("192.0.2.1", 80, "web")
OTHER = Checked("192.0.2.2", 80, "web")


@pytest.mark.parametrize(("have_responded", "counts"), [([SERVER, OTHER], True), ([OTHER], False), ([SERVER], False)])
def test_only_a_route_that_has_disappeared_while_others_remain(monkeypatch, have_responded, counts):
    monkeypatch.setattr(reach, "_is_routed_elsewhere", lambda address: True)
    location = Reach([])
    for checked in have_responded:
        location.note_response(checked, valid_for=60)
    assert location.has_lost_route(SERVER) is counts
