"""Summaries of many lines, and the sentences about their users."""

from trunkline.reasons.texts import Text

TEXTS = {
    "region": Text("{region}", "{region}"),
    "most_of_region": Text("most of {region}", "{region}大部分地区"),
    "parts_of_country": Text("parts of {region} (such as {regions: and })", "{region}部分地区（{regions:、}等）"),
    "all_regions": Text("all regions", "所有地区"),
    "asia_outside_mainland": Text("Asia outside mainland China", "中国内地以外的亚洲"),
    "us_outside_west": Text("the eastern and central US", "美国中东部"),
    "unknown_regions": Text("unknown regions", "未知地区"),
    "unknown_parts_of": Text("unknown parts of {region}", "{region}的未知地区"),
    "network_in": Text("the {line} network[ in {regions}]", "{line}网络[（限{regions}）]"),
    "regions_and": Text("{regions:, } and {last}", "{regions:、}和{last}"),
    "regions_and_more": Text("{regions:, } and {count} more regions", "{regions:、}及另外 {count} 个地区"),
    "regions_except": Text("{regions} (except {networks:, })", "{regions}（{networks:、}除外）"),
    "users_in": Text("users in {regions}[, and {others}]", "{regions}的用户[及{others}]"),
    "some_users_in": Text("some users in {regions}[, and {others}]", "{regions}的部分用户[及{others}]"),
    "regions_now_get": Text(
        "clients in {regions} now get {after:, }[ and {more} more][ ({count} of them)]",
        "{regions}的用户现在解析到 {after:、}[ 和另外 {more} 个地址][（其中 {count} 个）]",
    ),
    "regions_still_get": Text(
        "clients in {regions} still get {after:, }[ and {more} more][ ({count} of them)]",
        "{regions}的用户仍然解析到 {after:、}[ 和另外 {more} 个地址][（其中 {count} 个）]",
    ),
    "spill_regions": Text("clients in {regions} get {shares}", "{regions}的用户解析到 {shares}"),
}
