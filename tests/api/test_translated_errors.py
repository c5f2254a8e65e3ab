"""Errors of a node reach the client with their codes, so the console shows them in the user's language."""

from pathlib import Path

import pytest

from trunkline.client import Client
from trunkline.client.line_table import import_file
from trunkline.console.i18n import Translator
from trunkline.errors import LayerRefused, TrunklineError


@pytest.mark.parametrize(
    ("method", "path", "english", "chinese"),
    [
        (
            "DELETE",
            "/v1/line_table/layers/mine",
            "there is no layer mine that was imported; there are: none",
            "没有导入过数据层 mine；目前没有导入任何数据层",
        ),
        (
            "GET",
            "/v1/nothing",
            "there is no route /v1/nothing: /openapi.json lists all routes",
            "没有接口 /v1/nothing：/openapi.json 列出了全部接口",
        ),
        (
            "DELETE",
            "/v1/status",
            "DELETE /v1/status: Method Not Allowed: use GET",
            "DELETE /v1/status：不支持该请求方法：请使用 GET",
        ),
    ],
)
def test_a_refused_request_is_translated(gtm: Client, method: str, path: str, english: str, chinese: str) -> None:
    with pytest.raises(TrunklineError) as refused:
        gtm.request(method, path)
    assert str(refused.value) == english
    assert Translator("zh").refusal(refused.value) == chinese


def test_the_error_of_a_failed_import_is_translated(gtm: Client, tmp_path: Path) -> None:
    file = tmp_path / "list.txt"
    file.write_text("192.0.2.0/24\n192.0.2.0/33\n")
    with pytest.raises(LayerRefused) as refused:
        import_file(gtm, file, {"name": "mine", "line": "unicom", "format": "cidr"}, lambda step, done, of: None)
    assert str(refused.value) == "list.txt:2: the prefix length is not a number from 0 to 32: 192.0.2.0/33"
    assert Translator("zh").refusal(refused.value) == "list.txt:2：前缀长度不是 0 到 32 之间的数字：192.0.2.0/33"
