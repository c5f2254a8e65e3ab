"""English templates for checking a zone's delegation, and for watching it over time."""

DELEGATION = {
    "delegation_complete": "the parent delegates to {names:, }, and each answers authoritatively",
    "parent_delegates": "the parent delegates to {names:, }",
    "parent_not_found": "the parent zone cannot be found: {error}",
    "resolver_without_root": "the resolver does not work: it cannot resolve the root zone | specify another resolver "
    "with --resolver, or a server of the parent zone with --parent",
    "parent_silent": "no server of the parent zone answers",
    "parent_without_ns": "the parent does not delegate {name}: add NS records to the parent zone",
    "parent_with_ds": "the parent has a DS record, so validating resolvers answer SERVFAIL: this node does not sign "
    "the zone; have the DS record removed from the parent",
    "parent_omits": "the parent does not list {names:, }",
    "parent_adds": "the parent lists {names:, }, but the zone does not",
    "nameserver": "{name}: {cause}",
    "nameserver_answers": "answers authoritatively",
    "nameserver_unresolved": "it has no address",
    "nameserver_silent": "{address} does not answer: {error}",
    "nameserver_not_authoritative": "{address} does not answer authoritatively ({rcode})",
    "parent_ds_unknown": "{address} does not answer the query for DS records",
    "parent_without_glue": "the parent has no glue for {name} | enter its addresses at the registrar",
    "parent_with_other_glue": "the parent's glue for {name} has {addresses:, }, but the zone has {in_zone:, } "
    "| correct it at the registrar",
    "nameserver_skipped": "not checked: this node cannot send to {addresses:, }",
    "nameserver_partly_skipped": "answers authoritatively; this node cannot send to {addresses:, }",
    "no_nameserver_answers": "none of the name servers that the parent lists answers for the zone",
    "delegation_broken": "the delegation of {zone} is broken: {cause}[; {ended}]",
    "delegation_faulty": "the delegation of {zone} has a fault: {cause}[; {ended}]",
    "delegation_unchecked": "the delegation of {zone} could not be checked since {at}: {cause}[; {ended}]",
    "watch_ended": "it is no longer watched",
    "delegation_broken_title": "the delegation of {zone} is broken",
    "delegation_faulty_title": "the delegation of {zone} has a fault",
    "delegation_unchecked_title": "the delegation of {zone} cannot be checked",
    "delegation_broken_over": "the delegation of {zone} is no longer broken",
    "delegation_faulty_over": "a fault in the delegation of {zone} is resolved",
    "delegation_unchecked_over": "the delegation of {zone} can be checked again",
    "delegation_unwatched": "the delegation of {zone} is no longer watched",
}
