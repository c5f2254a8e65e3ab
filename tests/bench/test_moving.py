"""A short run of the benchmark in which PowerDNS is the former provider."""

import pytest
from changes.moving import EXPECTED, MIN_NAMES, POWERDNS, SCHEMA, move, reported


@pytest.mark.skipif(not (POWERDNS and SCHEMA.exists()), reason="needs PowerDNS: `make tools` installs it")
@pytest.mark.long_form
def test_exactly_the_differences_planted_in_powerdns_are_found(tmp_path):
    comparison, _ = move(MIN_NAMES, tmp_path, ["--rate", "1000"])
    assert reported(comparison) == EXPECTED
    assert (comparison["unanswered"], comparison["ttl_differences"], comparison["subnets"]) == ([], [], "used")
