"""English templates for the ranked list of problems."""

PROBLEM_LIST = {
    "name_is_down": "{name} is down[ for {lines:, }]",
    "names_are_down": "{count:,} names are down[ for {lines:, }][, {partly:,} of them only for some lines]",
    "no_working_server": "no working server for {name}[ and {more:,} more][ on {lines:, }][: {causes:; }]",
    "users_get_failing": "users of {count:access domain|access domains} get a failing server: {cause}",
    "brake_keeps_failing": "users of {count:access domain|access domains} get a failing server, because the brake "
    "holds changes: {cause} | see `trunkline brake`",
    "brake_holds": "the brake holds changes: {cause} | see `trunkline brake`",
    "failed_over": "{cause}: {count:access domain|access domains} moved[ to {servers}]",
    "without_effect": "{cause}: no answer changes",
    "cannot_replace": "{cause}: cannot replace {servers}",
    "servers_down": "{servers} down[ for {lines:, }][ ({cause})]",
    "servers_failing": "{servers} failing[ ({cause})]",
    "servers_drained": "{servers} drained[ ({cause})]",
    "servers_forced_down": "{servers} forced down[ ({cause})]",
    "pools_empty": "pool {pools} unusable[ ({cause})]",
    "first_names": "{names:, }[ and {more:,} more]",
    "server_flaps": "{name} is flapping, {cause}",
    "flaps": "{count:change|changes} in {minutes} min",
    "incident": "{name}[ ({endpoint})]: {cause}; {effect}",
    "not_answering": "the node does not answer DNS queries: {cause}",
    "maintenance_starts": "maintenance of {servers} starts at {at}: {why}"
    "[; with the present health, that leaves {outage}]",
    "disabled_names": "disabled, without records, and still queried: {name}[ and {more:,} more]",
    "disabled_names_advice": "enable the access domain, add records for its name to the zone, or delete it",
    "disabled_names_title": "disabled names are still queried",
    "overload_title": "servers are above their capacity",
    "on_node": "{title} (node {node})",
    "load_moved": "{rate} queries/s moved[ to {servers}]",
    "load_stays": "{rate} queries/s still go to {servers}",
}
