"""Invitations, and joining as a node or an agent."""

from trunkline.reasons.texts import Text

TEXTS = {
    # Inviting
    "invitation_needs_https": Text(
        "this node does not listen with HTTPS beyond loopback | run `sudo trunkline listen` on its machine; without a "
        "service, restart it with --https 0.0.0.0:8443[ --location {name}]"
        "[, and run `trunkline rename location here {renamed}`]",
        "本节点未在回环地址之外监听 HTTPS | 请在其所在机器上运行 `sudo trunkline listen`；没有服务时，"
        "请加上 --https 0.0.0.0:8443[ --location {name}] 重启本节点"
        "[，并运行 `trunkline rename location here {renamed}`]",
    ),
    "invitation_needs_https_url": Text(
        "other nodes know this node as {url}, to which invited members do not send their tokens | "
        "restart it with its HTTPS URL in --advertise",
        "其他节点记录的本节点地址是 {url}，受邀成员不会向该地址发送令牌 | "
        "请在 --advertise 中填写 HTTPS URL 并重启本节点",
    ),
    "command_at_agent": Text(
        "this machine is the agent {name}, not a node | run the command on a node, or give --url and a token",
        "本机是探针 {name}，不是节点 | 请在节点上运行该命令，或指定 --url 和令牌",
    ),
    "renaming_stops_agent": Text(
        "its agent knows only the old name, and stops checking | «run `trunkline invite agent {name}`¦invite an agent "
        "for {name}», and join again with --replace",
        "该探测点的探针只知道旧名称，将停止检查 | 请«运行 `trunkline invite agent {name}`¦为 {name} 邀请探针»，并加上 "
        "--replace 重新加入",
    ),
    "invitation_needs_name": Text(
        "this node has no name by which other nodes could call it | run `sudo trunkline listen` on its machine; "
        "without a service, restart it with --location {name}[, and run `trunkline rename location here {renamed}`]",
        "本节点还没有可供其他节点使用的名称 | 请在其所在机器上运行 `sudo trunkline listen`；没有服务时，"
        "请加上 --location {name} 重启本节点[，并运行 `trunkline rename location here {renamed}`]",
    ),
    "listen_without_service": Text(
        "this machine has no node that runs as trunkline.service | start `trunkline serve` with --dns auto:53, "
        "--https 0.0.0.0:8443 and --location NAME instead",
        "本机没有以 trunkline.service 运行的节点 | "
        "请改为给 `trunkline serve` 加上 --dns auto:53、--https 0.0.0.0:8443 和 --location NAME",
    ),
    "listen_in_container": Text(
        "create the container again with the same volume and options, publish port 8443 unless it has the host's "
        "network, and give `serve` --https 0.0.0.0:8443 --advertise https://HOST-ADDRESS:8443[ --location {name}]"
        "[; then run `trunkline rename location here {renamed}`]",
        "请用相同的数据卷和选项重新创建容器，未使用主机网络时发布 8443 端口，"
        "并给 `serve` 加上 --https 0.0.0.0:8443 --advertise https://HOST-ADDRESS:8443[ --location {name}]"
        "[；然后运行 `trunkline rename location here {renamed}`]",
    ),
    "invitation_names_container": Text(
        "{address} is a private address of this container | if the invited machine cannot reach it, give `serve` the "
        "host's URL in --advertise, and invite again",
        "{address} 是本容器的私有地址 | 如果受邀机器无法访问该地址，请在 `serve` 的 --advertise 中填写主机的 URL，"
        "然后重新邀请",
    ),
    "joined_with_dns_variable": Text(
        "the node will answer at {addresses}, because TRUNKLINE_DNS overrides the saved address | publish that port "
        "of a container as port 53; with the host's network, add {options}",
        "TRUNKLINE_DNS 优先于已保存的地址，因此节点将在 {addresses} 上应答 | 请把容器的该端口发布为 53 端口；"
        "使用主机网络时，请加上 {options}",
    ),
    "joined_without_port_53": Text(
        "the node will answer at {addresses}, but resolvers query only port 53 | add --dns auto:53, unless that port "
        "is forwarded",
        "节点将在 {addresses} 上应答，但 Local DNS 只查询 53 端口 | 如果该端口没有转发，请加上 --dns auto:53",
    ),
    "node_has_name": Text(
        "this node has another name already[: {name}] | leave out --location",
        "本节点已有其他名称[：{name}] | 请去掉 --location",
    ),
    "listen_overridden": Text(
        "the value of {options: and } is saved, but the node does not use it, because {unit} gives it another | remove "
        "that one from /etc/trunkline/options or from the unit, and run `systemctl restart {unit}`",
        "{options:、} 的值已保存，但节点未使用，因为 {unit} 指定了其他值 | "
        "请从 /etc/trunkline/options 或服务单元中删除后者，然后运行 `systemctl restart {unit}`",
    ),
    "service_not_listening": Text(
        "{unit} has not started within {seconds} s, so its options stay as they were | see `journalctl -u {unit}`",
        "{unit} 未在 {seconds} 秒内启动，其选项保持不变 | 请查看 `journalctl -u {unit}`",
    ),
    "no_invitation_with_etcd": Text(
        "these nodes share their configuration through etcd | start the new node with the same --store",
        "这些节点通过 etcd 共享配置 | 请用相同的 --store 启动新节点",
    ),
    "name_of_node": Text("{name} is the name of a node | choose another name", "{name} 是节点的名称 | 请使用其他名称"),
    "name_of_agent": Text(
        "{name} is the location of an agent | choose another name",
        "{name} 是探针所在的探测点 | 请使用其他名称",
    ),
    "member_name_in_use": Text(
        "the name {name} is in use by a node, a location or an open invitation | choose another name",
        "名称 {name} 已被节点、探测点或未使用的邀请占用 | 请使用其他名称",
    ),
    "no_open_invitation": Text("{name} has no invitation that can still be used", "{name} 没有仍可使用的邀请"),
    "name_of_running_node": Text(
        "the node {name} still runs | choose another name, or stop that node to replace it",
        "节点 {name} 仍在运行 | 请使用其他名称；如需替换该节点，请先将其停止",
    ),
    "lines_without_agent": Text("only an agent's invitation has lines", "只有探针的邀请可以指定线路"),
    "invited_location_is_new": Text("{name} will be a new location", "{name} 将是一个新的探测点"),
    "invited_name_is_similar": Text(
        "{name} is a new name, but {similar} exists | if you meant that, do not use this invitation, and run "
        "`trunkline invite {role} {similar}`",
        "{name} 是新名称，但已存在 {similar} | 如果指的是后者，请不要使用此邀请，改为运行 "
        "`trunkline invite {role} {similar}`",
    ),
    # The invitation
    "several_invitations": Text(
        "the text has {count} invitations | give this machine only the one for its name",
        "文本中有 {count} 份邀请 | 请只使用发给本机的那一份",
    ),
    "words_after_invitation": Text("the words after the invitation are ignored", "邀请之后的内容已被忽略"),
    "invitation_missing": Text(
        "the text has no invitation, which begins with tl1. | copy all that `trunkline invite` has printed",
        "文本中没有以 tl1. 开头的邀请 | 请完整复制 `trunkline invite` 的输出",
    ),
    "invitation_file_unreadable": Text(
        "the argument is neither an invitation, which begins with tl1., nor a readable file: {error} | copy all that "
        "`trunkline invite` has printed",
        "参数既不是以 tl1. 开头的邀请，也不是可读的文件：{error} | 请完整复制 `trunkline invite` 的输出",
    ),
    "invitation_version": Text(
        "the invitation has version {version}, which this release cannot read | install the release of the nodes",
        "邀请的格式版本为 {version}，当前程序无法读取 | 请安装与节点相同的发行版本",
    ),
    "invitation_damaged": Text(
        "the invitation is damaged: characters are missing, added or changed | copy it again, or pass it in a file",
        "邀请已损坏：字符有缺失、多余或改动 | 请重新复制，或通过文件传入",
    ),
    "invitation_unknown": Text(
        "the nodes do not know this invitation: a newer one has replaced it, or its member was removed | create "
        "another on a node: `trunkline invite {role} NAME`",
        "节点无法识别此邀请：已被新的邀请取代，或其成员已被移除 | 请在节点上重新邀请：`trunkline invite {role} NAME`",
    ),
    "invitation_expired": Text(
        "the invitation expired on {at} | create another on a node: `trunkline invite {role} {name}`",
        "邀请已于 {at} 过期 | 请在节点上重新邀请：`trunkline invite {role} {name}`",
    ),
    "invitation_used": Text(
        "the invitation was already used on {at} | to replace that member, run `trunkline invite {role} {name}` on a "
        "node; a further member needs another name",
        "邀请已于 {at} 被使用 | "
        "如需替换该成员，请在节点上运行 `trunkline invite {role} {name}`；新增成员须使用其他名称",
    ),
    "invitation_of_agent": Text(
        "the invitation is for an agent, and cannot make a node | leave out the options of a node, or create another "
        "on a node: `trunkline invite node NAME`",
        "此邀请用于探针，不能用来添加节点 | 请去掉节点专用的选项，或在节点上重新邀请：`trunkline invite node NAME`",
    ),
    "invitation_of_node": Text(
        "the invitation is for a node, and cannot make an agent | create another on a node: "
        "`trunkline invite agent NAME`",
        "此邀请用于节点，不能用来添加探针 | 请在节点上重新邀请：`trunkline invite agent NAME`",
    ),
    # Connections
    "other_authority": Text(
        "the server at {url} does not have the CA that the invitation names, so it received no secret",
        "{url} 上的服务器不属于邀请所指定的证书颁发机构，因此未向其发送任何机密",
    ),
    "no_node_reached": Text(
        "no node can be reached: {causes:; } | open TCP port {port} on the node for this machine; if the address is "
        "wrong, restart the node with --advertise, and invite again"
        "[; if this machine needs a proxy, add the line HTTPS_PROXY=URL to {file}]",
        "无法连接任何节点：{causes:；} | 请在节点上向本机开放 TCP 端口 {port}；"
        "如果地址有误，请加上 --advertise 重启节点并重新邀请"
        "[；如果本机需要代理服务器，请在 {file} 中添加一行 HTTPS_PROXY=URL]",
    ),
    "no_node_reached_by_proxy": Text(
        "no node can be reached: {causes:; } | then repeat the command[; the proxy is set in {file}]",
        "无法连接任何节点：{causes:；} | 然后请重新运行命令[；代理服务器在 {file} 中设置]",
    ),
    "no_node_usable": Text(
        "no node can accept the invitation: {causes:; } | check the nodes with `trunkline status`, and invite again",
        "没有节点能接受此邀请：{causes:；} | 请用 `trunkline status` 检查节点，然后重新邀请",
    ),
    "primary_not_reached": Text(
        "the primary cannot be reached: {cause} | open TCP port {port} on it for this machine, and repeat the command",
        "无法连接主节点：{cause} | 请在主节点上向本机开放 TCP 端口 {port}，然后重新运行命令",
    ),
    "primary_without_https": Text(
        "the primary is known at {url}, without TLS | run `trunkline invite node NAME` on the primary",
        "主节点的地址 {url} 未使用 TLS | 请在主节点上运行 `trunkline invite node NAME`",
    ),
    "joining_node_unreachable": Text(
        "{node} cannot connect to this machine at {urls: or } | open TCP port {port} on this machine for all nodes and "
        "agents, or give its URL with --advertise; then repeat the command, whose invitation is still valid",
        "{node} 无法通过 {urls: 或 } 连接本机 | 请在本机向所有节点和探针开放 TCP 端口 {port}，"
        "或用 --advertise 指定本机的 URL；然后重新运行命令，邀请仍然有效",
    ),
    "other_node_unreachable": Text(
        "this machine does not reach {name}: {cause} | start that node, or open its TCP port {port}",
        "本机无法连接 {name}：{cause} | 请启动该节点，或开放其 TCP 端口 {port}",
    ),
    "other_node_untested": Text(
        "the connection with {name} is not tested: {cause}", "未能测试与 {name} 的连接：{cause}"
    ),
    "not_reached_by_node": Text(
        "{name} cannot connect to this machine at {url} | open TCP port {port} for that node",
        "{name} 无法通过 {url} 连接本机 | 请向该节点开放 TCP 端口 {port}",
    ),
    # The machine that joins
    "folder_has_configuration": Text(
        "{folder} has the configuration of a node, which a join never overwrites | give another --state; or, to give "
        "that configuration up, stop its node and move the folder away",
        "{folder} 中已有节点的配置，加入操作不会覆盖 | "
        "请用 --state 指定其他目录；如需放弃该配置，请停止其节点并移走该目录",
    ),
    "join_on_other_node": Text(
        "this machine already is a node of the installation, with the state folder {folder} | run the command on "
        "{name} instead; to make this machine {name}, first stop its node and move that folder away",
        "本机已是本部署的节点，状态目录为 {folder} | 请改在 {name} 上运行该命令；"
        "如需把本机改为 {name}，请先停止本机的节点并移走该目录",
    ),
    "folder_has_running_node": Text(
        "a node runs with the state folder {folder} | stop it, and repeat the command",
        "有节点正在使用状态目录 {folder} | 请停止该节点，然后重新运行命令",
    ),
    "folder_of_agent": Text(
        "{folder} belongs to the agent {name}, and an agent's invitation cannot make a node | start it with "
        "`trunkline agent --state {folder}`, or give another --state",
        "{folder} 属于探针 {name}，探针的邀请不能用来添加节点 | "
        "请用 `trunkline agent --state {folder}` 启动，或用 --state 指定其他目录",
    ),
    "machine_is_other_agent": Text(
        "this machine is the agent {former}, and the invitation is for {name} | paste the command on the machine of "
        "{name}; or add --replace, and {former} stops checking",
        "本机是探针 {former}，而此邀请是发给 {name} 的 | 请在 {name} 的机器上运行该命令；"
        "或加上 --replace，{former} 将停止检查",
    ),
    "joined_on_other_carrier": Text(
        "this machine connects from {address} on {line}, but {name} stands for another carrier's users | unless a "
        "proxy or tunnel is the cause, run `trunkline set location {name} lines={value}` on a node",
        "本机从 {line} 的地址 {address} 发起连接，但 {name} 代表的是其他运营商的用户 | "
        "如果不是代理服务器或隧道所致，请在节点上运行 `trunkline set location {name} lines={value}`",
    ),
    "join_runs": Text(
        "another join is using {folder} | wait until it has ended", "另一个加入操作正在使用 {folder} | 请等待其结束"
    ),
    "join_needs_root": Text(
        "the state folder {folder} cannot be used: {error} | run the command with sudo",
        "状态目录 {folder} 无法使用：{error} | 请用 sudo 运行命令",
    ),
    "join_folder_unusable": Text(
        "the state folder {folder} cannot be used: {error} | correct that, and repeat the command",
        "状态目录 {folder} 无法使用：{error} | 请排除问题后重新运行命令",
    ),
    "member_file_unusable": Text(
        "the saved options in {path} cannot be used: {error} | correct the file, or join again with a new invitation",
        "{path} 中保存的选项无法使用：{error} | 请修正该文件，或用新的邀请重新加入",
    ),
    "systemctl_failed": Text(
        "{command} has failed: {error} | correct that, and repeat the command",
        "{command} 执行失败：{error} | 请排除问题后重新运行命令",
    ),
    "service_not_started": Text(
        "this machine has joined, but {unit} does not respond at {url} after {seconds} s | see "
        "`journalctl -u {unit}`; options in /etc/trunkline/options win over the saved ones",
        "本机已加入，但 {unit} 在 {seconds} 秒后仍未在 {url} 响应 | 请查看 `journalctl -u {unit}`；"
        "/etc/trunkline/options 中的选项优先于已保存的选项",
    ),
    # Removed members
    "node_refused": Text(
        "node {nodes:, } does not accept this node's token‹: ›this node was removed or replaced, or that node has lost "
        "its store. This node answers from its last configuration: stop it, or invite it again from another node",
        "节点 {nodes:、} 不接受本节点的令牌‹：›本节点已被移除或替换，或者对方的存储已丢失。"
        "本节点按最后的配置应答：请停止本节点，或从其他节点重新邀请",
    ),
    "agent_removed": Text(
        "the node does not accept the token of this agent: the agent was removed or replaced | to bring it back, run "
        "`trunkline invite agent {name}` on a node, and join again",
        "节点不接受本探针的令牌：本探针已被移除或替换 | "
        "如需恢复，请在节点上运行 `trunkline invite agent {name}` 并重新加入",
    ),
}
