"""Reasons about queries by address and pool, in English."""

from __future__ import annotations

from collections.abc import Mapping

TRAFFIC: Mapping[str, str] = {
    "capacity_used": "{name} gets {rate} queries/s, {percent} % of its capacity of {capacity}",
    "capacity_needed": "{name} would get {rate} queries/s, {percent} % of its capacity of {capacity}",
    "overload": "overload: {causes:; }[; and {more} more] | add a server, bring a failed one back, or correct the "
    "capacity",
    "dns_overload": "queries are dropped, because more arrive than this node can answer | look for a flood in the "
    "query log and limit its rate, or start the node with more --threads",
    "traffic_counted": "DNS queries of the last {seconds} s, at this node only",
    "traffic_estimated": "{rate} queries/s are estimated from the size of networks, because their lines are not "
    "counted separately",
    "traffic_left_out": "{rate} queries/s for access domains with little traffic are left out",
}
