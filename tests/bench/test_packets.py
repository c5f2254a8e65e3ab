"""The parser of responses for the comparison with Knot."""

import dns.edns
import dns.flags
import dns.message
import dns.rdatatype
import pytest
from differential.packets import MalformedMessage, Response, read
from dns.rrset import from_text


def response(*answer: str, options: tuple[dns.edns.Option, ...] = ()) -> bytes:
    """A response of these record sets, each as "name type data, data"."""
    query = dns.message.make_query("www.Example.com", "MX", options=options or None)
    reply = dns.message.make_response(query, our_payload=1232)
    reply.use_edns(0, dns.flags.DO, 1232, options=options)
    for line in answer:
        name, type_, data = line.split(" ", 2)
        reply.answer.append(from_text(name, 60, "IN", type_, *data.split(", ")))
    return reply.to_wire()


def test_compression_case_and_order_do_not_matter() -> None:
    parsed = read(response("www.Example.com. MX 10 a.example.com., 20 B.example.com."))
    other = read(response("WWW.example.com. MX 20 b.example.com., 10 a.EXAMPLE.com."))
    assert parsed.answer == other.answer
    assert parsed.answer[0][0] == b"\x03www\x07example\x03com\x00"


def test_an_alias_before_its_target_differs_from_one_after_it() -> None:
    alias = "www.example.com. CNAME x.example.com."
    target = "x.example.com. A 192.0.2.1"
    assert read(response(alias, target)).answer != read(response(target, alias)).answer


def test_the_opt_record_is_parsed_separately() -> None:
    parsed = read(response(options=(dns.edns.ECSOption("192.0.2.0", 24, 0),)))
    assert parsed.opt is not None
    assert (parsed.opt.payload, parsed.opt.version, parsed.opt.flags) == (1232, 0, 0x8000)
    assert parsed.opt.options == ((8, b"\0\1\x18\0\xc0\0\2"),)


def test_a_duplicate_record_is_detected() -> None:
    plain = response("www.example.com. A 192.0.2.1, 192.0.2.2")
    assert not read(plain).duplicates
    assert read(plain.replace(b"\xc0\0\2\2", b"\xc0\0\2\1")).duplicates


@pytest.mark.parametrize("odd", ["cut short", "left over", "a name that leads to itself"])
def test_a_malformed_message_is_refused(odd: str) -> None:
    sound = response("www.example.com. A 192.0.2.1")
    at = sound.index(b"\xc0\x0c", 12)
    broken = {
        "cut short": sound[:-1],
        "left over": sound + b"\0",
        "a name that leads to itself": sound[:at] + (0xC000 | at).to_bytes(2) + sound[at + 2 :],
    }
    assert isinstance(read(sound), Response)
    with pytest.raises(MalformedMessage):
        read(broken[odd])
