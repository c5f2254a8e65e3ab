from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.pool import Pool
from trunkline.store.document_codec import document_of, edit_of, stored_body_of
from trunkline.store.json_object import JsonObject, encode

FIELDS = (
    {},
    {"ttl": 5, "pools": ["a", {"pool": "b", "lines": ["telecom"]}]},
    {"remark": '"name":"n0.example.com"', "pools": ["name"]},
    {"type": "AAAA", "remark": "n1.example.com"},
    {"all_down": "records", "all_down_records": ["192.0.2.1"]},
)


def test_access_domains_keep_their_fields_and_names():
    for name in ("n0.example.com", "*.example.com", "n1.example.com", "a\\032b.example.com", "xn--fiqs8s.example"):
        for fields in FIELDS:
            document = AccessDomain.model_validate({"name": name, **fields})
            for _ in range(2):
                edit = edit_of(document)
                assert encode(edit.body) == encode(stored_body_of(document))
                again = document_of(edit.kind, edit.key, JsonObject(encode(edit.body), ()))
                assert again == document
                document = again.model_copy()


def test_changed_fields_are_written():
    first = AccessDomain(name="a.example.com", ttl=1000)
    for document in (first, first.model_copy(update={"ttl": 1001}), Pool(name="a")):
        assert encode(edit_of(document).body) == encode(stored_body_of(document))
