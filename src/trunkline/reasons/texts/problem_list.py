"""The ranked list of problems."""

from trunkline.reasons.texts import Text

TEXTS = {
    "name_is_down": Text(
        "{name} is down[ over {version}][ for {lines:, }]", "{name} [通过 {version} 访问时][对{lines:、}]不可用"
    ),
    "names_are_down": Text(
        "{count:,} names are down[ over {version}][ for {lines:, }][, {partly:,} of them only for some lines]",
        "{count:,} 个域名[通过 {version} 访问时][对{lines:、}]不可用[，其中 {partly:,} 个仅影响部分线路]",
    ),
    "check_fails_everywhere": Text(
        "[{name}][{names}]‹: ›the check fails on all servers, but users may be unaffected",
        "[{name}][{names}]‹：›检查在所有服务器上都未通过，但用户可能未受影响",
    ),
    "others_may_be_down": Text("{count:more name|more names} may be affected", "另有 {count} 个域名可能受到影响"),
    "all_sites": Text("all {count} sites", "全部 {count} 个站点"),
    "names_unproven": Text(
        "a changed check fails on all servers of {count:name|names}; users may be unaffected",
        "修改后的检查在 {count} 个域名的所有服务器上都未通过；用户可能未受影响",
    ),
    "checks_pass_again": Text("[{name}][{names}]: the checks pass again", "[{name}][{names}]：检查已重新通过"),
    "check_of_foreign_name": Text(
        "since revision {revision} the check asks for {host}, which is not a name of these servers | «`trunkline undo "
        "{revision}`¦undoing that revision» restores it",
        "自配置版本 {revision} 起，检查请求的 {host} 不是这些服务器的域名 | 可«用 `trunkline undo {revision}` "
        "¦撤销该版本来»恢复",
    ),
    "names_may_be_down": Text(
        "{names} are down[ over {version}][ for {lines:, }]", "{names}[通过 {version} 访问时][对{lines:、}]不可用"
    ),
    "no_working_server": Text(
        "no working server for {name}[ and {more:,} more][ over {version}][ on {lines:, }][‹: ›{causes:‹; ›}]",
        "{name} [及另外 {more:,} 个域名][通过 {version} 访问时][对{lines:、}]没有可用的服务器[‹：›{causes:‹；›}]",
    ),
    "problem_undescribed": Text(
        "{name} has a problem, which an internal error keeps from being described | see the node's log",
        "{name} 存在问题，但因内部错误而无法给出说明 | 请查看节点日志",
    ),
    "drained_would_help": Text(
        "no check fails on {name}, so «`trunkline undrain {name}`¦putting it back» would help {names}",
        "{name} 的检查没有失败，可«运行 `trunkline undrain {name}` ¦结束其摘除，以»恢复 {names} 的服务",
    ),
    "users_get_failing": Text(
        "users of {count:name|names} get a failing server‹: ›{cause}",
        "{count} 个域名的用户仍解析到故障服务器‹：›{cause}",
    ),
    "brake_keeps_failing": Text(
        "users of {count:name|names} get a failing server, because the brake holds changes‹: ›{cause} "
        "| see `trunkline brake`",
        "切换保护暂缓了变更，{count} 个域名的用户仍解析到故障服务器‹：›{cause} | 请查看 `trunkline brake`",
    ),
    "brake_holds": Text(
        "the brake holds changes‹: ›{cause} | see `trunkline brake`",
        "切换保护暂缓了变更‹：›{cause} | 请查看 `trunkline brake`",
    ),
    "failed_over": Text(
        "{cause}‹: ›{count:name|names} moved[ to {servers}]",
        "{cause}‹：›{count} 个域名已切换[到 {servers}]",
    ),
    "users_get_working": Text(
        "{cause}‹: ›users get only working IP addresses",
        "{cause}‹：›用户只会解析到正常的 IP 地址",
    ),
    "without_effect": Text("{cause}‹: ›no answer changes", "{cause}‹：›解析结果不受影响"),
    "cannot_replace": Text("{cause}‹: ›cannot replace {servers}", "{cause}‹：›无法接替 {servers}"),
    "servers_down": Text(
        "{servers} down[ for {lines:, }][ ({cause})]", "{servers} [对{lines:、}]异常[（{cause}）]", cause_apart=True
    ),
    "servers_failing": Text("{servers} failing[ ({cause})]", "{servers} 检查失败[（{cause}）]", cause_apart=True),
    "servers_unsteady": Text("{servers} unsteady ({cause})", "{servers} 不稳定（{cause}）"),
    "servers_often_fail": Text("many checks of {servers} fail", "{servers} 的检查频繁失败"),
    "servers_drained": Text("{servers} drained[ ({cause})]", "{servers} 已摘除[（{cause}）]", cause_apart=True),
    "servers_forced_down": Text(
        "{servers} forced down[ ({cause})]", "{servers} 已强制下线[（{cause}）]", cause_apart=True
    ),
    "pools_empty": Text("pool {pools} unusable[ ({cause})]", "地址池 {pools} 无法使用[（{cause}）]", cause_apart=True),
    "first_names": Text("{names:, }[ and {more:,} more]", "{names:、}[ 及另外 {more:,} 个]"),
    "version_of_server": Text("{version} of {name}", "{name} 的 {version}"),
    "part_of_server": Text("part of {name}", "{name} 的部分地址"),
    "server_is_down": Text("{name} is down ({count:name|names})", "{name} 异常（{count} 个域名）"),
    "site_is_down": Text(
        "{name} is down[ ({cause})][‹: ›its users get {servers}]",
        "{name}异常[（{cause}）][‹：›其用户已切换到{servers}]",
        cause_apart=True,
    ),
    "sites_are_down": Text(
        "{name} are down[ ({cause})][‹: ›their users get {servers}]",
        "{name}异常[（{cause}）][‹：›其用户已切换到{servers}]",
        cause_apart=True,
    ),
    "site_is_up": Text("{name} is up again", "{name}已恢复"),
    "sites_are_up": Text("{name} are up again", "{name}已恢复"),
    "servers_at_site": Text("{count:,} servers in {name}", "{name}的 {count:,} 台服务器"),
    "others_at_site": Text("other servers in {name}", "{name}的其他服务器"),
    "only_for_name": Text("{users} only for {name}", "{users}（仅限 {name}）"),
    "names_and_last": Text("{names:, } and {last}", "{names:、}和{last}"),
    "names_and_others": Text("{names:, } and others", "{names:、}等"),
    "with_name_count": Text("{title} ({count:name|names})", "{title}（{count} 个域名）"),
    "on_all_servers": Text("on all servers", "在所有服务器上"),
    "on_servers": Text("on {servers}", "在 {servers} 上"),
    "names_on_servers": Text(
        "{name}[ with {more:more name|more names}][ over {version}] {servers}",
        "{servers}的 {name}[ 及另外 {more} 个域名][（{version}）]",
    ),
    "name_fails_on": Text(
        "{name} fails[ over {version}] {servers}[, where {count:other name works|other names work}]",
        "{name} [的 {version} ]{servers}异常[，其上另外 {count} 个域名正常]",
    ),
    "pages_fail_on": Text(
        "{name} fail {servers}, where {count:other name works|other names work}",
        "{name} {servers}异常，其上另外 {count} 个域名正常",
    ),
    "names_fail_on": Text(
        "checks for {name} and {more:,} more fail[ over {version}] {servers}"
        "[, where {count:other name works|other names work}]",
        "{name} 及另外 {more:,} 个域名{servers}的[ {version} ]检查失败[，其上另外 {count} 个域名正常]",
    ),
    "fault_with_cause": Text("{title}[ ({cause})]", "{title}[（{cause}）]", cause_apart=True),
    "other_names_work": Text("{count:other name works|other names work}", "另外 {count} 个域名正常"),
    "server_flaps": Text("{name} is flapping, {cause}", "{name} 状态抖动，{cause}"),
    "flaps": Text("{count:change|changes} in {minutes} min", "{minutes} 分钟内变化 {count} 次"),
    "incident": Text("{name}[ ({endpoint})]: {cause}; {effect}", "{name}[（{endpoint}）]：{cause}；{effect}"),
    "not_answering": Text("the node does not answer DNS queries‹: ›{cause}", "节点未应答 DNS 查询‹：›{cause}"),
    "maintenance_starts": Text(
        "maintenance of {servers} starts at {at}‹: ›{why}[; with the present health, that leaves {outage}]",
        "{servers} 将于 {at} 开始维护‹：›{why}[；按当前的健康状态，届时 {outage}]",
    ),
    "disabled_names": Text(
        "disabled, without records, and still queried‹: ›{name}[ and {more:,} more]",
        "{name} [及另外 {more:,} 个域名]已停用且没有记录，但仍有查询",
    ),
    "disabled_names_advice": Text(
        "enable the access domain, add records for its name to the zone, or delete it",
        "请启用该接入域名、在区域中为其添加记录，或将其删除",
    ),
    "disabled_names_title": Text("disabled names are still queried", "已停用的域名仍有查询"),
    "overload_title": Text("servers are above their capacity", "服务器负载超过容量"),
    "at_nodes": Text("at {nodes:, }‹: ›{cause}", "节点 {nodes:、}‹：›{cause}"),
    "more_node_problems": Text(
        "{count:more problem|more problems} | run `trunkline status` on that node",
        "另有 {count} 个问题 | 请在该节点上运行 `trunkline status`",
    ),
    "problems_of_silent_nodes": Text(
        "the problems of {nodes:, } are unknown, because no status arrives",
        "{nodes:、} 的问题未知，因为没有收到其状态",
    ),
    "channel_fails": Text(
        "alerts do not reach [channel {number} of ]the contact group {name}‹: ›{error}[; {more:more channel "
        "fails|more channels fail} too] | repair it, then «run `trunkline alerts test {name}` on the same node¦test "
        "it on the page Alert contacts»",
        "告警无法送达联系人 {name}[ 的第 {number} 个渠道]‹：›{error}[；另有 {more} 个渠道也发送失败] | 修复后，"
        "请«在同一节点上运行 `trunkline alerts test {name}`¦在“告警联系人”页面测试»",
    ),
    "contact_without_alerts": Text(
        "{name} gets only tests: neither the settings nor an access domain send alerts to it | «run `trunkline set "
        "settings global {change}`¦switch on “For all access domains”»",
        "{name} 只会收到测试消息：全局设置和接入域名都不向其发送告警 | 请«运行 `trunkline set settings global "
        "{change}`¦开启“适用于全部接入域名”»",
    ),
    "on_node": Text("{title} (node {node})", "{title}（节点 {node}）"),
    "load_moved": Text("{rate} queries/s moved[ to {servers}]", "每秒 {rate} 次查询已转移[到 {servers}]"),
    "load_stays": Text("{rate} queries/s still go to {servers}", "每秒 {rate} 次查询仍解析到 {servers}"),
}
