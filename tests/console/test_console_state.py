"""A state of the console finds the documents of a class once."""

from dataclasses import replace

from tests.support import given
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool


def test_each_state_has_its_own_documents_of_a_class() -> None:
    address = given.address("a", "192.0.2.1")
    monitor = given.monitor("web")
    state = ConsoleState(documents={DocumentId.of(address): address, DocumentId.of(monitor): monitor})
    assert (state.of_kind(Address), state.of_kind(Monitor), state.of_kind(Pool)) == (
        {"a": address},
        {"web": monitor},
        {},
    )
    assert state.of_kind(Address) is state.of_kind(Address)
    assert replace(state, documents={}).of_kind(Address) == {}
