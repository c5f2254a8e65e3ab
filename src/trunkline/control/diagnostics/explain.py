"""Explains an answer: from the client to its line, policy, pool and address, with the real response of the engine."""

from ipaddress import ip_address, summarize_address_range

from trunkline.control.diagnostics.client_answer import ClientAnswer, answer_for
from trunkline.control.diagnostics.decision import (
    DecisionState,
    availability_at,
    considered,
    drain_or_disable,
)
from trunkline.control.diagnostics.engine_query import normalize_query
from trunkline.control.diagnostics.flattened import lookups_behind
from trunkline.control.lookup import queried_name, read_parameter
from trunkline.control.operations.rollback import config_at, revision_at
from trunkline.documents.values.ip_text import read_address
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.table import Match
from trunkline.node.node import Node
from trunkline.results.diagnostics import Explanation
from trunkline.results.hosts import ResolvedHost


def explain(node: Node, name: str, client: str, type_: str = "A") -> Explanation:
    """Queries the engine, and explains its answer.

    Raises DocumentError for an invalid name, type or address, NotReady before the node answers.
    """
    client = str(read_parameter("from", read_address, client))
    name, type_ = normalize_query(name, type_)
    state = DecisionState.now(node)
    answer = answer_for(state, queried_name(state.config, name), type_, client)
    hosts = lookups_behind(state, node.monitoring.hosts, answer.decision, answer.alias, answer.match.lines)
    return _explanation(state, answer, name, type_, client, hosts=hosts)


async def explain_at(node: Node, name: str, client: str, type_: str, at: float) -> Explanation:
    """Explains the answer at a past time (seconds since the epoch), with the documents and the health of that time.

    The line table is the current one, with the custom lines of that time. Raises NotFound if the logs do not go back
    that far.
    """
    client = str(read_parameter("from", read_address, client))
    name, type_ = normalize_query(name, type_)
    config = await config_at(node.storage.documents, await revision_at(node.store, at))
    table = apply_custom_lines(node.table, config.lines.values())
    state = DecisionState.of(config, await availability_at(node.store, config, at), table)
    answer = answer_for(state, queried_name(config, name), type_, client)
    return _explanation(state, answer, name, type_, client, at=at)


def _explanation(
    state: DecisionState,
    answer: ClientAnswer,
    name: str,
    type_: str,
    client: str,
    *,
    hosts: tuple[ResolvedHost, ...] = (),
    at: float | None = None,
) -> Explanation:
    """An answer as the API returns it, with all pools and addresses that were considered."""
    decision = answer.decision
    response = answer.response
    comparison = drain_or_disable(state, decision, answer.match.lines) if decision else None
    is_typed_name = queried_name(state.config, name) != name  # its CNAME record is at another provider
    chain = (name, *response.names) if is_typed_name else response.names
    return Explanation(
        name=chain[0],
        type=type_,
        chain=chain,
        asker=client,
        network=_network(answer.match, client),
        asker_lines=answer.match.lines,
        access_domain=decision.domain.key if decision else None,
        policy=str(decision.domain.policy) if decision else None,
        line=decision.line if decision else None,
        rule=answer.rule,
        rule_name=answer.rule_name,
        because=str(answer.reason),
        reason=answer.reason,
        pools=considered(state, decision) if decision else (),
        rcode=response.rcode,
        answer=response.answer,
        ttl=response.ttl,
        scope=response.scope,
        at=at,
        drain_or_disable=str(comparison or ""),
        drain_or_disable_reason=comparison,
        hosts=hosts,
        records=answer.records,
    )


def _network(match: Match, client: str) -> str:
    """The largest prefix around the client whose addresses are all on the same lines."""
    address = ip_address(client)
    networks = summarize_address_range(match.first, match.last)
    return str(next(network for network in networks if address in network))
