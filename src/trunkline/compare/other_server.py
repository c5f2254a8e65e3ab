"""Queries another name server with a client subnet for each line. Repeats queries that get no usable response."""

import random
import socket
import threading
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

import dns.edns
import dns.exception
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rrset
import typer
from dns.rdatatype import RdataType

from trunkline.compare.pace import Pace
from trunkline.compare.records import NODATA, NXDOMAIN, Answer, Record
from trunkline.control.diagnostics.engine_query import client_query
from trunkline.documents.values.dns_name import parse_name
from trunkline.documents.values.ip_text import without_brackets
from trunkline.errors import OtherServerFailed

MAX_PORT = 65_535

FAILURES_IN_A_ROW = 3
"""After this many unanswered questions in a row about one name or type, further questions about it are sent only once.

Some servers never answer certain types, and repeating each such query would take hours.
"""

TIMED_OUT = "timeout"


@dataclass(frozen=True, slots=True)
class Patience:
    """How long a question is repeated. Times are in seconds, and the pause doubles after each attempt."""

    timeout: float = 2.0
    max_timeouts: int = 4
    max_attempts: int = 12
    first_pause: float = 0.05
    max_pause: float = 1.0


class Question(NamedTuple):
    """What both servers are asked."""

    name: str
    type: str


class OtherAnswer(NamedTuple):
    """The records at the queried name, or the name servers of a referral. `ttl` is None if there are none."""

    records: Answer
    ttl: int | None


class Trouble(Exception):
    """The other server gave no usable response. The text is the cause, such as REFUSED."""


@dataclass(frozen=True, slots=True)
class ServerAddress:
    """Where the other server listens. `name` is as the user wrote it."""

    name: str
    ip: str
    port: int

    @classmethod
    def resolve(cls, server: str) -> ServerAddress:
        """The address of a name or IP address with an optional port; a usage error if it cannot be found."""
        host, colon, port = server.rpartition(":")
        is_bare_ipv6 = ":" in host and not host.startswith("[")
        if not colon or not port.isdecimal() or is_bare_ipv6:
            host = server
            port = "53"
        if not 0 < int(port) <= MAX_PORT:
            raise typer.BadParameter(f"the port must be from 1 to {MAX_PORT}, not {port}", param_hint="--with")
        try:
            results = socket.getaddrinfo(without_brackets(host), int(port), type=socket.SOCK_DGRAM)
        except (OSError, UnicodeError) as error:
            cause = getattr(error, "strerror", "") or error
            raise typer.BadParameter(f"{server!r} cannot be found: {cause}", param_hint="--with") from None
        *_, socket_address = results[0]
        return cls(server, str(socket_address[0]), int(port))


