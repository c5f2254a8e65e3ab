"""English templates for problems in records, zone files and other text files."""

from __future__ import annotations

from collections.abc import Mapping

_NEAR = "check the indentation, quotes and brackets near that line"

FILE_PROBLEMS: Mapping[str, str] = {
    # Records
    "record_set_twice": "{name} has a second {type} record set | put all of its data into {field}",
    "records_too_large": "the {type} records of {name} take {size:,} bytes, and the limit is {limit:,} | use fewer or "
    "shorter records",
    "outside_zone": "{name} is outside the zone {zone} | a name without a final dot is relative to {zone}; or give it "
    "its own zone",
    "unknown_record_type": "unknown record type {given}",
    "as_in_zone_file": "as in a zone file: A, MX, TYPE65280 …",
    "no_type_of_records": "{given} is not a type that records can have",
    "record_invalid": "{given} is not valid {type} data: {error}[ | write it as in a zone file, for example {example}]",
    "semicolon_unquoted": "what follows ; in {given} would be read as a comment | put a text that contains ; in double "
    "quotes, inside the quotes of YAML",
    "record_of_several_lines": "{given} has more than one line | write each record as a separate string",
    "text_after_data": "there is text after the data of the first record",
    "comment_with_hash": "a comment begins with ;, not with #",
    "record_malformed": "Text input is malformed.",
    "record_empty": "the text is empty",
    "quote_not_closed": "a quoted text is not closed on its line",
    "nothing_escaped": "nothing follows the last \\",
    "not_a_byte": "{given} is not a byte: write \\000 to \\255",
    "final_dot_missing": "{given} has no final dot, so it means {given}.{zone} | write {given}. with a final dot, or "
    "leave {zone} out",
    "no_ns_records": "{zone} has no NS records at its apex | add {{name: '@', type: NS, data: [ns1.example.com.]}} "
    "with your own name servers",
    "odd_character": "character {position} is {character} ({title})[, after {before}], which looks like another "
    "character | type the usual character, or delete it",
    "records_elsewhere": "these files have no records of the zone, so it keeps its stored records | check its zone "
    "file too",
    "cname_with_others": "{name} has a CNAME together with {types:, } | keep either the CNAME or the other records",
    "apex_is_cname": "{name} is the apex of the zone: it has SOA and NS records, so it cannot have a CNAME | change "
    "the type to ALIAS, which is answered with the addresses of {target}",
    "several_cnames": "{name} has {count} CNAMEs | keep one",
    "dname_with_ns": "{name} has a DNAME together with NS | keep one: the DNAME of a delegated zone belongs in that "
    "zone (RFC 6672 section 2.3)",
    "several_dnames": "{name} has {count} DNAMEs | keep one",
    "soa_below_apex": "an SOA at {name} | it belongs at @, {zone}",
    "several_soas": "{count} SOA records | keep one",
    "nameserver_is_cname": "the name server {name} is a CNAME or below a DNAME, which resolvers do not follow | give "
    "it A or AAAA records instead",
    "nameserver_without_address": "the name server {name} has no address in this zone",
    "zone_is_network": "{name} is a network, and clients never query such a name | for its PTR records, use the "
    "zone name {reverse}",
    "glue_missing": "the name server {name} of {cut} has no address in this zone, so resolvers cannot find it",
    "zone_name_twice": "{name} contains the name of the zone twice",
    "target_missing": "the {type} of {owner} points to {target}., which does not exist",
    "cname_loop": "the CNAME of {name} leads back to {name}[ through {through:, }], so its clients get no address | "
    "point one of these names to a host",
    "target_is_address": "the {type} of {owner} points to the IP address {address}, but it needs a name",
    "write_a_record": "write an A record instead",
    "write_host_name": "write the name of a host with this address",
    "write_final_dot": "write {name}. with a final dot",
    "add_record": "add an A record for {name} with its address",
    "write_final_dot_or_add_record": "write {name}. with a final dot, or add an A record for {name} with its address",
    "dnssec_records": "the zone contains DNSSEC records ({types:, }), but it is served without signatures | remove "
    "the DS record at the parent, wait until its TTL has expired, and delete these records",
    # Zone files
    "record_not_closed": "a parenthesis is not closed: write ) after the last word of the record",
    "parenthesis_not_closed": "a parenthesis is not closed",
    "parenthesis_not_opened": "there is a ) without a ( before it: put it in double quotes",
    "zone_is_table": "a table (CSV), not a zone file | export the zone as a zone file, also called the BIND format",
    "generate_incomplete": "$GENERATE needs a range, a name, a type and data: $GENERATE 1-9 host$ A 192.0.2.$",
    "not_a_range": "{given} is not a range: write first-last or first-last/step, such as 1-9/2",
    "not_a_modifier": "{given} is not a valid modifier: write ${{offset,width,base}}, such as ${{0,3,d}}",
    "record_type_missing": "there is no record type: write name, TTL, type and data, such as www 3600 A 192.0.2.1",
    "not_a_ttl": "{given} is not a TTL: write seconds, or units as in 1h30m",
    "other_class": "records of the class {given} are not supported, only the class IN",
    "file_of_other_zone": "this is the file of the zone {name}, not of {zone} | import it as {name}: with --origin "
    "{name} on the command line, or with the file name {name}.zone",
    "remove_spaces": "a line that begins with a space has the name of the line above: remove the space before {name}",
    "octal_escapes": "read as {name}, because the escapes in this file are octal numbers, as Route 53 writes them",
    "apex_label": "{given} is read as {name}, because GoDaddy writes @ for the zone's name even inside a longer name "
    "| write {name}",
    "origin_without_dot": "the origin {name} has no final dot, and is read as if it had one; BIND would read {literal} "
    "| write {name}. with a final dot",
    "apex_without_dot": "{zone} has no final dot, so these NS records belong to {zone}.{zone}, and the zone has none "
    "| write {zone}. with a final dot, or @, and check the other names too",
    "routing_in_comment": "the {type} records of {name} have Route 53's routing policy {routing}, which is only a "
    "comment: all are answered together, including standbys, without health checks",
    "routed_cnames": "{name} has several CNAMEs, and Route 53's routing policy between them is only a comment",
    "import_route53": "export the zone with aws route53 list-resource-record-sets, and convert it with trunkline "
    "import route53",
    "proxy_in_comment": "Cloudflare's proxy is on for the {type} record of {name}, which is only a comment: clients "
    "will get the address of the server itself | check that the server may be public and accepts clients, then "
    "delete the comment",
    "text_ends_at_semicolon": "the text ends with {given}, because a comment begins at the ; | if the rest belongs to "
    "the text, put the whole text in double quotes",
    "record_skipped": "{type} is skipped: {cause}",
    "unknown_entry": "it is not a DNS record type; probably only the server that exported this file knows it",
    "correct_type": "if it is a typo, correct it",
    "write_mx": "write an MX record and the address of its host",
    "windows_only": "WINS is specific to Windows DNS servers",
    "extension": "it is not a DNS record type but an extension of the server that exported this file",
    "web_redirect": "it is a web redirect of the provider that exported this file, not a DNS record",
    "write_web_server": "let a web server redirect, and write its address as an A record",
    "write_a": "write the names as A records",
    "write_ptr": "write the names as PTR records",
    "write_addresses": "write A and AAAA records with its addresses",
    "outside_zone_skipped": "{name} is outside the zone {zone}, so it is skipped | import it into its own zone",
    "unquoted_words": "the {count} unquoted words become separate strings, which clients join without spaces | put the "
    "whole text in double quotes",
    "quote_twice": 'write \\" around the text, inside the quotes of $GENERATE: "\\"server $ in Beijing\\""',
    "ttl_too_large": "a TTL of {ttl} is too large and counts as 0 | use a smaller one",
    "ttl_missing": "there is no TTL: add a line such as $TTL 3600 at the beginning of the file",
    "directive_values": "{name} takes one value, not {count}",
    "unknown_directive": "{given} is an unknown directive: use $TTL, $ORIGIN, $INCLUDE and $GENERATE",
    "too_many_includes": "more than {limit} files are included: does one include itself?",
    "include_refused": "$INCLUDE works in the command line only: use `trunkline apply`, or insert the included lines",
    "too_many_records": "more than {limit} records | split the zone into delegated zones",
    "more_warnings": "{count:,} more warnings",
    # Text files
    "file_too_large": "has more than {limit} MiB | split it into several files, and apply one after the other",
    "documents_too_large": "the files have more than {limit} MiB together | apply fewer files at a time",
    "read_as": "read as {encoding}, the encoding of Chinese Windows | save it as UTF-8 to be sure",
    "mark_ignored": "an invisible byte-order mark (U+FEFF) is ignored | delete it",
    "not_utf8": "the byte {byte} in {given} is not UTF-8 text | save it as UTF-8",
    "not_readable": "not readable as text: {error} | save it as UTF-8",
    "control_character": "the control character {character} is not allowed | delete it",
    "json_comment": "JSON has no comments | delete it, or use YAML, where comments begin with #",
    "json_comma": "a comma is missing before this {character}",
    "json_several": "a second JSON value begins | merge them, or put each in its own file",
    "json_last_comma": "JSON allows no comma after the last element | delete it",
    "yaml_invalid": f"invalid YAML: {{error}} | {_NEAR}",
    "yaml_tab": "there is a tab character where YAML requires spaces | indent with spaces; editors can convert tabs",
    "yaml_markdown": "``` belongs to the page that this was copied from | delete the lines with ```",
    "yaml_special_character": "{character} at the start of an unquoted value has a special meaning in YAML | quote "
    '"{word}"',
    "yaml_escape": "{given} is not a valid escape inside double quotes in YAML | write \\{given}, or put the value in "
    "single quotes",
    "yaml_colon": "an unquoted value contains a colon followed by a space, or the indentation is wrong | put the value "
    "in quotes, or check the indentation",
    "yaml_not_closed": f"this {{character}} is not closed | {_NEAR}",
    "yaml_bracket": f"a bracket is not closed | {_NEAR}",
    "yaml_indentation": "the indentation of this line matches no line above | indent related lines equally",
    "yaml_after_quotes": "text follows the closing {character}: {found} | put the whole value in double quotes, and "
    'write \\" inside them',
    "yaml_too_deep": "nested deeper than {limit} levels | use fewer levels",
    "yaml_second_document": "a second YAML document begins | merge the two, or put each in its own file",
    "yaml_tag": "unknown tag {tag} | leave the tag out",
    "yaml_no_anchor": "no anchor &{name} is defined before this line",
    "yaml_aliases": "aliases repeat more than {limit} values | write out the values, or split the file",
    "yaml_field_name": "a field name must be text, not a list, a mapping or an alias of one",
    "yaml_field_twice": "{name} is set twice, first in line {first} | keep one of them",
    "yaml_merge": "<< needs a mapping | as in {{<<: *other, name: web}}",
}
