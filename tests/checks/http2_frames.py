"""The bytes of an HTTP/2 exchange."""

from hpack import Encoder

DATA = 0
HEADERS = 1
SETTINGS = 4
END_STREAM = 1
ACK = 1
END_HEADERS = 4


def frame(type_: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3) + bytes([type_, flags]) + stream.to_bytes(4) + payload


def headers(flags: int, *fields: tuple[str, str]) -> bytes:
    return frame(HEADERS, flags | END_HEADERS, 1, Encoder().encode(fields, huffman=False))


REQUEST = frame(DATA, END_STREAM, 1, b"\0" * 5)
"""The last frame of a health check for the whole server."""
HELLO = frame(SETTINGS, 0, 0) + frame(SETTINGS, ACK, 0)
HEAD = headers(0, (":status", "200"), ("content-type", "application/grpc"))
BODY = frame(DATA, 0, 1, b"\0\0\0\0\2\x08\x01")
TRAILERS = headers(END_STREAM, ("grpc-status", "0"))
RESPONSE = HEAD + BODY + TRAILERS
