"""Random queries as bytes: for names that exist and that do not; normal, unusual and malformed ones."""

import random
from dataclasses import dataclass, replace

import dns.name
import dns.rdatatype

from differential.random_zones import LABELS, ORIGINS, TYPES, random_name

QUERY_LABELS = (*LABELS, "A", "x", "y", "*")
QUERY_TYPES = (*TYPES, "A", "A", "AAAA", "MX", "SRV", "NS", "NS", "SOA", "CNAME", "DNAME", "DS", "ANY")
TYPE_NUMBERS = tuple(int(dns.rdatatype.from_text(type_)) for type_ in QUERY_TYPES)
ODD_TYPES = (0, 10, 25, 41, 46, 47, 50, 128, 129, 200, 249, 250, 251, 252, 253, 254, 32768, 65535)
PAYLOADS = (0, 100, 512, 513, 1000, 1232, 4096, 65535)
OPT = b"\0\0\x29"
RECORD = b"\xc0\x0c\0\1\0\1\0\0\0\0\0\4abcd"


@dataclass(frozen=True, slots=True)
class Query:
    """A query without its ID, and what it asks for; `odd` says what is unusual about it, if anything."""

    message: bytes
    name: bytes
    """In wire format, in the case of the message."""
    type: int
    tcp: bool
    odd: str = ""
    limit: int = 512
    """The longest allowed response over UDP in bytes: as requested, within 512 and 1232 (RFC 6891 section 6.2.5)."""


def random_query(rng: random.Random) -> Query:
    """Nine of ten are what resolvers send; the others have unusual flags, classes or opcodes, or are malformed."""
    text = random_name(rng.choice((*ORIGINS, "test.")), rng, QUERY_LABELS)
    name = recased(text, rng)
    type_ = rng.choice(TYPE_NUMBERS)
    opt = edns(rng)
    message = header(1, additional=bool(opt)) + name + type_.to_bytes(2) + b"\0\1" + opt
    limit = min(max(512, int.from_bytes(opt[3:5])), 1232)
    query = Query(message, name, type_, tcp=rng.random() < 0.05, limit=limit)
    return rng.choice(ODDITIES)(query, rng) if rng.random() < 0.1 else query


def recased(text: str, rng: random.Random) -> bytes:
    """The name in wire format, with random letters in upper case."""
    name = dns.name.from_text(text).to_wire() or b""
    letters = range(ord("a"), ord("z") + 1)
    return bytes(byte ^ 32 if byte in letters and rng.random() < 0.2 else byte for byte in name)


def header(questions: int = 1, flags: int = 0x0100, answers: int = 0, additional: int = 0) -> bytes:
    """The header of a message without the ID; by default RD is set."""
    return b"".join(number.to_bytes(2) for number in (flags, questions, answers, 0, additional))


def edns(rng: random.Random) -> bytes:
    """An OPT record for two of three queries, with random size, DO bit, client subnet and unknown options."""
    if rng.random() < 0.33:
        return b""
    options = b""
    if rng.choice((False, False, True)):
        make_option = rng.choice((subnet, subnet, unknown))
        options += make_option(rng)
    if rng.random() < 0.1:
        options += unknown(rng)
    flags = rng.choice((0, 0x8000)).to_bytes(2)
    return OPT + rng.choice(PAYLOADS).to_bytes(2) + b"\0\0" + flags + len(options).to_bytes(2) + options


def option(code: int, data: bytes) -> bytes:
    return code.to_bytes(2) + len(data).to_bytes(2) + data


