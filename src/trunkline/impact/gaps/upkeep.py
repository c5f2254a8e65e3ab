"""Gaps in what operators must keep up: alerts, tokens, certificates, backups and the line table."""

from collections.abc import Sequence
from datetime import UTC, datetime

from trunkline.documents.monitors.tls import TlsMonitor, validities
from trunkline.documents.role import Role
from trunkline.documents.settings import Settings
from trunkline.documents.token import Token
from trunkline.impact.gaps.installation import (
    DAY,
    Finding,
    Findings,
    Installation,
    TableLayer,
    Unknown,
    apply_command,
    free_name,
    set_command,
)
from trunkline.impact.problems.server_problems import first_names
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments, shell_word
from trunkline.results.line_table import FETCHED_PROVINCES
from trunkline.results.nodes import NodeRole

NOTICE_DAYS = 30
"""How long before its end a token or a certificate is a gap."""

NOTICE_SHARE = 0.25
"""What is renewed often is a gap only in this last share of its lifetime. ACME clients renew before that."""

MAX_BACKUP_DAYS = 7

MAX_TABLE_DAYS = 365

MAX_DELETIONS = 20
"""The most commands that are listed for unused pools."""


def no_alerts(installation: Installation) -> Findings:
    """Settings with which no alert is sent."""
    config = installation.config
    settings = config.settings
    if config.alert_groups and settings.alert_events:
        return
    commands = []
    if not (config.alert_groups or config.default_alert_groups):
        group = free_name("ops", config.contact_groups.keys()) if "ops" in config.contact_groups else "ops"
        commands.append(apply_command("contact_groups", name=group, channels=[{"url": "URL"}]))
    if emptied_fields := [field for field in ("alert_groups", "alert_events") if getattr(settings, field) == ()]:
        commands.append(set_command(Settings.kind, "global", **dict.fromkeys(emptied_fields)))
    yield Finding("", Reason("gap_no_alerts"), Reason("close_no_alerts"), commands)


def token_expires(installation: Installation) -> Findings:
    """Tokens that end soon. Those of users who have signed in end by design."""
    tokens = installation.config.tokens
    for name, token in sorted(tokens.items()):
        if token.expires is None or token.user or not _needs_successor(token, token.expires, installation.now):
            continue
        options = ["--role", token.role.value]
        options += ["--location", token.place] if token.place else []
        options += [word for team in token.teams for word in ("--team", team)]
        if token.role not in (Role.AGENT, Role.REPLICA):
            options += ["--expires", f"{max(1, round((token.expires - token.created) / DAY))}d"]
        successor = free_name(f"{name[:120]}-", tokens.keys())
        command = f"trunkline token create {' '.join(map(shell_word, options))} {shell_arguments(successor)}"
        code = "gap_token_expires" if token.expires > installation.now else "gap_token_expired"
        remedy = Reason("close_token_expires", name=name)
        yield Finding(name, Reason(code, name=name, at=token.expires), remedy, [command])


def _needs_successor(token: Token, expires: float, now: float) -> bool:
    """Nodes and agents need their tokens for ever. Other tokens that last only days are meant to end."""
    if token.role in (Role.AGENT, Role.REPLICA):
        return expires - now < NOTICE_DAYS * DAY
    is_long_lived = expires - token.created > NOTICE_DAYS * DAY
    return is_long_lived and expires > now and _ends_soon(token.created, expires, now)


def _ends_soon(start: float, end: float, now: float) -> bool:
    return end - now < min(NOTICE_DAYS * DAY, NOTICE_SHARE * (end - start))


def certificate_expires(installation: Installation) -> Findings:
    """Nodes whose certificate file ends soon."""
    for node in installation.nodes:
        upkeep = node.upkeep
        if upkeep is None:
            yield Unknown(Reason("unchecked_certificate", name=node.name), node.name)
        elif upkeep.certificate_end and _ends_soon(upkeep.certificate_start, upkeep.certificate_end, installation.now):
            summary = Reason("gap_certificate_expires", name=node.name, at=upkeep.certificate_end)
            yield Finding(node.name, summary, Reason("close_certificate_expires"))


