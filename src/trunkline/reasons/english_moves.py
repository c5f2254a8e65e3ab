"""English templates for the move of a signed zone from or to another provider."""

from __future__ import annotations

from collections.abc import Mapping

MOVES: Mapping[str, str] = {
    # Errors in the configuration
    "not_a_dnskey": "not a DNSKEY record | paste the output of `dig example.com DNSKEY` or a .key file, or write "
    "flags, protocol, algorithm and key: 257 3 13 mdsswUyr…; in YAML, put several lines below `keys: |`",
    "private_key_pasted": "this is a private key, which must stay with its provider | paste the public DNSKEY record, "
    "which BIND has in the .key file",
    "ds_pasted": "this is a DS record, which belongs in the parent zone | paste the DNSKEY record, which begins with "
    "256 3 or 257 3",
    "not_a_zone_key": "a key with flags {flags} and protocol {protocol} cannot sign a zone | copy the record again: it "
    "begins with 256 3 or 257 3",
    "key_algorithm_unknown": "{algorithm} is not an algorithm that zones are signed with ({known:, }) | copy the "
    "record again",
    "key_damaged": "not a complete public key of algorithm {algorithm} in Base64 | copy the whole record again, and "
    "begin each record on a new line",
    "key_of_other_zone": "one of the keys belongs to {owner} | paste the DNSKEY records of {zone}",
    "too_many_keys": "the other provider may have at most {limit} keys | keep only those that it publishes now",
    "move_unsigned": "only a signed zone needs this field | set dnssec to true, or leave move out",
    "not_moving": "the zone is not moving | set move in its configuration, with the other provider's nameservers",
    "roll_during_move": "the zone is moving, and the other provider would not know a new key | finish the move first: "
    "`trunkline dnssec {name}` shows the next step",
    # Warnings about the configuration
    "move_under_way": "the zone is moving between providers: change its NS and DS records only when that is the next "
    "step | `trunkline dnssec {name}` shows it",
    "move_abandoned": "the move is not finished: if resolvers have used both providers, they may answer SERVFAIL "
    "without the other provider's keys | keep move until `trunkline dnssec {name}` says to remove it, unless the NS "
    "records never changed",
    "move_other_algorithm": "the other provider signs with algorithm {algorithms:, }, and trunkline with 13: most "
    "resolvers accept either, but those that require both answer SERVFAIL while the parent has both DS records | have "
    "the provider change to algorithm 13 first, or keep that time short",
    "dnskey_response_large": "the DNSKEY response has {size:,} bytes, and above {limit:,} resolvers need TCP | make "
    "sure that TCP reaches the name servers of both providers, and leave out keys that are no longer used",
    "move_old_nameservers": "the zone's NS records list the other provider's {names:, }, which would send resolvers "
    "back | replace them with your nodes; if your nodes have these names, write the provider's IP addresses in "
    "move.nameservers",
    "move_overdue": "zone {names:, }[ and {more:,} more] has been moving between providers for more than {days} days; "
    "until the move is finished, the other provider's keys stay valid, and the zone's key cannot be replaced | "
    "`trunkline dnssec {name}` shows the next step",
    "move_or_delete_keys": "delete them once the parent has had no DS record of these keys for its TTL; to move the "
    "zone without switching DNSSEC off, set dnssec to true and set move",
    # The next step
    "move_next_step": "the zone is moving: `trunkline dnssec {name}` shows the next step",
    "move_check": "the zone is moving, and the next step depends on the parent and the other provider | query them: "
    "`trunkline dnssec {name}`, or “Check the move” in the console",
    "move_begin": "the parent delegates the zone to {names:, }, with DS records that resolvers need for those servers; "
    "do not replace them | to move the zone without switching DNSSEC off, set move in its configuration, with these "
    "nameservers",
    "move_add_keys": "add the other provider's DNSKEY records to move.keys, and apply the zone",
    "move_give_key": "have the other provider publish this DNSKEY record beside its own: it is missing at {names:, } | "
    "if the provider cannot, have the registrar delete all DS records: the zone then moves without validation",
    "move_add_ds": "have the registrar add these DS records, and keep the present ones",
    "move_wait_for_keys": "wait until {at} before you change the NS records: until then caches may have DNSKEY or DS "
    "records of only one provider",
    "move_wait_without_ds": "wait until {at} before you change the NS records, and add no DS record: until then caches "
    "may have a deleted DS record",
    "move_change_ns": "have the registrar delegate the zone to {names:, } alone; then put the same NS records into the "
    "zone at the old name servers, if you can, and keep these servers running",
    "move_wait_for_old": "wait until {at}, and keep the zone at both providers: until then resolvers may query the old "
    "name servers, or have their answers in the cache",
    "move_delete_ds": "have the registrar delete these DS records, and keep the others",
    "move_finish_in": "remove move and the other provider's DNSKEY records from the zone's configuration, and delete "
    "the zone at the other provider",
    "move_finish_out": "have the other provider delete trunkline's DNSKEY record, and delete the zone in trunkline",
    "move_provider_silent": "the other provider's name server {name} cannot be checked: {cause} | correct "
    "move.nameservers, or have the provider serve the zone",
    "move_provider_unsigned": "the zone has no valid signatures at {names:, } | have the other provider sign it, and "
    "sign it again after each change of its DNSKEY records",
    "move_provider_is_node": "{names:, } answers with trunkline's signatures | write the other provider's name servers "
    "in move.nameservers, as IP addresses if your nodes have the same names",
    "move_node_silent": "your name server {name} cannot be checked: {cause} | make it answer before you change the NS "
    "records; if only this node cannot reach it, check it from outside with dig",
    "move_node_differs": "your name server {name} does not have this node's DNSKEY records | list only your nodes in "
    "the zone's NS records, and check that all nodes have the newest revision",
    # What a check has seen
    "move_seen_ns": "the parent delegates to {names:, } (TTL {ttl} s)",
    "move_seen_ds": "the parent has DS records of key {tags:, } (TTL {ttl} s)",
    "move_seen_keys": "the other provider publishes key {tags:, } at {names:, } (TTL {ttl} s)",
    "parent_ds_of_other_servers": "no DS record at the parent matches a key of this node, so validating resolvers "
    "would answer SERVFAIL if the zone were delegated to it now",
    "move_nodes_rejected": "the parent delegates to your nodes without a usable DS record of their key, so validating "
    "resolvers answer SERVFAIL | take the next step at once, or restore the former NS records",
    "move_provider_rejected": "the parent delegates to the other provider, whose signatures no usable DS record "
    "confirms, so validating resolvers answer SERVFAIL | take the next step at once",
    "move_too_early": "resolvers may use both providers, but the exchange of keys is incomplete, so they may answer "
    "SERVFAIL | take the next step at once",
    "move_cds_drops_key": "the CDS or CDNSKEY records at {names:, } leave out key {tag}, so a parent that reads them "
    "deletes its DS record | have the other provider add that key to them, or stop publishing them",
    "move_keys_unknown": "the other provider does not publish key {tags:, } | compare move.keys with its DNSKEY "
    "records; a key that it has deleted is needed only until its signatures have expired in caches",
    "move_wait_not_stored": "this wait has not begun, because the check was not stored | run `trunkline dnssec {name}` "
    "as an operator",
}
