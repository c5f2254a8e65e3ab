"""The console takes the permissions of a role from the node."""

import re
from pathlib import Path
from typing import Any

import pytest

import trunkline.console
from tests.support.given import ANN
from trunkline.api.app import ROUTERS
from trunkline.api.router import allowed_routes
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.role import Role
from trunkline.results.security import Holder, Permissions

NO_FEED: Any = None


def literal_arguments(method: str) -> set[str]:
    """The texts with which the console's source code calls a method."""
    sources = Path(trunkline.console.__file__).parent.rglob("*.py")
    return {text for source in sources for text in re.findall(rf'\.{method}\("([^"]+)"\)', source.read_text())}


def test_pages_ask_only_about_routes_and_kinds_that_the_node_has() -> None:
    routes = allowed_routes([route for router in ROUTERS for route in router.routes], ANN)
    assert {"POST /tokens"} < literal_arguments("may_use") <= set(routes)
    assert {"override"} < literal_arguments("may_change") <= set(SECTION_OF)


@pytest.mark.parametrize(
    ("permissions", "is_offered"),
    [
        (Permissions(("pool",), ("POST /tokens",)), True),
        (Permissions(("zone",), ("GET /tokens",)), False),
        (None, True),
    ],
    ids=["listed", "not listed", "an older node lists nothing"],
)
def test_pages_offer_what_the_node_lists(permissions: Permissions | None, is_offered: bool) -> None:
    ctx = PageContext(Translator(), NO_FEED, Holder("ann", Role.VIEWER, permissions=permissions), {}, {})
    assert ctx.may_change("pool") == is_offered
    assert ctx.may_use("POST /tokens") == is_offered
