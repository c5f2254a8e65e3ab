"""Rate limits are sent to the engine only when they change."""

from tests.support.given import availability, carriers, config
from trunkline.documents.settings import Settings
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.snapshot import Limits, difference


def rate_limit(**fields: object) -> Settings:
    return Settings.model_validate({"rate_limit": fields})


def test_the_default_limits_equal_those_of_the_engine() -> None:
    configuration = config()
    assert Compiler(carriers()).compile(configuration, availability(configuration)).snapshot.limits == Limits()


def test_configured_limits_are_converted_to_the_units_of_the_engine() -> None:
    configuration = config(
        rate_limit(
            responses_per_second=200,
            all_per_second=5000,
            slip=3,
            tcp_connections=9,
            tcp_connections_per_network=4,
            tcp_query_timeout=7,
            exempt=["192.0.2.0/24", "2001:db8::/32"],
        )
    )
    exempt = ((bytes([192, 0, 2, 0]), 24), (b"\x20\x01\x0d\xb8" + bytes(12), 32))
    compiled = Compiler(carriers()).compile(configuration, availability(configuration))
    assert compiled.snapshot.limits == Limits(200, 5000, 3, 9, 4, 7, exempt)


def test_a_change_has_limits_only_if_they_changed() -> None:
    compiler = Compiler(carriers())
    first = config()
    before = compiler.compile(first, availability(first))
    for changed, expected in [
        (rate_limit(slip=2), None),
        (rate_limit(slip=9), Limits(slip=9)),
        (rate_limit(slip=9), None),
    ]:
        configuration = config(changed, revision=first.revision + 1)
        after = compiler.recompile(before, configuration, availability(configuration), ())
        assert difference(before.snapshot, after.snapshot).limits == expected
        before = after
