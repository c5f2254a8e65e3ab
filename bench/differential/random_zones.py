"""Random zone files with aliases, wildcards, DNAMEs, delegations, empty non-terminals, loops and many types."""

import random
from collections.abc import Iterator

ORIGINS = ("one.test.", "two.test.", "b.one.test.", "c.a.two.test.", "a.c.a.two.test.")
"""Separate zones, and zones one and more levels below others."""
LONG_LABEL = "l" * 63
"""Three such labels and a zone's name almost reach the maximum length of a name."""
LABELS = ("a", "b", "c", "d", "e", "*")
TYPES = (
    *("A", "AAAA", "TXT", "MX", "SRV", "PTR", "CAA", "TYPE65280", "SVCB", "HTTPS", "TLSA", "NAPTR", "SSHFP", "HINFO"),
    *("LOC", "URI", "RP", "AFSDB", "OPENPGPKEY", "DNSKEY", "CDS", "SPF", "TYPE1234"),
)


def data_of(type_: str, rng: random.Random, target: str) -> str:
    """Record data of that type; `target` is used where it contains a name."""
    texts = (f'"{rng.randrange(10**6)}{"x" * rng.choice((0, 0, 200))}"' for _ in range(rng.randrange(1, 6)))
    number = rng.randrange(9)
    octets = rng.randbytes(32).hex()
    data = {
        "A": f"192.0.2.{rng.randrange(256)}",
        "AAAA": f"2001:db8::{rng.randrange(1, 65536):x}",
        "TXT": " ".join(texts),
        "SPF": f'"v=spf1 -all {number}"',
        "MX": f"{number} {target}",
        "SRV": f"0 {number} 443 {target}",
        "CAA": f'0 issue "{number}.test"',
        "DS": f"{rng.randrange(65536)} 13 2 {octets}",
        "CDS": f"{rng.randrange(65536)} 13 2 {octets}",
        "DNSKEY": "257 3 13 mdsswUyr3DPW132mOi8V9xESWE8jTo0dxCjjnopKl+GqJxpVXckHAeF+KkxLbxILfDLUT0rAK9iUzy1L53eKGQ==",
        "SVCB": f"{number + 1} {target} port={rng.randrange(65536)}",
        "HTTPS": rng.choice((f"0 {target}", f"{number + 1} . alpn=h2,h3 ipv4hint=192.0.2.{number}")),
        "TLSA": f"3 1 1 {octets}",
        "NAPTR": f'{number} 10 "u" "E2U+sip" "!^.*$!sip:{number}@a.test!" {target}',
        "SSHFP": f"4 2 {octets}",
        "HINFO": f'"cpu {number}" "os"',
        "LOC": f"52 22 23.000 N 4 53 {number}.000 E -2.00m 0.00m 10000m 10m",
        "URI": f'10 {number} "https://a.test/{number}"',
        "RP": f"{target} {target}",
        "AFSDB": f"{number} {target}",
        "OPENPGPKEY": "mDMEAAAAAA==",
        "TYPE65280": f"\\# 4 {octets[:8]}",
        "TYPE1234": f"\\# {number} {octets[: 2 * number]}".rstrip(),
    }
    return data.get(type_, target)


def random_name(origin: str, rng: random.Random, labels: tuple[str, ...] = LABELS) -> str:
    """A name at or below the origin; one in twenty is long."""
    depth = rng.choice((0, 1, 1, 2, 2, 3, 4))
    long = [LONG_LABEL] * rng.randrange(1, 4) if rng.random() < 0.05 else []
    return ".".join([*(rng.choice(labels) for _ in range(depth)), *long, origin])


def near(origin: str, rng: random.Random) -> str:
    """A random name, usually in the same zone, sometimes in another or in none."""
    return random_name(rng.choice((*(origin,) * 8, *ORIGINS, "elsewhere.example.")), rng)


def zone_text(origin: str, rng: random.Random, names: int) -> str:
    """A valid zone file: no other records at a CNAME, and none below a DNAME."""
    ttl = rng.choice((60, 600, 7200))
    minimum = rng.choice((0, 300, 3600))
    lines = {f"{origin} {ttl} SOA ns.{origin} h.{origin} 1 3600 600 86400 {minimum}", f"{origin} 600 NS a.{origin}"}
    lines.update(f"{below} 60 NS ns.{below}" for below in ORIGINS if below.endswith("." + origin))
    for name in sorted({random_name(origin, rng) for _ in range(names)} - set(ORIGINS)):
        lines.update(at_name(name, origin, rng))
    aliases = {line.split()[0] for line in lines if " CNAME " in line}
    below_dnames = tuple(f".{line.split()[0]}" for line in lines if " DNAME " in line)
    valid = []
    for line in sorted(lines):
        owner = line.split()[0]
        is_beside_cname = owner in aliases and " CNAME " not in line
        if not is_beside_cname and not owner.endswith(below_dnames):
            valid.append(line)
    return "\n".join(valid) + "\n"


def at_name(name: str, origin: str, rng: random.Random) -> Iterator[str]:
    """Records of one name: a CNAME, a DNAME, a delegation with or without glue and DS, or a few types."""
    kind = rng.random() if not name.startswith("*") else rng.choice((0, 1))
    if kind < 0.2:
        yield f"{name} 60 CNAME {near(origin, rng)}"
    elif kind < 0.3:
        yield f"{name} 60 DNAME {near(origin, rng)}"
    elif kind < 0.45:
        for server in rng.sample((f"ns.{name}", f"a.{name}", near(origin, rng)), rng.randrange(1, 4)):
            yield f"{name} 60 NS {server}"
            if server.endswith("." + name) and rng.random() < 0.8:
                yield f"{server} 60 A {data_of('A', rng, '')}"
        if rng.random() < 0.5:
            yield f"{name} 60 DS {data_of('DS', rng, '')}"
    else:
        often = rng.choice(((), ("A",), ("A", "AAAA"), ("MX",), ("SRV",)))
        for type_ in (*rng.sample(TYPES, rng.randrange(1, 4)), *often):
            for _ in range(rng.choice((1, 1, 2, 5, 40))):
                yield f"{name} 60 {type_} {data_of(type_, rng, near(origin, rng))}"
