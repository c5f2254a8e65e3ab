"""The names of addresses in answers, if several have the same endpoint."""

from trunkline.client import Json
from trunkline.console.console_state import ConsoleState, stored_documents
from trunkline.console.diagnostics.query_form import names_by_endpoint
from trunkline.reasons.reason import text
from trunkline.results.status import AddressStatus


def address(name: str, endpoint: str) -> AddressStatus:
    return AddressStatus(name, endpoint, True, "ok", True, "", text(""), ())


def pool(name: str, *addresses: str) -> Json:
    return {"name": name, "addresses": [{"address": address} for address in addresses]}


def domain(name: str, *pools: str) -> Json:
    return {"name": name, "type": "A", "pools": [{"pool": pool} for pool in pools]}


ENDPOINTS = {"shop": "192.0.2.1", "blog": "192.0.2.1", "other": "192.0.2.2"}

WORLD = ConsoleState(
    rows={("address", name): address(name, endpoint) for name, endpoint in ENDPOINTS.items()},
    documents=stored_documents(
        {
            "pools": [pool("Shop", "shop"), pool("Blog", "blog"), pool("Both", "shop", "blog")],
            "access_domains": [domain("shop.example.com", "Shop"), domain("blog.example.com", "Blog")],
        }
    ),
)


def test_of_addresses_with_one_endpoint_the_one_in_the_access_domain_is_named() -> None:
    assert names_by_endpoint(WORLD, "shop.example.com")["192.0.2.1"] == "shop"
    assert names_by_endpoint(WORLD, "blog.example.com")["192.0.2.1"] == "blog"


def test_addresses_that_cannot_be_distinguished_are_all_named() -> None:
    assert names_by_endpoint(WORLD, "www.example.com") == {"192.0.2.1": "shop / blog", "192.0.2.2": "other"}
