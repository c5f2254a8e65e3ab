"""English templates for warnings about documents, and for refused requests."""

from __future__ import annotations

from collections.abc import Mapping

_WHICH_DOCUMENTS = (
    "to keep the replica's configuration, make it the primary with `trunkline promote --force`, or restore a backup of "
    "it at the other node. To take over the other node's configuration, stop the replica, remove everything in its "
    "state folder but `token`, and start it again"
)

ERRORS: Mapping[str, str] = {
    # Warnings about documents
    "no_enabled_pool": "it has no enabled pool with an enabled address, so the other records of the zone answer | "
    "enable one, or disable the access domain",
    "alerts_are_global": "alert_mode global ignores them | use alert_mode instance_config",
    "nobody_alerted": "no contact group receives its alerts | set alert_groups, or use alert_mode global",
    "dname_above": "the DNAME at {above} answers for all names below it, so queries for {name} never reach it | remove "
    "the DNAME, or use a name that is not below it",
    "below_dname": "{name} is below the DNAME at {above}, which answers instead | remove one of them (RFC 6672 section "
    "2.4)",
    "wildcard_gap": "{wildcard} does not match {name}, which exists[ because of {because}] but has no address | add "
    "an access domain or an address record for {name}",
    "more_wildcard_gaps": "{wildcard} does not match {count:,} more names that exist but have no address",
    "hides_records": "while it is enabled it hides {types:, } of {name} in zone {zone} | use type A or AAAA to keep "
    "them",
    "cname_hides_records": "resolvers that cache its CNAME do not query {types:, } of {name} in zone {zone} | use IP "
    "addresses instead of domain names, or a name without other records",
    "cname_for_share": "only a share of the queries gets a CNAME, so queries for {type} get no answer unless the "
    "resolver has cached it | give the IP addresses their own name, and use only pools of domain names",
    "host_is_alias": "the {type} of {owner} points to {host}, which is an alias: RFC 2181 does not allow that, and "
    "some mail servers, resolvers and other clients do not follow it | point the record to a name with A or AAAA "
    "records",
    "host_can_be_alias": "it can answer with a CNAME, but the {type} of {owner}[ and of {more:other name|other names}] "
    "points to it: RFC 2181 does not allow that, and some mail servers, resolvers and other clients do not follow it | "
    "use pools of IP addresses, or point the record to another name",
    "hint_not_steered": "the {hint} in the {type} record of {owner} is not steered: clients that use it still reach "
    "that address after a failover or a drain | remove {hint} from the record",
    "address_not_steered": "the {type} record of {name} is not steered: clients that use it still reach that address "
    "after a failover or a drain | add an access domain of type {type}, or delete the record",
    "service_not_steered": "the HTTPS record of {name} sends browsers to {host}, which is not steered: they still use "
    "that host after a failover or a drain | write . as the record's target",
    "no_default": "no member has the line default, so clients on other lines get the first available member | add the "
    "line default to one of them",
    "lines_ignored": "{policy} ignores lines | use the policy {policies: or }, or leave the lines out",
    "weights_ignored": "{policy} ignores their weights | use the policy {policies: or }, or leave the weights out",
    "sticky_needs_weight": "answers of the policy {policy} cannot be sticky | use the policy {policies: or }, or leave "
    "sticky out",
    "pool_not_sticky": "clients keep their pool, but the pool {name} draws an address at random for each query | set "
    "`sticky: true` on that pool too",
    "renaming_moves_clients": "{name} is in a sticky list, where its name decides which client networks get it, so "
    "renaming it moves clients | rename it at a quiet time",
    "sequence_mode_ignored": "{policy} ignores it | use the policy {policies: or }, or leave sequence_mode out",
    "parent_lines_ignored": "neither its policy nor that of any pool uses lines | use the policy {policies: or }, or "
    "leave parent_lines out",
    "all_down_records_ignored": "they are not used, because all_down is {all_down} | use all_down records, or leave "
    "them out",
    "member_without_lines": "without lines it is only used when the members for the client's line and for default are "
    "down | add lines, such as default",
    "standbys_never_used": "{name} has no monitors, so it always counts as up, and {standbys:, } will never be used | "
    "add monitors to {name}",
    "standby_pools_never_used": "no address of the pool {name} has a monitor, so it always counts as up, and "
    "{standbys:, } will never be used | add monitors to its addresses",
    "manual_status_ignored": "it only applies in manual mode, so the address is used | use mode manual, or enabled "
    "false",
    "first_node_missing": "there is no node {name}, so no change waits for it | `trunkline show nodes` lists the names",
    "window_ignored": "it has no effect without per_cent | set brake.per_cent too",
    "not_delegated": "its parent zone {parent} does not delegate it, so resolvers that follow delegations do not find "
    "it | add {{name: {name}., type: NS, data: […]}} to {parent}",
    "lines_without_addresses": "the line table has no addresses for {lines:, }[ and {more} more], so no client matches",
    "lines_with_few_addresses": "the line table has few IPv4 addresses for {found:, }[ and {more} more]",
    "line_addresses": "{line} ({count:,})",
    "import_networks": "import networks: `trunkline lines import FILE --line {name}`",
    "add_wider_line": "add the wider line {line}, or import networks: `trunkline lines import FILE --line {name}`",
    "asns_unknown": "the line table knows no network of {asns:, }, so no client matches by it | import AS data: "
    "`trunkline lines update`",
    "override_not_stored": "applies to this node at once, and is written to the store later: {error} | repeat it on "
    "other nodes that need it now",
    "lines_overlap": "more than {limit} combinations of lines | reduce the overlap between custom lines",
    # Channels of alerts
    "webhook": "is the address of a web page or webhook, not an Apprise URL",
    "alerts_missing": "alerts are not installed on this node | pip install {name}",
    "scheme_missing": "has no scheme | it begins like mailto:// or dingtalk://; docs/alerts.md shows the usual ones",
    "url_incomplete": "is not a complete {scheme}:// URL",
    "special_in_credentials": "contains special characters in the user name or password | write {spelled: and }",
    "percent_in_query": "contains a % in user= or pass= | write USER:PASSWORD before the @ and the host, with % as %25",
    "semicolon_in_query": "contains a ; in a value after the ?, which would cut the value short | write ; as %3B",
    "scheme_unknown": "{scheme}:// is not a scheme that Apprise supports | docs/alerts.md shows the usual ones",
    "no_service_url": "not a URL | copy it from the page of the service",
    "incomplete_service_url": "the URL of a {service} robot is {begins}… | copy it from the settings of the robot",
    "no_mail_address": "not an e-mail address",
    "no_mail_server": "not a valid mail server | write its name, and its port if needed: mail.example.com:465",
    # Requests
    "unknown_parameter": "unknown parameter | this route has no parameters",
    "unknown_line_field": "unknown field {given} | the fields are {names:, }",
    "in_the_future": "is in the future | give a time in the past",
    "place_without_agent": "only tokens with the role agent can be bound to a location | leave it out, or use "
    "that role",
    "in_the_past": "is in the past | give a time in seconds since the epoch",
    "override_expired": "is in the past | leave out the override, or give it a time in the future, in seconds since "
    "the epoch",
    "not_a_cut": "{given} is not an address and a line | write them with a colon, such as server-telecom:mobile",
    "no_location_on_line": "no location on {line} checks {address}, so nothing would notice | run an agent on it, or "
    "set `lines` of a location",
    "nothing_to_simulate": "nothing to simulate | name an address, a pool or a line",
    "not_found": "there is no {kind} {name}",
    "listed_by": "`trunkline {command}` lists them",
    "layer_name_refused": "{cause} | choose another name (--name)",
    "body_has_other_name": "the body has the name {name}, but the path has another name | use the same name; POST "
    "/v1/rename renames an object",
    "no_record_type": "{given} is not a record type",
    "not_csv": "this is not a CSV file: {error}",
    "columns_missing": "the columns address and line are required | begin with the header address,line,name",
    "no_resolvers": "it contains no resolvers | begin with the header address,line,name, followed by a row for each",
    "client_token_invalid": "{given} is not 1 to 64 printable ASCII characters | use a random UUID",
    "checked_by_node": "the node itself checks from this location | give the agent another location",
    "ambiguous": "{given} may mean {names: or } | write its full name",
    "not_renamable": "a {kind} cannot be renamed: only {kinds:, } can | create a new one and delete the old one",
    "name_taken": "the {noun} {name} already exists | choose another name",
    "change_or_delete": "change it with apply, or `trunkline delete {kind} {name}`",
    "choose_pool_name": "choose another name for it",
    "choose_prefix": "choose another --prefix for the names",
    "create_zone": "create one with --zone {name}; or apply the zone first",
    "revision_changed": "the store is at revision {revision}, not {expected}; read it again and retry",
    "changed_by": "{by} changed {name} in revision {revision}[: {why}]",
    "draft_outdated": "the draft is not based on revision {revision}",
    "document": "{kind} {name}",
    "and_more": "{names:, } and {more:,} more",
    "still_needed": "{document} is still needed by {others:, }[ (and through them by {indirect:, })]; change or delete "
    "those first",
    "nothing_written": "nothing was written yet",
    "history_cut": "the history begins at {at}: older entries have been deleted",
    "history_begins": "the history begins at {at}: before that nothing was written",
    "health_unknown": "the health at {at} is not known",
    "line_not_found": "there is no line {name}; [did you mean {close}? ]`trunkline lines tree` lists them",
    "line_without_clients": "no client is known to be on line {line}: the line table has no address for it",
    "line_table_changed": "the line table has changed in the meantime: check again which clients this moves",
    "line_table_first": "there is no line table to go back to: the built-in one is the first",
    "line_table_busy": "another line table job is running; try again when it has finished",
    "prune_deletes_all": "there are no objects to apply, so prune would delete all {count} objects of the node | "
    "leave out prune, or apply the objects to keep; `trunkline delete` deletes one",
    # Tokens
    "token_missing": "a token is missing; send it as `Authorization: Bearer …`, or set TRUNKLINE_TOKEN",
    "token_unknown": "this token is not known to the node; ask an admin for a new one: `trunkline token create`",
    "token_revoked": "your token was revoked; log in with another one",
    "token_expired": "the token {name} expired on {at}; ask an admin for a new one: `trunkline token create`",
    "token_taken": "the token {name} already exists, and a token cannot be changed: choose another name, or revoke it "
    "first",
    "token_cannot_log_in": "tokens with the role {role} cannot log in to the console; use another token",
    "role_refused": "the token {name} has the role {role}: {cause}; {advice}",
    "ask_admin": "ask an admin to do it",
    "ask_for_token": "an admin can create a suitable token: `trunkline token create NAME --role {wanted}`",
    "role_viewer": "viewer",
    "role_operator": "operator",
    "role_agent": "agent",
    "role_replica": "replica",
    "role_admin": "admin",
    "token_of_place": "the token {name} is only for the location {place}; for other locations, ask an admin for "
    "another token: `trunkline token create NAME --role agent`",
    "agents_report": "it may only read its checks and report results",
    "replicas_copy": "it may only copy the configuration and forward writes and reports",
    "viewers_read": "it is read-only",
    "this_takes": "this requires the role {role}",
    "change_takes": "changing {names:, } requires the role {role}",
    # The store
    "store_in_use": "{path} is in use by another process, {owner} | stop that process, or use another store",
    "store_removed": "{path} was removed or replaced, though this node has a configuration | restore it from a "
    "backup; to start from scratch, stop the node and remove everything in {folder} but `token`",
    "store_missing": "{path} does not exist | name the state folder of the node with --state",
    "backup_exists": "{path} already exists | choose another name, or replace it with --force",
    "store_damaged": "{path} is damaged: {error} | restore it from a backup",
    "store_cut_short": "{path} is empty: it was truncated | restore it from a backup",
    "store_is_directory": "{path} is a directory | name a file inside it",
    "store_without_directory": "{path}: there is no directory {folder} | create it first",
    "store_of_other_program": "{path} is another program's database | name another file",
    "store_of_other_version": "{path} has tables of version {version}, but this trunkline supports version {known} | "
    "run the trunkline that wrote it, or a newer one",
    "store_not_converted": "the store cannot be converted from format {version} to {known}, and is unchanged: {cause}",
    "store_needs_space": "converting {path} needs {needed:,} MB of free space | make room on the disk",
    "file_failed": "{path}: {error} | check the file system",
    "restore_or_name_other": "restore it from a backup, or name another file",
    "restore_damaged": "the file is damaged: restore it from a backup",
    "let_user_write": "give this user read and write access to the file and its directory",
    "make_room": "free some disk space, then try again; nothing was saved",
    "disk_fails": "the disk is failing: see the system log",
    "end_other_program": "another program has the file open and is writing to it: stop that program",
    "store_closed": "the store was closed",
    "documents_not_read": "the node has not read its configuration yet: {cause}",
    "store_not_opened": "the store has not opened yet: it is waiting for the disk, another program or etcd",
    "internal_error": "an internal error: {error}",
    "document_exists": "{document} already exists, at revision {revision}: choose another name, or change the "
    "existing object",
    "document_deleted": "{document} was deleted since revision {expected}: create it again, or leave it",
    "document_changed": "{document} is at revision {revision}, not {expected}: read it again, then repeat the change",
    "store_changed": "the store is at revision {revision}, not {expected}: read it again, then repeat the change",
    "revision_not_yet": "there is no revision {revision} yet: the store is at revision {last}",
    "revision_negative": "there is no revision {revision}: the first write made revision 1",
    "revision_forgotten": "revision {revision} is no longer in the history, which begins with revision {first}",
    "source_silent": "{name} does not respond in time",
    "source_lacks_writes": "it has writes after revision {revision}, but sends neither these writes nor a newer "
    "configuration | if keys were deleted in etcd, move the configuration to another prefix: see docs/several-nodes.md",
    "own_disk_not_writable": "this node cannot write to its own disk: {error}",
    "primary_undecided": "the nodes are still deciding which one is the primary",
    "store_busy": "an earlier change is still being written",
    "write_timeout": "the store has not finished within {seconds} s: {cause} | the change may still be made: look at "
    "`trunkline history`, or repeat the request with the same Idempotency-Key",
    "writes_blocked": "an earlier change has kept other writes waiting for {seconds} s | repeat the write later; if "
    "no large change is being applied, read the node's log and restart it",
    "source_not_writable": "{name} does not accept writes: {error}",
    "own_url": "this is the URL of this node itself | start it without --follow to make it the primary, or give the "
    "URL of another node",
    "start_or_promote": "start it again, or make this node the primary with `trunkline promote`",
    "source_not_copied": "{name} cannot be copied: {error}",
    "source_not_followed": "{name} cannot be followed: {error}",
    "follow_token_refused": "it does not accept the token of this replica | create a new token on that node with "
    "`trunkline token create NAME --role replica`, and restart this node with it",
    "source_is_older": "it is at revision {found}, the replica at {revision}: it lost its configuration, or was "
    f"restored from an older backup | {_WHICH_DOCUMENTS}",
    "primary_is_older": "{nodes: and } has revision {newest}, this primary only {revision}, perhaps because an old "
    "backup was restored on it | to take over the newer configuration, run `trunkline promote` at this node. To keep "
    "this node's configuration on all nodes, run `trunkline promote --force` instead",
    "source_has_others": "its revision {revision} differs from the replica's: the two have different configurations | "
    f"{_WHICH_DOCUMENTS}",
    "etcd_is_older": "etcd is at revision {found}, this node at {revision}: etcd was recreated, or restored from a "
    "backup | to lose no write, move the configuration of the node with the highest revision to another prefix with "
    "`trunkline move-store`: see docs/several-nodes.md",
    "etcd_full": "etcd has no space: {alarms: and } | compact its history, defragment each member and disarm the "
    "alarm: `etcdctl compact REVISION`, `etcdctl defrag --cluster`, `etcdctl alarm disarm`",
    "etcd_not_compacted": "etcd does not let this node compact its history, so its database grows until it refuses "
    "writes: {error} | give this node's etcd user the role root, or start etcd with --auto-compaction-retention=1h",
    "etcd_alarm": "etcd has an alarm: {alarms: and } | see `etcdctl alarm list`, and replace that member",
    # Connection errors of clients
    "node_silent": "no answer from {url} in time",
    "node_unreachable": "no node answers at {url}: {error} | is `trunkline serve` running?",
}
