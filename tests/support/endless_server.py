"""A server on loopback whose response does not end."""

import socket
import threading
import time
from itertools import repeat

OK = b"HTTP/1.1 200 OK\r\n"

MAX_BYTES = 50_000_000
MAX_SECONDS = 10


class EndlessServer:
    """Sends `start` to its first client, and then `piece` again and again, with pauses if it `trickles`. For a client
    without limits it gives up, and then `is_cut_off` is false."""

    def __init__(self, start, piece, *, trickles=False, tls=None):
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        self._was_cut_off = threading.Event()
        threading.Thread(target=self._serve, args=(start, piece, trickles, tls), daemon=True).start()

    def is_cut_off(self):
        return self._was_cut_off.wait(MAX_SECONDS)

    def _serve(self, start, piece, trickles, tls):
        with self._listener:
            connection, _ = self._listener.accept()
        connection = tls.wrap_socket(connection, server_side=True) if tls else connection
        ends = time.monotonic() + MAX_SECONDS
        with connection:
            connection.settimeout(MAX_SECONDS)
            try:
                connection.sendall(start)
                for data in repeat(piece, MAX_BYTES // len(piece)):
                    if time.monotonic() > ends:
                        return
                    connection.sendall(data)
                    time.sleep(0.01 if trickles else 0)
            except OSError as error:
                if not isinstance(error, TimeoutError):
                    self._was_cut_off.set()
