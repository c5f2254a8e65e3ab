"""An address for metrics and health alone: no token there, and nothing else."""

from pathlib import Path

import httpx

from tests.stories.programs import running_program
from tests.support.ports import free_port
from tests.support.waiting import eventually


def test_metrics_have_an_address_of_their_own_also_after_a_replacement(tmp_path: Path) -> None:
    metrics_address = f"127.0.0.1:{free_port()}"
    with running_program(tmp_path / "state", "--metrics", metrics_address) as node:
        eventually(node.is_ready)
        for is_replaced in (False, True):
            if is_replaced:
                node.replace()
            for path in ("healthz", "readyz", "metrics"):
                assert httpx.get(f"http://{metrics_address}/{path}", timeout=60).status_code == 200
            assert httpx.get(f"http://{metrics_address}/v1/status", timeout=60).status_code == 404
            api = f"http://127.0.0.1:{node.http}"
            assert httpx.get(f"{api}/healthz", timeout=60).status_code == 200
            assert httpx.get(f"{api}/metrics", timeout=60).status_code == 401
            with node.client() as client:
                assert "trunkline_ready 1.0" in client.request("GET", "/metrics").text
                secret = client.create_token(f"agent-{node.pid}", role="agent").secret
            refused = httpx.get(f"{api}/metrics", headers={"Authorization": f"Bearer {secret}"}, timeout=60)
            assert refused.status_code == 403
