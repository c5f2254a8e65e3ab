"""Prints dnstap files as JSON lines, with the line of each client: `python3 to_json.py FILE…`. Needs dnspython.

The usual readers do not show the field `extra`, which has the line. Files whose names end in .gz are decompressed.
"""

import gzip
import json
import signal
import sys
from collections.abc import Iterator
from datetime import UTC, datetime
from io import BufferedIOBase, BytesIO
from ipaddress import ip_address
from typing import Any

import dns.edns
import dns.message
import dns.rcode
import dns.rdatatype

IDENTITY, EXTRA, MESSAGE = 1, 3, 14
"""The numbers of the fields of `Dnstap`."""
PROTOCOL, ADDRESS, PORT, SECONDS, NANOSECONDS, RESPONSE = 3, 4, 6, 12, 13, 14
"""The numbers of the fields of `Message`."""
VARINT, FIXED32 = 0, 5
"""The wire types that have no length."""
START_FRAME = b"\0\0\0\0\0\0\0\x22\0\0\0\x02\0\0\0\x01\0\0\0\x16protobuf:dnstap.Dnstap"


def data_frames(file: BufferedIOBase) -> Iterator[bytes]:
    """The whole data frames of a file. A control frame has the length 0, followed by its real length."""
    while len(head := file.read(4)) == 4:
        length = int.from_bytes(head)
        frame = file.read(length or int.from_bytes(file.read(4)))
        if length and len(frame) == length:
            yield frame


def read_varint(data: BytesIO) -> int:
    """A number with seven bits in each byte, the lowest first."""
    (byte,) = data.read(1)
    return byte if byte < 0x80 else byte & 0x7F | read_varint(data) << 7


def fields_of(encoded: bytes) -> dict[int, Any]:
    """The fields of a Protocol Buffers message, by their numbers."""
    data = BytesIO(encoded)
    fields: dict[int, Any] = {}
    while data.tell() < len(encoded):
        number, wire_type = divmod(read_varint(data), 8)
        if wire_type == VARINT:
            fields[number] = read_varint(data)
        elif wire_type == FIXED32:
            fields[number] = int.from_bytes(data.read(4), "little")
        else:
            fields[number] = data.read(read_varint(data))
    return fields


def entry_of(frame: bytes) -> dict[str, Any]:
    """What is printed for one message."""
    dnstap = fields_of(frame)
    message = fields_of(dnstap[MESSAGE])
    # A signature cannot be verified without its key. That is one of the errors that are passed over.
    response = dns.message.from_wire(message[RESPONSE], continue_on_error=True)
    question = response.question[0] if response.question else None
    subnets = [option for option in response.options if isinstance(option, dns.edns.ECSOption)]
    return {
        "time": datetime.fromtimestamp(message[SECONDS] + message[NANOSECONDS] / 1e9, UTC).isoformat(),
        "server": dnstap[IDENTITY].decode(errors="replace"),
        "client": str(ip_address(message[ADDRESS])),
        "port": message[PORT],
        "transport": "udp" if message[PROTOCOL] == 1 else "tcp",
        "subnet": f"{subnets[0].address}/{subnets[0].srclen}" if subnets else None,
        "line": dnstap[EXTRA].decode() if EXTRA in dnstap else None,
        "name": None if question is None else question.name.to_text(omit_final_dot=True),
        "type": None if question is None else dns.rdatatype.to_text(question.rdtype),
        "code": dns.rcode.to_text(response.rcode()),
        "answers": [record.to_text() for records in response.answer for record in records],
    }


def main(paths: list[str]) -> None:
    """Prints the messages of all files."""
    if not paths:
        sys.exit(__doc__)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    for path in paths:
        open_file = gzip.open if path.endswith(".gz") else open
        with open_file(path, "rb") as file:
            # A collector's newest file is empty until it saves its first messages.
            if not START_FRAME.startswith(file.read(len(START_FRAME))):
                sys.exit(f"{path} is not a dnstap file, or is compressed with something other than gzip")
            for frame in data_frames(file):
                print(json.dumps(entry_of(frame)))


if __name__ == "__main__":
    main(sys.argv[1:])
