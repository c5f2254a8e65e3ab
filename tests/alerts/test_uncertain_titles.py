"""Titles claim no more than the checks have seen."""

import pytest

from tests.alerts.edited_site import INTERVAL, LOCATIONS, EditedSite
from tests.support import given
from trunkline.reasons.reason import Reason

REFUSAL = Reason("certificate_untrusted", error=Reason("certificate_not_yet_valid"))


def site_with_shared_name(failure, *, by_line=False):
    check = given.monitor(protocol="https", host="www.example.com", interval=INTERVAL, timeout=2, places=LOCATIONS)
    names = [given.domain(name, ["all"], public_names=[name]) for name in ("api.example.com", "www.example.com")]
    addresses = given.addresses("a", "b", monitors=["web"])
    site = EditedSite([check, *addresses, given.pool("all", ["a", "b"]), *names], by_line=by_line)
    site.failure = failure
    return site


@pytest.mark.parametrize(
    ("failure", "outage", "result", "headline"),
    [
        (REFUSAL, "www.example.com is", "certificate refused", "www.example.com is down"),
        (Reason("refused"), "www.example.com and 1 more name are", "refused", "2 names are down"),
    ],
)
def test_a_name_that_no_check_asks_for_is_down_only_if_its_servers_are_silent(
    failure, outage, result, headline
) -> None:
    site = site_with_shared_name(failure)
    site.dead = {address.endpoint for address in site.config.addresses.values()}
    site.run(30)
    assert site.messages[0].title == f"trunkline: {outage} down for all users (failure of a, b: {result})"
    assert site.incidents()[0].summary == f"{outage} down for all users"
    assert site.problems().headline == headline


def test_a_location_that_alone_refuses_certificates_is_named_as_the_suspect() -> None:
    site = site_with_shared_name(REFUSAL, by_line=True)
    site.blind_locations = {"mobile"}
    site.run(30)
    cause = "only the location mobile refuses the certificates: check its clock and root certificates"
    (message,) = site.messages
    assert message.title.endswith(f"users on China Mobile may be affected ({cause})")
    assert site.incidents()[0].cause == cause
    assert site.problems().problems[0].cause.startswith(cause)
