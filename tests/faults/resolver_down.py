"""The resolver that the node uses for its servers' names does not respond."""

import socket
import threading
from contextlib import suppress

import dns.flags
import dns.message
import dns.rdatatype
import dns.rrset

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import run as run_program
from tests.faults.testbed.testbed import ENDPOINTS, Testbed

DOMAIN = "servers.test"


class Resolver:
    """A DNS server for the names of the servers. While `silent` it receives queries and does not respond."""

    def __init__(self) -> None:
        self.silent = False
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.bind(("127.0.0.1", 53))
        threading.Thread(target=self._run, daemon=True).start()

    def _run(self) -> None:
        while True:
            query, client = self._socket.recvfrom(4096)
            if not self.silent:
                with suppress(dns.exception.DNSException):
                    self._socket.sendto(self._respond(dns.message.from_wire(query)), client)

    def _respond(self, query: dns.message.Message) -> bytes:
        response = dns.message.make_response(query)
        response.flags |= dns.flags.RA
        question = query.question[0]
        endpoint = ENDPOINTS.get(question.name.to_text().removesuffix(f".{DOMAIN}."))
        if endpoint and question.rdtype == dns.rdatatype.A:
            response.answer.append(dns.rrset.from_text(question.name, 1, "IN", "A", endpoint))
        return response.to_wire()


def run(bed: Testbed) -> None:
    """The node has its own resolv.conf, which names only one resolver."""
    settings = bed.folder / "resolv.conf"
    settings.write_text("nameserver 127.0.0.1\n")
    run_program("mount", "--bind", settings, "/etc/resolv.conf")
    resolver = Resolver()
    bed.start(named=DOMAIN)
    resolver.silent = True
    bed.note("the resolver is silent")
    bed.hold(3 if bed.short else 15)
    bed.fail_over()
    bed.expect_problem("resolver", alerted=True)
    resolver.silent = False
    bed.note("the resolver answers again")
    bed.expect_no_problem("resolver")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault(
    "the resolver is down, servers are known by names",
    run,
)
