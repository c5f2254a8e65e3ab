"""Makes a node believe that an older one shares its configuration."""

from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.node_documents import NodeSchema
from trunkline.replication.remote_node import MEMBER
from trunkline.replication.schema import own_schema
from trunkline.results.nodes import Member, NodeRole


def announce_node_without(client: Client, field: str) -> None:
    """Sends what a replica sends whose release lacks only this field, such as `address/server`."""
    rules = {path: rule for path, rule in own_schema().rules.items() if path != field}
    schema = NodeSchema.model_validate({"name": "old", "digest": "older", "rules": rules})
    client.json(
        "POST",
        "/v1/replication/writes",
        json={
            "edits": [{"kind": schema.kind, "key": "old", "body": schema.model_dump(mode="json")}],
            "by": "old",
            "why": "",
            "at": 1.0,
            "expected": None,
            "token": None,
        },
    )
    status = Member("old", NodeRole.REPLICA, "0.2.0.dev0", 1, 1, 1.0, reachable=True, schema_digest=schema.digest)
    client.json("POST", "/v1/replication/nodes", json=MEMBER.dump_python(status, mode="json"))
    eventually(lambda: len(client.nodes()) == 2)
