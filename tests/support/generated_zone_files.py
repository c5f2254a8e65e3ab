"""Random zone files of example.com, as people and programs write them. About a fifth have a faulty line."""

from collections.abc import Callable, Sequence
from random import Random

NAMES = ("a", "b", "www", "WWW", "mail", "*", "*.w", "x.w", "deep.a", "sub", "ns.sub", "_sip._tcp", "a\\.b", "a\\046b")
ABSOLUTE = ("www.example.com.", "example.com.", "a.b.example.com.", "Mail.Example.COM.")
OUTSIDE = ("example.net.", "www.example.org.", "com.", "xexample.com.")
TTLS = ("60", "0", "3600", "1h", "1H30m", "2d", "1w2D", "90s", "5M", "2147483647", "2147483648")
ORIGINS = ("sub", "example.com.", "deep.example.com.", "@", "sub.example.com.")
COMMENTS = ("", "", "", " ; a comment", ";", ' ; with "one quote', " ; ( not open", "\t;;")
DIRECTIVES = ("$TTL 300", "$ttl 2h ; two hours", "$TTL 0", "$DATE 20260101000000", "$ORIGIN sub",
              "$ORIGIN example.com.")  # fmt: skip
FAULTY = (
    "x A 192.0.2", "x WEB 1", "x CH A 192.0.2.1", "$FOO 1", 'x TXT "open', "x A 192.0.2.1 )", "x MX 5", "$TTL soon",
    "x..y A 192.0.2.1", "x CNAME a\nx TXT t", "x CNAME a\nx CNAME b", "x SOA a b 1 2 3 4 5", "x TXT ( a", "$TTL 60 60",
    "x AAAA 192.0.2.1", "$GENERATE 3-1 g$ A 192.0.2.$", "x 60 IN 70 A 192.0.2.1",
)  # fmt: skip
GENERATED = (
    "$GENERATE 1-3 host$ A 192.0.2.$",
    "$GENERATE 0-8/4 h${0,3,d} 60 IN AAAA 2001:db8::${16,2,x}",
    "$GENERATE 1-2 h$$ TXT x$$y",
    "$GENERATE 1-2 $ CNAME $.x",
    '$GENERATE 5-6 m$ MX "$ mail"',
    '$GENERATE 1-2 t$ TXT "a b $"',
    "$GENERATE 17-18 ${0,7,n}.ip PTR h${-16}",
    "$GENERATE 10-11 o${0,4,o}-${0,0,X} 5m A 192.0.2.$",
    "$GENERATE 1-2 g$.example.net. A 192.0.2.$",
)


def zone_file(seed: int, serial: int = 1) -> str:
    """A zone file with this serial. The same seed always gives the same file."""
    return _Writer(Random(seed), serial).text()


def record(chance: Random) -> tuple[str, str, str]:
    """The name, type and data of a random record, relative to its zone."""
    return _Writer(chance).record()


