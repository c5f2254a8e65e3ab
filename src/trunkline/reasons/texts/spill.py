"""Spill-over and its shares."""

from trunkline.reasons.texts import Text

TEXTS = {
    "spill_over": Text("spill-over: {shares:, }", "容量溢出：{shares:、}"),
    "spill_shares": Text("{shares:, }", "{shares:、}"),
    "spill_share": Text("{percent} % {name}", "{name} {percent}%"),
    "spill_share_full": Text("{percent} % {name} (full)", "{name} {percent}%（已满）"),
    "spill_full_with_others": Text(
        "full with {percent} % of these clients; {network} gets {name}",
        "已满，承担其中 {percent}% 的客户端；{network} 解析到 {name}",
    ),
    "spill_for_others": Text(
        "takes {percent} % of these clients, but {network} gets {name}",
        "承担其中 {percent}% 的客户端，但 {network} 解析到 {name}",
    ),
    "spill_no_room": Text("available, but full", "可用，但已满"),
    "spill_no_share": Text(
        "available, but spill-over sends none of these clients to it",
        "可用，但容量溢出未向其分配这些客户端",
    ),
    "spill_unknown": Text(
        "if a server was full, spill-over may have given this client another address; past shares are not kept, but "
        "«`trunkline log answers`¦the page Events» has the addresses of each line",
        "如果当时有服务器满载，容量溢出可能为该客户端返回了其他地址；历史比例不会保存，但可用« `trunkline log "
        "answers` ¦“事件”页面»查看各线路的地址",
    ),
    "servers_full": Text(
        "spill-over in {count:name|names}[, full‹: ›{servers}]‹; ›{sentences:; }[; and {more} more]",
        "{count} 个域名发生容量溢出[，{servers} 已满]‹：›{sentences:；}[；另有 {more} 项]",
    ),
    "spill_clients": Text(
        "clients on {lines:, }[ and {other_lines} more lines] get {shares}",
        "{lines:、}[和另外 {other_lines} 条]线路的用户解析到 {shares}",
    ),
    "spill_all_clients": Text("all clients get {shares}", "所有用户解析到 {shares}"),
    "spilling": Text(
        "{cause}[‹; ›{sender}] | if this lasts, add a server or bring a failed one back",
        "{cause}[‹；›{sender}] | 如果持续如此，请增加服务器或恢复故障的服务器",
    ),
    "spill_advice": Text(
        "If this lasts, add a server or bring a failed one back.",
        "如果持续如此，请增加服务器或恢复故障的服务器。",
    ),
    "spill_title": Text("servers are full, and clients spill over to others", "服务器已满，客户端溢出到其他服务器"),
    "spill_end_title": Text("spill-over has ended", "容量溢出已结束"),
    "spill_end": Text("Spill-over no longer moves any clients.", "容量溢出已不再调度任何客户端。"),
    "spill_single_address": Text(
        "has no effect, because the access domain has only one address | add an address that can take the excess",
        "不起作用，因为该接入域名只有一个地址 | 请添加可分担超出部分的地址",
    ),
    "spill_without_limit": Text(
        "has no effect, because none of its addresses can be full | "
        "set capacity on an address, or load_header on a monitor",
        "不起作用，因为其地址都没有容量上限 | 请在地址上设置 capacity，或在监控上设置 load_header",
    ),
}
