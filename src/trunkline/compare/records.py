"""Normalizes answers, so that the answers of two servers are equal if they mean the same to clients."""

from collections.abc import Iterable
from functools import lru_cache
from typing import NamedTuple

import dns.name
import dns.rdata
import dns.rdatatype
from dns.rdtypes.txtbase import TXTBase

from trunkline.documents.values.endpoint import RECORD_TYPE_OF, endpoint_type
from trunkline.documents.zones.record_data import data_text, split_long_string


class Record(NamedTuple):
    """One record of an answer.

    An empty answer is represented by a pseudo-record, whose type is empty and whose data is the response code.
    """

    type: str
    data: str

    @classmethod
    def of(cls, rdata: dns.rdata.Rdata) -> Record:
        """The record, without what clients ignore: the case of names, and how a text is split into strings."""
        if isinstance(rdata, TXTBase):
            whole_text = b"".join(rdata.strings)
            rdata = rdata.replace(strings=list(split_long_string(whole_text)))
        else:
            wire = rdata.to_digestable()
            rdata = dns.rdata.from_wire(rdata.rdclass, rdata.rdtype, wire, 0, len(wire))
        data = data_text(rdata)
        is_root = data == "." or data.endswith(" .")
        return cls(dns.rdatatype.to_text(rdata.rdtype), data if is_root else data.removesuffix("."))

    @property
    def shown(self) -> str:
        """The data. Name servers are marked, because a referral can answer a query of any type."""
        return f"NS {self.data}" if self.type == "NS" else self.data


Answer = frozenset[Record]

NODATA = Record("", "NOERROR")
NXDOMAIN = Record("", "NXDOMAIN")


@lru_cache(4096)
def read_record(type: str, data: str) -> Record:
    """Parses a record whose data is in the notation of zone files."""
    return Record.of(dns.rdata.from_text("IN", type, data, origin=dns.name.root, relativize=False))


def endpoint_record(endpoint: str) -> Record:
    """The record with which a node returns an IP address or a domain name."""
    return read_record(RECORD_TYPE_OF[endpoint_type(endpoint)], endpoint)


def is_negative(records: Iterable[Record]) -> bool:
    """Whether all these records are pseudo-records that stand for empty answers, such as NODATA or NXDOMAIN."""
    return not any(record.type for record in records)
