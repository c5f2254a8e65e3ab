"""Each symptom of a web site, for a check and for a shared name, on one server and on all."""

import pytest

from tests.node.checks.web_site import CHECKED, SERVERS, SHARED, WebSite
from tests.support import given

pytestmark = pytest.mark.anyio

OF_CERTIFICATES = [
    ("wrong name", "server_certificate_refused", "warning"),
    ("untrusted", "server_certificate_refused", "warning"),
    ("expired", "server_certificate_expired", "warning"),
    ("expires", "server_certificate_expires", "warning"),
]
FAULTS = [
    (CHECKED, 404, "unexpected_status", "warning"),
    (CHECKED, 401, "unexpected_status", "warning"),
    (CHECKED, 302, "unexpected_status", "warning"),
    (CHECKED, "old copy", "unexpected_status", "warning"),
    (SHARED, 502, "shared_name_fails", "warning"),
    (SHARED, 404, "shared_name_fails", "warning"),
    (SHARED, 403, "shared_name_fails", "warning"),
    *((name, *row) for name in (CHECKED, SHARED) for row in OF_CERTIFICATES),
]


@pytest.mark.parametrize("servers", ["a", "ab"])
@pytest.mark.parametrize(("name", "symptom", "code", "severity"), FAULTS)
async def test_a_fault_outlasts_a_rename_a_restart_and_a_drain(tmp_path, name, symptom, code, severity, servers):
    site = WebSite(tmp_path)
    assert await site.settled(2) == {}
    site.spoil(name, symptom, servers)
    assert await site.settled() == {code: severity}
    site.configure(monitor="renamed")
    assert await site.settled(1) == {code: severity}
    site.start()
    assert await site.settled(1) == {code: severity}
    site.configure(given.override("a", "drain"), monitor="renamed")
    assert await site.settled(1) == {code: severity if "b" in servers else "warning"}
    site.spoil(name, None, servers)
    assert await site.settled() == {}


@pytest.mark.parametrize(
    ("name", "symptom", "problems"),
    [
        (CHECKED, 404, {"unexpected_status": "warning"}),
        (CHECKED, "untrusted", {}),
        (CHECKED, "wrong name", {"server_certificate_refused": "warning"}),
        (CHECKED, "expired", {"server_certificate_expired": "warning"}),
        (SHARED, 404, {}),
        (SHARED, 502, {}),
        (SHARED, "untrusted", {}),
    ],
)
async def test_what_was_always_so_is_at_most_a_warning(tmp_path, name, symptom, problems):
    site = WebSite(tmp_path)
    site.spoil(name, symptom, "ab")
    assert await site.settled() == problems


@pytest.mark.parametrize("event", ["rename", "stop"])
async def test_a_404_on_all_servers_is_still_a_failure_after(tmp_path, event):
    site = WebSite(tmp_path)
    await site.settled(1)
    site.spoil(CHECKED, 404, "ab")
    if event == "rename":
        await site.settled(1)
        site.configure(monitor="renamed")
    else:
        site.start()
    await site.settled(2)
    assert "the site fails on a, b with HTTP 404" in site.message


async def test_a_second_check_does_not_take_over_the_status_of_the_first(tmp_path):
    site = WebSite(tmp_path)
    await site.settled(1)
    site.spoil(CHECKED, 404, "a")
    await site.settled(1)
    other = given.monitor("other", protocol="https", host=CHECKED, path="/other")
    site.configure(other, given.address("a", SERVERS["a"], monitors=["web", "other"]), given.address("b", SERVERS["b"]))
    await site.settled(1)
    assert "monitor other passes on a only with HTTP 404" in site.message
