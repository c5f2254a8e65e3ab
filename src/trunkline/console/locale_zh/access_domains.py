"""The list of access domains, and changes of many at once."""

WORDS = {
    "Sort by": "排序",
    "Problems first": "有问题的在前",
    "Most queries first": "查询量从高到低",
    "IP address": "IP 地址",
    "Its access domains": "查看接入域名",
    "Access domains: {count}": "共 {count} 个接入域名",
    "Select {name}": "选择 {name}",
    "Select all {count}": "全选（{count} 个）",
    "{count} selected": "已选 {count} 个",
    "Selected access domains: {count}": "已选 {count} 个接入域名",
    "Change TTL": "修改 TTL",
    "Change TTL …": "修改 TTL…",
    "New TTL (seconds)": "新的 TTL（秒）",
    "Replace pool": "替换地址池",
    "Replace pool …": "替换地址池…",
    "Pool to replace": "要替换的地址池",
    "Pool in its place": "替换为",
    "It takes over position, weight and lines. Leave it empty to only remove the pool.": "新地址池沿用原来的顺序、权重和线路。留空则只移除原地址池。",
    "Access domains that use it: {count}. They are changed together with the deletion.": "有 {count} 个接入域名使用该地址池，删除时会一并修改。",
}
