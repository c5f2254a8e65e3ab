"""Chinese templates for the names that a change takes off the air."""

_LINES = "[对{lines:、}][及另外 {more} 条线路]"
_TYPES = "[（仅 {types:、} 记录）]"
_PARTLY = "[，其中 {partly:,} 个仅影响部分线路]"
_RATE = "[；目前每秒有 {rate} 次查询][；目前每秒至少有 {least_rate} 次查询]"

HARM_REASONS = {
    "name_stops_resolving": "{name} 将" + _LINES + "无法解析" + _TYPES + _RATE,
    "names_stop_resolving": "{count:,} 个域名将" + _LINES + "无法解析" + _TYPES + _PARTLY + _RATE,
    "name_loses_server": "{name} 将" + _LINES + "没有可用的服务器" + _TYPES + _RATE,
    "names_lose_server": "{count:,} 个域名将" + _LINES + "没有可用的服务器" + _TYPES + _PARTLY + _RATE,
}
