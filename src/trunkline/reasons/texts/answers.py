"""The steps that lead to an answer, and why other members were not chosen."""

from trunkline.reasons.texts import Text

TEXTS = {
    # The steps that lead to an answer: policies and fallback rules
    "line": Text("{line} line", "{line}线路"),
    "no_line_matches": Text("no line matches", "没有匹配的线路"),
    "default_line": Text("default line", "全局默认线路"),
    "default_line_unavailable": Text("default line unavailable", "全局默认线路不可用"),
    "selected": Text("{name}", "{name}"),
    "first_available": Text("first available: {name}", "首个可用：{name}"),
    "stays_active": Text(
        "{name} is active, though {other} comes first",
        "{name} 是当前成员，虽然 {other} 排在前面",
    ),
    "fastest": Text("fastest[ from {line}]: {name}", "[{line}]访问最快：{name}"),
    "not_measured": Text(
        "no time measured[ from {line}], first available: {name}",
        "尚无[{line}的]耗时数据，取第一个可用的：{name}",
    ),
    "not_ranked": Text(
        "not ordered by time yet, first available: {name} ({time})",
        "尚未按耗时排序，取第一个可用的：{name}（{time}）",
    ),
    "with_time": Text("{cause} ({time})", "{cause}（{time}）"),
    "kept_until_gain_lasts": Text(
        "{name} ({time}) stays until {other} has been faster for long enough: {cause}",
        "继续使用 {name}（{time}），直到 {other} 的优势持续足够长的时间：{cause}",
    ),
    "faster_for": Text(
        "{time}, faster for {seconds} of {needed} s",
        "{time}，已持续更快 {seconds} 秒（需要 {needed} 秒）",
    ),
    "time_from_line": Text("{milliseconds} ms from {line}", "{line}访问耗时 {milliseconds} 毫秒"),
    "time_from_all": Text("{milliseconds} ms from all locations", "所有探测点访问耗时 {milliseconds} 毫秒"),
    "no_time": Text("no time measured", "没有测得耗时"),
    "unreached_from": Text("not reached from {line}", "{line}无法访问"),
    "nothing_for_line": Text(
        "nothing available for this line, so the locations of other lines decide",
        "此线路没有可用的地址池，改按其他线路探测点的结果",
    ),
    "in_turn": Text("{names:, } in turn", "轮询：{names:、}"),
    "by_weight": Text("one of {shares:, }", "从 {shares:、}中选一个"),
    "by_network": Text("one of {shares:, }, sticky", "从 {shares:、}中选一个，并保持会话"),
    "network_gets": Text("{network} gets {name}", "{network} 解析到 {name}"),
    "share": Text("{name} (weight {weight})", "{name}（权重 {weight}）"),
    "nothing_available": Text("nothing available", "全部不可用"),
    "first_pool": Text("first pool: {name}", "首个地址池：{name}"),
    "active_member_kept": Text("{name} stays active", "{name} 仍为当前成员"),
    "all_addresses": Text("all addresses", "全部地址"),
    "all_addresses_but_forced": Text("all addresses except those forced down", "除强制下线以外的全部地址"),
    "last_available": Text("last available answer", "与最后可用时相同"),
    "nothing_on_own_lines": Text(
        "nothing available on the client's line or on default",
        "客户端所在线路和默认线路均不可用",
    ),
    "as_if_up": Text("as if all servers were up", "按全部服务器正常处理"),
    "another_probably_works": Text("{cause}, while another server probably works", "{cause}，而另一台服务器很可能正常"),
    "no_page_among_up": Text("this name fails on the servers that are up", "此域名在正常的服务器上均访问失败"),
    "among_responding": Text("among the servers that still respond", "在仍有响应的服务器中选择"),
    "among_in_maintenance": Text(
        "among the servers in maintenance that pass their checks", "在处于维护中但检查通过的服务器中选择"
    ),
    "server_has_no_ipv6": Text("the client's server has no IPv6", "该用户的服务器没有 IPv6"),
    "given_records": Text("configured records", "指定的记录"),
    "servfail": Text("SERVFAIL", "SERVFAIL"),
    "empty_answer": Text("empty answer (NODATA)", "空应答（NODATA）"),
    # Why a member was not chosen, or why a name is not steered
    "other_lines": Text("available, but serves {lines:, }, not {line}", "可用，但服务于{lines:、}线路，而非{line}线路"),
    "no_lines": Text(
        "available, but has no lines, so it does not serve {line}",
        "可用，但未设置线路，不服务于{line}线路",
    ),
    "others_active": Text("available, but {names:, } stays active", "可用，但当前成员是 {names:、}"),
    "comes_after": Text(
        "available, but comes after {names:, } (serial {serial})",
        "可用，但排在 {names:、} 之后（序号 {serial}）",
    ),
    "for_other_networks": Text("available, but {network} sticks to {name}", "可用，但 {network} 固定解析到 {name}"),
    "not_faster": Text("available, but not clearly faster than {names:, }", "可用，但没有明显快于 {names:、}"),
    "no_zone": Text("{name} is not in a hosted zone", "{name} 不在区域内"),
    "no_access_domain": Text("no access domain {name}/{type}", "没有接入域名 {name}/{type}"),
    "wildcard_hidden": Text(
        "{access_domain} does not apply, because {name} exists",
        "{access_domain} 不适用，因为 {name} 已存在",
    ),
    "access_domain_disabled": Text("access domain {access_domain} disabled", "接入域名 {access_domain} 已停用"),
    "access_domain_empty": Text(
        "access domain {access_domain} has no enabled address",
        "接入域名 {access_domain} 没有已启用的地址",
    ),
    "deleted": Text("deleted", "已删除"),
    "zone_records": Text("records of the zone[ {zone}]", "区域[ {zone} ]的记录"),
    "wildcard_takes_over": Text("the wildcard {wildcard} takes over", "改由泛域名 {wildcard} 应答"),
    "wildcard_ends": Text("the wildcard {wildcard} no longer matches", "泛域名 {wildcard} 不再匹配"),
    "drain_or_disable": Text(
        "if {pools: and } is drained or down, this client gets {drained:, }; if it is disabled, {disabled:, }",
        "{pools:、}摘除或不可用时，该客户端解析到 {drained:、}；停用时解析到 {disabled:、}",
    ),
}
