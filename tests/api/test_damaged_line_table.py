"""The API with a line table that is damaged on disk."""

from typing import Any

import httpx
import pytest

from tests.support.node_process import NodeProcess
from trunkline.client import Client
from trunkline.client.line_table import run_job


def bring(http: httpx.Client, gtm: Client, name: str) -> dict[str, Any]:
    """What came of a list of networks."""
    parameters = {"name": name, "line": "unicom", "anyway": True}
    begun = http.post("/v1/line_table/layers", params=parameters, content=b"8.8.8.0/24\n").json()
    return ended(gtm, begun)


def ended(gtm: Client, begun: dict[str, Any]) -> dict[str, Any]:
    while begun["state"] == "running":
        begun = gtm.json("GET", f"/v1/line_table/acts/{begun['id']}")
    return begun


@pytest.mark.slow
def test_rollback_to_a_damaged_table_names_a_remedy(node: NodeProcess, http: httpx.Client, gtm: Client) -> None:
    for name in ("one", "two"):
        assert bring(http, gtm, name)["state"] == "done"
    (node.state / "lines" / "1" / "table").write_bytes(b"")
    answered = http.post("/v1/line_table/rollback")
    assert (answered.status_code, answered.json()["error"]) == (503, "LineTableUnreadable")
    assert "`trunkline lines remove`" in answered.json()["message"]
    for name in ("one", "two"):
        assert run_job(gtm, "DELETE", f"layers/{name}", {"anyway": True}, lambda step, done, of: None).state == "done"
