"""The ranked list of problems, in Chinese."""

PROBLEM_LIST_REASONS = {
    "name_is_down": "{name} [对{lines:、}]不可用",
    "names_are_down": "{count:,} 个域名[对{lines:、}]不可用[，其中 {partly:,} 个仅影响部分线路]",
    "no_working_server": "{name} [及另外 {more:,} 个域名][对{lines:、}]没有可用的服务器[：{causes:；}]",
    "users_get_failing": "{count} 个接入域名的用户仍解析到故障服务器：{cause}",
    "brake_keeps_failing": "切换保护暂缓了变更，{count} 个接入域名的用户仍解析到故障服务器：{cause} | 请查看 `trunkline brake`",
    "brake_holds": "切换保护暂缓了变更：{cause} | 请查看 `trunkline brake`",
    "failed_over": "{cause}：{count} 个接入域名已切换[到 {servers}]",
    "without_effect": "{cause}：应答不受影响",
    "servers_down": "{servers} [对{lines:、}]异常[（{cause}）]",
    "servers_failing": "{servers} 检查失败[（{cause}）]",
    "servers_drained": "{servers} 已摘除[（{cause}）]",
    "servers_forced_down": "{servers} 已强制下线[（{cause}）]",
    "pools_empty": "地址池 {pools} 无法使用[（{cause}）]",
    "first_names": "{names:、}[ 及另外 {more:,} 个]",
    "server_flaps": "{name} 状态抖动，{cause}",
    "flaps": "{minutes} 分钟内变化 {count} 次",
    "incident": "{name}[（{endpoint}）]：{cause}；{effect}",
    "not_answering": "节点未应答 DNS 查询：{cause}",
    "maintenance_starts": "{servers} 将于 {at} 开始维护：{why}",
    "disabled_names": "{name} [及另外 {more:,} 个域名]已停用且没有记录，但仍有查询 | 请启用该接入域名、在区域中添加记录，或将其删除",
    "disabled_names_title": "已停用的域名仍有查询",
    "overload_title": "服务器负载超过容量",
    "on_node": "{title}（节点 {node}）",
    "load_moved": "每秒 {rate} 次查询已转移[到 {servers}]",
    "load_stays": "每秒 {rate} 次查询仍解析到 {servers}",
}

WORDS: dict[str, str] = {}
