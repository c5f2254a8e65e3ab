"""The contents of format_2.sqlite.xz, which release dc02fc8c has written by running this file.

Only that release can write the file again.
"""

import asyncio
import lzma
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from trunkline.store import contract
from trunkline.store.contract import ALERT, MOMENT, STATUS, SWITCH, Edit, LogEntry, Store
from trunkline.store.sqlite.store import SqliteStore

FILE = Path(__file__).with_name("format_2.sqlite.xz")

KEY_PARAMETER = "token" if hasattr(contract, "ClientToken") else "idempotency_key"
"""The parameter of `Store.write` for the idempotency key, in that release or in this one."""

LOGS = (SWITCH, ALERT, MOMENT, STATUS)


def zone(version: int, size: int = 4500) -> dict[str, Any]:
    """A large zone. Each version has one more record, and another serial."""
    records = [{"data": ["192.0.2.1"], "name": f"h{number}", "type": "A"} for number in range(size)]
    for number in range(version):
        records.insert(number * 211, {"data": [f'"移动"\n{number}'], "name": "new", "type": "TXT"})
    return {"name": "z", "records": records, "serial": version}


def switches(at: int) -> list[LogEntry]:
    """More entries than a group has. All even times have the same entries, and so have all odd times."""
    body = {"after": [f"192.0.2.{at % 2}"]}
    return [LogEntry(SWITCH, at, "access_domain", f"n{number}.example.com/A", body) for number in range(1010)]


async def fill(store: Store, key_type: Any) -> None:
    """Changes a large zone, deletes it, makes it small and large again, and writes logs."""
    zones = [zone(0), zone(1), zone(2), None, zone(3, size=10), zone(4), zone(5), zone(6), zone(7)]
    for at, body in enumerate(zones):
        edits = [Edit("zone", "z", body), Edit("pool", "p", {"n": at})]
        key = key_type.of("key", b"") if at == 6 else None
        await store.write(edits, by="ann", why=f"write {at}", at=at, **{KEY_PARAMETER: key})
    for at in range(4):
        others = [LogEntry(log, at, "address", "n7.", {"state": at}) for log in (ALERT, STATUS, MOMENT)]
        await store.record([*others, *switches(at + 3)])


async def main() -> None:
    with TemporaryDirectory() as folder:
        store = SqliteStore.open(Path(folder) / "store.sqlite")
        await fill(store, vars(contract)["ClientToken"])
        await store.close()
        FILE.write_bytes(lzma.compress(store.path.read_bytes()))


if __name__ == "__main__":
    asyncio.run(main())
