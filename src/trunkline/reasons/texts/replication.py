"""Errors of several nodes: following a primary, promotion, and etcd."""

from trunkline.reasons.texts import Text

TEXTS = {
    "diff_refused": Text("{cause}: send whole objects", "{cause}：请发送完整的对象"),
    "replica_same_name": Text(
        "both nodes are named {name}: start the replica with another --location",
        "两个节点都名为 {name}：请用另一个 --location 启动从节点",
    ),
    "line_table_from_future": Text(
        "the line table was chosen in the future: set the clocks of both nodes",
        "线路表的选用时间晚于当前时间：请校准两个节点的时钟",
    ),
    "replica_write_invalid": Text("this is not a valid write of a replica: {cause}", "从节点发来的写入无效：{cause}"),
    "replica_message_invalid": Text(
        "this is not a valid message of a replica: {error}",
        "从节点发来的消息无效：{error}",
    ),
    "diff_wrong_digest": Text("the result of a diff has the wrong digest", "应用差异后的摘要不符"),
    "diff_does_not_fit": Text("a diff does not fit the stored object", "差异与存储中的对象不匹配"),
    "diffs_unsupported": Text("this store does not keep the texts of objects", "该存储不保存对象的文本"),
    "etcd_user_refused": Text("etcd refuses the user {user}‹: ›{error}", "etcd 拒绝了用户 {user}‹：›{error}"),
    "etcd_request_refused": Text("etcd refuses this‹: ›{error}", "etcd 拒绝了该请求‹：›{error}"),
    "etcd_unreachable": Text("etcd does not answer‹: ›{error}", "etcd 没有响应‹：›{error}"),
    "nothing_to_move": Text("there is nothing to move: the store is empty", "没有可迁移的内容：存储为空"),
    "etcd_prefix_taken": Text(
        "another node began to write to this prefix meanwhile",
        "在此期间，另一节点已开始写入该前缀",
    ),
    "etcd_has_other_writes": Text(
        "revision {revision} differs between etcd and this node, which has a configuration of its own. To take over "
        "the one in etcd, stop this node, remove everything in its state folder but `token`, and start it again",
        "配置版本 {revision} 在 etcd 与本节点中的内容不同，本节点有自己的配置。若要采用 etcd 中的配置，请停止本节点，"
        "删除其状态目录中除 `token` 以外的所有内容，再重新启动",
    ),
    "revision_not_received": Text(
        "this node has not received revision {revision} yet: repeat the write",
        "本节点尚未收到配置版本 {revision}：请重新写入",
    ),
    "node_not_found": Text(
        "there is no node {name}: «`trunkline show nodes`¦the page Nodes and agents» lists them",
        "没有节点 {name}：可用« `trunkline show nodes` ¦“节点与探针”页面»列出全部节点",
    ),
    "node_still_runs": Text(
        "the node {name} still runs, and would join again: stop it first, then remove it",
        "节点 {name} 仍在运行，移除后会重新加入：请先停止该节点，再移除",
    ),
    "no_primary_with_etcd": Text(
        "these nodes share their configuration through etcd: all are equal, and none is the primary",
        "这些节点通过 etcd 共享配置：各节点地位相同，没有主节点",
    ),
    "successor_unreachable": Text(
        "{name} cannot become the primary: it cannot be reached",
        "{name} 无法成为主节点：无法连接该节点",
    ),
    "primary_outdated": Text(
        "{name} has an older configuration than other nodes: «run `trunkline nodes promote` at {name}¦promote {name}» "
        "first",
        "{name} 的配置比其他节点旧：请先«在 {name} 上运行 `trunkline nodes promote`¦将 {name} 提升为主节点»",
    ),
    "successor_fails": Text("{name} cannot become the primary: {cause}", "{name} 无法成为主节点：{cause}"),
    "handover_interrupted": Text(
        "the connection to {name} broke while it handed over: run the command again. If that cannot be reached then, "
        "this node replaces it",
        "与 {name} 的连接在交接期间中断：请重新运行该命令。如果届时无法连接 {name}，本节点将取而代之",
    ),
    "handover_refused": Text(
        "{name} does not hand over: {cause}. `trunkline nodes promote --force` continues without it, and without the "
        "writes that only it has",
        "{name} 未交出主节点角色：{cause}。`trunkline nodes promote --force` 可绕过该节点继续，"
        "但会丢失仅存在于该节点的写入",
    ),
    "handover_writes_late": Text(
        "{name} has handed over, but its last writes have not reached this node within {seconds} s: this node is the "
        "primary as soon as they have",
        "{name} 已交出主节点角色，但其最后的写入未在 {seconds} 秒内到达本节点：写入到达后，本节点即成为主节点",
    ),
    "newest_revision_unreachable": Text(
        "no node with revision {revision} can be reached: run the command again when one is«, or give --force to "
        "keep the configuration of this node»",
        "拥有配置版本 {revision} 的节点都无法连接：请在其中一个恢复后重新运行该命令«，或加上 --force 保留本节点的配置»",
    ),
    "successor_without_url": Text(
        "{name} has no URL at which the other nodes could follow it: restart it with --https and --advertise. If "
        "the primary is broken, you can instead stop the primary, and then run `trunkline nodes promote` on {name}",
        "{name} 没有可供其他节点跟随的 URL：请加上 --https 和 --advertise 重启该节点。"
        "如果主节点已损坏，也可以先停止主节点，再在 {name} 上运行 `trunkline nodes promote`",
    ),
    "replicas_without_url": Text(
        "{names:, } has no URL, so it may have writes that this node would not get, or become a second primary: "
        "restart it with --https and --advertise«, or give --force to continue without it»",
        "{names:、} 没有 URL，其上可能有本节点无法获得的写入，也可能成为第二个主节点：请加上 --https 和 --advertise "
        "重启该节点«，或加上 --force 忽略该节点»",
    ),
    "replicas_in_doubt": Text(
        "{names:, } cannot be reached, and may have writes that this node would not get: run the command again when "
        "that works«, or give --force to continue without them»",
        "无法连接 {names:、}，其上可能有本节点无法获得的写入：请在连接恢复后重新运行该命令«，或加上 --force "
        "忽略这些节点继续»",
    ),
    "writes_not_taken_over": Text(
        "the writes of {name} cannot be taken over: {cause}. Promote that node«, or give --force to continue "
        "without the writes that only it has»",
        "无法接收 {name} 的写入：{cause}。请将该节点提升为主节点«，或加上 --force 继续并放弃仅存在于该节点的写入»",
    ),
    "not_a_node_to_follow": Text(
        "{url} answers, but not as a node that can be followed: {error}",
        "{url} 有响应，但不是可以跟随的节点：{error}",
    ),
    "primary_url_unknown": Text(
        "{name} is the primary now, and its URL is unknown: restart this node with --follow and that URL",
        "现在的主节点是 {name}，但其 URL 未知：请用 --follow 指定该 URL 并重启本节点",
    ),
    "successor_late": Text(
        "{name} has not taken over within {seconds} s: {primary} is still the primary",
        "{name} 未在 {seconds} 秒内接管：{primary} 仍是主节点",
    ),
    "successor_lost": Text(
        "{name} has got the last write, but cannot be reached any more. It is the primary as soon as it reaches "
        "{primary}; if it is lost, run `trunkline nodes promote` at another node",
        "{name} 已收到最后的写入，但现在无法连接。该节点连上 {primary} 后即成为主节点；如果该节点已无法恢复，"
        "请在另一节点上运行 `trunkline nodes promote`",
    ),
    "promotion_unconfirmed": Text(
        "{name} does not know yet that this node is the primary",
        "{name} 尚不知道本节点已是主节点",
    ),
    "etcd_prefix_in_use": Text(
        "{name} holds a configuration under {prefix} already, at revision {revision}: choose another prefix, or start "
        "the node with this --store and an empty state folder",
        "{name} 的前缀 {prefix} 下已有配置（配置版本 {revision}）：请换一个前缀，"
        "或使用该 --store 和空的状态目录启动节点",
    ),
}
