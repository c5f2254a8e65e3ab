"""English templates for problems in documents. In a template, " | " separates the message from the remedy."""

from __future__ import annotations

from collections.abc import Mapping

_APEX = "{name} is the apex of a zone: it has SOA and NS records, so it cannot have a CNAME"

PROBLEMS: Mapping[str, str] = {
    # Values: the codes are pydantic's types of errors
    "missing": "is missing",
    "extra_forbidden": "is an unknown field | leave it out",
    "literal_error": "should be {expected}, not {given}",
    "greater_than_equal": "should be {ge} or more, not {given}",
    "less_than_equal": "should be {le} or less, not {given}",
    "greater_than": "should be more than {gt}, not {given}",
    "less_than": "should be less than {lt}, not {given}",
    "multiple_of": "should be a multiple of {multiple_of}, not {given}",
    "too_short": "should have at least {min_length:item|items}[, not {count}]",
    "too_long": "should have at most {max_length:item|items}[, not {count}]",
    "string_too_short": "should have at least {min_length:character|characters}[, not {count}]",
    "string_too_long": "should have at most {max_length:character|characters}[, not {count}]",
    "int_type": "should be a whole number, not {given} | write digits only: no quotes, units, fractions or leading "
    "zeros",
    "int_parsing_size": "should be a smaller whole number, not {given}",
    "float_type": "should be a number, not {given} | write a plain number: no quotes, units or leading zeros",
    "finite_number": "should be a finite number, not {given}",
    "bool_type": "should be true or false, not {given}",
    "string_type": "should be text, not {given} | put it in quotes",
    "string_unicode": "should be text in UTF-8, not {given}",
    "list_type": "should be a list, not {given} | write [one, two], or one item per line with a dash",
    "dict_type": "should be a mapping, not {given} | write {{name: value}}, or one field per line",
    "model_type": "should be a name or a mapping of fields, not {given}",
    "string_pattern_mismatch": "{given} is not of the form {pattern}",
    "invalid_value": "{error}, not {given}",
    "no_value": "has no value | give it one, or leave it out",
    "dots_as_name": "'{given}' cannot be a name, because no URL could lead to it | choose another name",
    "invalid_name": "{given} is not a valid name: no slash, no control characters, no leading space",
    "invalid_line_code": "{given} is not a line code: lower-case letters, digits, _ and -, starting with a letter",
    "not_one_line_of_ascii": "{given} is not a single line of printable ASCII[: character {position} is {character}]",
    "invalid_path": "{given} is not a path: it begins with / and contains only ASCII without spaces (percent-encode "
    "others)",
    "value_too_long": "has {count:,} characters, and the limit is {limit:,} | shorten it",
    "text_too_long": "has {count:,} characters, and the limit is {limit:,} | shorten it, or store the text elsewhere "
    "and refer to it",
    "read_as_boolean": "{given} is read as {value} | write {value}",
    # Remedies that replace the default remedy of a problem
    "did_you_mean": "did you mean {name}?[ {alternative}]",
    "valid": "valid: {names:, }",
    "write": "write {name}",
    "leave_out_for_none": "leave it out if you mean none",
    # Documents
    "unknown_field": "unknown field",
    "field_of_other_protocol": "unknown field: {protocol} has no {field}; only {other} has it | leave it out, or use "
    "that protocol",
    "field_of_other_protocols": "unknown field: {protocol} has no {field}; only {others:, } and {other} have it | "
    "leave it out, or use that protocol",
    "not_a_document": "should be a mapping of fields, not {given}",
    "not_sections": "should be a mapping of sections, not {given} | sections are {names:, }",
    "unknown_section": "unknown section",
    "not_a_section": "should be a list of objects, not {given} | begin each with a dash (-)",
    "second_document": "a second {kind} named {name}; the first is at {first} | rename one or delete it",
    "combine_both": "combine both into one",
    "invisible_character": "{given} contains an invisible character, {character} | write visible characters",
    # Addresses and names
    "zone_identifier": "{given} has a zone identifier: remove the % and what follows it",
    "not_an_address": "{given} is not an IP address: write an address such as 192.0.2.1 or 2001:db8::1",
    "address_misspelt": "{given} is not an IP address: write {address}",
    "network_not_address": "{given} is not an IP address but a network: write a single address, such as {address}",
    "not_one_host": "{given} is not the address of a single host",
    "not_an_endpoint": "{given} is not an IPv4 or IPv6 address, nor a domain name such as www.example.com",
    "endpoint_misspelt": "{given} is not an IPv4 or IPv6 address, nor a domain name: write {name}",
    "wildcard_endpoint": "{given} is a wildcard: write a single name",
    "not_a_domain_name": "{given} is not a domain name[: {cause}]",
    "not_a_name_to_answer": "{given} is not a domain name that can be served: write one such as www.example.com",
    "contains_space": "there is a space in it",
    "typographic_quotes": "it has typographic quotes, write straight ones or none",
    "name_in_quotes": "the quotes of {given} are typographic, so they are part of the name",
    "is_url": "it is a URL, write {name}",
    "label_empty": "a label is empty[, write {name}]",
    "label_too_long": "a label has {count} characters, the limit is {limit}",
    "name_too_long": "it has {count} characters, the limit is {limit}",
    "address_as_name": "{name} is an IP address, not a domain name | write a name such as www.example.com",
    "misplaced_wildcard": "{name} has a * that is not a wildcard: a wildcard is the whole first label | write a name "
    "such as *.example.com",
    "not_a_prefix": "{given} is not a prefix: {cause}",
    "not_a_network": "{given} does not appear to be an IPv4 or IPv6 network",
    "host_bits_set": "it has host bits set, write {network}",
    "not_an_asn": "should be an AS number, 64500 without quotes or AS64500, not {given}",
    # Monitors
    "timeout_above_interval": "timeout {timeout} s is longer than interval {interval} s",
    "not_a_host": "{given} is not a host: {cause}",
    "name_or_address": "write a name or an address, optionally with :port",
    "invalid_host": "{given} is not a valid host name: {cause} | write the name that users request, such as "
    "www.example.com, or leave host out",
    "wildcard_not_allowed": "a wildcard is not allowed",
    "character_not_allowed": "{given} is not allowed",
    "ends_in_number": "it ends with a number, but is not an IPv4 address",
    "host_too_long": "it is longer than {limit} characters, or a label is longer than {label_limit}",
    "no_ascii_form": "it has no ASCII form (IDNA)",
    "invalid_header_name": "{given} is not a valid header name (RFC 9110 section 5.1)",
    "header_set_elsewhere": "{given} cannot be set as a header: {cause}",
    "header_host": "use the field host",
    "header_connection": "each check uses a new connection",
    "header_content_length": "it is set from request_body",
    "header_transfer_encoding": "the request_body is sent unchanged",
    "invalid_header_variable": "{given} is not a variable for headers: its name must begin with {prefix} and have only "
    "letters, digits and _",
    "header_twice": "{name} is listed twice",
    "method_without_body": "{method} sends no request_body: choose POST or PUT",
    "head_without_body": "HEAD returns no body to search for body_text: choose GET",
    "verify_needs_tls": "verify needs tls, because there is no certificate without it",
    "verify_needs_sni": "verify needs sni, because it compares the certificate with the name that sni sends",
    "certificate_fails_needs_days": "certificate_fails needs certificate_days, the number of days before it expires",
    "setting_needs": "{field} needs `{other}` | set that too, or remove {field}",
    "two_status_rules": "status_codes replaces status_threshold | remove one of them",
    "invalid_status_code": "{given} is not a status code or a range of them | write 200, 200-299 or 2xx, from 100 "
    "to 599",
    "invalid_pattern": "is not a valid pattern: {error} | use the syntax of RE2, which has no backreferences or "
    "lookaround; a backslash makes a special character literal",
    "pattern_too_large": "is too complex, so a search could take seconds | use * or + instead of large counts of "
    "repetitions",
    "not_a_server_name": "{given} is not a host name or IP address: {cause} | write only the name, without a port",
    "not_pem_certificate": "is not a certificate in PEM | enter the content of the file, from "
    "-----BEGIN CERTIFICATE-----, not its name",
    "not_pem_key": "is not a private key in PEM | enter the content of the file with all its line breaks, not its name",
    "key_among_certificates": "contains a private key, which viewers could read in this field | move the key to "
    "client_key",
    "key_has_password": "is protected by a password | remove the password with `openssl pkey -in FILE`",
    "key_of_other_certificate": "does not belong to the first certificate in client_certificate | enter the key of "
    "that certificate, and put intermediate certificates after it",
    "not_hexadecimal": "{given} is not hexadecimal: write pairs of digits, as in 'hex: 00 ff'",
    "not_a_record_type": "{given} is not a record type: write A, AAAA, SOA, TXT …",
    "not_a_queried_type": "{given} is not a type that records can have",
    "not_a_response_code": "{given} is not a response code: write NOERROR, NXDOMAIN, REFUSED …",
    "answer_invalid": "answer {given} is not valid data of a {type} record: {error}",
    # Other documents
    "line_empty": "a line needs at least one entry in networks or asns",
    "secret_not_stored": "{given} stands for the stored secret, but this node has no stored secret | write the secret "
    "itself",
    "one_url": "give either url or url_env",
    "expires_before_since": "expires is before since",
    "no_all_down_records": "all_down records needs at least one entry in all_down_records",
    "all_down_records_twice": "all_down_records lists an entry twice",
    "all_down_records_with_name": "all_down_records can hold one domain name and nothing else, because a CNAME allows "
    "no other records",
    "all_down_records_of_other_type": "all_down_records: {given} is not valid for type {type}, which needs "
    "{wanted: or }",
    "not_a_policy": "{given} is not a policy: the policies are {names:, }[; did you mean {close}?]",
    # References between documents
    "document_missing": "there is no {noun} {name} | declare the {noun} first, or in the same apply[; {alternative}]",
    "or_clear_override": "or clear the override: `trunkline undrain {name}`",
    "listed_twice": "{noun} {name}[ at port {port}] is listed twice | keep one",
    "monitor_without_port": "{monitor} is a {protocol} monitor and has no port | leave the port out",
    "port_missing": "{monitor} has no port, and {protocol} has no default port | set the port in this field or in the "
    "monitor",
    "other_ip_version": "{monitor} checks over {version}, the endpoint is {type} | use a monitor whose ip_version is "
    "{type}, or none",
    "address_of_other_type": "{name} is {type}, the pool is {wanted} | a pool holds one type[: {default} unless you "
    "set `type: {type}`]",
    "same_endpoint": "{name} and {other} have the same endpoint {endpoint} | a pool can hold an endpoint only once",
    "pool_of_other_type": "{name} holds {held}, type {type} answers with {wanted: or } | attach pools of type "
    "{wanted: or }",
    "pools_of_two_types": "{policy} would answer with addresses of {name} and a CNAME of {other} at once | attach "
    "pools of one type, or use another policy: {policies:, }",
    "system_line": "{name} is a built-in line | give your line another code",
    "line_missing": "there is no line {name} | `trunkline lines tree` lists all lines; or declare your own under lines",
    "add_zone": "add a zone, for example {name}",
    "ttl_too_low": "a TTL of {ttl} s is below the {limit} s that zone {zone} requires | give it {limit} or more, or "
    "lower the zone's min_ttl",
    "cname_with_access_domain": "{name} is an access domain of type {type} too, and a CNAME allows no other records "
    "| keep one of them; type A and AAAA may answer with domain names as well",
    "name_delegated": "{name} is delegated: {cut} has NS records in the zone {zone} | host {cut} as a zone, or remove "
    "the delegation",
    "name_is_cname": "{name} is a CNAME in the zone {zone}, and a CNAME allows no other records | remove that CNAME, "
    "or put a plain {type} record in its place",
    "cname_at_apex": f"{_APEX} | use type A or AAAA with pools of IP addresses or flattened names, or a name below "
    "the apex",
    "domain_at_apex": f"a domain name is answered as CNAME; {_APEX} | set `flatten: true` on the address and put it in "
    "an IPv4 or IPv6 pool, or use a name below the apex",
    "points_to_itself": "{target} is the access domain itself | name a server that does not depend on this access "
    "domain",
    "leads_back": "{target} leads back to {name} | name a server that does not depend on this access domain",
    # Limits: the codes are the names of the settings
    "list_too_long": "{count} {field}, and a list has at most {limit} | remove some",
    "pools_per_access_domain": "{count} pools, and the limit is {limit} | remove some, or raise "
    "limits.pools_per_access_domain under settings",
    "addresses_per_pool": "{count} addresses, and the limit is {limit} | remove some, or raise "
    "limits.addresses_per_pool under settings",
    "monitors_per_address": "{count} monitors, and the limit is {limit} | remove some, or raise "
    "limits.monitors_per_address under settings",
    "ports_per_address": "{count} different ports, and the limit is {limit} | remove some, or raise "
    "limits.ports_per_address under settings",
    "references_per_monitor": "{count} addresses refer to it, and the limit is {limit} | remove some, or raise "
    "limits.references_per_monitor under settings",
    "references_per_pool": "{count} access domains refer to it, and the limit is {limit} | remove some, or raise "
    "limits.references_per_pool under settings",
    "references_per_address": "{count} pools refer to it, and the limit is {limit} | remove some, or raise "
    "limits.references_per_address under settings",
}
