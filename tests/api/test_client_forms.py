"""Results of the Python client are typed values and JSON at once, and its methods keep the names of all releases."""

import copy
import dataclasses
import doctest
import json
import pickle
import pkgutil
from collections.abc import Callable
from importlib import import_module
from typing import Any

import httpx
import pytest
import yaml

from tests.guides.pages import PAGES, PYTHON
from tests.support.node_process import NodeProcess
from trunkline import results
from trunkline.client import Client, Rows
from trunkline.errors import NotFound
from trunkline.results.documents import Referrer
from trunkline.results.logs import LoggedAlert
from trunkline.results.status import AddressStatus

pytestmark = pytest.mark.usefixtures("tutorial")

NAME = "gtm.example.com"
CLIENT = "221.130.33.52"

READS: dict[str, Callable[[Client], Any]] = {
    f"/v1/explain?name={NAME}&from={CLIENT}": lambda gtm: gtm.explain(NAME, CLIENT),
    "/v1/summary": lambda gtm: gtm.summary(),
    "/v1/history": lambda gtm: gtm.history(),
    "/v1/status/addresses": lambda gtm: gtm.statuses("address"),
    "/v1/status/pools?limit=2": lambda gtm: gtm.status_page("pool", limit=2).rows,
    "/v1/logs/tables": lambda gtm: gtm.log("tables"),
    "/v1/dependencies?kind=pool&key=Mobile": lambda gtm: gtm.dependencies("pool", ["Mobile"]).body,
    "/v1/zones/example.com/dnssec": lambda gtm: gtm.dnssec("example.com"),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("path", READS)
def test_a_result_is_the_json_of_its_route(gtm: Client, http: httpx.Client, path: str) -> None:
    result = READS[path](gtm)
    body = http.get(path).json()
    assert isinstance(result, type(body))
    assert result == body
    assert (body != result) is False
    assert json.loads(json.dumps(result)) == body
    assert yaml.safe_load(yaml.safe_dump(result)) == body
    assert yaml.safe_load(yaml.dump(result)) == body
    assert copy.deepcopy(result) == body
    assert pickle.loads(pickle.dumps(result)) == body


def test_a_result_does_what_a_dictionary_does(gtm: Client) -> None:
    explanation: Any = gtm.explain(NAME, CLIENT)
    assert explanation["answer"] == [*explanation.answer]
    assert explanation["reason"]["code"] == explanation.reason.code
    assert explanation.pools[0]["name"] == explanation["pools"][0]["name"]
    assert explanation.get("missing", 1) == 1
    assert "ttl" in explanation
    assert "{name} {type}".format(**explanation) == f"{NAME} A"
    explanation["note"] = explanation.pop("because")
    assert (explanation | {"ttl": 1})["note"] == explanation.because


def test_a_result_does_what_a_dataclass_does(gtm: Client) -> None:
    (referrer,) = gtm.references("pool", "Mobile").referrers
    plain = Referrer("access_domain", f"{NAME}/A")
    assert isinstance(referrer, Referrer)
    assert plain == referrer
    assert referrer in {plain}
    assert repr(referrer) == repr(plain)
    assert dataclasses.asdict(referrer) == dataclasses.asdict(plain)
    assert repr(dataclasses.replace(referrer, through="a")) == repr(dataclasses.replace(plain, through="a"))
    assert copy.deepcopy(referrer).key == plain.key
    with pytest.raises(dataclasses.FrozenInstanceError):
        referrer.key = "other"


def test_a_list_of_results_does_what_lists_and_tuples_do(gtm: Client) -> None:
    rows: Any = gtm.statuses(AddressStatus)
    assert rows == tuple(rows)
    assert rows[:1] == (rows[0],)
    assert rows + () == () + rows == [] + rows  # noqa: RUF005
    assert hash(rows) == hash(tuple(rows))
    rows.sort(key=lambda row: row["name"], reverse=True)
    assert rows[0].name == "server-unicom"


def test_a_field_with_the_name_of_a_method_is_both(gtm: Client) -> None:
    status: Any = gtm.dnssec("example.com")
    assert status.keys == ()
    assert [*status.keys()] == [*dict(status)] == [*{**status}]


def test_fields_of_a_newer_node_are_in_the_json() -> None:
    newer = httpx.MockTransport(lambda request: httpx.Response(200, json={"on": True, "since": None, "new": 1}))
    with Client(transport=newer) as client:
        assert client.cookies() == {"on": True, "since": None, "new": 1}


def test_every_type_of_result_can_be_a_dictionary() -> None:
    modules = [import_module(f"trunkline.results.{module.name}") for module in pkgutil.iter_modules(results.__path__)]
    shapes = [value for module in modules for value in vars(module).values() if dataclasses.is_dataclass(value)]
    project_shapes = [shape for shape in shapes if shape.__module__.startswith("trunkline.results")]
    assert project_shapes
    assert [shape for shape in project_shapes if hasattr(shape, "__slots__")] == [], "leave out slots=True"


def test_a_kind_or_a_log_is_given_by_its_name_or_its_type(gtm: Client) -> None:
    assert gtm.statuses("address") == gtm.statuses(AddressStatus) == Rows().of(gtm.status_pages("address"))
    assert gtm.log("alerts", kind="pool") == gtm.log(LoggedAlert, kind="pool")


def test_a_kind_without_a_status_is_refused_with_the_others(gtm: Client) -> None:
    with pytest.raises(NotFound, match="address, pool"):
        gtm.statuses("addresses")


def test_the_examples_of_the_guide_run(gtm: Client, node: NodeProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TRUNKLINE_URL", node.url)
    monkeypatch.setenv("TRUNKLINE_TOKEN", node.token)
    session = "\n".join(block for page in PAGES.values() for block in page.files(PYTHON))
    failed, attempted = doctest.DocTestRunner().run(doctest.DocTestParser().get_doctest(session, {}, "docs", None, 0))
    assert attempted
    assert not failed
