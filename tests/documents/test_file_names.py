"""Which names of zone files look like the views of one zone."""

import pytest

from trunkline.documents.zones.file_names import zones_of_views


@pytest.mark.parametrize(
    ("names", "zone"),
    [
        (["mall.shop.cernet", "mall.shop.cmcc"], "mall.shop"),
        (["example.online_telecom", "example.online-Unicom"], "example.online"),
        (["telecom.mall.shop", "unicom.mall.shop"], "mall.shop"),
        (["office.example.internal"], None),
        (["office.example.internal", "lab.example.internal"], None),
    ],
)
def test_names_that_differ_only_in_a_view_belong_to_one_zone(names, zone):
    assert zones_of_views(names) == (dict.fromkeys(names, zone) if zone else {})
