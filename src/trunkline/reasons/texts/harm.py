"""Names that stop resolving, or lose their last working server, because of a change; and lost settings."""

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
    "name_gets_unresolved_host": Text(
        "{name} will use a host that has no IP address" + _OF_ONE,
        "{name} 将" + _LINES + "使用没有 IP 地址的主机" + _TYPES + _RATE,
    ),
    "names_get_unresolved_host": Text(
        "{count:,} names will use a host that has no IP address" + _OF_MANY,
        "{count:,} 个域名将" + _LINES + "使用没有 IP 地址的主机" + _TYPES + _PARTLY + _RATE,
    ),
    "recipients_lost": Text(
        "the settings will send no more alerts to {groups:, }: {field} becomes empty",
        "全局设置将不再向 {groups:、} 发送告警：{field} 将变为空",
    ),
    "sign_in_lost": Text(
        "sign-in will be off, and all users who have signed in will be logged out: sign_in.issuer becomes empty",
        "单点登录将关闭，所有已登录的用户都会退出：sign_in.issuer 将变为空",
    ),
    "sign_in_moved": Text(
        "all users who have signed in will be logged out: sign_in.issuer changes",
        "所有已登录的用户都会退出：sign_in.issuer 将改变",
    ),
    "by_line_lost": Text(
        "a server that fails on one line will no longer be taken out for that line alone: by_line becomes false",
        "服务器仅在某条线路上故障时，将不再单独从该线路摘除：by_line 将变为 false",
    ),
    "rate_limit_lost": Text(
        "a limit against floods will be off: {fields: and } will have no value",
        "抵御洪水攻击的限速将关闭：{fields:、} 将被清除",
    ),
    "harm_refused": Text(
        "nothing was changed, because the change does harm that was not confirmed: {cause} | "
        "preview the change again: the configuration or the health of servers may have changed",
        "未做任何修改，因为此变更有害且未经确认：{cause} | 请重新预览此变更：配置或服务器的健康状态可能已经改变",
    ),
}
