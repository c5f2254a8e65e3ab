"""English templates for signed zones, secondary zones and dynamic updates."""

from __future__ import annotations

from collections.abc import Mapping

ZONES: Mapping[str, str] = {
    # CNAME records of access domains that lead nowhere
    "cname_to_missing_name": "{name} does not exist in zone {zone}, so clients get NXDOMAIN | add a record for it, or "
    "correct the address",
    "cname_to_name_without_address": "{name} has no {types: or } record in zone {zone}, so clients get no address | "
    "add one, or correct the address",
    "same_pool": "this is the pool to replace | choose another one",
    # Signed zones: warnings about documents
    "dnssec_records_replaced": "trunkline signs the zone, so these DNSSEC records ({types:, }) are not served | delete "
    "them",
    "signing_ended": "the zone is no longer signed: as long as its parent has a DS record, validating resolvers "
    "answer SERVFAIL | keep it signed until that record is deleted and its TTL has expired: `trunkline dnssec {name}` "
    "shows it",
    "ds_without_ns": "{name} has a DS record but no NS records, so it is not delegated | add NS records, or delete the "
    "DS record",
    "ds_in_unsigned_zone": "{zone} is not signed, so resolvers ignore its DS records | sign it: dnssec true",
    "parent_zone_with_ds": "{parent} has a DS record for it, but it is not signed, so validating resolvers answer "
    "SERVFAIL | delete the DS record of {name} in {parent}",
    "parent_zone_with_other_ds": "the DS record in {parent} matches none of its keys, so validating resolvers answer "
    "SERVFAIL | replace it with {{name: {name}., type: DS, data: ['{ds}']}}",
    "parent_zone_without_ds": "it is signed, but {parent} has no DS record for it, so resolvers do not validate it | "
    "add {{name: {name}., type: DS, data: ['{ds}']}} to {parent}",
    # The next step
    "zone_signed": "signed from now on: `trunkline dnssec {name}` shows the DS record that its parent needs",
    "not_signed": "the zone is not signed | set dnssec to true in its configuration; if its records are from a zone "
    "file, leave records out",
    "signing_begins": "the zone gets its first key in a moment | try again",
    "ds_too_early": "do not add the DS record of key {tag} before {at}: until then caches may have answers "
    "without signatures",
    "new_ds_too_early": "keep the old DS record until {at}: until then caches may not know key {tag}",
    "publish_ds": "the registrar can add the DS record of key {tag} to the parent zone",
    "replace_ds": "have the registrar replace the DS record of key {old} with that of key {new}, then run `trunkline "
    "dnssec retire {name}`",
    "delete_old_ds": "have the registrar delete the DS record of key {tag}, then run `trunkline dnssec retire {name}`",
    "retire_key": "run `trunkline dnssec retire {name}`",
    "nothing_to_do": "nothing",
    "key_ends": "key {tag} is deleted at {at}, when no cache needs it any more; there is nothing to do until then",
    # Why keys cannot be changed now
    "one_key": "the zone has only one key | `trunkline dnssec roll {name}` adds a new one",
    "two_keys": "the zone already has an old and a new key | have the DS record replaced, then run `trunkline dnssec "
    "retire {name}`",
    "old_ds_needed": "the parent still has the DS record of key {old} | have the registrar replace it with that of key "
    "{new}, and try again when it has done so",
    "keys_changed": "the keys have been changed meanwhile | try again",
    # The DS records at the parent
    "parent_with_other_ds": "no DS record at the parent matches a key of the zone, so validating resolvers answer "
    "SERVFAIL | have the registrar replace them: `trunkline dnssec {name}` shows the right one; but if another "
    "provider still serves the zone, keep them, and set move in its configuration",
    "parent_has_ds": "the parent has the DS record of key {tags:, }",
    "parent_lacks_ds": "the parent has no DS record, so resolvers do not validate the zone",
    "parent_without_ds": "the parent has no DS record",
    # Secondary zones: documents
    "invalid_port": "{given} has no valid port | write a number from 1 to 65535 after the address, or leave it out",
    "not_base64": "should be a secret in Base64 | copy it from the configuration of the other server or tool",
    "tsig_without_primaries": "a TSIG key signs transfers, and this zone has neither primaries nor secondaries | "
    "add them, or leave tsig out",
    "copy_unsigned": "the zone is signed, and copies of it would lack the signatures, so resolvers would reject their "
    "answers | set dnssec to false, or use more nodes in place of secondary servers",
    "records_of_primaries": "the records come from the primary servers ({primaries:, }), so those in the configuration "
    "are not used | change them on the primary, and leave records out",
    "serial_not_higher": "other name servers may have copies with a serial up to {highest}, and ignore {serial}, so "
    "the zone gets the next higher serial | to choose the serial, write a higher one",
    # Transfers
    "no_primaries": "the zone has no primary servers: its records are in its configuration | to transfer it, add "
    "primaries",
    "zone_not_transferred": "zone {zone} cannot be transferred: {causes:; }; it is answered from the last records, and "
    "transfers are tried again",
    "zone_never_transferred": "zone {zone} has not been transferred yet: {causes:; }; queries for it are refused until "
    "then, and transfers are tried again",
    "zone_transfer_unusable": "zone {zone} with serial {serial} from {server} cannot be used: {cause}; it is answered "
    "from the last records",
    "zone_signed_at_primary": "zone {zone} from {server} is signed, and this node's answers would lack its signatures "
    "| transfer the unsigned zone, or let trunkline sign it: set dnssec to true, and set move",
    "zones_not_transferred": "{causes:; }[; and {more:,} more zones]",
    "zone_changed_meanwhile": "zone {zone} was changed during its transfer",
    "problem_of_record": "{place}: {problem}",
    "primary_failed": "{server}[, queried from {source}]: {cause}",
    "serial_went_back": "it has serial {serial}, and this node has {present}, which is newer | increase the serial at "
    "the primary, or run `trunkline zone retransfer`",
    "transfer_refused": "response code {rcode} | allow transfers to this node on the primary, and compare the TSIG key",
    "transfer_not_authoritative": "it is not authoritative for the zone | check that it has loaded the zone",
    "transfer_key_refused": "it refuses the TSIG key: {error} | compare name, algorithm and secret, and the clocks",
    "transfer_not_signed": "the response has no TSIG signature | configure the key on the other server too",
    "transfer_invalid": "invalid response: {error}",
    "secondary_not_notified": "zone {zone}: {server} has not confirmed the new serial: {cause}",
    "notify_refused": "response code {rcode} to NOTIFY | allow NOTIFY from this node on the secondary, and compare the "
    "TSIG key",
    "copy_behind": "zone {zone}: secondary server {server} still has serial {serial}, and the nodes have {present} | "
    "see its log: it must accept NOTIFY from the nodes, and reach their port 53 over TCP",
    "copy_ahead": "zone {zone}: secondary server {server} has serial {serial}, and ignores the nodes' lower serial "
    "{present} | retransfer the whole zone on the secondary, or configure an SOA record with a higher serial in "
    "trunkline",
    "copy_missing": "zone {zone}: secondary server {server} does not answer for it: response code {rcode} | configure "
    "the zone on the secondary, with the nodes as primary servers",
    "transfer_too_large": "the zone has more than {limit} MB | split it into delegated zones",
    # Dynamic updates
    "updates_with_primaries": "the records of this zone come from its primary servers | send updates to a primary "
    "server, and leave updates out",
    "key_differs": "another TSIG key of this zone is named {name} too | write the same algorithm and secret, or choose "
    "another name",
    "type_not_updated": "{type} records cannot come from updates | leave the type out: the node creates them itself",
    "dynamic_records_stay": "records from dynamic updates are kept as stored, so the ones in the configuration are "
    "not used | leave dynamic_records out",
    "delete_dynamic_records": "change the record, or delete the records that dynamic updates wrote: `trunkline zone "
    "delete-dynamic {name}`",
    "no_dynamic_records": "there are no[ {type}] records of {name} that came from dynamic updates[ | `trunkline show "
    "zone {zone}` lists them]",
    "dynamic_records_without_key": "these records came from dynamic updates, and no key may change them any more | "
    "delete those that are no longer needed: `trunkline zone delete-dynamic {name}`",
}
