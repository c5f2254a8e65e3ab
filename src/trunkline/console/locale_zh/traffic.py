"""Queries by address and pool, and charts, in Chinese."""

TRAFFIC_REASONS = {
    "capacity_used": "{name} 每秒承担 {rate} 次查询，为其容量（{capacity}）的 {percent}%",
    "capacity_needed": "{name} 每秒将承担 {rate} 次查询，为其容量（{capacity}）的 {percent}%",
    "overload": "过载：{causes:；}[；另有 {more} 个] | 请增加服务器、恢复故障的服务器，或更正容量",
    "dns_proxy": "发往 --dns-proxy 的消息被丢弃：{causes:；}",
    "proxy_untrusted": "{sender} 不是受信任的代理 | 如果这是您的代理，请将其加入 --dns-proxy-from；否则请禁止其访问该端口",
    "proxy_no_header": "{sender} 没有发送第 2 版 PROXY 协议头 | 请在代理中启用该版本，或将普通 DNS 查询发往 --dns",
    "proxy_bad_header": "{sender} 发送的 PROXY 协议头无效 | 请让代理发送客户端的 IP 地址和传输协议，且协议头不超过 1,024 字节",
    "dns_overload": "到达的查询超过本节点的应答能力，部分查询丢失 | 请在查询日志中查找洪泛攻击并限制其速率，或用更多的 --threads 启动节点",
    "traffic_counted": "最近 {seconds} 秒的 DNS 查询，仅统计本节点",
    "traffic_estimated": "每秒 {rate} 次查询所属的线路未单独计数，按网段大小估算",
    "traffic_left_out": "未计入查询较少的接入域名（每秒 {rate} 次）",
}

WORDS = {
    "Traffic": "流量",
    "Traffic that moves": "流量变化",
    "{rate} queries/s": "每秒 {rate} 次查询",
    "Addresses include their queries from other pools": "地址的查询量包含来自其他地址池的部分",
    "1 answer would change": "1 条应答将发生变化",
    "No queries in this time range. The chart is updated every minute.": "此时间范围内没有查询。图表每分钟更新一次。",
    "latest {now}, maximum {largest} at {when}": "最近 {now}，最高 {largest}（{when}）",
    "Time range": "时间范围",
    "1 h": "1 小时",
    "24 h": "24 小时",
    "7 d": "7 天",
    "30 d": "30 天",
    "Chart; the arrow keys show its values": "图表，可用方向键查看数值",
    "Queries by line": "各线路查询量",
    "Line not recorded": "未记录线路",
    "Latency and uptime": "延迟和可用率",
    "Queries count as Default unless their access domain has the client's line.": "接入域名未配置用户所在的线路时，查询计入全局默认。",
    "{percent} % of capacity": "容量的 {percent}%",
    "Capacity": "容量",
    "queries/s": "次查询/秒",
    "DNS queries at one node; previews warn from 80 %": "单个节点上的 DNS 查询量；达到 80% 时预览会给出警告",
}
