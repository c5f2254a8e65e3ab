"""A name server on loopback whose responses a test makes."""

import socketserver
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rrset

from tests.support.ports import free_port

Respond = Callable[[dns.message.Message], dns.message.Message | bytes | None]
"""Makes the response to a query; None sends nothing."""


def response(query, *answer, rcode="NOERROR", flags="AA", authority=(), ttl=600):
    """A response with records such as "A 192.0.2.1" at the queried name. Those in `authority` begin with their name."""
    message = dns.message.make_response(query)
    message.flags |= dns.flags.from_text(flags)
    message.set_rcode(dns.rcode.from_text(rcode))
    for record in answer:
        message.answer.append(dns.rrset.from_text(query.question[0].name, ttl, "IN", *record.split(" ", 1)))
    for record in authority:
        name, type, data = record.split(" ", 2)
        message.authority.append(dns.rrset.from_text(name, ttl, "IN", type, data))
    return message


@contextmanager
def name_server(over_udp: Respond, over_tcp: Respond | None = None, host: str = "127.0.0.1") -> Iterator[str]:
    """Runs the server during the block, and yields its address with the port."""

    class Udp(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            data, socket = self.request
            if reply := over_udp(dns.message.from_wire(data)):
                socket.sendto(reply if isinstance(reply, bytes) else reply.to_wire(), self.client_address)

    class Tcp(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            query, _ = dns.query.receive_tcp(self.request)
            if over_tcp and (reply := over_tcp(query)):
                dns.query.send_tcp(self.request, reply)

    address = host, free_port()
    with socketserver.UDPServer(address, Udp) as udp, socketserver.TCPServer(address, Tcp) as tcp:
        for server in (udp, tcp):
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"{host}:{address[1]}"
        finally:
            udp.shutdown()
            tcp.shutdown()
