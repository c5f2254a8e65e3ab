"""Flattened host names, in Chinese."""

WORDS = {
    "Flatten to IP addresses": "展平为 IP 地址",
    "new address, flattened to its IP addresses": "新地址，展平为其 IP 地址",
    "IP addresses by line": "各线路的 IP 地址",
    "IP addresses": "IP 地址",
    "Resolved at": "解析的探测点",
    "with a client subnet": "携带客户端子网",
    "Stale": "沿用旧结果",
    "Left out": "已剔除",
    "The latest lookup failed: {cause}": "最近一次解析失败：{cause}",
    "Denied destinations are left out: {ips}": "已剔除被禁止的目标地址：{ips}",
}
