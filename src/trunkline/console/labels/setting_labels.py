"""The labels for the node settings: for each setting, for each group of settings, and for the values to choose from."""

from __future__ import annotations

from trunkline.console.labels import layout

EVENTS = {**layout.EVENTS, "node_problem": "Node problem", "node_recovered": "Node problem solved"}

OPTIONS = {"down": "It counts as down", "keep": "It keeps its last status"}
"""The labels of the values of the setting `tie`."""

GROUPS = {
    "limits": "Reference limits",
    "brake": "Brake",
    "tie": "Health checks",
    "by_line": "Health by line",
    "stale_seconds": "Locations that stop reporting",
    "spill_over": "Spill-over",
    "rollout": "Staged rollout",
    "retention": "Retention of history and logs",
    "floods": "Rate limits",
    "dns": "DNS server",
    "": "Alerts",
    "alerts": "Content and frequency of alerts",
    "sign_in": "Sign-in by OpenID Connect",
}

LABELS = {
    "limits.pools_per_access_domain": "Pools per access domain",
    "limits.addresses_per_pool": "Addresses per pool",
    "limits.monitors_per_address": "Monitors per address",
    "limits.ports_per_address": "Checked ports per address",
    "limits.references_per_monitor": "Addresses per monitor",
    "limits.references_per_pool": "Access domains per pool",
    "limits.references_per_address": "Pools per address",
    "brake.per_cent": "Largest share of answers that may change (%)",
    "brake.window": "Time window (seconds)",
    "tie": "If half of the locations find a server down",
    "by_line": "The locations on a client's line decide what is up for that client",
    "stale_seconds": "A server stays down for their line (seconds)",
    "spill_over": "Send clients to the next server when one is full, for all access domains",
    "rollout.first": "Nodes that apply changes first, one per line",
    "rollout.wait": "Alert after (seconds)",
    "retention.history_days": "Change history (days)",
    "retention.alert_days": "Alert log (days)",
    "retention.switch_days": "Answer log (days)",
    "retention.node_days": "Nodes that cannot be reached (days)",
    "retention.log_megabytes": "All logs (MB)",
    "floods.alike_per_second": "Identical responses per second and network",
    "floods.responses_per_second": "All responses per second and network",
    "floods.slip": "Truncated responses over the limit: one in",
    "floods.connections": "TCP connections",
    "floods.connections_per_network": "TCP connections per network",
    "floods.query_seconds": "TCP query timeout (seconds)",
    "floods.exempt": "Exempt resolvers, one prefix per line",
    "dns.version": "Version shown to clients",
    "dns.hostname": "Show the node's name by hostname.bind",
    "dns.nsid": "Show the node's name by NSID",
    "dns.cookies": "DNS cookies",
    "dns.extended_errors": "Extended DNS errors",
    "dns.tcp_idle": "TCP idle timeout (seconds)",
    "dns.query_log": "Query log: one query in",
    "alert_groups": "Contacts",
    "alert_events": "Alert events",
    "alerts.console_url": "URL of the console",
    "alerts.time_zone": "Time zone",
    "alerts.flapping_seconds": "Flapping (seconds)",
    "sign_in.issuer": "Issuer",
    "sign_in.title": "Name on the login page",
    "sign_in.client_id": "Client ID",
    "sign_in.client_secret": "Client secret",
    "sign_in.console_urls": "URLs of the console, one per line",
    "sign_in.groups": "Groups, one per line: group = role, team",
    "sign_in.groups_claim": "Claim with the groups",
    "sign_in.scopes": "Scopes, one per line",
    "sign_in.hours": "Length of a sign-in (hours)",
    "sign_in.ca_certificate": "Certificate authority of the provider",
}
