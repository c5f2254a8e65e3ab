"""What a tcp monitor says on the usual ports of mail servers and databases, and how these servers word a refusal.

No conversation needs an account. A server that turns away only this login is up, because it serves its clients.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace

from trunkline.documents.monitors.payload import HEX

DATABASE_PROTOCOLS = ("postgresql", "mysql", "redis")
"""The monitors that log in with an account."""

MYSQL_PORT = 3306

DATABASE_PORTS: frozenset[int] = frozenset(
    {
        *(1433, 1521, MYSQL_PORT, 5432, 6379, 27017),  # SQL Server, Oracle, MySQL, PostgreSQL, Redis, MongoDB
        *(4006, 6033, 6432, 6446, 6543, 9999),  # MaxScale, ProxySQL, PgBouncer, MySQL Router, Supavisor, Pgpool-II
    }
)


@dataclass(frozen=True, slots=True)
class Service:
    """The values for the fields of a tcp monitor."""

    name: str
    pattern: str
    expect: str = ""
    send: str = ""
    quit: str = ""
    tls: bool = False
    delays_greeting: bool = False


SMTP = Service(
    "SMTP",
    expect="220",
    pattern=r"(?m)^220( .*)?\r?\n",  # the greeting's last line: a client that speaks earlier is taken for a spammer
    quit="QUIT\r\n",
    delays_greeting=True,
)

# The server blocks a host after too many unfinished handshakes, but not after refused logins.
_MYSQL_LOGIN = bytes.fromhex("01820800 00000001 21") + bytes(23) + b"trunkline\0" + b"\0" + b"caching_sha2_password\0"
_MYSQL_NO_ACCESS = r"\xff[\x69\x6a]\x04"  # in place of the greeting: 1129, blocked; 1130, no account for this host
_MYSQL_REPLY = r"[\x00\x01\xfe]|\xff[^\x10\x1d\xd8]"  # any but 1040, too many clients; 1053, shutdown; 3032, offline

MYSQL = Service(
    "MySQL",
    send=HEX + (bytes([len(_MYSQL_LOGIN), 0, 0, 1]) + _MYSQL_LOGIN).hex(),
    pattern=rf"(?s)^...\x00({_MYSQL_NO_ACCESS}|\x0a.*\x00.\x00\x00\x02({_MYSQL_REPLY}))",
    quit=HEX + "00000003 0100000001",  # an empty password, if the server has asked for another method; then COM_QUIT
)

_POSTGRES_STARTUP = bytes.fromhex("00030000") + b"user\0trunkline\0database\0postgres\0\0"

# An error passes unless it concerns all clients: SQLSTATE classes 53, 57 and 58, and a full PgBouncer, which has one
# state for all errors. RE2 has no lookahead, so the pattern lists the ways in which a message can differ.
_POOLER_IS_FULL = "no more conn"
_OTHER_MESSAGE = "|".join(f"{_POOLER_IS_FULL[:index]}[^{letter}]" for index, letter in enumerate(_POOLER_IS_FULL))

POSTGRES = Service(
    "PostgreSQL",
    send=HEX + ((4 + len(_POSTGRES_STARTUP)).to_bytes(4) + _POSTGRES_STARTUP).hex(),
    pattern=rf"(?s)^(R\x00|E....S.*\x00C([^5].|5[^378])...\x00M({_OTHER_MESSAGE}))",
)

REDIS = Service("Redis", send="PING\r\nQUIT\r\n", pattern=r"^(\+PONG|-NOAUTH|-NOPERM|-ERR unknown command)")

SERVICE_BY_PORT: Mapping[int | None, Service] = {
    25: SMTP,
    465: replace(SMTP, tls=True),
    587: SMTP,
    MYSQL_PORT: MYSQL,
    5432: POSTGRES,
    6379: REDIS,
}

SERVICE_BY_PATTERN: Mapping[str | None, Service] = {service.pattern: service for service in SERVICE_BY_PORT.values()}

GREETING_TIMEOUT = 10.0
"""The default timeout in seconds for a service that `delays_greeting`."""

GREETING_DELAY = 6.0
"""Seconds for which Postfix's postscreen holds back the last line of its greeting."""

_UNFINISHED_GREETING = re.compile(rb"(220-[^\n]*\n)+")

_ERRORS = (
    re.compile(rb"\x00\x00[\x00-\x04]\xff..(?:#\w{5})?([^\x00]{1,512})\Z", re.DOTALL),  # MySQL
    re.compile(rb"\AE....S.{0,99}?\x00M([^\x00]+)", re.DOTALL),  # PostgreSQL
)


def error_text(reply: bytes) -> bytes:
    """The message in a database's binary error. Any other reply is returned whole."""
    matches = (error.search(reply) for error in _ERRORS)
    return next((match[1] for match in matches if match), reply)


def is_greeting_in_time(reply: bytes, timeout: float) -> bool:
    """Whether a mail server has begun its greeting, and the timeout was too short to expect the end."""
    return timeout <= GREETING_DELAY and bool(_UNFINISHED_GREETING.fullmatch(reply))


def has_blocked_host(reply: bytes) -> bool:
    """Whether this is MySQL's error 1129, which other hosts do not get."""
    return reply[3:7] == b"\x00\xff\x69\x04"