def monitor_certificate_expires(installation: Installation) -> Findings:
    """Monitors in use whose client certificate, or one of whose authorities, ends soon."""
    config = installation.config
    used_names = {reference.monitor for address in config.addresses.values() for reference in address.monitors}
    for name in sorted(used_names):
        monitor = config.monitors[name]
        if not isinstance(monitor, TlsMonitor):
            continue
        periods_by_field = {
            "client_certificate": validities(monitor.client_certificate)[:1],
            "ca_certificate": _current_or_all(validities(monitor.ca_certificate), installation.now),
        }
        for field, periods in periods_by_field.items():
            if ends := [end for start, end in periods if _ends_soon(start, end, installation.now)]:
                summary = Reason("gap_monitor_certificate_expires", name=name, field=field, at=min(ends))
                yield Finding(f"{name}:{field}", summary, Reason("close_monitor_certificate_expires", name=name))


def _current_or_all(periods: Sequence[tuple[float, float]], now: float) -> Sequence[tuple[float, float]]:
    """An authority that has expired does no harm beside its successor."""
    return [(start, end) for start, end in periods if end > now] or periods


def no_backup(installation: Installation) -> Findings:
    """No recent backup at any node, although there is something to lose."""
    nodes = installation.nodes
    newest = max((node.upkeep.last_backup for node in nodes if node.upkeep), default=0.0)
    if not installation.config.zones or installation.now - newest < MAX_BACKUP_DAYS * DAY:
        return
    if any(node.role is NodeRole.EQUAL for node in nodes):
        yield Unknown(Reason("unchecked_backup_of_etcd"))
        return
    if silent_nodes := tuple(node.name for node in nodes if node.upkeep is None):
        yield Unknown(Reason("unchecked_backup", nodes=silent_nodes))
    file = f"trunkline-{datetime.fromtimestamp(installation.now, UTC):%Y-%m-%d}.backup"
    command = f"trunkline backup {file} --state {shell_word(installation.state_folder)}"
    summary = Reason("gap_old_backup", at=newest) if newest else Reason("gap_no_backup")
    location = installation.location if len(nodes) > 1 else None
    yield Finding("", summary, Reason("close_no_backup", location=location), [command])


def old_line_table(installation: Installation) -> Findings:
    """Old layers of the line table, if answers depend on it."""
    has_sites = any(find_policy(settings.policy).by_distance for settings in installation.domains)
    config = installation.config
    if not (installation.lines or has_sites or (config.settings.by_line and config.has_agent_on_carrier)):
        return
    for layer in installation.layers:
        if layer.age > MAX_TABLE_DAYS:
            summary = Reason("gap_old_line_table", name=layer.name, days=layer.age)
            yield Finding(layer.name, summary, Reason("close_old_line_table"), [_update_command(layer)])


def _update_command(layer: TableLayer) -> str:
    if layer.name == FETCHED_PROVINCES:
        return "trunkline lines fetch-provinces"
    if layer.is_imported:
        return f"trunkline lines import FILE --name={shell_word(layer.name)}"
    return f"trunkline lines update --what {layer.name}"


def unused_pools(installation: Installation) -> Findings:
    """Pools that no name uses, with addresses that are checked only for them. Deleted names leave these."""
    config = installation.config

    def is_checked_in_vain(name: str) -> bool:
        is_used = any(pool in config.domains_of_pool for pool in config.pools_of_address[name])
        return bool(config.addresses[name].monitors) and not is_used

    unused = (pool for name, pool in config.pools.items() if name not in config.domains_of_pool)
    names = sorted(pool.name for pool in unused if any(is_checked_in_vain(ref.address) for ref in pool.addresses))
    if names:
        commands = [f"trunkline delete --with-unused pool {shell_arguments(name)}" for name in names[:MAX_DELETIONS]]
        yield Finding("", Reason("gap_unused_pools", pools=first_names(names)), Reason("close_unused_pools"), commands)
