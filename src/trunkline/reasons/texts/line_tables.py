"""Line tables."""

from trunkline.reasons.texts import Text

TEXTS = {
    "on_line": Text("matches {line}", "匹配{line}线路"),
    "on_no_carrier": Text("matches no carrier's line[, not {line}]", "未匹配任何运营商线路[，而非{line}线路]"),
    "on_other_line": Text("matches {carrier}, not {line}", "匹配{carrier}线路，而非{line}线路"),
    "table_moves": Text(
        "{users}: {before:, } → {after:, } for {names}",
        "{users}：{names} 从 {before:、} 改为解析到 {after:、}",
    ),
    "other_answers": Text(
        "{access_domain} changes its answer for {v4} of IPv4 addresses and {v6} of IPv6 networks: {after:, } instead "
        "of {before:, }",
        "{access_domain}：{v4} 的客户端（按 IPv4 地址数）、{v6} 的客户端（按 IPv6 网段数）的解析结果将改变："
        "由 {before:、} 变为 {after:、}",
    ),
    "other_answers_mostly": Text(
        "{access_domain} changes its answer for {v4} of IPv4 addresses and {v6} of IPv6 networks: mostly {after:, } "
        "instead of {before:, }",
        "{access_domain}：{v4} 的客户端（按 IPv4 地址数）、{v6} 的客户端（按 IPv6 网段数）的解析结果将改变，"
        "多数由 {before:、} 变为 {after:、}",
    ),
}
