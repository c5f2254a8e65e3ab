"""Alerts, planned maintenance and undo."""

from trunkline.reasons.texts import Text

TEXTS = {
    "address_fails": Text("{address}[ ({endpoint})] is down", "{address}[（{endpoint}）] 异常"),
    "address_passes": Text("{address}[ ({endpoint})] is up again", "{address}[（{endpoint}）] 已恢复"),
    "failure_came_and_went": Text("a failure came and went: {title}", "曾发生故障：{title}"),
    "servers_fail": Text("{names:, }[ and {more:,} more] fail", "{names:、} [及另外 {more:,} 台服务器]异常"),
    "many_servers_fail": Text("{count:,} servers fail", "{count:,} 台服务器异常"),
    "server_as_example": Text("For example, {title}:", "例如，{title}："),
    "servers_pass": Text("{names:, }[ and {more:,} more] are up again", "{names:、} [及另外 {more:,} 台服务器]已恢复"),
    "users_lost_server": Text(
        "[{name}][{names}]: {users} have lost their server",
        "[{name}][{names}]：{users}无法访问原来的服务器",
    ),
    "replacement_in_doubt": Text(
        "The last check of {names:, } has failed too, so the users who were moved there may still get errors",
        "{names:、} 的最近一次检查也未通过，切换到那里的用户可能仍无法访问",
    ),
    "address_fails_often": Text("{address} fails many of its checks", "{address} 的检查频繁失败"),
    "fails_on_other_lines": Text(
        "Some checks also fail at locations that still find it up, so users on other lines may be affected too",
        "仍判定其正常的探测点也有检查失败，因此其他线路的用户也可能受到影响",
    ),
    "other_alert_is_open": Text(
        "Another alert about these names is still open. Its end will be sent too",
        "这些域名还有其他告警尚未结束，结束时会另行通知",
    ),
    "cause_is": Text("Cause: {cause}", "原因：{cause}"),
    "address_degraded": Text("{address} is degraded", "{address} 部分异常"),
    "fails_for": Text("[{address}][pool {pool}] is down for {lines:, }", "[{address}][地址池 {pool}] 对{lines:、}异常"),
    "still_fails_for": Text(
        "[{address}][pool {pool}] is now down only for {lines:, }",
        "[{address}][地址池 {pool}] 现在只对{lines:、}异常",
    ),
    "it_is": Text("It is {cause}", "当前状态：{cause}"),
    "pool_lost": Text("pool {pool} is no longer available", "地址池 {pool} 不再可用"),
    "pool_back": Text("pool {pool} is available again", "地址池 {pool} 恢复可用"),
    "flapping": Text("{name} is flapping[ for {lines:, }]", "{name} [对{lines:、}]状态抖动"),
    "used_unchecked": Text(
        "[{address}][pool {pool}] is used again for {lines:, }, without a successful check",
        "[{address}][地址池 {pool}] 重新用于{lines:、}，但未经该线路检查",
    ),
    "up_unchecked": Text(
        "[{address}][pool {pool}] counts as up again, although no check has seen a recovery",
        "[{address}][地址池 {pool}] 重新被视为正常，但没有检查证实其已恢复",
    ),
    "passes_with_fault": Text(
        "[{address}][pool {pool}] passes its checks again, but the web site may still fail",
        "[{address}][地址池 {pool}] 重新通过检查，但网站可能仍有故障",
    ),
    "fault_remains": Text("The checks accept this: {cause}", "检查未将以下情况判为故障：{cause}"),
    "alert_disabled": Text(
        "[{address}][pool {pool}] is disabled, which ends its alert",
        "[{address}][地址池 {pool}] 已停用，其告警随之结束",
    ),
    "alert_deleted": Text(
        "[{address}][pool {pool}] was deleted or renamed, which ends its alert",
        "[{address}][地址池 {pool}] 已删除或改名，其告警随之结束",
    ),
    "alert_moved": Text(
        "{address} has another endpoint now, which ends its alert",
        "{address} 已改用其他 IP 或域名，其告警随之结束",
    ),
    "no_recovery": Text("This does not mean that it works again", "这并不表示故障已排除"),
    "unconfirmed_recovery": Text(
        "No location on {lines:, } has reached it since it failed. Other locations decide now",
        "自故障以来，{lines:、}上没有探测点访问成功。现在由其他探测点判定",
    ),
    "without_server": Text(
        "{title}: no working server for {count:name|names}",
        "{title}：{count} 个域名没有可用的服务器",
    ),
    "with_server_again": Text(
        "A server works again for {count:name|names} that had none",
        "{count} 个域名重新有了可用的服务器",
    ),
    "flapping_pause": Text(
        "It failed again soon after it recovered. The next alert follows if it stays down, or when it has been stable "
        "for {seconds} s",
        "恢复后不久再次异常。持续异常，或状态稳定 {seconds} 秒后，才会发送下一条告警",
    ),
    "stable_again": Text("It is no longer flapping", "状态已不再抖动"),
    "stays_down": Text("It had also failed shortly before, and now stays down", "不久前也曾异常，现已持续不可用"),
    "has_fallen_silent": Text("Until now, it still responded to the checks", "此前它对健康检查仍有响应"),
    "certificate_refused_short": Text("certificate refused", "证书被拒绝"),
    "and_stable": Text("{title}, and no longer flapping", "{title}，状态已不再抖动"),
    "in_drill": Text("failover drill[ of {names:, }]: {title}", "[{names:、} 的]故障切换演练：{title}"),
    "degraded_answered": Text(
        "Clients still get it, although a monitor finds it down",
        "有监控判定其异常，但用户仍会解析到该地址",
    ),
    "node_problem": Text("node {node} has a problem", "节点 {node} 出现问题"),
    "single_node_problem": Text("the node has a problem", "节点出现问题"),
    "node_recovered": Text("a problem of node {node} is resolved", "节点 {node} 的问题已消除"),
    "over": Text("Resolved problem: {cause}", "以下情况已消除：{cause}"),
    "message": Text("{sentences:\n}", "{sentences:\n}"),
    "critical_at": Text("Critical, {at}", "严重，{at}"),
    "warning_at": Text("Warning, {at}", "警告，{at}"),
    "resolved_at": Text("Resolved, {at}", "已恢复，{at}"),
    "alert_ended_at": Text("Alert ended, {at}", "告警结束，{at}"),
    "checked_at": Text("Checked, {at}", "已检查，{at}"),
    "title_of_several": Text("{title} (+{count} more)", "{title}（另有 {count} 条）"),
    "title_with_ends": Text(
        "{title}; {count:earlier alert has|earlier alerts have} ended", "{title}；此前的 {count} 条告警已结束"
    ),
    "see_troubleshooting": Text("For details and remedies: trunkline status", "详情和处理方法：trunkline status"),
    "characters_left_out": Text("{text} ... {count} more characters", "{text}……省略 {count} 字"),
    "lines_left_out": Text("({count:more line|more lines})", "（省略 {count} 行）"),
    "alerts_continued_title": Text("continued", "续上条"),
    "alerts_continued": Text("Further alerts of the previous message.", "上一条消息的其余告警。"),
    "alerts_left_out": Text("and {count} more in the alert log", "另有 {count} 条，见告警日志"),
    "reminder_title": Text(
        "weekly reminder: {count:thing needs|things need} attention", "每周提醒：{count} 项需要处理"
    ),
    "reminder_title_well": Text("weekly reminder: all is well", "每周提醒：一切正常"),
    "reminder_well": Text("No problem lasts, and nothing expires soon", "没有持续存在的问题，近期也没有即将到期的项目"),
    "reminder_of_problem": Text("- [since {at}: ]{cause}", "- [自 {at} 起：]{cause}"),
    "reminder_more_problems": Text("- {count:more problem|more problems}", "- 另有 {count} 个问题"),
    "reminder_of_gap": Text("- {cause}; {effect}", "- {cause}；{effect}"),
    "reminder_see_doctor": Text(
        "To close or accept these gaps[ and {more:,} more]: trunkline doctor",
        "消除或接受以上隐患[及另外 {more:,} 项]：trunkline doctor",
    ),
    "test_title": Text("a test", "测试消息"),
    "test_body": Text(
        "This is a test: alerts for the contact group {name} are sent to this channel.",
        "这是一条测试消息：{name} 的告警将发送到此渠道。",
    ),
    "is_available": Text("It is available: {cause}", "可用：{cause}"),
    "mostly_available": Text(
        "It is available, although not every location has found it up yet: {cause}",
        "可用，但仍有探测点尚未发现其恢复：{cause}",
    ),
    "still_available": Text("It is still available: {cause}", "仍然可用：{cause}"),
    "is_down": Text("It is not available: {cause}", "不可用：{cause}"),
    "server_is": Text("Server: {name} ({endpoint:, })", "服务器：{name}（{endpoint:、}）"),
    "server_at": Text("{name} at {endpoint: and }", "{name}（{endpoint:、}）"),
    "endpoint_is": Text("Endpoint: {endpoint}", "地址：{endpoint}"),
    "pools_holding": Text(
        "Pools that contain it: {names:, }[ and {more} more]",
        "所属地址池：{names:、}[ 等，另有 {more} 个]",
    ),
    "addresses_held": Text("Its addresses: {names:, }[ and {more} more]", "其地址：{names:、}[ 等，另有 {more} 个]"),
    "access_domains_using": Text(
        "Access domains that use it: {names:, }[ and {more} more]",
        "相关接入域名：{names:、}[ 等，另有 {more} 个]",
    ),
    "in_no_pool": Text("Pools that contain it: none", "所属地址池：无"),
    "holds_no_address": Text("Its addresses: none", "其地址：无"),
    "unused": Text("Access domains that use it: none", "相关接入域名：无"),
    "unsent_in_maintenance": Text("planned maintenance", "计划内维护"),
    "unsent_while_flapping": Text("it is flapping", "状态抖动中"),
    "unsent_while_silenced": Text("it is silenced", "已静默"),
    "or_end_silence": Text(
        "or end the silence«: `trunkline unsilence {name}`»",
        "或结束静默«：`trunkline unsilence {name}`»",
    ),
    "no_active_member": Text(
        "{name} returns to a recovered server by itself | to prevent that, give it the policy sequence and "
        "`sequence_mode: manual_failback`",
        "{name} 会自动切回已恢复的服务器 | 如不希望如此，请使用策略 sequence 和 `sequence_mode: manual_failback`",
    ),
    "not_a_member": Text(
        "{given} is not in the sequence of {name} | choose {names: or }",
        "{given} 不在 {name} 的顺序列表中 | 请选择 {names: 或 }",
    ),
    "dns_does_not_fence": Text(
        "open connections and caches keep the former server, so {member} must have all data, and be the only one that "
        "accepts writes",
        "已建立的连接和缓存仍会使用原服务器，因此 {member} 必须拥有全部数据，并且是唯一接受写入的服务器",
    ),
    "already_active": Text("{member} is already the active member of {name}", "{member} 已是 {name} 的当前成员"),
    "member_unavailable": Text(
        "{member} is not available: {cause} | wait until its checks pass, or choose another member« with --to»",
        "{member} 不可用：{cause} | 请等待其通过健康检查，或«用 --to »选择其他成员",
    ),
    "nothing_to_undrain": Text(
        "nothing to end: no drain or forced state for {documents:, }",
        "没有可结束的操作：{documents:、} 未被摘除，也没有强制状态",
    ),
    "cancel_planned": Text(
        "«to cancel its next maintenance: `trunkline undrain --planned {name}`¦its next maintenance can be cancelled "
        "on the page Events»",
        "«如需取消下一次维护：`trunkline undrain --planned {name}`¦可在“事件”页面取消下一次维护»",
    ),
    "nothing_planned": Text(
        "no maintenance is planned for {documents:, } | to end a drain, leave out the options",
        "{documents:、} 没有计划维护 | 如需结束摘除，请去掉这些选项",
    ),
    "enable_address": Text(
        "{name} is disabled: «`trunkline enable address {name}`¦enable it on its page»",
        "{name} 已停用：«`trunkline enable address {name}`¦请在其页面上启用»",
    ),
    "silence_too_long": Text(
        "a silence lasts at most {days} days | choose an earlier end, and renew it if needed",
        "静默最长 {days} 天 | 请选择更早的结束时间，需要时再续期",
    ),
    "time_has_passed": Text("this time has passed | write a later one", "该时间已过 | 请填写更晚的时间"),
    "repeat_needs_time_zone": Text(
        "repeated maintenance needs a time zone | add time_zone, such as Asia/Shanghai or UTC",
        "重复的维护需要时区 | 请添加 time_zone，例如 Asia/Shanghai 或 UTC",
    ),
    "longer_than_period": Text(
        "it would never end, because it lasts until its next start | make it shorter",
        "维护持续到下一次开始，将永远不会结束 | 请缩短持续时间",
    ),
    "needs_repeat": Text(
        "time_zone and next_start are only for repeated maintenance | add repeat, or remove them",
        "time_zone 和 next_start 仅用于重复的维护 | 请添加 repeat，或删除这两个字段",
    ),
    "ends_before_start": Text("it must end after it starts", "结束时间必须晚于开始时间"),
    "maintenance_over": Text(
        "this time has passed | write a later one, or remove the maintenance from the file",
        "该时间已过 | 请填写更晚的时间，或从文件中删除这项维护",
    ),
    "or_delete_maintenance": Text(
        "or cancel the maintenance«: `trunkline undrain --series {name}`»",
        "或取消维护«：`trunkline undrain --series {name}`»",
    ),
    "date_and_time": Text("enter a date and a time", "请填写日期和时间"),
    "already_planned": Text(
        "maintenance is already planned for {names:, } | cancel that first",
        "{names:、} 已有计划维护 | 请先取消",
    ),
    "already_overridden": Text(
        "already drained or forced: {names:, } | end that first",
        "{names:、} 已被摘除或处于强制状态 | 请先解除",
    ),
    "planned_needs_end": Text(
        "work that starts later needs an end | choose a duration",
        "稍后开始的维护需要结束时间 | 请选择持续时间",
    ),
    "not_in_history": Text(
        "the history has no revision {revision} | «`trunkline log history`¦the page Events» lists the revisions",
        "变更历史中没有配置版本 {revision} | 可用« `trunkline log history` ¦“事件”页面»查看现有的配置版本",
    ),
    "nothing_to_undo": Text(
        "revision {revision} is already undone, or changed only what cannot be undone, such as tokens",
        "配置版本 {revision} 已被撤销，或只修改了令牌等无法撤销的内容",
    ),
    "changed_later": Text(
        "it was changed again later[, last in revision {revision}] | undo that first, or edit it",
        "之后又被修改过[，最近一次是配置版本 {revision}] | 请先撤销后来的变更，或直接编辑",
    ),
    "deleted_later": Text("it was deleted later | undo the deletion first", "之后已被删除 | 请先撤销删除"),
    "undo_breaks": Text("the undo would cause a problem: {cause}", "撤销会导致以下问题：{cause}"),
    "unknown_time_zone": Text(
        "there is no time zone {name} | write its IANA name, such as Asia/Shanghai or UTC",
        "没有时区 {name} | 请填写 IANA 时区名称，例如 Asia/Shanghai 或 UTC",
    ),
    "not_a_console_url": Text(
        "this is not the URL of a console | write one such as https://gtm.example.com:8443",
        "这不是控制台的 URL | 请填写形如 https://gtm.example.com:8443 的地址",
    ),
}
