"""Text in the encodings and with the punctuation that editors and input methods leave."""

import codecs

import pytest
from hypothesis import example, given, strategies

from trunkline.documents.reading.decode import decode_export, decode_text, decoding_warnings, normalize_lines
from trunkline.documents.reading.read import read_texts
from trunkline.errors import DocumentError

TEXT = "# \u7535\u4fe1\npools:\n- name: \u5317\u4eac\n"


@pytest.mark.parametrize("ends", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "gbk", "gb18030"])
def test_an_export_in_any_encoding_is_decoded(encoding: str, ends: str) -> None:
    decoded = decode_export(TEXT.replace("\n", ends).encode(encoding))
    assert decoded.text == TEXT
    assert len(decoding_warnings(decoded, "gtm.yaml")) == encoding.startswith("gb")


def test_byte_order_marks_and_ctrl_z_are_removed() -> None:
    assert decode_text(codecs.BOM_UTF8 + b"a\n" + codecs.BOM_UTF8 + b"b\n\x1a") == "a\nb\n"


@given(strategies.text(), strategies.sampled_from(["utf-8", "utf-8-sig", "utf-16"]))
@example("Größe", "utf-8")
@example("name: ÄÖÜäöü §§ ±±", "utf-8-sig")
@example("# coding: gb18030\nremark: é", "utf-8")
def test_valid_unicode_is_never_taken_for_another_encoding(text: str, encoding: str) -> None:
    data = text.encode(encoding)
    assert decode_text(data) == decode_export(data).text == normalize_lines(text)


def test_an_invalid_byte_does_not_change_the_rest_of_the_text() -> None:
    text = decode_text("\u4e2d\u6587\u6d4b\u8bd5".encode() + b"\xff")
    assert text == "\u4e2d\u6587\u6d4b\u8bd5\udcff"


def test_a_byte_order_mark_decides_in_an_export_too() -> None:
    assert decode_export("a\u7535\u4fe1".encode("utf-8-sig") + b"\xb5\xe7").text == "a\u7535\u4fe1\udcb5\udce7"


def test_gbk_is_not_guessed() -> None:
    assert decode_text("\u7535".encode("gbk")) == "\udcb5\udce7"


def read(text: str) -> list[tuple[str, str]]:
    return [(one.document.name, one.document.remark) for one in read_texts([("gtm.yaml", text)])]


def test_invalid_bytes_are_accepted_in_comments() -> None:
    assert read(decode_text("# café\npools: [{name: P}]\n".encode("latin-1"))) == [("P", "")]


@pytest.mark.parametrize("field", ["name", "remark"])
def test_invalid_bytes_are_refused_in_values(field: str) -> None:
    text = decode_text(f"pools:\n- {field}: café\n".encode("latin-1"))
    with pytest.raises(DocumentError, match=r"gtm.yaml:2: the byte 0xe9 in 'caf.' is not UTF-8 .*save it as UTF-8"):
        read(text)


def test_an_undecodable_byte_is_reported_before_a_syntax_error() -> None:
    with pytest.raises(DocumentError, match=r"gtm\.yaml:2: the byte 0x96 in"):
        read(decode_text(b'a:\n- "\x96\x5c;"\n'))


TYPED = {
    '{"pools": [{"name": "P", "remark": "\\\\u \\ud83d\\ude00"}]}': ("P", "\\u \U0001f600"),
    "pools\uff1a\n- name\uff1aP\n  remark: x\n": ("P", "x"),
    "pools:\n\u00a0\u00a0- name:\u00a0P\n\u3000  remark:\u3000x\n": ("P", "x"),
    "pools: [{name: P\uff0cremark: x}]": ("P", "x"),
    "pools: [{name: \u201cP\u201d\uff0c remark\uff1a \u201cx: y\u201d}]": ("P", "x: y"),
    "pools: [{name: P, remark: '\uff1a\uff0c', }] # \uff1a": ("P", "\uff1a\uff0c"),
    "pools\uff1a [{name: P, remark: 'a\u3000b'}]": ("P", "a\u3000b"),
    "pools: [{name: P, remark: a\u3000b\uff0cc\uff1ad}]": ("P", "a\u3000b\uff0cc\uff1ad"),
}
"""YAML with full-width punctuation and other spaces → name and remark."""


@pytest.mark.parametrize("text", TYPED, ids=ascii)
def test_full_width_punctuation_is_corrected(text: str) -> None:
    assert read(text) == [TYPED[text]]
