"""Names that stop resolving, or lose their last working server, because of a change; and lost settings."""

from trunkline.reasons.texts import Text

_SCOPE = "[ (only {types:, })][ for {lines:, }][ and {more} more lines]"
_OF_ONE = _SCOPE + "[; the name gets {rate} queries/s][; the name gets at least {least_rate} queries/s]"
_OF_MANY = (
    _SCOPE + "[, {partly:,} of them only for some lines][; the names get {rate} queries/s]"
    "[; the names get at least {least_rate} queries/s]"
)

_LINES = "[对{lines:、}][及另外 {more} 条线路]"
_TYPES = "[（仅 {types:、} 记录）]"
_PARTLY = "[，其中 {partly:,} 个仅影响部分线路]"
_RATE = "[；目前每秒有 {rate} 次查询][；目前每秒至少有 {least_rate} 次查询]"

_CORRECT = " | correct the address or the monitor, or prepare the server first"
_CORRECT_ZH = _RATE + " | 请更正地址或监控，或先准备好服务器"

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
    "name_gets_dead_server": Text(
        "{name} will be answered with a server that is down" + _OF_ONE,
        "{name} 将" + _LINES + "解析到已故障的服务器" + _TYPES + _RATE,
    ),
    "names_get_dead_server": Text(
        "{count:,} names will be answered with a server that is down" + _OF_MANY,
        "{count:,} 个域名将" + _LINES + "解析到已故障的服务器" + _TYPES + _PARTLY + _RATE,
    ),
    "name_gets_unresolved_host": Text(
        "{name} will use a host that has no IP address" + _OF_ONE,
        "{name} 将" + _LINES + "使用没有 IP 地址的主机" + _TYPES + _RATE,
    ),
    "names_get_unresolved_host": Text(
        "{count:,} names will use a host that has no IP address" + _OF_MANY,
        "{count:,} 个域名将" + _LINES + "使用没有 IP 地址的主机" + _TYPES + _PARTLY + _RATE,
    ),
    "name_changes_member": Text(
        "{name} will leave its active member for another server, which may lack the latest data" + _OF_ONE,
        "{name} 将" + _LINES + "离开当前成员，改用可能缺少最新数据的另一台服务器" + _TYPES + _RATE,
    ),
    "name_keeps_static_version": Text(
        "{name} will keep static records for the other IP version, whose users never fail over" + _OF_ONE,
        "{name} 的另一 IP 版本将" + _LINES + "保留静态记录，其用户不会发生故障切换" + _TYPES + _RATE,
    ),
    "names_keep_static_version": Text(
        "{count:,} names will keep static records for the other IP version, whose users never fail over" + _OF_MANY,
        "{count:,} 个域名的另一 IP 版本将" + _LINES + "保留静态记录，其用户不会发生故障切换" + _TYPES + _PARTLY + _RATE,
    ),
    "name_gets_uneven_ipv6": Text(
        "{name} will send all users of IPv6 to only some of its servers" + _OF_ONE,
        "{name} 将" + _LINES + "把所有 IPv6 用户都解析到部分服务器上" + _TYPES + _RATE,
    ),
    "names_get_uneven_ipv6": Text(
        "{count:,} names will send all users of IPv6 to only some of their servers" + _OF_MANY,
        "{count:,} 个域名将" + _LINES + "把所有 IPv6 用户都解析到部分服务器上" + _TYPES + _PARTLY + _RATE,
    ),
    "names_change_member": Text(
        "{count:,} names will leave their active member for another server, which may lack the latest data" + _OF_MANY,
        "{count:,} 个域名将" + _LINES + "离开当前成员，改用可能缺少最新数据的另一台服务器" + _TYPES + _PARTLY + _RATE,
    ),
    "trial_name_gets_worse": Text(
        "{cause}, so {name} will be answered with a faulty server" + _OF_ONE + _CORRECT,
        "{cause}，因此 {name} 将" + _LINES + "解析到无法正常提供服务的服务器" + _TYPES + _CORRECT_ZH,
    ),
    "trial_names_get_worse": Text(
        "{cause}, so {count:,} names will be answered with a faulty server" + _OF_MANY + _CORRECT,
        "{cause}，因此 {count:,} 个域名将" + _LINES + "解析到无法正常提供服务的服务器" + _TYPES + _PARTLY + _CORRECT_ZH,
    ),
    "trial_name_loses_check": Text(
        "{cause}, so a check of {name} will not find the web site on any server" + _OF_ONE + _CORRECT,
        "{cause}，因此 {name} 的一项健康检查将" + _LINES + "在其所有服务器上都访问不到站点" + _TYPES + _CORRECT_ZH,
    ),
    "trial_names_lose_check": Text(
        "{cause}, so a check of {count:,} names will not find the web site on any server" + _OF_MANY + _CORRECT,
        "{cause}，因此 {count:,} 个域名的一项健康检查将"
        + _LINES
        + "在其所有服务器上都访问不到站点"
        + _TYPES
        + _PARTLY
        + _CORRECT_ZH,
    ),
    "recipients_lost": Text(
        "the settings will send no more alerts to {groups:, }, nor to another group[: {field} becomes empty]",
        "全局设置将不再向 {groups:、} 或其他联系人组发送告警[：{field} 将变为空]",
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
    "brake_lost": Text(
        "the brake will be off, so failed checks may change all answers at once: brake.per_cent will have no value",
        "切换保护将关闭，健康检查失败可能一次改变所有解析结果：brake.per_cent 将被清除",
    ),
    "retention_shortened": Text(
        "older entries will be deleted for good: {field} falls from {old:,} to {new:,}",
        "较早的记录将被永久删除：{field} 将从 {old:,} 降为 {new:,}",
    ),
    "signing_lost": Text(
        "validating resolvers will answer SERVFAIL for all of {zone}: dnssec becomes false, and the parent has a DS "
        "record",
        "校验 DNSSEC 的 Local DNS 将对 {zone} 的所有名称返回 SERVFAIL：dnssec 将变为 false，而父域仍有 DS 记录",
    ),
    "signing_lost_unchecked": Text(
        "validating resolvers may answer SERVFAIL for all of {zone}: dnssec becomes false, and the parent could not be "
        "asked whether it has a DS record",
        "校验 DNSSEC 的 Local DNS 可能对 {zone} 的所有名称返回 SERVFAIL：dnssec 将变为 false，"
        "且无法向父域确认是否仍有 DS 记录",
    ),
    "trust_chain_broken": Text(
        "validating resolvers will answer SERVFAIL for all of {zone}: it will not be signed with the key of its DS "
        "record",
        "校验 DNSSEC 的 Local DNS 将对 {zone} 的所有名称返回 SERVFAIL：该区域将不再由其 DS 记录对应的密钥签名",
    ),
    "validation_lost": Text(
        "resolvers will no longer validate {zone}: its parent will have no signed DS record for it",
        "Local DNS 将不再校验 {zone} 的 DNSSEC：父域将没有该区域已签名的 DS 记录",
    ),
    "last_location_lost": Text(
        "no location on the line {line} will check the servers any more; now it has {names:, }",
        "线路 {line} 上将不再有探测点检查服务器；目前的探测点是 {names:、}",
    ),
    "update_keys_lost": Text(
        "{zone} will refuse dynamic updates that are signed with {names:, }",
        "{zone} 将拒绝用 {names:、} 签名的动态更新",
    ),
    "secondaries_lost": Text(
        "the copy of {zone} at {names:, } will no longer be kept up to date",
        "{zone} 在 {names:、} 上的副本将不再同步",
    ),
    "watch_lost": Text(
        "the delegation of {zone} will no longer be watched: watch_delegation becomes false",
        "将不再监控 {zone} 的委派：watch_delegation 将变为 false",
    ),
    "hand_change_undone": Text(
        "this undoes what {by} changed by hand at {at}[ ({why})]: {document}[, {fields:, }]"
        "[, and {more:other object|other objects}] | to keep that change, copy it into the file",
        "此操作会撤销 {by} 于 {at} 所做的手动变更[（{why}）]：{document}[ 的 {fields:、}]"
        "[，以及另外 {more:,} 个对象] | 如需保留该变更，请把它写入文件",
    ),
    "more_lost_settings": Text("and {count:,} more of this kind", "另有 {count:,} 项同类问题"),
    "wildcard_lost": Text(
        "the wildcard {wildcard} no longer answers {names:, }[ and {more:,} more], and nothing else does | "
        "a wildcard skips each name that has any record at or below it, so add an address wherever one is needed",
        "泛域名 {wildcard} 不再应答 {names:、}[ 及另外 {more:,} 个]，也没有其他记录应答 | "
        "名称本身或其下只要有任何记录，泛域名就不匹配，请为需要解析的名称添加地址",
    ),
    "wildcard_takes_name": Text(
        "the wildcard {wildcard} takes over {names:, }[ and {more:,} more], whose users then get its servers",
        "{names:、}[ 及另外 {more:,} 个] 改由泛域名 {wildcard} 应答，用户将解析到它的服务器",
    ),
    "failover_lasts": Text(
        "the active member changes for {names:, }[ and {more:,} more], and a non-preemptive sequence does not move "
        "back by itself« | to return, use `trunkline fail-back`»",
        "{names:、}[ 及另外 {more:,} 个] 的当前成员将改变，非抢占式的顺序策略不会自动切回"
        "« | 如需切回，请使用 `trunkline fail-back`»",
    ),
    "harm_refused": Text(
        "nothing was changed, because the change does harm that was not confirmed: {cause}",
        "未做任何修改，因为此变更有害且未经确认：{cause}",
    ),
    "confirm_harm": Text(
        "[to keep the changes by hand, add {keep}=true to the query; ]if you mean it, add "
        "[accept_loss={names:&accept_loss=} or ]confirmed_harm={digest} to the query; refuse_harm=false confirms all "
        "harm; the Python client has refusing_harm(accept_loss=…, accept_harm=…)",
        "[如需保留手动变更，请在查询参数中加上 {keep}=true；]如确需执行，请在查询参数中加上 "
        "[accept_loss={names:&accept_loss=} 或 ]confirmed_harm={digest}；refuse_harm=false 确认所有危害；"
        "Python 客户端可使用 refusing_harm(accept_loss=…, accept_harm=…)",
    ),
    "preview_again": Text(
        "preview the change again: the configuration or the health of servers may have changed«[. The harm now has "
        "the digest {digest}]»",
        "请重新预览此变更：配置或服务器的健康状态可能已经改变«[。当前危害的摘要为 {digest}]»",
    ),
    "hand_change_kept": Text(
        "the file differs, but what {by} changed by hand at {at}[ ({why})] stays: {document}[, {fields:, }]"
        "[, and {more:other object|other objects}] | copy it into the file",
        "文件与此不同，但 {by} 于 {at} 所做的手动变更[（{why}）]已保留：{document}[ 的 {fields:、}]"
        "[，以及另外 {more:,} 个对象] | 请把它写入文件",
    ),
}
