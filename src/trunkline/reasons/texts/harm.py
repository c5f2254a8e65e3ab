"""Names that stop resolving, or lose their last working server, because of a change."""

from trunkline.reasons.texts import Text

_SCOPE = "[ (only {types:, })][ for {lines:, }][ and {more} more lines]"
_OF_ONE = _SCOPE + "[; it gets {rate} queries/s][; it gets at least {least_rate} queries/s]"
_OF_MANY = (
    _SCOPE + "[, {partly:,} of them only for some lines][; they get {rate} queries/s]"
    "[; they get at least {least_rate} queries/s]"
)

_LINES = "[对{lines:、}][及另外 {more} 条线路]"
_TYPES = "[（仅 {types:、} 记录）]"
_PARTLY = "[，其中 {partly:,} 个仅影响部分线路]"
_RATE = "[；目前每秒有 {rate} 次查询][；目前每秒至少有 {least_rate} 次查询]"

TEXTS = {
    "name_stops_resolving": Text(
        "{name} will stop resolving" + _OF_ONE,
        "{name} 将" + _LINES + "无法解析" + _TYPES + _RATE,
    ),
    "names_stop_resolving": Text(
        "{count:,} names will stop resolving" + _OF_MANY,
        "{count:,} 个域名将" + _LINES + "无法解析" + _TYPES + _PARTLY + _RATE,
    ),
    "name_loses_server": Text(
        "{name} will have no working server" + _OF_ONE,
        "{name} 将" + _LINES + "没有可用的服务器" + _TYPES + _RATE,
    ),
    "names_lose_server": Text(
        "{count:,} names will have no working server" + _OF_MANY,
        "{count:,} 个域名将" + _LINES + "没有可用的服务器" + _TYPES + _PARTLY + _RATE,
    ),
}
