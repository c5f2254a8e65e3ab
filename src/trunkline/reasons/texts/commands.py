"""Errors that commands and the Python client find by themselves."""

from trunkline.reasons.texts import Text

TEXTS = {
    "no_steered_object": Text(
        "there is no access domain, pool or address {name}",
        "没有名为 {name} 的接入域名、地址池或地址",
    ),
    "no_object": Text("there is no object {name}", "没有名为 {name} 的对象"),
    "not_found_but_similar": Text("{cause}: did you mean {close}?", "{cause}：是否想写 {close}？"),
    "line_unknown_to_node": Text(
        "there is no line {name}; [did you mean {close}? ]`trunkline lines tree` lists all lines",
        "没有线路 {name}；[是否想写 {close}？]可用 `trunkline lines tree` 列出全部线路",
    ),
    "never_existed": Text("there is no {kind} {name}, and never was", "没有{kind} {name}，历史上也不曾有过"),
    "no_node_in_folder": Text(
        "no node runs with the state folder {folder}: start it with `trunkline {command}`, or give its URL, such as "
        "--url {url}",
        "没有节点在使用状态目录 {folder}：请用 `trunkline {command}` 启动节点，或指定节点的 URL，例如 --url {url}",
    ),
    "saved_token_unreadable": Text("the token in {path} cannot be read: {error}", "无法读取 {path} 中的令牌：{error}"),
    "saved_token_forbidden": Text(
        "the token in {path} cannot be read: {error}; run the command with sudo, or give --url and --token",
        "无法读取 {path} 中的令牌：{error}；请用 sudo 运行该命令，或指定 --url 和 --token",
    ),
    "no_token_in_folder": Text(
        "no token in {path}: give --state or --token, or set TRUNKLINE_STATE or TRUNKLINE_TOKEN (a node writes this "
        "file when it first starts)",
        "{path} 中没有令牌：请指定 --state 或 --token，"
        "或设置 TRUNKLINE_STATE 或 TRUNKLINE_TOKEN（节点首次启动时会写入该文件）",
    ),
    "no_token_for_url": Text(
        "no token for {url}: give --token or --token-file, or set TRUNKLINE_TOKEN; with an identity provider, run "
        "`trunkline login`",
        "没有用于 {url} 的令牌：请指定 --token 或 --token-file，或设置 TRUNKLINE_TOKEN；如果使用身份提供商，"
        "请运行 `trunkline login`",
    ),
    "read_too_slow": Text(
        "{url} accepted the connection, but did not respond within {seconds} s: the node is busy or hangs. Try again "
        "later, or see its log",
        "{url} 已接受连接，但未在 {seconds} 秒内响应：节点繁忙或已卡死。请稍后重试，或查看节点的日志",
    ),
    "write_too_slow": Text(
        "{url} accepted the connection, but did not respond within {seconds} s: the node is busy or hangs. The change "
        "may still be applied: see `trunkline log history` before you repeat it",
        "{url} 已接受连接，但未在 {seconds} 秒内响应：节点繁忙或已卡死。变更仍有可能生效："
        "重试之前请先查看 `trunkline log history`",
    ),
    "with_origin_of_url": Text("{cause}; {origin}", "{cause}；{origin}"),
    "drill_leaves_none": Text(
        "without {name} there would be no available address for {domains}",
        "去掉 {name} 后，{domains} 将没有可用地址",
    ),
    "drill_leaves_too_few": Text(
        "without {name} there would be fewer than {count} available addresses for {domains}",
        "去掉 {name} 后，{domains} 的可用地址将少于 {count} 个",
    ),
    "drain_ended_early": Text(
        "the override of {name} was cleared or ended before caches expired",
        "{name} 的强制状态在缓存过期之前已被清除或已结束",
    ),
    "drain_overridden": Text("{name} has been forced {state} meanwhile", "在此期间，{name} 已被强制{state}"),
    "drain_still_answered": Text(
        "{name} is still answered for {domains}: no other address is available",
        "{domains} 仍解析到 {name}：没有其他可用地址",
    ),
    "drill_not_started": Text("the drill was not started: {cause}", "演练未开始：{cause}"),
    "drill_contact_lost": Text(
        "{cause}; {name} returns by itself at the latest at {end}",
        "{cause}；{name} 最迟将于 {end} 自动恢复",
    ),
    "drill_has_override": Text(
        "{name} has an override already: trunkline undrain {arguments}",
        "{name} 已有强制状态：trunkline undrain {arguments}",
    ),
    "drill_unavailable": Text("{name} is not available now", "{name} 当前不可用"),
    "drill_without_effect": Text(
        "no answer contains {name} now, so that a drill would change nothing",
        "当前没有解析结果包含 {name}，演练不会带来任何变化",
    ),
    "history_without_changes": Text("the history has no change that can be undone", "变更历史中没有可撤销的变更"),
    "no_recent_change_by_user": Text(
        "none of the last {count:,} writes is a change by a user: see `trunkline log history`",
        "最近 {count:,} 次写入都不是用户的变更：请查看 `trunkline log history`",
    ),
    "download_failed": Text(
        "the download[ through the proxy {proxy}] failed: {error} | download it elsewhere, and use --from-file",
        "[经代理服务器 {proxy} ]下载失败：{error} | 请在其他机器上下载，再使用 --from-file",
    ),
    "login_not_saved": Text(
        "the login cannot be saved in {path}: {error}; set XDG_STATE_HOME to a folder that you can write",
        "无法将登录信息保存到 {path}：{error}；请将 XDG_STATE_HOME 设为可写的目录",
    ),
    "no_token_given": Text("no token", "没有令牌"),
    "token_response_lost": Text(
        "{name} was created, but the response was lost: `trunkline token revoke {name}`, then repeat",
        "{name} 已创建，但响应丢失：请运行 `trunkline token revoke {name}`，然后重试",
    ),
    "kind_without_status": Text(
        "there is no status of the kind {given}: write one of {choices:, }",
        "类型 {given} 没有状态：请填写 {choices:、} 之一",
    ),
    "node_without_zone": Text("the node has no zone {zone}", "节点上没有区域 {zone}"),
}
