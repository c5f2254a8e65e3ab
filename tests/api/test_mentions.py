"""The search in lists of statuses by what their rows say."""

import httpx

from tests.support.given import address, domain, monitor, override, pool, zone
from trunkline.client import Client

ON_LINES = [{"pool": "East", "lines": ["cn_telecom_guangdong"]}, {"pool": "West", "lines": ["default"]}]

CASES = [
    ("access_domains", ["guangdong", "China"], ["near.example.com", "twin.example.com"]),
    ("access_domains", ["广东电信", "twin"], ["twin.example.com"]),
    ("access_domains", ["twin near"], ["near.example.com", "twin.example.com"]),
    ("access_domains", ["127.9.0.1"], ["near.example.com", "twin.example.com"]),
    ("access_domains", ["policy:weight"], ["shop.example.com"]),
    ("access_domains", ["policy"], []),
    ("access_domains", ["hk-1"], ["www.gtm.example.net"]),
    ("access_domains", ["checkout"], ["shop.example.com"]),
    ("access_domains", ["www.example.net"], ["www.gtm.example.net"]),
    ("addresses", ["state:drain"], ["spare"]),
    ("addresses", ["nothing reason:draining", "disks"], ["spare"]),
    ("addresses", ["east", " "], ["one"]),
    ("pools", ["state:disabled"], ["Old"]),
    ("pools", ["shop"], ["West"]),
]


def test_rows_are_found_that_have_an_alternative_of_each_word(gtm: Client, http: httpx.Client) -> None:
    gtm.apply(
        [
            zone("example.com"),
            *(address(name, f"127.9.0.{at}") for at, name in enumerate(("one", "two", "spare"), start=1)),
            *(pool("East", ["one"]), pool("West", ["two"]), pool("Old", ["spare"], enabled=False)),
            *(domain(f"{name}.example.com", ON_LINES, policy="source_nearest") for name in ("near", "twin")),
            domain("shop.example.com", ["West"], policy="weight", remark="Checkout"),
            *(zone("gtm.example.net"), monitor("web", protocol="http", host="www.example.net")),
            *(address("site", "127.9.0.9", server="hk-1", monitors=["web"]), pool("Site", ["site"])),
            domain("www.gtm.example.net", ["Site"]),
            override("spare", "drain", "new disks"),
        ]
    )
    for section, mentions, expected in CASES:
        response = http.get(f"/v1/status/{section}", params={"mentions": mentions})
        assert [row["name"] for row in response.json()] == expected, mentions
    assert http.get("/v1/status/pools", params={"mentions": ["x"] * 21}).is_client_error
