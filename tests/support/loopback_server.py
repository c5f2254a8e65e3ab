"""A name server on loopback that answers every name in the same way."""

import asyncio
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from typing import Any

import dns.flags
import dns.message
import dns.rrset


class _Server(asyncio.DatagramProtocol):
    def __init__(self, answers: Mapping[str, str | Sequence[str]]) -> None:
        self._answers = answers

    def connection_made(self, transport: Any) -> None:
        self._transport = transport

    def datagram_received(self, data: bytes, sender: Any) -> None:
        query = dns.message.from_wire(data)
        response = dns.message.make_response(query)
        response.flags |= dns.flags.AA
        (question,) = query.question
        if text := self._answers.get(question.rdtype.name):
            texts = [text] if isinstance(text, str) else text
            response.answer.append(dns.rrset.from_text(question.name, 60, "IN", question.rdtype.name, *texts))
        self._transport.sendto(response.to_wire(), sender)


@asynccontextmanager
async def name_server(answers: Mapping[str, str | Sequence[str]]) -> AsyncIterator[int]:
    """Runs the server and yields its port on 127.0.0.1. `answers` has the data of the records of each type."""
    loop = asyncio.get_running_loop()
    transport, _ = await loop.create_datagram_endpoint(lambda: _Server(answers), ("127.0.0.1", 0))
    try:
        yield transport.get_extra_info("sockname")[1]
    finally:
        transport.close()