class OtherServer:
    """The other server during one round. Any number of threads may use it.

    `queries` is the number of queries sent. `trouble` counts, by cause, the queries without a usable response. `scopes`
    has the scope prefix lengths of the client subnets in all responses.
    """

    def __init__(self, address: ServerAddress, zone: str, pace: Pace, patience: Patience) -> None:
        self.queries = 0
        self.trouble: Counter[str] = Counter()
        self.scopes: set[int] = set()
        self._address = address
        self._zone = parse_name(zone)
        self._pace = pace
        self._patience = patience
        self._lock = threading.Lock()
        self._answer_count = 0
        self._failures_in_a_row: Counter[str] = Counter()
        """Counted for each name and for each type, which are the two parts of a question."""
        self._answered: tuple[Question, str] | None = None
        """A question and a client for which the server has answered."""

    def require_answer(self, questions: Sequence[Question], client: str) -> OtherAnswer:
        """Asks the questions in turn, and returns the first answer. Raises OtherServerFailed if none is answered."""
        cause = ""
        for question in questions:
            try:
                answer = self._ask_patiently(question, client)
            except Trouble as trouble:
                cause = str(trouble)
            else:
                self._answered = question, client
                return answer
        raise OtherServerFailed(self._failure(cause))

    def ask(self, question: Question, client: str) -> OtherAnswer:
        """The answer for a client.

        Raises Trouble if there is none, or OtherServerFailed if the server has stopped answering altogether.
        """
        is_hopeless = any(self._failures_in_a_row[part] >= FAILURES_IN_A_ROW for part in question)
        count_before = self._answer_count
        try:
            answer = self._ask_once(question, client) if is_hopeless else self._ask_patiently(question, client)
        except Trouble:
            with self._lock:
                self._failures_in_a_row.update(question)
            # If no thread got an answer meanwhile, a question that was answered before shows whether the server is up.
            if self._answered and self._answer_count == count_before:
                answered_question, answered_client = self._answered
                self.require_answer([answered_question], answered_client)
            raise
        for part in question:
            self._failures_in_a_row.pop(part, None)
        return answer

    def _ask_patiently(self, question: Question, client: str) -> OtherAnswer:
        """Repeats a query with growing pauses. The pauses vary at random, so that threads do not repeat in step."""
        patience = self._patience
        causes: Counter[str] = Counter()
        pause = patience.first_pause
        while True:
            try:
                return self._ask_once(question, client)
            except Trouble as trouble:
                causes[str(trouble)] += 1
                if causes.total() >= patience.max_attempts or causes[TIMED_OUT] >= patience.max_timeouts:
                    raise
            self._pace.slow_down()
            self._pace.pause(pause * random.uniform(0.5, 1.5))
            pause = min(2 * pause, patience.max_pause)

    def _ask_once(self, question: Question, client: str) -> OtherAnswer:
        try:
            response = self._exchange(question, client)
            answer = self._read(response)
        except Trouble as trouble:
            with self._lock:
                self.trouble[str(trouble)] += 1
            raise
        with self._lock:
            self._answer_count += 1
            self.scopes |= {option.scopelen for option in response.options if isinstance(option, dns.edns.ECSOption)}
        self._pace.speed_up()
        return answer

    def _exchange(self, question: Question, client: str) -> dns.message.Message:
        """Sends a query over UDP, and over TCP if the response is truncated."""
        query = client_query(*question, client)
        query.flags &= ~dns.flags.RD  # a resolver must not answer in place of the provider
        self._pace.wait_for_turn()
        with self._lock:
            self.queries += 1
        ip = self._address.ip
        port = self._address.port
        timeout = self._patience.timeout
        try:
            return dns.query.udp(query, ip, timeout, port, ignore_unexpected=True, raise_on_truncation=True)
        except dns.message.Truncated:
            pass
        except dns.exception.Timeout:
            raise Trouble(TIMED_OUT) from None
        except dns.exception.DNSException:
            raise Trouble("malformed response") from None
        except OSError as error:
            raise Trouble(error.strerror or "network error") from None
        try:
            return dns.query.tcp(query, ip, timeout, port)
        except dns.exception.DNSException, OSError, EOFError:
            raise Trouble("truncated, and no answer over TCP") from None

    def _read(self, response: dns.message.Message) -> OtherAnswer:
        """The answer in a response. What follows a CNAME is left out, because its target is compared by itself."""
        rcode = response.rcode()
        if rcode not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
            raise Trouble(dns.rcode.to_text(rcode))
        if response.flags & dns.flags.TC:
            raise Trouble("truncated over TCP")
        (question,) = response.question
        types = question.rdtype, RdataType.CNAME
        record_sets = [rrset for rrset in response.answer if rrset.name == question.name and rrset.rdtype in types]
        if not response.flags & dns.flags.AA:
            record_sets = record_sets or self._referral(response)
            is_referral = any(rrset in response.authority for rrset in record_sets)
            # Some load balancers never set the flag AA. A server that offers recursion answers from its cache.
            if response.flags & dns.flags.RA and not is_referral:
                raise Trouble("not authoritative")
        if not record_sets:
            return OtherAnswer(frozenset([NXDOMAIN if rcode == dns.rcode.NXDOMAIN else NODATA]), None)
        records = frozenset(Record.of(rdata) for rrset in record_sets for rdata in rrset)
        return OtherAnswer(records, min(rrset.ttl for rrset in record_sets))

    def _referral(self, response: dns.message.Message) -> list[dns.rrset.RRset]:
        """The NS records of a delegation within the zone. Raises Trouble for a referral to the zone or above it."""
        if any(rrset.rdtype is RdataType.SOA for rrset in response.authority):
            return []
        name_servers = [rrset for rrset in response.authority if rrset.rdtype is RdataType.NS]
        if any(self._zone.is_subdomain(rrset.name) for rrset in name_servers):
            raise Trouble("not authoritative")
        return name_servers

    def _failure(self, cause: str) -> str:
        """The message for a server that does not answer, with the remedy."""
        address = self._address
        zone = self._zone.to_text(omit_final_dot=True)
        server = address.name if address.ip in address.name else f"{address.name} ({address.ip})"
        if self._answered:
            return f"{server} has stopped answering for {zone} ({cause}): try again later, with a lower --rate"
        if cause == TIMED_OUT:
            remedy = f"check --with, and that this machine may send UDP to port {address.port}"
        else:
            remedy = "give --with one of the name servers that the provider lists for the zone"
        return f"{server} does not answer for {zone} ({cause}): {remedy}"
