"""Downloads and unpacks files for the line table, up to the size that nodes accept."""

import gzip
import zlib
from contextlib import ExitStack
from pathlib import Path
from tempfile import mkdtemp

import httpx

from trunkline.client.line_table import CHUNK_BYTES, Progress, check_size
from trunkline.errors import LayerRefused, Unreachable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.line_table import MAX_FILE_BYTES
from trunkline.runtime.proxies import name_of, proxy_for
from trunkline.runtime.read_limit import ReadLimit
from trunkline.runtime.trust import trusting_context

DOWNLOAD_TIMEOUT = 60.0
"""Seconds without any data after which a download fails."""

READ_LIMIT = ReadLimit(body_bytes=MAX_FILE_BYTES, seconds=600.0, slowest_rate=10_000)
"""Ends a download that only trickles. A large file still gets through a slow link."""


class _Transport(httpx.BaseTransport):
    """Chooses the proxy for each request, because a redirect can lead to another host."""

    def __init__(self) -> None:
        self.proxy_name: str | None = None
        """The proxy of the last request."""
        self._transports = ExitStack()

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        proxy = proxy_for(str(request.url))
        self.proxy_name = name_of(proxy) if proxy else None
        transport = self._transports.enter_context(httpx.HTTPTransport(verify=trusting_context(), proxy=proxy))
        response = transport.handle_request(request)
        if response.has_redirect_location:  # httpx would read its body into memory, however long it is
            response.close()
            return httpx.Response(response.status_code, headers=response.headers)
        return response

    def close(self) -> None:
        self._transports.close()


def download(url: str, folder: Path, progress: Progress) -> Path:
    """The downloaded file, in a new folder within `folder`; raises LayerRefused."""
    return READ_LIMIT.call(_download, url, folder, progress)


def _download(url: str, folder: Path, progress: Progress) -> Path:
    transport = _Transport()
    try:
        path = Path(mkdtemp(dir=folder)) / (Path(httpx.URL(url).path).name or "download")
        with (
            httpx.Client(transport=transport, follow_redirects=True, timeout=DOWNLOAD_TIMEOUT) as client,
            client.stream("GET", url) as response,
            path.open("wb") as file,
        ):
            if not response.is_success:
                status = f"HTTP {response.status_code} {response.reason_phrase}".rstrip()
                raise LayerRefused(url, Reason("download_failed", error=status))
            size = int(response.headers.get("content-length", 0))
            check_size(url, size)
            for chunk in response.iter_bytes():
                file.write(chunk)
                check_size(url, file.tell())
                progress("downloading", response.num_bytes_downloaded, size)
    except (httpx.HTTPError, httpx.InvalidURL, OSError) as error:
        raise LayerRefused(url, Reason("download_failed", error=str(error), proxy=transport.proxy_name)) from None
    except Unreachable as error:
        raise LayerRefused(url, reason_of(error)) from None
    return path


def unpacked(file: Path, folder: Path) -> Path:
    """Unpacks a compressed MaxMind database into the folder, and returns the new path; raises LayerRefused.

    The path of any other file is returned as it is, because nodes unpack compressed text files themselves.
    """
    if not file.name.lower().endswith(".mmdb.gz"):
        return file
    path = folder / file.stem
    try:
        with gzip.open(file) as source, path.open("wb") as target:
            while chunk := source.read(CHUNK_BYTES):
                target.write(chunk)
                check_size(file.name, target.tell())
    except (OSError, EOFError, zlib.error) as error:
        raise LayerRefused(file.name, Reason("import_unreadable", error=str(error))) from None
    return path