class _Writer:
    def __init__(self, chance: Random, serial: int = 1) -> None:
        self._chance = chance
        self._serial = serial
        self._data: dict[str, Callable[[], str]] = {
            "A": lambda: f"192.0.2.{chance.randrange(256)}",
            "AAAA": lambda: chance.choice(("::1", "2001:DB8::a", "::ffff:192.0.2.1")),
            "TXT": self._strings,
            "SPF": self._strings,
            "MX": lambda: f"{chance.randrange(99)} {self._target()}",
            "SRV": lambda: f"0 5 443 {self._target()}",
            "PTR": self._target,
            "CAA": lambda: chance.choice(('0 issue "ca.example.net; policy=ev"', "128 iodef mailto:a@example.com")),
            "HINFO": lambda: '"x86" linux',
            "NAPTR": lambda: f'1 1 "u" "E2U+sip" "!^.*$!sip:a@b!" {self._target()}',
            "TLSA": lambda: f"3 1 1 {'0a' * 30} 0b0c",
            "HTTPS": lambda: chance.choice(("1 . alpn=h2,h3", '0 www', '2 a port=8443 ipv4hint="192.0.2.1"')),
            "LOC": lambda: "52 22 23.000 N 4 53 32.000 E -2.00m",
            "TYPE65280": lambda: chance.choice(("\\# 3 0a0b0c", "\\# 0", "\\# 4 0a 0b0c0d")),
            "TYPE1": lambda: "\\# 4 c0000201",
            "URI": lambda: '1 1 "https://example.com/"',
            "CNAME": self._target,
            "DNAME": self._target,
            "NS": self._target,
            "DS": lambda: f"1 13 2 {'0a' * 30} 0b0c",
            "NSEC": lambda: f"{self._target()} A TXT TYPE65280",
            "DNSKEY": lambda: "257 3 13 ( AAAA\n BBBB ) ",
            "CERT": lambda: "PKIX 1 RSASHA256 AAAA",
            "AFSDB": lambda: f"1 {self._target()}",
            "RP": lambda: f"admin {self._target()}",
            "SSHFP": lambda: f"4 2 {'0a' * 30} 0b0c",
        }  # fmt: skip

    def text(self) -> str:
        chance = self._chance
        lines = ["; example.com", "$TTL 1h"] if chance.random() < 0.5 else []
        lines += [self._soa(), *self._nameservers()]
        lines += [self._line() for _ in range(chance.randrange(1, 25))]
        if chance.random() < 0.2:
            lines.insert(chance.randrange(3, len(lines) + 1), chance.choice(FAULTY))
        return chance.choice(("\n", "\n", "\n", "\r\n")).join([*lines, ""])

    def _soa(self) -> str:
        head = self._chance.choice(("@ IN SOA", "example.com. 2h SOA", "@ IN 7200 SOA", "@\tSOA"))
        serial = self._serial
        lines = f"(\n  {serial} ; serial\n 7200 900\n\n1209600 4 ) ; end"
        numbers = self._chance.choice((f"( {serial} 2h 900 2w 300 )", f"{serial} 7200 900 1209600 1D", lines))
        return f"{head} ns1 hostmaster.example.com. {numbers}"

    def _nameservers(self) -> list[str]:
        address = "" if self._chance.random() < 0.03 else "ns1 A 192.0.2.53"
        return [self._chance.choice((" NS ns1", "@ IN NS ns1.example.com.", "@ NS ns1\n@ NS ns.example.net.")), address]

    def _line(self) -> str:
        roll = self._chance.random()
        if roll < 0.08:
            return self._chance.choice(DIRECTIVES)
        if roll < 0.12:
            return self._chance.choice(GENERATED)
        return self._chance.choice(("", " ", "; text")) if roll < 0.16 else self._record()

    def record(self, owners: Sequence[str] = NAMES) -> tuple[str, str, str]:
        """The name, type and data of a random record."""
        chance = self._chance
        type_ = chance.choice((*self._data, "A", "A", "TXT"))
        owner = chance.choice(owners)
        if type_ in ("CNAME", "DNAME", "NS") and chance.random() < 0.95:  # elsewhere they mostly clash with others
            owner = f"{type_.lower()}{chance.randrange(99)}"
        return owner, type_, self._data[type_]()

    def _record(self) -> str:
        chance = self._chance
        owner, type_, data = self.record((*NAMES, *ABSOLUTE, "", "", "", "@", chance.choice(OUTSIDE)))
        ttl = chance.choice(("", "", "", *TTLS))
        class_ = chance.choice(("", "", "IN", "in", "CLASS1"))
        optional_fields = (ttl, class_) if chance.random() < 0.5 else (class_, ttl)
        type_ = type_.lower() if chance.random() < 0.1 else type_
        if chance.random() < 0.1:
            data = f"( {data}\n )"
        gap = chance.choice((" ", "\t", "  \t "))
        fields = [field for field in optional_fields if field]
        return (owner or gap) + gap + gap.join([*fields, type_, data]) + chance.choice(COMMENTS)

    def _target(self) -> str:
        return self._chance.choice((*NAMES, *ABSOLUTE, *OUTSIDE, "@", "."))

    def _strings(self) -> str:
        strings = ('"v=spf1 mx -all"', "plain", '"semi;colon (and) more"', '"\\"q\\" \\\\ \\065\\255"', '""',
                   "a\\ b\\;c", '"ü 中"', f'"{"x" * 255}"', "v=1", "(c)", '"x"y')  # fmt: skip
        return " ".join(self._chance.choices(strings, k=self._chance.choice((1, 1, 2, 3))))
