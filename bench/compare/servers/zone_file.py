"""The zone file of all servers except trunkline."""

from collections.abc import Iterable

from compare.queries import LOCALHOST
from compare.workload import TTL

APEX = f"""\
$TTL {TTL}
@ {TTL} SOA ns1 host 1 3600 600 86400 {TTL}
@ {TTL} NS ns1
ns1 {TTL} A {LOCALHOST}
"""


def zone_file(records: Iterable[tuple[str, str]]) -> str:
    """A zone file with these records, given as owner and the rest of the line."""
    return APEX + "".join(f"{owner} {record}\n" for owner, record in records)
