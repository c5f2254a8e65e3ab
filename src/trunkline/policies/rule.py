"""The rules that decide an answer in place of a policy. docs/reference/steering-rules.md describes them."""

from collections.abc import Mapping
from enum import StrEnum


class Rule(StrEnum):
    """The API has the value as `rule`, and the name in lower case as `rule_name`."""

    # Nothing is available on the client's own line
    PARENT_LINE = "parent_line"
    DEFAULT_LINE = "F1"
    FIRST_AVAILABLE = "Q2"
    NO_MATCHING_LINE = "Q3"

    # Nothing is available at all
    ALL_OF_DEFAULT_LINE = "F2"
    ALL_OF_FIRST_POOL = "F3"
    LAST_GOOD = "last_good"
    GIVEN_RECORDS = "given_records"
    SERVFAIL = "servfail"
    EMPTY = "empty"
    AS_IF_UP = "as_if_up"
    RESPONDING = "responding"
    IN_MAINTENANCE = "in_maintenance"

    # The client is to use IPv4
    NO_IPV6 = "no_ipv6"

    # No access domain answers for the name
    ZONE_RECORDS = "zone_records"
    ALIAS_RECORD = "alias_record"


RULE_NAMES: Mapping[str, str] = {rule: rule.name.lower() for rule in Rule}
