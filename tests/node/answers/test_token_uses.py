"""The last uses of tokens survive a restart."""

import pytest

from trunkline.node.answers import saved_state
from trunkline.node.answers.saved_state import TokenUses


def test_the_last_uses_survive_a_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(saved_state, "MAX_TOKENS", 2)
    before = TokenUses()
    after = TokenUses()
    for name in ("ann", "bob", "carol", "ann"):
        before.note(name, "192.0.2.1")
    after.note("carol", "192.0.2.9")  # while the state is not read yet
    after.load(before.saved)
    ann = after.last("ann", created=0)
    carol = after.last("carol", created=0)
    assert ann is not None
    assert carol is not None
    assert (ann.address, carol.address) == ("192.0.2.1", "192.0.2.9")
    assert after.last("ann", created=ann.at + 1) is None, "this is another token of the same name"
    assert after.last("bob", created=0) is None, "only the last two are kept"
