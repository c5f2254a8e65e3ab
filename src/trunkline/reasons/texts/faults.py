"""The titles of alerts about problems of a node: `fault_` and the code of a type in `results.problem_types`.

A title may use the parameters `nodes` and `places` of the problem's reason.
"""

from trunkline.reasons.texts import Text

TEXTS = {
    "fault_resolved": Text("resolved: {title}", "已消除：{title}"),
    "fault_publishing": Text("changes cannot be published", "无法发布变更"),
    "fault_compiling": Text("some names keep their former answers", "部分域名仍在使用旧的解析结果"),
    "fault_dns_overload": Text("more queries arrive than the node can answer", "查询量超出节点的应答能力"),
    "fault_dns_proxy": Text("messages from proxies are dropped", "来自代理的报文被丢弃"),
    "fault_brake": Text("the brake holds a failover", "切换保护暂缓了故障切换"),
    "fault_cannot_check": Text("health checks cannot run", "无法执行健康检查"),
    "fault_locations_silent": Text("locations send no reports[: {places:, }]", "探测点未上报检查结果[：{places:、}]"),
    "fault_locations_cut_off": Text(
        "locations reach no server[: {places:, }]", "探测点无法访问任何服务器[：{places:、}]"
    ),
    "fault_locations_disagree": Text(
        "locations disagree[ about {addresses:, }]", "各探测点的检查结果不一致[：{addresses:、}]"
    ),
    "fault_checks_often_fail": Text("many checks fail[: {addresses:, }]", "检查频繁失败[：{addresses:、}]"),
    "fault_agent_runs_twice": Text("an agent runs twice[: {places:, }]", "同一个探测点运行了两份[：{places:、}]"),
    "fault_monitors_skipped": Text("agents skip monitors[: {places:, }]", "探测点跳过了部分监控[：{places:、}]"),
    "fault_unexpected_status": Text(
        "health checks pass with an unexpected response", "健康检查收到非预期的响应，但仍判为正常"
    ),
    "fault_failed_site_passes": Text(
        "a server's web site fails, but passes its checks", "服务器上的网站故障，但仍判为正常"
    ),
    "fault_server_certificate_expired": Text("a server's certificate has expired", "服务器证书已过期"),
    "fault_server_certificate_expires": Text("a server's certificate expires soon", "服务器证书即将过期"),
    "fault_server_certificate_refused": Text("browsers refuse a server's certificate", "浏览器会拒绝服务器的证书"),
    "fault_workers_lost": Text("workers for health checks were lost", "健康检查的工作进程异常"),
    "fault_checks_late": Text("health checks are late", "健康检查延迟"),
    "fault_hosts_unresolved": Text("flattened hosts cannot be resolved", "无法解析展平的主机名"),
    "fault_hosts_internal": Text("flattened hosts have internal addresses", "展平的主机名解析到内网地址"),
    "fault_clients_hidden": Text("the node cannot see the addresses of resolvers", "节点看不到 Local DNS 的地址"),
    "fault_hosts_not_by_line": Text("flattened hosts are not resolved by line", "展平的主机名未按线路解析"),
    "fault_lookups_late": Text("lookups of flattened hosts are late", "展平主机名的解析延迟"),
    "fault_resolver": Text("the resolver does not answer", "Local DNS 无应答"),
    "fault_network": Text("the network is down", "网络中断"),
    "fault_local_ports": Text("no port is free for health checks", "健康检查没有可用的端口"),
    "fault_file_descriptors": Text("no file descriptor is free for health checks", "健康检查没有可用的文件描述符"),
    "fault_memory": Text("no memory is free for health checks", "健康检查没有可用的内存"),
    "fault_load_ignored": Text("servers state no valid load", "服务器未上报有效的负载"),
    "fault_demand_incomplete": Text(
        "spill-over lacks query counts[ of {nodes:, }]", "溢出调度缺少[ {nodes:、} 的]查询量"
    ),
    "fault_disk_filling": Text("the disk is nearly full", "磁盘即将写满"),
    "fault_store": Text("the store fails", "存储故障"),
    "fault_writes_blocked": Text("a write does not end", "写入一直未完成"),
    "fault_event_log": Text("the event log cannot be written", "无法写入事件日志"),
    "fault_saved_documents": Text("the copy of the configuration cannot be saved", "无法保存配置副本"),
    "fault_state_file": Text("the state for the next start cannot be saved", "无法保存下次启动所需的状态"),
    "fault_rollout": Text("a rollout is held", "分批发布已暂停"),
    "fault_clocks_differ": Text("the clocks of nodes differ", "节点之间的时钟不一致"),
    "fault_node_unreachable": Text("node[ {nodes:, }] cannot be reached", "无法连接节点[ {nodes:、}]"),
    "lost_node_removed_title": Text("node {nodes:, } was removed", "节点 {nodes:、} 已被移除"),
    "lost_node_removed": Text(
        "It did not come back. «`trunkline doctor`¦The checklist on Home» says whether NS records still lead to it",
        "该节点没有恢复。«`trunkline doctor` ¦首页的检查清单»会指出是否仍有 NS 记录指向该节点",
    ),
    "fault_node_without_url": Text("node[ {nodes:, }] has no URL", "节点[ {nodes:、} ]没有 URL"),
    "fault_node_url_fails": Text("the URL of node[ {nodes:, }] does not work", "节点[ {nodes:、} ]的 URL 不可用"),
    "fault_node_moved": Text("a node has a new address", "节点的地址已变更"),
    "fault_own_url_fails": Text("other nodes do not connect to the primary", "其他节点没有连接到主节点"),
    "fault_agents_with_one_node": Text("agents report to only one node", "探测点只向一个节点上报"),
    "fault_node_differs": Text("node[ {nodes:, }] gives different answers", "节点[ {nodes:、} ]的解析结果不一致"),
    "fault_node_lags": Text("node[ {nodes:, }] has an older configuration", "节点[ {nodes:、} ]的配置落后"),
    "fault_node_too_old": Text("node[ {nodes:, }] needs an upgrade", "节点[ {nodes:、} ]需要升级"),
    "fault_node_runs_twice": Text("several processes use the name of one node", "多个进程使用同一个节点名称"),
    "fault_node_name_taken": Text("two nodes have the same name", "两个节点名称相同"),
    "fault_second_primary": Text("there are several primaries", "存在多个主节点"),
    "fault_serials_differ": Text("nodes give a zone different serials", "各节点的区域序列号不一致"),
    "fault_on_standby": Text("{name} is on its standby {member}", "{name} 正在使用备用成员 {member}"),
    "fault_standby_needs_operator": Text(
        "{name} is on its standby {member}, and needs an operator", "{name} 正在使用备用成员 {member}，需要人工处理"
    ),
    "fault_active_members_apart": Text("users are split between servers", "用户被分到不同的服务器"),
    "fault_active_members_differed": Text("nodes have used different active members", "各节点使用过不同的当前成员"),
    "fault_two_writers": Text("two databases accept writes", "两个数据库同时可写"),
    "fault_unreplicated_writes": Text("writes of a node are missing at the primary", "某节点的部分写入未同步到主节点"),
    "fault_etcd_not_compacted": Text("the history in etcd cannot be compacted", "无法压缩 etcd 的历史"),
    "fault_zone_emptied": Text("a zone has lost most of its names", "区域丢失了大部分名称"),
    "fault_zone_transfer": Text("a zone transfer fails", "区域传送失败"),
    "fault_zone_copies": Text("secondary servers have an outdated zone", "辅服务器上的区域已过时"),
    "fault_move_overdue": Text("the move of a signed zone is unfinished", "签名区域的迁移尚未完成"),
    "fault_move_broken": Text("resolvers may reject a zone that is being moved", "Local DNS 可能拒绝迁移中区域的应答"),
    "fault_move_faulty": Text("the move of a signed zone needs attention", "签名区域的迁移需要处理"),
    "fault_channel_fails": Text("alerts do not reach a channel", "告警无法送达某个渠道"),
    "fault_reporting_fails": Text("alerts or records may be missing", "告警或记录可能缺失"),
    "fault_loop_failing": Text("a background task keeps failing", "后台任务反复失败"),
    "fault_xdp": Text("an interface cannot use AF_XDP", "网卡无法使用 AF_XDP"),
    "fault_certificate": Text("the certificate of the API cannot be used", "API 证书不可用"),
    "fault_certificate_expires": Text("the certificate of the API expires soon", "API 证书即将过期"),
    "fault_dnstap": Text("dnstap messages are lost", "dnstap 消息丢失"),
    "fault_sign_in": Text("the identity provider cannot be used", "身份提供方不可用"),
}
