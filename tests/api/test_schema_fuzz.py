"""Random requests: no response is an internal error, and each one matches the OpenAPI description.

`make fuzz-api` sends more, and other requests each time.
"""

import os
from collections.abc import Iterator

import httpx
import pytest
import schemathesis
from fastapi.routing import APIRoute
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from openapi_spec_validator import validate
from schemathesis.checks import not_a_server_error
from schemathesis.specs.openapi.checks import (
    content_type_conformance,
    response_headers_conformance,
    response_schema_conformance,
    status_code_conformance,
)

from tests.api.fuzzed_node import SECRET, fuzzed_node
from tests.support.given import tutorial_config
from tests.support.marks import runs
from tests.support.waiting import TIMEOUT
from trunkline.api.app import create_bare_app

pytestmark = pytest.mark.slow


EXAMPLES = int(os.environ.get("TRUNKLINE_FUZZ", "0"))
"""Requests of each route; 0 is a few, always the same ones."""

FUZZ_SETTINGS = settings(
    max_examples=EXAMPLES or runs(9),
    derandomize=not EXAMPLES,
    database=None,
    deadline=None,
    suppress_health_check=list(HealthCheck),
)

THERE = {
    "zones": {"name": "example.com"},
    "addresses": {"name": "server-mobile"},
    "pools": {"name": "Mobile"},
    "access_domains": {"name": "gtm.example.com", "type": "A"},
    "overrides": {"name": "server-mobile"},
    "settings": {"name": "global"},
}
"""A document of each of these sections that may be there, or may be made."""

CHECKS = (
    not_a_server_error,
    status_code_conformance,
    content_type_conformance,
    response_headers_conformance,
    response_schema_conformance,
)

TALKS_TO_OTHERS = (
    "/v1/doctor",
    "/v1/zones/{name}/delegation",
    "/v1/zones/{name}/dnssec/parent",
    "/v1/zones/{name}/dnssec/move",
    "/v1/zones/{name}/dnssec/retire",
    "/v1/contact_groups/test",
    "/v1/contact_groups/{name}/test",
)
"""Routes that query name servers or send messages to addresses in the request."""

WAITS = ("/v1/assignments", "/v1/nodes", "/v1/replication/writes", "/v1/replication/reports")
"""Routes that delay the response by the time in the request."""


@pytest.fixture(scope="module")
def url(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with fuzzed_node(tmp_path_factory.mktemp("fuzzed")) as url:
        yield url


@pytest.fixture(scope="module")
def openapi(url: str) -> schemathesis.BaseSchema:
    with httpx.Client(base_url=url, headers={"Authorization": f"Bearer {SECRET}"}, timeout=TIMEOUT) as http:
        exported = {"zones": [], "pools": [], "addresses": [], "access_domains": []}
        for section, kind in {"zones": "zone", "pools": "pool", "access_domains": "access_domain"}.items():
            exported[section] = [
                document.model_dump(mode="json")
                for (of, _), document in tutorial_config().documents.items()
                if of == kind
            ]
        exported["addresses"] = [
            {"name": address.name, "endpoint": address.endpoint} for address in tutorial_config().addresses.values()
        ]
        assert http.post("/v1/apply", json=exported).is_success
    return schemathesis.openapi.from_url(f"{url}/openapi.json", timeout=60)


def routes() -> Iterator[tuple[str, str]]:
    """Every route, but those that reach beyond this machine or wait."""
    for route in create_bare_app().routes:
        if isinstance(route, APIRoute) and route.include_in_schema and route.path_format not in TALKS_TO_OTHERS + WAITS:
            yield from ((method, route.path_format) for method in sorted(route.methods))


@pytest.mark.parametrize(("method", "path"), [*routes()])
def test_every_response_matches_openapi(openapi: schemathesis.BaseSchema, method: str, path: str) -> None:
    @settings(FUZZ_SETTINGS)
    @given(openapi[path][method].as_strategy(), st.booleans())
    def request(case: schemathesis.Case, known: bool) -> None:
        if known:
            _mean_what_is_there(case)
        case.call_and_validate(headers={"Authorization": f"Bearer {SECRET}"}, checks=list(CHECKS), timeout=TIMEOUT)

    request()


def _mean_what_is_there(case: schemathesis.Case) -> None:
    """Rather than a name that nobody has."""
    existing = next((parameters for section, parameters in THERE.items() if f"/{section}/" in case.path), {})
    case.path_parameters = {**case.path_parameters, **{name: existing.get(name, "0") for name in case.path_parameters}}
    if isinstance(case.body, dict) and "name" in case.body and case.path_parameters:
        case.body = {**case.body, **case.path_parameters}


def test_openapi_itself_is_valid(url: str) -> None:
    validate(httpx.get(f"{url}/openapi.json", timeout=TIMEOUT).json())
