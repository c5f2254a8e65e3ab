"""The channel between the two processes of a hot upgrade, when one of them has ended."""

import socket

import uvloop

from trunkline.serve.upgrade import LOADED, SERVING, ProcessChannel


def test_messages_to_a_process_that_has_ended_raise_no_error() -> None:
    async def send_two() -> list[str]:
        ours, theirs = socket.socketpair()
        channel = await ProcessChannel.over(ours)
        theirs.close()
        received = []
        for message in (LOADED, SERVING):
            channel.send(message)
            received.append(await channel.receive())
        channel.close()
        return received

    assert uvloop.run(send_two()) == ["", ""]
