"""The state of a node, and node problems."""

from trunkline.reasons.texts import Text

TEXTS = {
    # The state of the node
    "answering": Text(
        "answering from revision {revision}[ with the last known health, until {count} health tasks have a first "
        "result][; revision {rejected} cannot be used because of an internal error]",
        "按配置版本 {revision} 应答[，在 {count} 项检查任务完成首轮检查之前沿用先前的健康状态][；"
        "配置版本 {rejected} 因内部错误无法使用]",
    ),
    "answering_snapshot": Text("answering from the snapshot of {at}", "按 {at} 的快照应答"),
    "first_round": Text(
        "waiting for the first round of {count} health tasks, such as {task}",
        "正在等待 {count} 项检查任务的首轮检查，例如 {task}",
    ),
    "revision_unusable": Text(
        "revision {revision} cannot be used because of an internal error‹: ›{error}",
        "配置版本 {revision} 因内部错误无法用于应答‹：›{error}",
    ),
    "handing_over": Text("answering while another process takes over the store", "另一进程正在接管存储，期间继续应答"),
    "store_not_open": Text("the store is not open yet", "存储尚未打开"),
    "store_being_read": Text("the store is being read", "正在读取存储"),
    # Node problems: what does not work, and what still does
    "without_store": Text(
        "{cause}‹; ›writes are refused and nothing is logged until it works; DNS answers, health checks and failover "
        "continue",
        "{cause}‹；›恢复之前拒绝写入，也不记录日志；DNS 应答、健康检查和故障切换照常进行",
    ),
    "store_unusable": Text("the store cannot be used‹: ›{error}", "存储无法使用‹：›{error}"),
    "store_not_writable": Text("the store does not accept writes‹: ›{error}", "存储无法写入‹：›{error}"),
    "store_silent": Text(
        "the store does not answer‹: ›it is blocked by the disk or by another program",
        "存储没有响应‹：›磁盘或其他程序使其等待",
    ),
    "log_not_writable": Text(
        "events cannot be written to the logs now‹; ›they are kept in memory and written later; alerts and DNS answers "
        "continue: {error}",
        "目前无法写入日志‹；›事件暂存于内存，稍后写入；告警和查询应答照常：{error}",
    ),
    "documents_not_saved": Text(
        "the configuration cannot be saved in {path}‹: ›{error}; this copy is only needed to start without the store",
        "配置无法保存到 {path}‹：›{error}；仅在没有存储时启动才需要该副本",
    ),
    "state_not_saved": Text(
        "the state cannot be saved in {path}‹: ›{error}; answers and health checks continue, but a restart would begin "
        "with an old state",
        "状态无法保存到 {path}‹：›{error}；应答和健康检查照常，但重启后将从旧状态开始",
    ),
    "documents_not_compiled": Text(
        "{causes:‹; ›}[‹; ›and {more:,} more]‹. ›"
        "They keep their previous answers, and all other names are still updated | "
        "change them, or roll the last change back",
        "{causes:‹；›}[‹；›另有 {more:,} 项]‹。›这些对象保持原来的解析结果，其他配置的变更照常生效 | 请修改这些对象，"
        "或回滚最近一次变更",
    ),
    "not_published": Text(
        "changes cannot be published because of an internal error‹: ›{error}",
        "因内部错误，变更无法生效‹：›{error}",
    ),
    "loop_failing": Text(
        "the background task {name} keeps failing, and is retried‹: ›{cause} | see the node's log",
        "后台任务 {name} 持续失败，正在重试‹：›{cause} | 请查看节点日志",
    ),
    "reporting_fails": Text(
        "alerts or records may be missing, but failover continues‹: ›the part {name} has {cause}[; also failing: "
        "{names:, }] | see the node's log, and watch «`trunkline status`¦Home» meanwhile",
        "告警或记录可能缺失，但故障切换照常进行‹：›组件 {name} 出现{cause}[；同样出错的还有 {names:、}] | "
        "请查看节点日志，其间请留意« `trunkline status`¦首页»",
    ),
    "loop_timeout": Text("it did not finish within {seconds} s", "未能在 {seconds} 秒内完成"),
    "no_checks": Text(
        "health checks cannot run‹: ›{cause}; addresses affected: {count}; answers continue with the last verdicts",
        "无法执行健康检查‹：›{cause}；受影响的地址：{count} 个；应答按最近的判定继续",
    ),
    "certificate_not_read": Text(
        "{error}‹; ›HTTPS continues with the previous certificate",
        "{error}‹；›HTTPS 继续使用之前的证书",
    ),
    "certificate_lacks_names": Text(
        "the changed certificate {path} is not valid for {names:, }‹; ›HTTPS continues with the previous certificate | "
        "correct the file, or restart the process if the names are meant to change",
        "更新后的证书 {path} 对 {names:、} 无效‹；›HTTPS 继续使用之前的证书 | "
        "请更正该文件；如果确实要更换名称，请重启进程",
    ),
    "certificate_ends": Text(
        "the certificate {path} is valid until {at}‹: ›"
        "renew it, or agents, other nodes and browsers cannot connect any "
        "more",
        "证书 {path} 的有效期至 {at}‹：›请续期，否则探针、其他节点和浏览器将无法连接",
    ),
    "network_down": Text(
        "this machine's network is down: see its interface and gateway",
        "本机网络中断：请检查网络接口和网关",
    ),
    "resolver_down": Text(
        "the DNS resolver of this machine does not answer‹: ›see /etc/resolv.conf; addresses affected: {count}; they "
        "are checked at their last known IP addresses, and answers continue",
        "本机的 DNS 解析器没有响应‹：›请检查 /etc/resolv.conf；受影响的地址：{count} 个；按最近已知的 IP 地址检查，"
        "应答照常",
    ),
    "locations_silent": Text(
        "no reports from the location {places:, }[, so {effect}]‹: ›its agent or node has stopped, or reaches no "
        "node. See its log, or delete the location",
        "探测点 {places:、} 没有上报[，因此{effect}]‹：›其探针或节点已停止，或无法连接任何节点。"
        "请查看其日志，或删除该探测点",
    ),
    "monitors_skipped": Text(
        "the agent at {places:, } is running, but sends no results for the monitor {monitors:, }[ and {more} more]‹: ›"
        "it may be too old for the monitor's settings. Read its log, and upgrade it",
        "探测点 {places:、} 的探针正在运行，但没有上报监控 {monitors:、}[ 及另外 {more} 个监控] 的结果‹：›"
        "可能是版本过旧，不支持监控的设置。请查看其日志并升级",
    ),
    "locations_disagree": Text(
        "checks from {places:, } keep failing for {addresses:, }[ and {more} more], but other locations decide, so no "
        "user is moved‹. ›Users on the same path may be without service: see «`trunkline show address`¦the server's "
        "page», and repair the path or drain the server. If a certificate is refused, check that location's root "
        "certificates and clock",
        "探测点 {places:、} 对 {addresses:、}[ 及另外 {more} 个] 的检查持续失败，但结论由其他探测点决定，"
        "因此没有切换用户‹。›同一路径上的用户可能无法访问：请«用 `trunkline show address` ¦在服务器的页面上»查看，"
        "并修复该路径或摘除该服务器。如果是证书被拒绝，请检查该探测点的根证书和时钟",
    ),
    "checks_often_fail": Text(
        "up to about {per_cent} % of the checks of {addresses:, }[ and {more} more] fail from {places:, }, so requests "
        "of users may fail too | users stay, because {cause}",
        "从 {places:、} 对 {addresses:、}[ 及另外 {more} 个] 的检查有多达约 {per_cent}% 失败，"
        "用户的请求也可能失败 | 用户未被切换，因为{cause}",
    ),
    "all_servers_alike": Text(
        "all servers fail alike from that location: examine its network, and what the servers share",
        "从该探测点看，所有服务器都同样频繁失败：请检查其网络，以及各服务器共用的部分",
    ),
    "unsteady_not_avoided": Text(
        "the monitor {monitor} counts only consecutive failures: «`trunkline set monitor {name} "
        "avoid_unsteady=true`¦switch on “Avoid unsteady servers” in its form»",
        "监控 {monitor} 只统计连续失败：«`trunkline set monitor {name} "
        "avoid_unsteady=true`¦请在其表单中开启“避开不稳定的服务器”»",
    ),
    "unsteady_outvoted": Text(
        "other locations decide: repair the path, or drain the server",
        "结论由其他探测点决定：请修复该路径，或摘除该服务器",
    ),
    "agent_runs_twice": Text(
        "two agents report as {places:, }[, from {addresses:, }], perhaps a virtual machine and its clone‹. ›Only what "
        "both see changes answers: stop the wrong one, or invite it under a name of its own",
        "有两个探针同时以 {places:、} 为名上报[，来源地址为 {addresses:、}]，可能是虚拟机及其克隆‹。›"
        "只有两者结果一致时解析结果才会改变：请停止多余的一份，或用单独的名称重新邀请",
    ),
    "locations_cut_off": Text(
        "the location {places:, } reaches no server, although others do‹: ›it may be cut off itself, lack root "
        "certificates or have a wrong clock. With by_line, its line gets the servers that other locations reach",
        "探测点 {places:、} 无法访问任何服务器，而其他探测点可以‹：›可能是该探测点自身断网、缺少根证书或时钟有误。"
        "开启 by_line 时，其线路会解析到其他探测点能访问的服务器",
    ),
    "checks_impossible": Text(
        "{effect}‹; ›at the location {location}: {cause}", "{effect}‹；›探测点 {location}：{cause}"
    ),
    "failures_unnoticed": Text(
        "a failure of {addresses:, }[ and {more} more][ for {lines:, }] would not be noticed",
        "无法[在{lines:、}线路上]发现 {addresses:、} [及另外 {more} 个]的故障",
    ),
    "locations_late": Text(
        "health checks begin late at {places}, so a failover may take longer than promised‹: ›"
        "raise their --max-checks, "
        "shorten the timeouts of monitors, or provide more CPU time",
        "{places} 的健康检查未能按时开始，故障切换可能慢于承诺的时间‹：›请调高该处的 --max-checks、缩短监控的超时时间，"
        "或提供更多 CPU 时间",
    ),
    "workers_lost": Text(
        "worker processes for health checks were lost at {places}‹; ›all checks continue, but a large failover may be "
        "slower: see that location's log and free memory, and reload or restart it if another version was installed",
        "{places} 的健康检查工作进程异常‹；›所有检查仍在执行，但大规模故障切换可能变慢："
        "请查看该探测点的日志和可用内存；如已安装其他版本，请重新加载或重启",
    ),
    "checks_late": Text(
        "the checks are more than a minute late: give the node more CPU time, or raise --max-checks",
        "检查已延迟一分钟以上：请为节点提供更多 CPU 时间，或调高 --max-checks",
    ),
    "node_name_taken": Text(
        "another node named {name} runs at {url}‹: ›start each node with its own --location",
        "另一个同名节点 {name} 正在 {url} 运行‹：›请用不同的 --location 启动每个节点",
    ),
    "nodes_run_twice": Text(
        "two nodes run with the name {nodes:, }, perhaps a virtual machine and its clone‹: ›stop the wrong one, remove "
        "everything from its state folder, and start it with its own --location",
        "有两个节点同时以 {nodes:、} 为名运行，可能是虚拟机及其克隆‹：›请停止多余的节点，清空其状态目录，"
        "再用不同的 --location 启动",
    ),
    "two_primaries": Text(
        "{nodes: and } each accept writes that the other does not receive, perhaps because one is a copy of the "
        "other‹: ›stop the wrong one, remove everything in its state folder but `token`, and start it with --follow",
        "{nodes:、} 各自接受写入，却得不到对方的写入，其中一个可能是另一个的拷贝‹：›请停止多余的节点，"
        "删除其状态目录中除 `token` 以外的所有内容，再用 --follow 启动",
    ),
    "clocks_differ": Text(
        "the clock of {nodes: and } differs from this node's clock by up to {seconds} seconds‹: ›"
        "synchronize the clocks "
        "of all nodes with NTP, for example with chrony",
        "节点 {nodes:、} 的时钟与本节点最多相差 {seconds} 秒‹：›请用 NTP（例如 chrony）同步所有节点的时钟",
    ),
    "primary_unreachable": Text(
        "node {nodes:, } cannot be reached‹; ›this node answers and fails over without it; writes are refused until "
        "the primary is back, or until «`trunkline nodes promote`¦“Promote”» makes another node the primary",
        "节点 {nodes:、} 无法访问‹；›本节点继续应答和故障切换；主节点恢复之前，或用« `trunkline nodes promote` "
        "¦“提升为主节点”按钮»提升另一节点之前，写操作会被拒绝",
    ),
    "nodes_unreachable": Text(
        "node {nodes:, } cannot be reached‹; ›this node answers and fails over without it",
        "节点 {nodes:、} 无法访问‹；›本节点继续应答和故障切换",
    ),
    "node_without_url": Text(
        "node {nodes:, } has no URL for other nodes and agents, so a failure of another node can cut it off‹: ›restart "
        "it with --https and --advertise",
        "节点 {nodes:、} 没有可供其他节点和探针访问的 URL，其他节点故障时该节点可能被隔离‹：›"
        "请加上 --https 和 --advertise 重启该节点",
    ),
    "node_url_fails": Text(
        "node {nodes:, } runs, but this node cannot connect to its URL‹: ›check its --advertise, its certificate and "
        "the firewall",
        "节点 {nodes:、} 正在运行，但本节点无法连接其 URL‹：›请检查其 --advertise、证书和防火墙",
    ),
    "node_moved": Text(
        "node {name} has a new address, but advertises its former URL | run `trunkline listen --advertise {url}` on "
        "its machine, so that agents reach it again; without a service, restart it with that option",
        "节点 {name} 的地址已变更，但仍在通告原来的 URL | "
        "请在其所在机器上运行 `trunkline listen --advertise {url}`，使探针能重新访问该节点；"
        "没有服务时，请加上该选项重启节点",
    ),
    "own_url_fails": Text(
        "node {nodes:, } runs, but does not connect to this node[ at {url}], and so gets no changes | if this "
        "machine has a new address, run `trunkline listen --advertise URL` on it; otherwise check its firewall, and "
        "run `trunkline status` on the other node",
        "节点 {nodes:、} 正在运行，但没有连接到本节点[的 {url}]，因此收不到变更 | "
        "如果本机的地址已变更，请在本机运行 `trunkline listen --advertise URL`；"
        "否则请检查本机的防火墙，并在对方节点上运行 `trunkline status`",
    ),
    "agents_with_one_node": Text(
        "the agent at {places:, } reports to only one node, and falls silent if that node fails‹: ›see the agent's log "
        "for the nodes that it cannot use, or upgrade it",
        "探测点 {places:、} 的探针只向一个节点上报，该节点故障时将无法上报‹：›"
        "请在探针的日志中查看哪些节点无法使用，或将其升级",
    ),
    "nodes_differ": Text(
        "node {nodes:, } gives different answers from the same revision, probably because health reports "
        "do not reach it‹: ›check the connections between the nodes, and see its log. "
        "During an upgrade, releases can also differ: then finish the upgrade",
        "节点 {nodes:、} 按同一配置版本给出不同解析结果，"
        "可能是健康检查结果没有送达‹：›请检查节点之间的连接，并查看其日志。升级期间，不同版本的结果也可能不同，此时请完成升级",
    ),
    "serials_differ": Text(  # only in logs
        "node {nodes:, } runs an older release that answers with other zone serials than this node, so secondary "
        "servers may ignore its changes: upgrade it",
        "节点 {nodes:、} 运行较旧的版本，其应答的区域序列号与本节点不同，辅助服务器可能忽略该节点的变更：请升级该节点",
    ),
    "node_too_old": Text(
        "node {nodes:, } runs a release before {release}, so its answers can differ, and changes that it cannot read "
        "are refused‹: ›upgrade it to the release of the other nodes now",
        "节点 {nodes:、} 的软件版本早于 {release}，其解析结果可能不同，它无法读取的变更也会被拒绝‹：›"
        "请立即将其升级到其他节点的版本",
    ),
    "needs_upgrade": Text(
        "{cause} | upgrade all nodes first; if {name} is gone for good, «run `trunkline nodes remove {name}`¦remove "
        "it on the page Nodes and agents»",
        "{cause} | 请先升级所有节点；如果 {name} 已永久下线，请«运行 `trunkline nodes remove "
        "{name}`¦在“节点与探针”页面将其移除»",
    ),
    "field_too_new": Text(
        "this field is unknown to node {nodes:, }, which would stop following all changes",
        "节点 {nodes:、} 不认识此字段，写入后该节点将停止同步所有变更",
    ),
    "value_too_new": Text(
        "the value[ {value}] is not accepted by node {nodes:, }, which would stop following all changes",
        "节点 {nodes:、} 不接受该值[ {value}]，写入后该节点将停止同步所有变更",
    ),
    "kind_too_new": Text(
        "the section {section} is unknown to node {nodes:, }, which would ignore this object",
        "节点 {nodes:、} 不认识 {section} 类对象，会忽略此对象",
    ),
    "node_with_version": Text("{name} (older release {version})", "{name}（较旧的版本 {version}）"),
    "node_without_contact": Text(
        "{name} (no contact, so it may run an older release)",
        "{name}（无法联系，可能运行较旧的版本）",
    ),
    "nodes_lag": Text(
        "node {nodes:, } does not use the newest revision‹; ›see its log",
        "节点 {nodes:、} 未按最新配置应答‹；›请查看其日志",
    ),
    "revision_waits": Text(
        "revision {revision} waits for the nodes that apply it first‹: ›{causes:, }",
        "配置版本 {revision} 正在等待先行应用的节点‹：›{causes:，}",
    ),
    "first_node_behind": Text(
        "{node} does not answer correctly from it[ ({cause})]",
        "{node} 尚未按该配置版本正确应答[（{cause}）]",
        cause_apart=True,
    ),
    "first_node_unreachable": Text("{node} cannot be reached", "{node} 无法访问"),
    "plan_meets_held_rollout": Text(
        "the staged rollout is held, and this node still answers from revision {revision}: the first nodes use this "
        "change at once, the others when the rollout continues | «`trunkline show nodes`¦the page Nodes and agents» "
        "says why it is held",
        "灰度发布已暂停，本节点仍按配置版本 {revision} 应答：先行节点会立即应用此变更，其他节点在灰度发布继续后应用 | "
        "暂停的原因见« `trunkline show nodes`¦“节点与探针”页面»",
    ),
    "revision_held": Text(
        "{cause}‹; ›the others keep answering from the previous revision: repair that node, correct the configuration "
        "or roll back; the next revision is tried from the start",
        "{cause}‹；›其余节点继续按之前的配置应答：请修复该节点、更正配置或回滚，下一个配置版本将重新开始尝试",
    ),
    "on_standby": Text(
        "{name} is on its standby {member}‹: ›clients stay there when the primary recovers[. The standby is not "
        "available, so failing back to {usable} would end the outage][. Also on a standby: {others:, }][ and {more:,} "
        "more][. No longer on a standby: {returned:, }] | when the primary has all data, fail back« with `trunkline "
        "fail-back {name}[ --to {usable}]`».[ If {unconfirmed} has been promoted, confirm it« with `trunkline "
        "fail-back {name} --to {unconfirmed}`».] If you put the standby first in the list, the former primary takes "
        "over at the next failure, so make it a replica before that",
        "{name} 正在使用备用成员 {member}‹：›主用成员恢复后，客户端仍留在备用成员上[。备用成员不可用，切回 {usable} "
        "即可恢复服务][。同样在使用备用成员的还有：{others:、}][ 及另外 {more:,} 个][。已不再使用备用成员："
        "{returned:、}] | 请在主用成员拥有全部数据后切回«：`trunkline fail-back {name}[ --to {usable}]`»。"
        "[如果 {unconfirmed} 已提升为主库，请确认这次切换«：`trunkline fail-back {name} --to {unconfirmed}`»。]"
        "若把备用成员排到列表首位，下次故障时将由原主库接替，因此请先把原主库改为备库",
    ),
    "two_writers": Text(
        "{servers: and } both accept writes‹: ›their data may part[. So do the databases of {more} more lists] | stop "
        "the former primary or make it a standby, and compare the data",
        "{servers: 和 } 同时可写‹：›两边的数据可能不一致[。另有 {more} 个列表的数据库也是如此] | "
        "请停止原主库或将其改为备库，并比对数据",
    ),
    "active_members_apart": Text(
        "users are split between servers‹: ›{owners: and } stay with {members: and }[. So do {more} more pairs "
        "of lists] | choose one member for all« with `trunkline fail-back`». A and AAAA move together if both "
        "addresses of each machine work, and have the same name in the field `server`",
        "用户被分到不同的服务器‹：›{owners: 和 } 分别停留在 {members: 和 }[。另有 {more} 对列表也是如此] | "
        "请为它们选择同一个成员«：`trunkline fail-back`»。如果每台机器的两个地址都正常，且 `server` 字段的值相同，"
        "A 和 AAAA 就会一起切换",
    ),
    "active_members_differed": Text(
        "while nodes were apart, they answered with both {members: and } for {owner}[‹; ›now {active} is active]"
        "[‹. ›This also happened to {more:other list|other lists}] | clients may have written to both: compare their "
        "data. Then write the result in the `remark` of {owner}, which ends this problem",
        "节点之间失去联系期间，{owner} 同时解析到了 {members: 和 }[‹；›现在的当前成员是 {active}]"
        "[‹。›另有 {more} 个列表也是如此] | 客户端可能同时写入了两者：请核对两者的数据。"
        "然后将核对结果写入 {owner} 的 `remark`，此问题即告结束",
    ),
    "asking_for_active_members": Text("asking the other nodes for the active members", "正在向其他节点查询当前成员"),
    "unreplicated_writes": Text(
        "not in effect‹: ›{count:write|writes} that only this node had when it took the primary's configuration; see "
        "{paths:, }, apply what is still needed, and remove the file",
        "改用主节点的配置时，有 {count} 次写入仅存在于本节点，目前未生效‹；›请查看 {paths:、}，"
        "应用仍需要的内容后删除该文件",
    ),
    "unreplicated_not_saved": Text(
        "writes that only this node has cannot be saved in {path}‹: ›{error} | make the folder writable",
        "仅存在于本节点的写入无法保存到 {path}‹：›{error} | 请确保该目录可写",
    ),
    "table_waits": Text(
        "the new line table waits for the nodes that use it first‹: ›{causes:, }",
        "新的线路表正在等待先行使用的节点‹：›{causes:，}",
    ),
    "table_held": Text(
        "{cause}‹; ›the others keep the previous line table: import a corrected file, or discard the new table with "
        "«`trunkline lines rollback`¦“Restore the previous table”»",
        "{cause}‹；›其余节点继续使用之前的线路表：请导入更正后的文件，或用« `trunkline lines rollback` "
        "¦“恢复上一个线路表”»放弃",
    ),
}
