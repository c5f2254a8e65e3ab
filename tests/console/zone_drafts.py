"""A small zone, and drafts of it."""

from typing import Any

from trunkline.console.drafts.zone import ZoneDraft
from trunkline.documents.zones.zone import Zone

NS = {"name": "@", "type": "NS", "data": ["ns1"]}
NS1 = {"name": "ns1", "type": "A", "data": ["192.0.2.53"]}
WWW = {"name": "www.example.com.", "type": "a", "ttl": 60, "data": ["192.0.2.1", "192.0.2.2"]}


def body(*records: Any) -> Any:
    return Zone.model_validate({"name": "example.com", "records": [NS, NS1, WWW, *records]}).model_dump(mode="json")


def draft(*records: Any) -> ZoneDraft:
    return ZoneDraft.of(Zone(**body(*records)), 7)


def marks(draft: ZoneDraft) -> dict[str, str]:
    return {f"{row.shown.name} {row.shown.type}": row.mark for row in draft.rows if row.mark}
