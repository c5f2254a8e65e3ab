"""Errors of the store and of replication, and of the connection to a node."""

from trunkline.reasons.texts import Text

_WHICH_DOCUMENTS = Text(
    "to keep the replica's configuration, make it the primary with `trunkline nodes promote --force`, or restore a "
    "backup of it at the other node. To take over the other node's configuration, stop the replica, remove "
    "everything in its state folder but `token`, `member.json`, `member-token` and `authority.pem`, and start it again",
    "若要保留从节点的配置，请用 `trunkline nodes promote --force` 将从节点提升为主节点，或在另一节点恢复从节点的备份；"
    "若要采用另一节点的配置，请停止从节点，"
    "删除其状态目录中除 `token`、`member.json`、`member-token` 和 `authority.pem` 以外的所有内容，再重新启动",
)

TEXTS = {
    # The store
    "store_in_use": Text(
        "{path} is in use by another process, {owner} | stop that process, or use another store",
        "{path} 正被另一进程 {owner} 使用 | 请停止该进程，或为本节点指定自己的存储",
    ),
    "store_removed": Text(
        "{path} was removed or replaced, though this node has a configuration | "
        "restore it from a backup; to start from scratch, stop the node and remove everything in {folder} but `token`",
        "{path} 已被删除或替换，而本节点已有配置 | 请从备份恢复；如要重新开始，"
        "请停止节点并删除 {folder} 中除 `token` 外的所有内容",
    ),
    "store_missing": Text(
        "{path} does not exist | name the state folder of the node with --state",
        "{path} 不存在 | 请用 --state 指定节点的状态目录",
    ),
    "backup_exists": Text(
        "{path} already exists | choose another name«, or replace it with --force»",
        "{path} 已存在 | 请换一个名称«，或用 --force 替换»",
    ),
    "backup_not_copied": Text(
        "the backup could not be copied: {error} | check the file or pipe, and that TMPDIR names a writable folder",
        "无法复制备份：{error} | 请检查文件或管道，并确认 TMPDIR 指向可写的目录",
    ),
    "backup_missing": Text(
        "there is no file {path} | name a file that `trunkline backup` has written",
        "文件 {path} 不存在 | 请指定由 `trunkline backup` 生成的文件",
    ),
    "backup_unusable": Text(
        "{path} is damaged or is not a backup: {error}; nothing was replaced | use another backup",
        "{path} 已损坏或不是备份：{error}；未替换任何文件 | 请使用其他备份",
    ),
    "backup_checksum_differs": Text("its content does not match its checksum", "文件内容与校验和不符"),
    "backup_lacks_lines": Text(
        "the backup lacks the line table, which cannot be read: {cause} | repair the table with `trunkline lines "
        "rollback` or by importing your files again, then make another backup",
        "线路表无法读取，因此备份中没有线路表：{cause} | "
        "请用 `trunkline lines rollback` 或重新导入文件修复线路表，然后重新备份",
    ),
    "restore_while_running": Text(
        "a node runs with the state folder {folder} | stop it first, such as with `systemctl stop trunkline`",
        "有节点正在使用状态目录 {folder} | 请先停止该节点，例如执行 `systemctl stop trunkline`",
    ),
    "restore_keeps_name": Text(
        "{folder} belongs to a node, which keeps its name; nothing was replaced | leave out --location, or give "
        "another --state",
        "{folder} 属于某个节点，该节点的名称保持不变；未替换任何文件 | 请去掉 --location，或用 --state 指定其他目录",
    ),
    "node_not_in_backup": Text(
        "the backup has no node {name}; nothing was replaced | give --location one of {nodes:, }",
        "备份中没有节点 {name}；未替换任何文件 | 请用 --location 指定以下节点之一：{nodes:、}",
    ),
    "not_a_lines_folder": Text(
        "{path} has no line tables | name a copy of the folder `lines` from a state folder",
        "{path} 中没有线路表 | 请指定状态目录中 `lines` 目录的副本",
    ),
    "last_table_change": Text(
        "its log has a last change of the table on {day}: {action}, to {version}",
        "其日志中线路表的最后一次变更是 {day} 的 {action}，结果为 {version}",
    ),
    "restored_with_own_lines": Text(
        "this backup has no line table, so the folder keeps its own[; {change}] | check it with `trunkline lines`",
        "此备份不含线路表，因此保留状态目录中原有的线路表[；{change}] | 请用 `trunkline lines` 核对",
    ),
    "restored_without_lines": Text(
        "this backup has no line table: provinces and imported lines are missing, so their clients may get other "
        "servers[; {change}] | «restore again with --lines and a copy of the old folder `lines`; or start the node, "
        "»add provinces with `trunkline lines rebuild`, and import your files again",
        "此备份不含线路表：缺少省份数据和导入的线路，相应的客户端可能得到其他服务器[；{change}] | 请«加上 --lines "
        "指定原 `lines` 目录的副本再次恢复；或启动节点，»用 `trunkline lines rebuild` 添加省份数据，并重新导入文件",
    ),
    "store_damaged": Text(
        "{path} is damaged: {error} | restore it from a backup",
        "{path} 已损坏：{error} | 请从备份恢复",
    ),
    "store_cut_short": Text(
        "{path} is empty: it was truncated | restore it from a backup",
        "{path} 为空：文件已被截断 | 请从备份恢复",
    ),
    "store_is_directory": Text("{path} is a directory | name a file inside it", "{path} 是目录 | 请指定其中的文件"),
    "store_without_directory": Text(
        "{path}: there is no directory {folder} | create it first",
        "{path}：没有目录 {folder} | 请先创建",
    ),
    "store_of_other_program": Text(
        "{path} is another program's database | name another file",
        "{path} 是其他程序的数据库 | 请指定其他文件",
    ),
    "store_of_other_version": Text(
        "{path} has tables of version {version}, but this trunkline supports version {known} | "
        "run the trunkline that wrote it, or a newer one",
        "{path} 的表版本为 {version}，此 trunkline 支持版本 {known} | 请运行写入该文件的 trunkline，或更新的版本",
    ),
    "store_not_converted": Text(
        "the store cannot be converted from format {version} to {known}, and is unchanged: {cause}",
        "无法把存储从格式 {version} 转换为格式 {known}，存储未作改动：{cause}",
    ),
    "store_needs_space": Text(
        "converting {path} needs {needed:,} MB of free space | make room on the disk",
        "转换 {path} 需要 {needed:,} MB 可用空间 | 请清理磁盘空间",
    ),
    "file_failed": Text("{path}: {error} | check the file system", "{path}：{error} | 请检查文件系统"),
    "restore_or_name_other": Text("restore it from a backup, or name another file", "请从备份恢复，或指定其他文件"),
    "restore_damaged": Text("the file is damaged: restore it from a backup", "文件已损坏：请从备份恢复"),
    "let_user_write": Text(
        "give this user[, with the ID {user},] read and write access to the file and its directory",
        "请允许当前用户[（ID 为 {user}）]读写该文件及其目录",
    ),
    "make_room": Text(
        "free some disk space, then try again; nothing was saved",
        "请清理磁盘空间后重试；本次内容未保存",
    ),
    "disk_fails": Text("the disk is failing: see the system log", "磁盘故障：请查看系统日志"),
    "end_other_program": Text(
        "another program has the file open and is writing to it: stop that program",
        "另一程序正在写入该文件：请结束该程序",
    ),
    "store_closed": Text("the store was closed", "存储已关闭"),
    "documents_not_read": Text("the node has not read its configuration yet: {cause}", "节点尚未读取配置：{cause}"),
    "store_not_opened": Text(
        "the store has not opened yet‹: ›it is waiting for the disk, another program or etcd",
        "存储尚未打开‹：›正在等待磁盘、其他程序或 etcd",
    ),
    "internal_error": Text("an internal error‹: ›{error}", "内部错误‹：›{error}"),
    "document_exists": Text(
        "{document} already exists, at revision {revision}: choose another name, or change the existing object",
        "{document} 已存在（配置版本 {revision}）：请使用其他名称，或修改现有对象",
    ),
    "document_deleted": Text(
        "{document} was deleted since revision {expected}: create it again, or leave it",
        "{document} 在配置版本 {expected} 之后已被删除：请重新创建，或放弃修改",
    ),
    "document_changed": Text(
        "{document} is at revision {revision}, not {expected}: read it again, then repeat the change",
        "{document} 的当前配置版本是 {revision}，而不是 {expected}：请重新读取，再重复修改",
    ),
    "store_changed": Text(
        "the store is at revision {revision}, not {expected}: read it again, then repeat the change",
        "当前配置版本是 {revision}，而不是 {expected}：请重新读取，再重复修改",
    ),
    "revision_not_yet": Text(
        "there is no revision {revision} yet: the store is at revision {last}",
        "还没有配置版本 {revision}：当前配置版本是 {last}",
    ),
    "revision_negative": Text(
        "there is no revision {revision}: the first write made revision 1",
        "没有配置版本 {revision}：第一次写入产生配置版本 1",
    ),
    "revision_forgotten": Text(
        "revision {revision} is no longer in the history, which begins with revision {first}",
        "配置版本 {revision} 已不在变更历史中，历史从配置版本 {first} 开始",
    ),
    "source_silent": Text("{name} does not respond in time", "{name} 未及时响应"),
    "source_lacks_writes": Text(
        "it has writes after revision {revision}, but sends neither these writes nor a newer configuration | "
        "if keys were deleted in etcd, move the configuration to another prefix: see docs/several-nodes.md",
        "对方有比配置版本 {revision} 更新的写入，但既不发送这些写入，也不发送更新的配置 | 如果 etcd 中的键被删除，"
        "请把配置迁移到另一前缀：参见 docs/zh-CN/several-nodes.md",
    ),
    "own_disk_not_writable": Text(
        "this node cannot write to its own disk: {error}",
        "本节点无法写入自己的磁盘：{error}",
    ),
    "primary_undecided": Text("the nodes are still deciding which one is the primary", "各节点仍在确定哪个是主节点"),
    "store_busy": Text("an earlier change is still being written", "之前的变更仍在写入"),
    "write_timeout": Text(
        "the store has not finished within {seconds} s: {cause} | the change may still be made: look at «`trunkline "
        "log history`, or repeat the request with the same Idempotency-Key¦the page Events»",
        "存储未在 {seconds} 秒内完成：{cause} | 该变更仍可能生效：请查看« `trunkline log history`，或用相同的 "
        "Idempotency-Key 重发请求¦“事件”页面»",
    ),
    "writes_blocked": Text(
        "an earlier change has kept other writes waiting for {seconds} s | "
        "repeat the write later; if no large change is being applied, read the node's log and restart it",
        "之前的变更已使其他写入等待 {seconds} 秒 | 请稍后重试；如果当前没有在应用大型变更，请查看节点日志并重启节点",
    ),
    "source_not_writable": Text("{name} does not accept writes: {error}", "{name} 不接受写入：{error}"),
    "own_url": Text(
        "this is the URL of this node itself | "
        "start it without --follow to make it the primary, or give the URL of another node",
        "这是本节点自己的 URL | 若要作为主节点运行，请去掉 --follow；否则请填写另一节点的 URL",
    ),
    "start_or_promote": Text(
        "start it again, or make this node the primary «with `trunkline nodes promote`¦on the page Nodes and agents»",
        "请重新启动主节点，或«用 `trunkline nodes promote` ¦在“节点与探针”页面»将本节点提升为主节点",
    ),
    "open_or_advertise": Text(
        "it runs, so open its port for this node; if it has a new address, run `trunkline listen --advertise URL` on "
        "its machine",
        "该节点正在运行，请向本节点开放其端口；"
        "如果其地址已变更，请在其所在机器上运行 `trunkline listen --advertise URL`",
    ),
    "source_not_copied": Text("{name} cannot be copied: {error}", "无法复制 {name}：{error}"),
    "source_not_followed": Text("{name} cannot be followed: {error}", "无法跟随 {name}：{error}"),
    "follow_token_refused": Text(
        "it does not accept the token of this replica, which was removed or whose token was revoked | stop this node, "
        "run `trunkline invite node NAME` on that node, and join again; or, with --follow, restart this node with a "
        "token from `trunkline token create NAME --role replica`",
        "对方节点不接受本从节点的令牌：本节点已被移除，或其令牌已被吊销 | 请停止本节点，在该节点运行 "
        "`trunkline invite node NAME` 后重新加入；若使用 --follow，请用 `trunkline token create NAME --role replica` "
        "创建的令牌重新启动本节点",
    ),
    "source_is_older": Text(
        f"it is at revision {{found}}, the replica at {{revision}}: it lost its configuration, or was restored from "
        f"an older backup | {_WHICH_DOCUMENTS.en}",
        f"对方节点处于配置版本 {{found}}，而从节点处于配置版本 {{revision}}：对方丢失了配置，或恢复了较旧的备份 | "
        f"{_WHICH_DOCUMENTS.zh}",
    ),
    "primary_is_older": Text(
        "{nodes: and } has revision {newest}, this primary only {revision}, perhaps because an old backup was "
        "restored on it | to take over the newer configuration, run `trunkline nodes promote` at this node. To keep "
        "this node's configuration on all nodes, run `trunkline nodes promote --force` instead",
        "{nodes:、} 处于配置版本 {newest}，而本主节点只有配置版本 {revision}，可能是因为在本节点恢复了旧的备份 | "
        "若要采用较新的配置，请在本节点执行 `trunkline nodes promote`；若要让所有节点都使用本节点的配置，"
        "请在本节点执行 `trunkline nodes promote --force`",
    ),
    "source_has_others": Text(
        f"its revision {{revision}} differs from the replica's: the two have different configurations | "
        f"{_WHICH_DOCUMENTS.en}",
        f"对方节点的配置版本 {{revision}} 与从节点的内容不同：两者的配置不一致 | {_WHICH_DOCUMENTS.zh}",
    ),
    "disk_filling": Text(
        "the disk of {folder} has only {free:,} MB free, and the store takes {store:,} MB‹. ›A full disk stops all "
        "writes | make room until {enough:,} MB are free: remove old backups or other files, or lower "
        "`retention.history_days` or `retention.log_megabytes` in the settings",
        "{folder} 所在的磁盘只剩 {free:,} MB 可用，存储占用 {store:,} MB‹。›磁盘写满后将无法写入 | "
        "请腾出空间，使可用空间达到 {enough:,} MB：删除旧备份或其他文件，或调低设置中的 "
        "`retention.history_days` 或 `retention.log_megabytes`",
    ),
    "etcd_is_older": Text(
        "etcd is at revision {found}, this node at {revision}: etcd was recreated, or restored from a backup | to "
        "lose no write, move the configuration of the node with the highest revision to another prefix with "
        "`trunkline nodes move-store`: see docs/several-nodes.md",
        "etcd 处于配置版本 {found}，而本节点处于配置版本 {revision}：etcd 是新建的，或从备份恢复 | 为避免丢失写入，"
        "请用 `trunkline nodes move-store` 把配置版本最高的节点的配置迁移到另一前缀：参见 docs/zh-CN/several-nodes.md",
    ),
    "etcd_full": Text(
        "etcd has no space: {alarms: and } | compact its history, defragment each member and disarm the alarm: "
        "`etcdctl compact REVISION`, `etcdctl defrag --cluster`, `etcdctl alarm disarm`",
        "etcd 空间已满：{alarms:、} | 请压缩历史、整理各成员的碎片并解除告警："
        "`etcdctl compact REVISION`、`etcdctl defrag --cluster`、`etcdctl alarm disarm`",
    ),
    "etcd_not_compacted": Text(
        "etcd does not let this node compact its history, so its database grows until it refuses writes‹: ›{error} | "
        "give this node's etcd user the role root, or start etcd with --auto-compaction-retention=1h",
        "etcd 不允许本节点压缩历史，其数据库将持续增长，直至拒绝写入‹：›"
        "{error} | 请为本节点的 etcd 用户授予 root 角色，"
        "或用 --auto-compaction-retention=1h 启动 etcd",
    ),
    "etcd_alarm": Text(
        "etcd has an alarm: {alarms: and } | see `etcdctl alarm list`, and replace that member",
        "etcd 有告警：{alarms:、} | 请用 `etcdctl alarm list` 查看，并替换该成员",
    ),
    # Connection errors of clients
    "node_silent": Text(
        "no answer from {url}[ through the proxy {proxy}] in time", "{url} 未及时响应[（经代理服务器 {proxy}）]"
    ),
    "node_unreachable": Text(
        "no node answers at {url}[ through the proxy {proxy}]‹: ›{error} | is `trunkline serve` running?",
        "{url} 没有节点响应[（经代理服务器 {proxy}）]‹：›{error} | `trunkline serve` 是否在运行？",
    ),
    "check_proxy": Text(
        "check that the proxy runs, permits that port and reaches the node; or add the node's host to NO_PROXY",
        "请确认代理服务器正在运行、允许该端口且能访问节点；或把节点的主机加入 NO_PROXY",
    ),
    "proxy_unusable": Text(
        "the variable {variable} is not the URL of a proxy | "
        "begin it with http://, https:// or socks5://, or add {host} to NO_PROXY",
        "环境变量 {variable} 不是代理的 URL | 请以 http://、https:// 或 socks5:// 开头，或把 {host} 加入 NO_PROXY",
    ),
    "stored_object_unreadable": Text(
        "the store holds a {kind} {name} that this version cannot read: {error}",
        "当前软件版本无法读取存储中的{kind} {name}：{error}",
    ),
    "stored_body_not_json": Text(
        "the body of {source} is not JSON: {error} | restore the store from a backup",
        "{source} 的内容不是 JSON：{error} | 请从备份恢复存储",
    ),
    "stored_body_not_object": Text(
        "the body of {source} is not a JSON object | restore the store from a backup",
        "{source} 的内容不是 JSON 对象 | 请从备份恢复存储",
    ),
    "store_replaced": Text(
        "the configuration was replaced with that of another node | read the store again",
        "配置已被替换为另一节点的配置 | 请重新读取存储",
    ),
    "log_entries_unreadable": Text(
        "entries of a log cannot be read: {error} | restore the store from a backup",
        "无法读取日志条目：{error} | 请从备份恢复存储",
    ),
    "stored_part_missing": Text(
        "a part of {source} is missing | restore the store from a backup",
        "{source} 的部分内容丢失 | 请从备份恢复存储",
    ),
    "store_file_closed": Text("the store {path} is closed", "存储 {path} 已关闭"),
    "stored_history_mismatch": Text(
        "the history of an object does not fit its text | restore the store from a backup",
        "对象的变更历史与其内容不符 | 请从备份恢复存储",
    ),
    "stored_change_unreadable": Text(
        "a change of {source} cannot be read: {error} | restore the store from a backup",
        "无法读取 {source} 的一次变更：{error} | 请从备份恢复存储",
    ),
    "writes_not_kept": Text(
        "the writes after revision {revision} are no longer kept | read the store again",
        "配置版本 {revision} 之后的写入已不再保留 | 请重新读取存储",
    ),
    "state_folder_not_made": Text(
        "cannot make the state folder {folder}: {error}",
        "无法创建状态目录 {folder}：{error}",
    ),
    "response_without_revision": Text(
        "{url} returns no revision: is it a trunkline node?",
        "{url} 没有返回配置版本：请确认该地址是 trunkline 节点",
    ),
    "response_in_other_format": Text(
        "{url} returns {status} in another format: is it a trunkline node?",
        "{url} 返回了 {status}，但格式不符：请确认该地址是 trunkline 节点",
    ),
    "response_not_json": Text(
        "{url} does not return JSON: is it a trunkline node?",
        "{url} 返回的不是 JSON：请确认该地址是 trunkline 节点",
    ),
    "authority_unknown": Text(
        "the certificate of {url} is from an unknown CA | set {variable} to a file with that CA's "
        "certificate; for a node without --tls-cert, `trunkline nodes authority` on its machine prints it",
        "{url} 的证书来自未知的颁发机构 | 请将 {variable} 设为该机构的证书文件；"
        "如果节点未使用 --tls-cert，可在其机器上运行 `trunkline nodes authority` 输出该证书",
    ),
    "authority_of_others": Text(
        "the certificate of {url} is not from this installation's CA, nor from another trusted one | if that "
        "node was reinstalled or restored, join it with a new invitation; for a private CA, set {variable}",
        "{url} 的证书既不是本部署的颁发机构签发的，也不是其他受信任的机构签发的 | "
        "如果该节点经过重装或恢复，请用新的邀请重新加入；如果使用私有颁发机构，请设置 {variable}",
    ),
    "node_without_authority": Text(
        "the node at {url} has no certificate of an installation's CA yet | if it is not just starting, see its log",
        "{url} 的节点还没有本部署的颁发机构签发的证书 | 如果该节点并非正在启动，请查看其日志",
    ),
    "authority_damaged": Text(
        "{path} contains no certificate | replace it with the output of `trunkline nodes authority` on a node",
        "{path} 中没有证书 | 请用节点上 `trunkline nodes authority` 的输出替换该文件",
    ),
    "authority_not_saved": Text(
        "the authority's certificate cannot be saved in {path}: {error}",
        "无法将颁发机构的证书保存到 {path}：{error}",
    ),
    "certificate_refused": Text(
        "the certificate of {url} is refused: {error} | check its names and dates, and the clocks of both machines",
        "{url} 的证书被拒绝：{error} | 请检查证书的名称和有效期，以及两台机器的时钟",
    ),
    "authorities_unreadable": Text(
        "cannot read the trusted certificates: {error} | is {variable} correct?",
        "无法读取受信任的证书：{error} | 请检查 {variable} 是否正确",
    ),
    "client_certificate_unusable": Text(
        "cannot use the client certificate {path}: {error} | is {variable} correct?",
        "无法使用客户端证书 {path}：{error} | 请检查 {variable} 是否正确",
    ),
    "state_folder_not_writable": Text(
        "the user {user} cannot write in the state folder {folder} | give it to that user: chown -R {user}: {quoted}",
        "用户 {user} 无法写入状态目录 {folder} | 请将目录的所有者改为该用户：chown -R {user}: {quoted}",
    ),
}
