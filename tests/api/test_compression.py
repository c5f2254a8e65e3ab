"""Reports are compressed."""

import gzip

import pytest

from trunkline.documents.monitors.monitor import Location
from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.errors import TrunklineError

REPORTS = b'{"place": "beijing", "reports": []}'
GZIP = {"Content-Encoding": "gzip"}


@pytest.mark.parametrize(("path", "body"), [("/v1/reports", REPORTS), ("/v1/replication/reports?name=ns2", b"[]")])
def test_a_node_accepts_gzip(gtm, path, body):
    gtm.apply([Location(name="beijing")])
    response = gtm.post_compressed(path, body)
    assert response.request.headers["content-encoding"] == "gzip"


@pytest.mark.parametrize(("accepted", "used"), [("gzip, deflate", "gzip"), ("identity", None), ("gzip;q=0", None)])
def test_fetched_reports_are_compressed_on_request(gtm, accepted, used):
    response = gtm.request("GET", "/v1/replication/reports?name=ns2", headers={"Accept-Encoding": accepted})
    assert response.headers.get("content-encoding") == used
    assert isinstance(response.json(), list)


def test_damaged_gzip_is_refused(gtm):
    compressed = gzip.compress(REPORTS)
    for body in (REPORTS, compressed[:-4], compressed * 2):
        with pytest.raises(TrunklineError, match="not one complete gzip stream"):
            gtm.request("POST", "/v1/reports", content=body, headers=GZIP)


def test_the_size_limit_applies_to_the_decompressed_body(gtm):
    body = gzip.compress(b" " * MAX_BODY + REPORTS, compresslevel=1)
    with pytest.raises(TrunklineError, match="the body has more than"):
        gtm.request("POST", "/v1/reports", content=body, headers=GZIP)
