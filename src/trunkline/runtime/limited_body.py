"""Limits the body that httpx reads. Its own decoders expand each piece whole, whatever size that gives."""

import zlib

import httpx

ACCEPTED_ENCODING = {"Accept-Encoding": "gzip"}
"""The header for requests whose responses are limited."""


def limit_body(response: httpx.Response, max_bytes: int) -> None:
    """Makes reading a response raise DecodingError once its body exceeds `max_bytes`, before or after decompression."""
    is_compressed = response.headers.get("Content-Encoding", "").lower() == "gzip"
    response._decoder = _LimitedDecoder(max_bytes, is_compressed=is_compressed)  # type: ignore[assignment]


class _LimitedDecoder:
    """Has the methods of httpx's decoders."""

    def __init__(self, max_bytes: int, *, is_compressed: bool) -> None:
        self._max_bytes = max_bytes
        self._gzip = zlib.decompressobj(zlib.MAX_WBITS | 16) if is_compressed else None
        self._counted_bytes = 0

    def decode(self, data: bytes) -> bytes:
        room = self._max_bytes - self._counted_bytes
        try:
            content = self._gzip.decompress(data, room + 1) if self._gzip else data
        except zlib.error as error:
            raise httpx.DecodingError(str(error)) from None
        self._counted_bytes += max(len(data), len(content))
        if self._counted_bytes > self._max_bytes:
            raise httpx.DecodingError(f"the response has more than {self._max_bytes >> 20} MiB")
        return content

    def flush(self) -> bytes:
        return b""
