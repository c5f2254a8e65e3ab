"""A name server on loopback that plays a resolver or another provider, with the addresses that a test sets."""

import socketserver
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

import dns.edns
import dns.flags
import dns.message
import dns.rcode
import dns.rrset


@dataclass
class ScriptedDns:
    """`records` has the data by name and type. Queries with a client subnet get `for_subnets` instead, if it has that
    name and type. While the server `fails`, it answers SERVFAIL."""

    records: dict[tuple[str, str], list[str]]
    for_subnets: dict[tuple[str, str], list[str]] = field(default_factory=dict)
    fails: bool = False
    address: str = ""
    questions: set[tuple[str, str]] = field(default_factory=set)

    def respond(self, query: dns.message.Message) -> dns.message.Message:
        response = dns.message.make_response(query, recursion_available=True)
        response.flags |= dns.flags.AA
        question = query.question[0]
        key = question.name.to_text(omit_final_dot=True), question.rdtype.name
        self.questions.add(key)
        data = self.records.get(key)
        subnets = [option for option in query.options if isinstance(option, dns.edns.ECSOption)]
        if subnets and key in self.for_subnets:
            data = self.for_subnets[key]
            response.use_edns(options=[dns.edns.ECSOption(subnets[0].address, subnets[0].srclen, subnets[0].srclen)])
        if self.fails:
            response.set_rcode(dns.rcode.SERVFAIL)
        elif data:
            response.answer.append(dns.rrset.from_text(question.name, 5, "IN", question.rdtype, *data))
        return response


@contextmanager
def scripted_dns(records: dict[tuple[str, str], list[str]]) -> Iterator[ScriptedDns]:
    """Runs the server during the block."""
    script = ScriptedDns(records)

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            data, socket = self.request
            socket.sendto(script.respond(dns.message.from_wire(data)).to_wire(), self.client_address)

    with socketserver.UDPServer(("127.0.0.1", 0), Handler) as server:
        script.address = f"127.0.0.1:{server.server_address[1]}"
        thread = threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True)
        thread.start()
        try:
            yield script
        finally:
            server.shutdown()
            thread.join()
