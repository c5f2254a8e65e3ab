"""Queries by address and pool."""

from trunkline.reasons.texts import Text

TEXTS = {
    "capacity_used": Text(
        "{name} gets {rate} queries/s, {percent} % of its capacity of {capacity}",
        "{name} 每秒承担 {rate} 次查询，为其容量（{capacity}）的 {percent}%",
    ),
    "capacity_needed": Text(
        "{name} would get {rate} queries/s, {percent} % of its capacity of {capacity}",
        "{name} 每秒将承担 {rate} 次查询，为其容量（{capacity}）的 {percent}%",
    ),
    "learned_capacity_needed": Text(
        "{name} would get {rate} queries/s, {percent} % of the capacity of {capacity} that its stated load implies",
        "{name} 每秒将承担 {rate} 次查询，为根据其上报负载推算的容量（{capacity}）的 {percent}%",
    ),
    "node_capacity_used": Text(
        "{name} gets {rate} queries/s at this node, {percent} % of its capacity of {capacity} for one node",
        "{name} 在本节点每秒承担 {rate} 次查询，为其单节点容量（{capacity}）的 {percent}%",
    ),
    "node_capacity_needed": Text(
        "{name} would get {rate} queries/s at this node, {percent} % of its capacity of {capacity} for one node",
        "{name} 在本节点每秒将承担 {rate} 次查询，为其单节点容量（{capacity}）的 {percent}%",
    ),
    "overload": Text(
        "overload‹: ›{causes:; }[; and {more} more][; {sender}]"
        "[; spill-over has found no shares that relieve {too_coarse:, }: "
        "a resolver without client subnets may be too large for the room on any server] | "
        "add a server, bring a failed one back, or correct the capacity[; "
        "with spill_over, other servers would take the excess of {without_spill:, }]",
        "过载‹：›{causes:；}[；另有 {more} 个][；{sender}]"
        "[；容量溢出未找到能缓解 {too_coarse:、} 的比例："
        "可能是某个不发送客户端子网的 Local DNS 查询量过大，任何服务器都容纳不下] | "
        "请增加服务器、恢复故障的服务器，或更正容量"
        "[；设置 spill_over 后，其他服务器可分担 {without_spill:、} 超出的部分]",
    ),
    "main_sender": Text(
        "{sender} sends about {percent} % of this node's queries for {name}; unless it is a large resolver, "
        "set a rate limit",
        "本节点上针对 {name} 的查询约有 {percent}% 来自 {sender}；如果该来源不是大型 Local DNS，请设置限速",
    ),
    "clients_hidden": Text(
        "most users get the default line, because queries without a client subnet come from private addresses‹: ›"
        "{addresses:, }[ and {more} more] | keep the source addresses: use the host's network for a container, "
        "`externalTrafficPolicy: Local` in Kubernetes, or --dns-proxy behind a proxy. "
        "If these are your own resolvers, put them in a custom line",
        "多数用户使用默认线路，因为不带客户端子网的查询来自私有地址‹：›{addresses:、}[ 及另外 {more} 个] | "
        "请保留源地址：容器使用主机网络，Kubernetes 使用 `externalTrafficPolicy: Local`，位于代理之后时使用 "
        "--dns-proxy。如果这些地址是自己的 Local DNS，请将其加入自定义线路",
    ),
    "dns_proxy": Text(
        "messages to --dns-proxy are dropped‹: ›{causes:; }", "发往 --dns-proxy 的消息被丢弃‹：›{causes:；}"
    ),
    "proxy_untrusted": Text(
        "{sender} is not a trusted proxy | "
        "if it is your proxy, add it to --dns-proxy-from; otherwise close the port to it",
        "{sender} 不是受信任的代理 | 如果这是您的代理，请将其加入 --dns-proxy-from；否则请禁止其访问该端口",
    ),
    "proxy_no_header": Text(
        "{sender} sends no PROXY header of version 2 | turn on that version in the proxy, or send plain DNS to --dns",
        "{sender} 没有发送第 2 版 PROXY 协议头 | 请在代理中启用该版本，或将普通 DNS 查询发往 --dns",
    ),
    "proxy_bad_header": Text(
        "{sender} sends an invalid PROXY header | "
        "have the proxy send the client's IP address and transport, in a header of at most 1,024 bytes",
        "{sender} 发送的 PROXY 协议头无效 | 请让代理发送客户端的 IP 地址和传输协议，且协议头不超过 1,024 字节",
    ),
    "dns_overload": Text(
        "queries are dropped, because more arrive than this node can answer | "
        "look for a flood in the query log and limit its rate, or start the node with more --threads",
        "到达的查询超过本节点的应答能力，部分查询丢失 | 请在查询日志中查找洪泛攻击并限制其速率，"
        "或用更多的 --threads 启动节点",
    ),
    "traffic_counted": Text(
        "DNS queries of the last {seconds} s, at this node only",
        "最近 {seconds} 秒的 DNS 查询，仅统计本节点",
    ),
    "demand_incomplete": Text(
        "spill-over gets no query counts from {nodes}‹: ›its shares stay, and after {minutes} minutes follow only "
        "rising demand | start or reconnect the node; if it is gone for good, «run `trunkline nodes remove "
        "{name}`¦remove it on the page Nodes and agents»",
        "溢出功能收不到节点 {nodes:、} 的查询计数‹：›比例保持不变，{minutes} 分钟后只随查询量的上升而调整 | "
        "请启动该节点或恢复连接；如果该节点已永久下线，请«运行 `trunkline nodes remove "
        "{name}`¦在“节点与探针”页面将其移除»",
    ),
    "capacity_now_total": Text(
        "with spill-over, the capacity of {names}[ and {more} more] is for the queries of all {count} nodes together, "
        "and no longer for those of one node | if it was set for one node, multiply it by {count}",
        "启用溢出后，{names:、}[ 及另外 {more} 个地址] 的容量针对全部 {count} 个节点的查询总量，不再针对单个节点 | "
        "如果容量是按单个节点设置的，请乘以 {count}",
    ),
    "traffic_summed": Text(
        "DNS queries of the last {seconds} s, added up over {nodes}",
        "最近 {seconds} 秒的 DNS 查询，为节点 {nodes:、} 的合计",
    ),
    "traffic_missing": Text(
        "no figures from {nodes}, so the real rates may be higher",
        "缺少节点 {nodes:、} 的数据，实际查询量可能更高",
    ),
    "traffic_capacity_per_node": Text(
        "without spill-over, a capacity is for one node, and is compared with this node's queries",
        "未启用溢出时，容量针对单个节点，与本节点的查询量比较",
    ),
    "traffic_capacity_unknown": Text(
        "the capacity of {names}[ and {more} more] is unknown, because it cannot be learned from few or incomplete "
        "queries, or from a stated load below 20 %",
        "{names}[ 及另外 {more} 个地址] 的容量未知：查询太少、统计不全或上报的负载低于 20% 时无法推算",
    ),
    "traffic_sticky": Text(
        "{rate} queries/s are divided by client network, so a few busy networks can change these figures",
        "每秒 {rate} 次查询按客户端网段分配，少数查询量大的网段可能改变实际数值",
    ),
    "traffic_estimated": Text(
        "{rate} queries/s are estimated from the size of networks, because their lines are not counted separately",
        "每秒 {rate} 次查询所属的线路未单独计数，按网段大小估算",
    ),
    "traffic_left_out": Text(
        "{rate} queries/s for access domains with little traffic are left out",
        "未计入查询较少的接入域名（每秒 {rate} 次）",
    ),
}
