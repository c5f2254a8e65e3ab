"""Incidents: who had no service, and for how long."""

from trunkline.reasons.texts import Text

TEXTS = {
    "in_seconds": Text("{seconds} s", "{seconds} 秒"),
    "in_minutes": Text("{minutes} min[ {seconds} s]", "{minutes} 分钟[ {seconds} 秒]"),
    "in_hours": Text("{hours} h[ {minutes} min]", "{hours} 小时[ {minutes} 分钟]"),
    "in_days": Text("{days} d[ {hours} h]", "{days} 天[ {hours} 小时]"),
    "name_and_more": Text("{name} and {count:more name|more names}", "{name} 及另外 {count} 个域名"),
    "name_and_perhaps_more": Text(
        "{name}[, {more:,} more] and perhaps {count:more name|more names}",
        "{name}[ 及另外 {more:,} 个域名]（可能还有 {count} 个域名）",
    ),
    "users_may_be_affected": Text(
        "[{name}][{names}]‹: ›{users} may be affected", "[{name}][{names}]‹：›{users}可能受到影响"
    ),
    "users_get_drained_servers": Text(
        "[{name}][{names}]‹: ›users still get drained servers, because no other is left",
        "[{name}][{names}]‹：›没有其他服务器可用，用户仍在访问已摘除的服务器",
    ),
    "cause_location": Text(
        "only the location {location} refuses the certificates: check its clock and root certificates",
        "只有探测点 {location} 拒绝这些证书：请检查其时钟和根证书",
    ),
    "no_users": Text("no users", "没有用户"),
    "all_users": Text("all users", "所有用户"),
    "some_users": Text("some users", "部分用户"),
    "other_users": Text("users on other lines", "其他线路的用户"),
    "some_other_users": Text("some users on other lines", "其他线路的部分用户"),
    "users_on": Text("users on {lines:, }[ and {others}]", "{lines:、}用户[及{others}]"),
    "some_users_on": Text("some users on {lines:, }[ and {others}]", "部分{lines:、}用户[及{others}]"),
    "others": Text("other lines", "其他线路的用户"),
    "some_others": Text("some others", "部分其他用户"),
    "down_for_users": Text("[{name} is][{names} are] down for {users}", "[{name}][{names}] 对{users}不可用"),
    "was_down": Text(
        "[{name} was][{names} were] down for {length}, for {users}[, and for {longest} for some]",
        "[{name}][{names}] 曾对{users}不可用，历时 {length}[，部分用户为 {longest}]",
    ),
    "back_after": Text("[{name} is][{names} are] back[ after {length}]", "[{name}][{names}] 已恢复[，中断 {length}]"),
    "users_get_failing_server": Text(
        "[{name}][{names}]: {users} get a failing server",
        "[{name}][{names}]：{users}仍解析到异常的服务器",
    ),
    "users_are_moved": Text("[{name}][{names}]: {users} are moved", "[{name}][{names}]：{users}已切换"),
    "had_no_service": Text(
        "[{name}][{names}]: {users} had no service for up to {length}",
        "[{name}][{names}]：{users}的服务中断不超过 {length}",
    ),
    "had_no_service_for": Text(
        "[{name}][{names}]: {users} had no service for {length}[, and some for {longest}]",
        "[{name}][{names}]：{users}的服务中断 {length}[，部分用户为 {longest}]",
    ),
    "may_have_failed": Text(
        "[{name}][{names}]: some users may have had failed requests", "[{name}][{names}]：部分用户的请求可能曾失败"
    ),
    "effect_unknown": Text(
        "[{name}][{names}]: it is unknown whether users were affected", "[{name}][{names}]：无法确定用户是否受到影响"
    ),
    "others_may_have_failed": Text("{summary}; other requests may have failed too", "{summary}；其他请求也可能曾失败"),
    "length_up_to": Text("up to {most}", "{most}以内"),
    "length_at_least": Text("at least {least}", "{least}以上"),
    "length_unknown": Text("unknown", "未知"),
    "cause_checks_from": Text(
        "failed checks from {lines:, } to {servers:, }[ and {more:,} more]",
        "从{lines:、}对 {servers:、}[ 及另外 {more:,} 个地址] 的部分检查失败",
    ),
    "cause_server": Text("failure of {name}", "{name} 故障"),
    "cause_lost_site": Text("failure of {name}", "{name}故障"),
    "cause_on_server": Text("failure of {names} on {name}", "{name} 上的 {names} 故障"),
    "cause_ip": Text(
        "failure of {endpoint}, which {count:,} addresses share", "{count:,} 个地址共用的 {endpoint} 故障"
    ),
    "cause_carrier": Text(
        "no connection from {lines:, } to {servers:, }[ and {more:,} more]",
        "{lines:、}无法连接 {servers:、}[ 及另外 {more:,} 个地址]",
    ),
    "cause_site": Text(
        "failure of {servers:, }[ and {more:,} more]",
        "{servers:、}[ 及另外 {more:,} 个地址] 故障",
    ),
    "cause_out_of_service": Text(
        "{servers:, }[ and {more:,} more] out of service", "{servers:、}[ 及另外 {more:,} 个] 不可用"
    ),
    "after_revision": Text("{cause}, just after revision {revision}", "{cause}，紧随配置版本 {revision} 之后"),
    "began_after_revision": Text(
        "This began just after revision {revision}. If that change was a mistake, «run `trunkline undo "
        "{revision}`¦undo it on the page Events».",
        "故障紧随配置版本 {revision} 之后发生。如果该变更有误，请«运行 `trunkline undo "
        "{revision}`¦在“事件”页面将其撤销»。",
    ),
    "report_unproven": Text(
        "Whether users were affected is unknown, because the servers may have refused only the checks",
        "服务器的响应可能只针对健康检查，因此无法确定用户是否受到影响",
    ),
    "with_failed_checks": Text(
        "{summary}, with {percent} % failed checks[ at {failing} of {count:location|locations}]",
        "{summary}，[{count} 个探测点中 {failing} 个的]检查失败率 {percent}%",
    ),
    "in_failures": Text("{summary}, in {count} failures", "{summary}，共故障 {count} 次"),
    "users_first": Text("{headline} ({title})", "{headline}（{title}）"),
    "incident_lasted": Text("From the first failed check to the repair: {length}", "从首次检查失败到修复：{length}"),
    "incident_began": Text("Its incident has lasted {length}, and is not over", "该故障事件已持续 {length}，尚未结束"),
    "recovered_after": Text("{title} after {length}", "{title}，历时 {length}"),
    "no_such_incident": Text(
        "this node has no record of the incident {id} | ask a node that was running at that time«, or list the "
        "incidents with `trunkline log incidents`»",
        "本节点没有故障事件 {id} 的记录 | 请查询当时在运行的节点«，或用 `trunkline log incidents` 列出故障事件»",
    ),
    "at_time": Text("{at}", "{at}"),
    "between_times": Text("between {first} and {last}", "{first} 至 {last} 之间"),
    "between_lengths": Text("{least} to {most}", "{least}至 {most}"),
    "report_title": Text("Incident {id}: {summary}", "故障事件 {id}：{summary}"),
    "report_names": Text("Names: {names:, }[ and {more:,} more]", "域名：{names:、}[ 及另外 {more:,} 个]"),
    "report_cause": Text(
        "Cause: [{kind} ]{name}: {cause}[; out of service already: {beside:, }]",
        "原因：[{kind} ]{name}：{cause}[；此前已不可用：{beside:、}]",
    ),
    "report_shared_cause": Text("In short: {cause}", "概述：{cause}"),
    "report_partial": Text(
        "Failed checks of {name}: {percent} %[ at {failing} of {count:location|locations}]. Requests may have failed "
        "also on other lines, or not at all if the fault was in a location's own network",
        "{name} 的检查失败率：{percent}%[（{count} 个探测点中的 {failing} 个）]。其他线路的请求也可能曾失败；"
        "如果故障出在探测点自身的网络，用户也可能未受影响",
    ),
    "report_clock_ahead": Text(
        "The clock of this node was set ahead by {length} meanwhile. All times follow the new clock",
        "期间本节点的时钟被调快了 {length}。所有时间均按新时钟给出",
    ),
    "report_clock_back": Text(
        "The clock of this node was set back by {length} meanwhile. All times follow the new clock",
        "期间本节点的时钟被调慢了 {length}。所有时间均按新时钟给出",
    ),
    "period_is_empty": Text(
        "nothing can be recorded in this period | choose a period that begins before now, and before its end",
        "该时间段内不可能有记录 | 请选择一个开始时间早于现在、也早于结束时间的时间段",
    ),
    "report_more_causes": Text("Further causes: {count:,}", "其他原因：{count:,} 个"),
    "report_began": Text("Began: {time}", "开始：{time}"),
    "report_first_check": Text("First failed check: by {at}", "首次检查失败：不晚于 {at}"),
    "report_detected": Text("First detected: {at}", "首次发现：{at}"),
    "report_answer_changed": Text("First changed answer: {at}", "首次切换解析：{at}"),
    "report_caches_expired": Text(
        "Expiry from caches: by {at}, if they respect the TTL", "缓存过期：不晚于 {at}（限遵守 TTL 的缓存）"
    ),
    "report_ended": Text("Ended: {time}", "结束：{time}"),
    "report_not_ended": Text("Not ended: a cause still lasts", "尚未结束：故障原因仍然存在"),
    "report_users": Text("Without service, {users}: {length}", "服务中断，{users}：{length}"),
    "report_users_unproven": Text("Perhaps without service, {users}: {length}", "服务可能中断，{users}：{length}"),
    "report_gap": Text(
        "No reports from {location} from {first}[ until {last}]",
        "未收到 {location} 的检查结果：{first} 起[，至 {last}]",
    ),
    "report_stop": Text(
        "This node may not have been running from {first}[ until {last}]",
        "本节点可能未在运行：{first} 起[，至 {last}]",
    ),
    "report_method": Text(
        "The bounds follow from the health checks and the TTL. They do not cover failures that the checks missed, "
        "or resolvers that keep answers for longer",
        "上下限根据健康检查和 TTL 推算，不包括检查未发现的故障，以及缓存时间超过 TTL 的 Local DNS",
    ),
}
