"""Reasons about flattened host names, in English."""

from __future__ import annotations

from collections.abc import Mapping

HOSTS: Mapping[str, str] = {
    # Mistakes in the configuration
    "flatten_needs_name": "{endpoint} is an IP address, and only a domain name can be flattened | remove `flatten`",
    "flattened_in_domain_pool": "{name} is flattened, so it is answered with IP addresses | set the type of the pool "
    "to IPv4 or IPv6",
    "name_in_ip_pool": "{name} is a domain name, the pool is {wanted} | set `flatten: true` on the address to answer "
    "with its IP addresses, or `type: domain` on the pool to answer with a CNAME",
    "several_aliases": "{name} has {count} ALIAS records | keep one, or use an access domain with flattened addresses",
    "alias_to_no_host": "{target} is not a host name | write a name such as cdn.example.net., or an A or AAAA record "
    "for an IP address",
    "alias_leads_back": "the ALIAS record of {name} leads back to that name through {target} | name a host that does "
    "not depend on it",
    "alias_hidden": "{name} has {type} records, so its ALIAS record is not used for that type | remove one of them",
    # Zone files
    "alias_of_other_type": "only aliases for A and AAAA can become an ALIAS record",
    "write_target_records": "write the records of its target, or a CNAME",
    "alias_of_resource": "it names a resource of Azure, not a host",
    "write_alias": "write an ALIAS record with the host name of that resource",
    "alias_adds_type": "the alias of {name} becomes an ALIAS record, which also answers {type}, unlike Route 53",
    "routed_alias_skipped": "an alias of {name} is skipped: it has a routing policy or a second target, and an ALIAS "
    "record has one host",
    "file_has_aliases": "this zone file has ALIAS records, so BIND, Knot DNS and NSD cannot load it | give them the "
    "zone by a zone transfer, which has A and AAAA records instead",
    "address_unresolved": "the address is down, because {cause} | correct the host name or the resolver (--resolver), "
    "or undo this change",
    "alias_unresolved": "the ALIAS record gives clients no address, because {cause} | correct the host name or the "
    "resolver (--resolver), or undo this change",
    # Lookups
    "no_resolver": "no resolver is known: add one to /etc/resolv.conf, or start the process with --resolver",
    "at_resolver": "resolver {resolver}: {cause}",
    "resolver_error": "it answers {rcode}",
    "resolver_without_recursion": "it does not resolve names for this client",
    "invalid_dns_response": "invalid response: {cause}",
    "response_to_other_question": "it answers another question",
    "host_leads_back": "its CNAME records lead back to {name}",
    "host_denied": "it has only denied destinations: {ips:, }",
    # Statuses
    "host_pending": "{host} is not resolved yet",
    "host_never_resolved": "{host} cannot be resolved: {cause}",
    "host_stale": "{host} keeps its last IP addresses, because it cannot be resolved: {cause}",
    "host_missing": "{host} does not exist (NXDOMAIN)",
    "host_without_address": "{host} has no A record",
    "ips_left_out": "left out of answers: {cause}",
    "for_type": "for {type}: {cause}",
    # Explanations
    "alias_record": "the zone {zone} has an ALIAS record for {host}",
    "resolved_at_location": "resolved at {location}",
    "resolved_by_subnet": "resolved at {location} with a client subnet of the line",
    "host_resolved": "{host} {type} for the line {line}: {result}, {source}[, at {at}][; left out: {left_out:, }]"
    "[; denied: {denied:, }][; the latest lookup failed: {cause}]",
    "host_gives_no_ips": "its host has no IP address of this type for the client",
    "host_ips": "{ips:, }",
    "host_no_record": "no record",
    "host_same_for_lines": "{lines:, }: no separate result, because {host} has the same addresses for all clients or "
    "the resolver ignores client subnets",
    # The problem of a node
    "hosts_unresolved": "flattening: {causes:; }[; and {more} more] | check the host names, and the resolver "
    "(--resolver)",
    "lookup_fails": "{host} cannot be resolved at {location}[ for the line {line}] ({cause}), so clients get its last "
    "IP addresses, or those from another lookup",
    "lookup_never_worked": "{host} has never been resolved, so clients get another address or SERVFAIL "
    "(at {location}[, for the line {line}]: {cause})",
    "alias_without_ips": "{name} gets an empty answer, because {cause}",
}
