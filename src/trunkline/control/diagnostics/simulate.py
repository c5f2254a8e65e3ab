"""Reads which servers or paths a user assumes to fail, and simulates that on a node."""

import asyncio
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches

from trunkline.control.lookup import find_keys, find_line_code, site_instead
from trunkline.control.present import read_present
from trunkline.control.site_servers import site_servers
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.line_names import similar_line
from trunkline.documents.reference import Share
from trunkline.errors import DocumentError, Problem
from trunkline.impact.assumed_checks import AssumedChecks, Cut
from trunkline.impact.simulation import simulate_failures
from trunkline.lines.catalogue import ancestors, canonical, chain, find_line
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import Simulation
from trunkline.steering.candidates import best_line
from trunkline.steering.site_orders import orders_by_line, pools_at_sites, sites_of


@dataclass(frozen=True, slots=True)
class Failing:
    """What is assumed to fail.

    For `pools`, all their addresses fail. For `lines`, all addresses fail that serve such a line or a line below it.
    `cuts` are texts such as `server-telecom:mobile`: the address fails only at the locations on that line.
    """

    addresses: Sequence[str] = ()
    pools: Sequence[str] = ()
    lines: Sequence[str] = ()
    cuts: Sequence[str] = ()
    sites: Sequence[str] = ()


async def simulate(node: Node, failing: Failing) -> Simulation:
    """What would happen if the checks of these addresses failed. The documents and all other checks stay as they are.

    Raises DocumentError for names that do not exist, NotReady before the node answers.
    """
    present = await read_present(node)
    config = present.state.config
    sites = [await asyncio.to_thread(site_servers, config, text) for text in failing.sites]
    addresses = [*failing.addresses, *(name for site in sites for name in site.addresses)]
    unknown_states = present.state.compiler.table.unknown_states
    names = await asyncio.to_thread(failing_addresses, replace(failing, addresses=addresses), config, unknown_states)
    cuts = _cuts_by_address(present.checks, [cut for text in failing.cuts for cut in _read_cuts(text, config)])
    reports = {task: by_location for cut in cuts.values() for task, by_location in cut.reports.items()}
    ranker = node.watches.rankings.ranker(present.monotonic, reports) if cuts else None
    result = await asyncio.to_thread(simulate_failures, present, names, cuts, ranker)
    server_of = await asyncio.to_thread(dict, _whole_servers(result, config))
    return replace(result, server_of=server_of, left_out=tuple(reason for site in sites for reason in site.left_out))


def _whole_servers(result: Simulation, config: Config) -> Iterator[tuple[str, str]]:
    for alike in (result.addresses_out, result.kept_by_hand, result.unnoticed, result.down_for, result.ignored_cuts):
        for server, names in config.servers.grouped(alike).items():
            if server.is_named and server.titles(names) == [server.name]:
                yield from ((name, server.name) for name in names)


def failing_addresses(failing: Failing, config: Config, unknown_states: Collection[str]) -> tuple[str, ...]:
    """The names of all addresses that fail, each once. Raises DocumentError for names that do not exist."""
    failing = Failing(
        addresses=[name for text in failing.addresses for name in find_keys(config, "address", text)],
        pools=failing.pools,
        lines=[find_line_code(config, line) or line for line in failing.lines],
    )
    for name in failing.addresses:
        if name not in config.addresses and (reason := site_instead(config, name)):
            raise DocumentError([Problem("query", "address", reason)])
    problems = [
        *_unknown("address", failing.addresses, config.addresses),
        *_unknown("pool", failing.pools, config.pools),
        *_unknown("line", [line for line in failing.lines if not find_line(line)], config.lines),
    ]
    if problems:
        raise DocumentError(problems)
    pools = list(failing.pools)
    for line in failing.lines:
        for domain in config.access_domains.values():
            own_pools = [ref.pool for ref in domain.pools if _serves(ref, line)]
            pools += own_pools or _nearest_pools(domain, config, line, unknown_states)
    addresses = list(failing.addresses)
    for pool_name in pools:
        addresses += [ref.address for ref in config.pools[pool_name].addresses]
    for line in failing.lines:
        for pool in config.pools.values():
            addresses += [ref.address for ref in pool.addresses if _serves(ref, line)]
    return tuple(dict.fromkeys(addresses))


def _read_cuts(text: str, config: Config) -> list[tuple[str, str]]:
    """Parses ADDRESS:LINE into one (address name, line) pair for each address that ADDRESS refers to.

    The text is split at its last colon, because names and IPv6 addresses may contain colons.
    """
    address, _, line = text.replace("：", ":").rpartition(":")
    if not (address.strip() and line.strip()):
        raise DocumentError([Problem("query", "cut", Reason("not_a_cut", given=repr(text)))])
    address_as_typed = text[: len(address)]  # `address` has had its full-width colons replaced
    names = find_keys(config, "address", address_as_typed.strip())
    code = find_line_code(config, line.strip())
    problems = list(_unknown("address", names, config.addresses))
    if not code:
        problems += _unknown("line", [line], config.lines)
    if problems or code is None:
        raise DocumentError(problems)
    return [(name, canonical(code)) for name in names]


def _cuts_by_address(checks: AssumedChecks, cuts: Iterable[tuple[str, str]]) -> dict[str, Cut]:
    """For each cut address, the checks that it would have if all locations on the cut's lines found it down."""
    lines_by_address: dict[str, list[str]] = {}
    for name, line in cuts:
        lines_by_address.setdefault(name, []).append(line)
    return {name: checks.cut(name, lines) for name, lines in lines_by_address.items()}


def _serves(share: Share, line: str) -> bool:
    """Whether a reference to a pool or an address is for this line, or for a line below it."""
    line_code = canonical(line)
    return any(line_code in (canonical(code), *ancestors(code)) for code in share.lines)


def _nearest_pools(domain: AccessDomain, config: Config, line: str, unknown_states: Collection[str]) -> list[str]:
    """The pools whose sites are nearest to this line, or to a line below it."""
    pools = [pool for pool in pools_at_sites(domain, config) if pool.enabled]
    orders = {code: order for code, order in orders_by_line(sites_of(pools)).items() if code not in unknown_states}
    own_line = best_line(orders, chain(line))
    return [pools[order[0]].name for code, order in orders.items() if code == own_line or line in chain(code)]


def _unknown(kind: str, names: Iterable[str], known_names: Collection[str]) -> Iterator[Problem]:
    for name in names:
        if name not in known_names:
            if kind == "line":
                similar = similar_line(name, tuple(known_names))
            else:
                similar = next(iter(get_close_matches(name, known_names, n=1)), None)
            command = "lines tree" if kind == "line" else f"show {kind}"
            remedy = Reason("did_you_mean", name=similar) if similar else Reason("listed_by", command=command)
            yield Problem("query", kind, Reason("not_found", kind=kind, name=name, remedy=remedy))
