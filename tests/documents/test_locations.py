"""The locations of a monitor must exist."""

from tests.support.given import config, monitor, problems
from trunkline.documents.monitors.monitor import Location

BEIJING = Location(name="beijing")


def test_an_unknown_location_is_refused_with_a_suggestion() -> None:
    assert problems(BEIJING, monitor("web", places=["bejing"])) == [
        "monitor web: places.0: there is no location bejing (did you mean beijing?)"
    ]


def test_declared_locations_are_accepted() -> None:
    assert problems(BEIJING, monitor("web", places=["beijing"]), monitor("mail")) == []


def test_a_monitor_refers_to_its_locations() -> None:
    configuration = config(BEIJING, monitor("web", places=["beijing"]), monitor("mail"))
    assert configuration.referrers("place", "beijing") == (("monitor", "web"),)
