"""English templates for weak points."""

WEAK_POINTS = {
    "failing_server": "server {name}",
    "failing_pool": "pool {name}",
    "failing_path": "the path from {line} to {name}",
    "weak_no_server": "no working server[ for {lines:, }][ and {more} more lines]",
    "weak_overload": "{causes:; }[; and {more} more]",
    "unnoticed_no_monitor": "nothing would notice, because {name} has no monitor | give it one",
    "unnoticed_manual": "{name} would stay in answers, because it is in manual mode | set its mode to auto",
    "unnoticed_forced_up": "{name} would stay in answers, because it is forced up | end the override",
    "unnoticed_by_line_off": "nothing would notice, because health by line is off | run an agent on the line, and set "
    "by_line",
    "unnoticed_too_few_locations": "too few checks on {line} would notice | run all monitors of the address on that "
    "line, or change its judgement",
    "sort_server": "a server",
    "sort_path": "a path",
    "sort_pool": "a pool",
    "sort_pair": "two at once",
    "sort_no_server": "no working server",
    "sort_overload": "overload",
    "sort_unnoticed": "unnoticed",
    "weak_points_left_out": "not listed: {count:,} more with fewer queries or names (failure of {failure}: {effect})",
    "search_incomplete": "the time was up before all failures were tried[; {count:,} are left] | try one kind of "
    "failure at a time",
    "search_busy": "other searches for weak points keep the node busy | try again in a minute",
    "too_many_pairs": "{failures:,} single failures make {count:,} pairs, and at most {limit:,} are tried | try one "
    "kind of failure, such as `trunkline simulate --pairs --only server`",
    "overload_without_queries": "overloads are unknown, because no queries were counted in the last minute",
    "overload_without_capacity": "overloads are unknown, because no address of a queried name has a capacity",
    "paths_of_fastest": "the policy fastest avoids a server that a line's locations cannot reach; the queries that "
    "this moves are not counted",
    "new_weak_point": "new weak point[ of {name}][ and {more:,} more]: if {failure} fails, {effect}",
    "more_weak_points": "{count:,} more new weak points | after the change, `trunkline simulate --each` lists all",
    "weak_points_unchecked": "a complete search for new weak points would take too long | after the change, run "
    "`trunkline simulate --each`",
}
