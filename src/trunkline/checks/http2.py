"""HTTP/2 without an upgrade from HTTP/1.1 (RFC 9113).

The library h2 refuses everything that follows a GOAWAY frame. But a server that shuts down sends GOAWAY and then
finishes its responses (section 6.8). So this module splits the data into frames, and handles GOAWAY frames itself.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from time import monotonic

from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.errors import ErrorCodes
from h2.events import DataReceived, Event, ResponseReceived, StreamEnded, StreamReset, TrailersReceived
from h2.exceptions import ProtocolError
from h2.settings import SettingCodes

from trunkline.checks.connection import Connection
from trunkline.checks.errors import BadReply, HungUp, Unprocessed
from trunkline.checks.http1_message import TLS_RECORDS
from trunkline.documents.monitors.requests import HttpReply, HttpRequest
from trunkline.reasons.reason import Reason

STREAM = 1
"""The ID of the only stream that a check opens."""

FRAME_HEADER_BYTES = 9
"""Bytes of a frame's header: three for the length, one each for type and flags, four for the stream (section 4.1)."""

GOAWAY_FIELDS_BYTES = 8
"""Minimum payload of a GOAWAY frame: four bytes for the last stream, and four for the error code."""

MAX_FRAME_BYTES = 16_384
"""Maximum payload of a frame in bytes. This is the protocol's default, and checks never announce a larger limit."""

# Frame types.
SETTINGS = 4
GOAWAY = 7


async def exchange(
    connection: Connection, request: HttpRequest, headers: list[tuple[str, str]], began: float
) -> HttpReply:
    """The whole response including trailers, or its beginning as soon as the body has `request.read` bytes.

    The body of the request must fit into one frame (16 KiB). Raises BadReply if the response is invalid, and
    Unprocessed if the request can be repeated.
    """
    http = _client()
    http.send_headers(
        STREAM, [(":method", request.method), (":path", request.target), *headers], end_stream=not request.body
    )
    if request.body:
        http.send_data(STREAM, request.body, end_stream=True)
    reply = _Reply(request.read, began)
    frames = _Frames()
    while not reply.complete:
        connection.write(http.data_to_send())
        data = await connection.read()
        if not data:
            raise HungUp(Reason("hung_up"))
        for frame in frames.split(data):
            _receive(http, frame, reply)
            if reply.complete:  # an error after the needed part does not matter
                break
    status = int(reply.headers.get(":status", 0))
    return HttpReply(status, reply.latency, reply.headers, bytes(reply.body[: request.read]), reply.trailers)


def _client() -> H2Connection:
    """The client side of a connection, without server push.

    Like gRPC clients, it accepts headers that strict clients refuse, such as Connection.
    """
    http = H2Connection(H2Configuration(header_encoding="latin-1", validate_inbound_headers=False))
    http.local_settings[SettingCodes.ENABLE_PUSH] = 0
    http.local_settings.acknowledge()
    http.initiate_connection()
    return http


def _receive(http: H2Connection, frame: bytes, reply: _Reply) -> None:
    frame_type = frame[3]
    if frame_type == GOAWAY and len(frame) >= FRAME_HEADER_BYTES + GOAWAY_FIELDS_BYTES:
        last_stream = int.from_bytes(frame[9:13]) & 0x7FFF_FFFF  # the highest bit is reserved
        error_code = int.from_bytes(frame[13:17])
        _handle_goaway(last_stream, error_code)
        return
    try:
        events = http.receive_data(frame)
    except ProtocolError:
        raise BadReply(Reason("not_http2")) from None
    for event in events:
        reply.take(event)
        if isinstance(event, DataReceived) and event.stream_id == STREAM:
            http.acknowledge_received_data(event.flow_controlled_length, STREAM)


def _handle_goaway(last_stream: int, code: int) -> None:
    """Handles a GOAWAY frame. If its `code` is NO_ERROR, the server still answers all streams up to `last_stream`."""
    if code != ErrorCodes.NO_ERROR:
        raise BadReply(Reason("http2_aborted", error=_error_name(code)))
    if last_stream < STREAM:
        raise Unprocessed(Reason("http2_shutdown"))


class _Frames:
    """Splits the received data into frames."""

    def __init__(self) -> None:
        self._data = bytearray()
        self._begun = False

    def split(self, data: bytes) -> Iterator[bytes]:
        """Adds data, and returns the frames that are complete."""
        self._data += data
        self._check_greeting()
        while len(self._data) >= FRAME_HEADER_BYTES:
            length = int.from_bytes(self._data[:3])
            if length > MAX_FRAME_BYTES:
                raise BadReply(Reason("http2_long_frame"))
            frame_size = FRAME_HEADER_BYTES + length
            if len(self._data) < frame_size:
                return
            frame = bytes(self._data[:frame_size])
            del self._data[:frame_size]
            yield frame

    def _check_greeting(self) -> None:
        """Raises BadReply unless the server begins with a SETTINGS frame (RFC 9113 section 3.4)."""
        if self._begun or len(self._data) < 4:  # the fourth byte is the type of the frame
            return
        self._begun = True
        if self._data.startswith(b"HTTP"):
            raise BadReply(Reason("http1_only"))
        if self._data.startswith(TLS_RECORDS):
            raise BadReply(Reason("port_speaks_tls"))
        if self._data[3] != SETTINGS:
            raise BadReply(Reason("not_http2"))


@dataclass(slots=True)
class _Reply:
    """The response so far. `read` is the number of needed bytes of its body; `latency` is measured from `began`."""

    read: int
    began: float
    latency: float = 0
    headers: dict[str, str] = field(default_factory=dict)
    body: bytearray = field(default_factory=bytearray)
    trailers: dict[str, str] = field(default_factory=dict)
    complete: bool = False

    def take(self, event: Event) -> None:
        """Adds an event. Events after a complete response are ignored, because many servers then reset the stream
        (section 8.1)."""
        if self.complete or getattr(event, "stream_id", STREAM) != STREAM:
            return
        match event:
            case ResponseReceived(headers=headers):
                self.headers = {str(name): str(value) for name, value in headers}
                self.latency = monotonic() - self.began
            case DataReceived(data=data):
                self.body += data
                self.complete = len(self.body) >= self.read
            case TrailersReceived(headers=headers):
                self.trailers = {str(name): str(value) for name, value in headers}
            case StreamEnded():
                self.complete = True
            case StreamReset(error_code=ErrorCodes.REFUSED_STREAM):
                raise Unprocessed(Reason("http2_refused"))
            case StreamReset():
                raise BadReply(Reason("http2_aborted", error=_error_name(event.error_code)))


def _error_name(code: int | None) -> str:
    """The name of an error code; its number if it has none."""
    names = {error.value: error.name for error in ErrorCodes}
    name = names.get(code or 0, str(code))
    return name.replace("_", " ").lower()
