"""One change of many access domains."""

from tests.support.given import domain
from trunkline.documents.editing.bulk_edit import BulkEdit, edited


def test_access_domains_that_have_the_value_already_are_not_written() -> None:
    domains = [domain("a.example.com", ttl=30), domain("b.example.com", ttl=60)]
    assert list(edited(domains, BulkEdit(keys=None, ttl=30))) == [domain("b.example.com", ttl=30)]
