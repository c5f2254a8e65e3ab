"""The dns monitor: queries a name server."""

from functools import partial
from typing import Annotated, ClassVar, Literal, Self

import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdata
import dns.rdataclass
import dns.rdatatype
from pydantic import AfterValidator, Field, model_validator

from trunkline.documents.monitors.monitor import PortMonitor
from trunkline.documents.monitors.requests import CheckResult, UdpReply, UdpRequest, round_milliseconds
from trunkline.documents.reading.secrecy import HARMLESS
from trunkline.documents.reading.text_length import CONTENT
from trunkline.documents.zones import record_data
from trunkline.reasons.reason import Reason, text

UDP_SIZE = 1232
"""The largest response, in bytes, that passes nearly every network without fragmentation."""


def _normalize_name(value: str) -> str:
    try:
        return dns.name.from_text(value).to_text()
    except (dns.exception.DNSException, UnicodeError) as error:
        raise ValueError(Reason("not_a_domain_name", given=repr(value), cause=text(str(error)))) from None


def _normalize_type(value: str) -> str:
    try:
        type_ = dns.rdatatype.from_text(value)
    except dns.rdatatype.UnknownRdatatype:
        raise ValueError(Reason("not_a_record_type", given=repr(value))) from None
    if dns.rdatatype.is_metatype(type_):
        raise ValueError(Reason("not_a_queried_type", given=value))
    return dns.rdatatype.to_text(type_)


def _normalize_rcode(value: str) -> str:
    try:
        return dns.rcode.to_text(dns.rcode.from_text(value))
    except dns.rcode.UnknownRcode, ValueError:
        raise ValueError(Reason("not_a_response_code", given=repr(value))) from None


class DnsMonitor(PortMonitor):
    """One query over UDP, evaluated by its response code and, if given, by a record in the answer."""

    default_port: ClassVar[int | None] = 53

    protocol: Literal["dns"] = Field(description="how to check")
    query_name: Annotated[str, AfterValidator(_normalize_name), HARMLESS] = Field(
        description="domain name of the query"
    )
    query_type: Annotated[str, AfterValidator(_normalize_type), HARMLESS] = Field(
        "A", description="record type of the query"
    )
    rcode: Annotated[str, AfterValidator(_normalize_rcode), HARMLESS] = Field(
        "NOERROR", description="expected response code"
    )
    answer: Annotated[str | None, CONTENT, HARMLESS] = Field(
        None,
        min_length=1,
        description="a record, in zone file format, that the answer must contain; at most 65,536 characters",
    )
    recursive: bool = Field(False, description="ask for recursion (RD flag)")

    def request(self, token: int) -> UdpRequest:
        """The query, with the token as its ID."""
        flags = dns.flags.RD if self.recursive else 0
        query = dns.message.make_query(
            self.query_name, self.query_type, id=token, flags=flags, use_edns=0, payload=UDP_SIZE
        )
        return UdpRequest(judge=partial(self.judge, query), payload=query.to_wire(), needs_reply=True)

    def judge(self, query: dns.message.Message, reply: UdpReply) -> CheckResult:
        """The response code must match, and the answer must contain the expected record if one is given."""
        if reply.payload is None or reply.latency is None:
            return CheckResult(False, Reason("no_answer", seconds=self.timeout))
        try:
            response = dns.message.from_wire(reply.payload, ignore_trailing=True)
        except dns.exception.DNSException as error:
            return CheckResult(False, Reason("not_dns", error=str(error)))
        if not query.is_response(response):
            return CheckResult(False, Reason("dns_other_question"))
        rcode = dns.rcode.to_text(response.rcode())
        if rcode != self.rcode:
            return CheckResult(False, Reason("dns_rcode", rcode=rcode, expected=self.rcode))
        type_ = dns.rdatatype.from_text(self.query_type)
        records = [rdata for record_set in response.answer if record_set.rdtype == type_ for rdata in record_set]
        if not self._has_expected(records):
            truncated = "TC" if response.flags & dns.flags.TC else None
            reason = Reason("dns_answer", rcode=rcode, count=len(records), expected=self.answer, truncated=truncated)
            return CheckResult(False, reason)
        return CheckResult(True, Reason("dns_ok", rcode=rcode, milliseconds=round_milliseconds(reply.latency)))

    def _has_expected(self, records: list[dns.rdata.Rdata]) -> bool:
        expected = self._expected
        if expected is None:
            return True
        received = [record_data.comparable_data(record) for record in records]
        return record_data.comparable_data(expected) in received

    @property
    def _expected(self) -> dns.rdata.Rdata | None:
        if self.answer is None:
            return None
        type_ = dns.rdatatype.from_text(self.query_type)
        try:
            return record_data.read_record_data(type_, self.answer, dns.name.root)
        except record_data.UnquotedSemicolon, record_data.MultipleLines:  # a stored monitor may have such an answer
            return dns.rdata.from_text(dns.rdataclass.IN, type_, self.answer, dns.name.root, relativize=False)

    @model_validator(mode="after")
    def _answer_is_of_the_type(self) -> Self:
        try:
            _ = self._expected  # parses `answer`
        except (dns.exception.DNSException, ValueError) as error:
            reason = Reason(
                "answer_invalid", given=repr(self.answer), type=self.query_type, error=record_data.why_invalid(error)
            )
            raise ValueError(reason) from None
        return self