def subnet(rng: random.Random) -> bytes:
    """A valid client subnet option (RFC 7871 section 6)."""
    family, bits = rng.choice(((1, 32), (2, 128)))
    prefix = rng.randrange(bits + 1)
    network = rng.getrandbits(bits) >> (bits - prefix) << (bits - prefix) if prefix else 0
    return option(8, bytes((0, family, prefix, 0)) + network.to_bytes(bits // 8)[: (prefix + 7) // 8])


def unknown(rng: random.Random) -> bytes:
    return option(rng.randrange(20_000, 65_000), rng.randbytes(rng.randrange(20)))


def other_flags(query: Query, rng: random.Random) -> Query:
    """Random AA, TC, RD, RA, Z, AD and CD bits: a server ignores them in a query."""
    flags = rng.getrandbits(16) & 0x07F0
    return changed(query, flags.to_bytes(2) + query.message[2:], "flags")


def a_response(query: Query, rng: random.Random) -> Query:
    return changed(query, b"\x80\0" + query.message[2:], "response")


def other_opcode(query: Query, rng: random.Random) -> Query:
    opcode = rng.choice((1, 2, 3, 4, 5, 6, 15))
    return changed(query, bytes((opcode << 3, 0)) + query.message[2:], f"opcode {opcode}")


def other_class(query: Query, rng: random.Random) -> Query:
    end = 10 + len(query.name)
    number = rng.choice((0, 2, 3, 4, 254, 255, 1000))
    message = query.message[: end + 2] + number.to_bytes(2) + query.message[end + 4 :]
    return changed(query, message, f"class {number}")


def other_type(query: Query, rng: random.Random) -> Query:
    end = 10 + len(query.name)
    number = rng.choice(ODD_TYPES)
    message = query.message[:end] + number.to_bytes(2) + query.message[end + 2 :]
    return replace(query, message=message, type=number, odd=f"type {number}")


def other_version(query: Query, rng: random.Random) -> Query:
    """A future version of EDNS."""
    plain = question_of(query)
    opt = OPT + b"\x04\xd0\0" + bytes((rng.randrange(1, 256),)) + b"\0\0\0\0"
    return changed(query, header(additional=1) + plain + opt, "version")


def two_opts(query: Query, rng: random.Random) -> Query:
    plain = question_of(query)
    opt = OPT + b"\x04\xd0\0\0\0\0\0\0"
    return changed(query, header(additional=2) + plain + opt + opt, "two OPTs")


def with_records(query: Query, rng: random.Random) -> Query:
    """A record in the answer section of a query: unusual, but well formed."""
    plain = question_of(query)
    return replace(changed(query, header(answers=1) + plain + RECORD, "records"), limit=512)


def left_over(query: Query, rng: random.Random) -> Query:
    return changed(query, query.message + rng.randbytes(rng.randrange(1, 9)), "left over")


def cut_short(query: Query, rng: random.Random) -> Query:
    return changed(query, query.message[: rng.randrange(10, len(query.message))], "cut short")


def no_question(query: Query, rng: random.Random) -> Query:
    return changed(query, header(0), "no question")


def two_questions(query: Query, rng: random.Random) -> Query:
    plain = question_of(query)
    return changed(query, header(2) + plain + plain, "two questions")


def bad_subnet(query: Query, rng: random.Random) -> Query:
    """A client subnet that RFC 7871 section 6 forbids."""
    plain = question_of(query)
    data = rng.choice((b"\0\1\x18\0\1\2", b"\0\1\x08\0\1\2", b"\0\1\x21\0\1\2\3\4\5", b"\0\1\x07\0\1", b"\0\1\x08"))
    options = option(8, data)
    opt = OPT + b"\x04\xd0\0\0\0\0" + len(options).to_bytes(2) + options
    return changed(query, header(additional=1) + plain + opt, "bad subnet")


def question_of(query: Query) -> bytes:
    """The name, type and class, which follow the ten bytes of the header without the ID."""
    return query.message[10 : 14 + len(query.name)]


def changed(query: Query, message: bytes, odd: str) -> Query:
    return replace(query, message=message, odd=odd)


ODDITIES = (
    *(other_flags, other_flags, a_response, other_opcode, other_class, other_type, other_type, other_version),
    *(two_opts, with_records, left_over, cut_short, no_question, two_questions, bad_subnet),
)
