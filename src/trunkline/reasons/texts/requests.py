"""Refused requests."""

from trunkline.reasons.texts import Text

TEXTS = {
    "unknown_parameter": Text("unknown parameter | this route has no parameters", "未知参数 | 该接口不接受参数"),
    "unknown_line_field": Text(
        "unknown field {given} | the fields are {names:, }",
        "未知字段 {given} | 可用的有：{names:、}",
    ),
    "in_the_future": Text("is in the future | give a time in the past", "是将来的时间 | 只能查询过去的时间"),
    "place_without_agent": Text(
        "only tokens with the role agent can be bound to a location | leave it out, or use that role",
        "只有角色为 agent 的令牌才能限定探测点 | 请去掉探测点，或改用该角色",
    ),
    "in_the_past": Text(
        "is in the past | give a time in seconds since the epoch",
        "已是过去的时间 | 请填写自 1970 年起的秒数",
    ),
    "override_expired": Text(
        "is in the past | leave out the override, or give it a time in the future, in seconds since the epoch",
        "已是过去的时间 | 请删去强制状态，或填写将来的时间（自 1970 年起的秒数）",
    ),
    "not_a_cut": Text(
        "{given} is not an address and a line | write them with a colon, such as server-telecom:mobile",
        "{given} 不是地址加线路 | 请用冒号分隔，例如 server-telecom:mobile",
    ),
    "no_location_on_line": Text(
        "no location on {line} checks {address}, so nothing would notice | "
        "run an agent on it, or set `lines` of a location",
        "{line}上没有探测点检查 {address}，无法发现故障 | 请在该线路运行探针，或为探测点设置线路",
    ),
    "nothing_to_simulate": Text(
        "nothing to simulate | name an address, a pool or a line",
        "没有可模拟的内容 | 请填写地址、地址池或线路",
    ),
    "not_found": Text("there is no {kind} {name}", "没有{kind} {name}"),
    "listed_by": Text(
        "«`trunkline {command}` lists¦the search finds» them", "可用« `trunkline {command}` 列出¦搜索查找»"
    ),
    "layer_name_refused": Text("{cause} | choose another name« (--name)»", "{cause} | 请使用其他名称«（--name）»"),
    "body_has_other_name": Text(
        "the body has the name {name}, but the path has another name« | use the same name; POST /v1/rename renames "
        "an object»",
        "正文中的名称是 {name}，与路径中的不同« | 请使用相同的名称；POST /v1/rename 可以改名»",
    ),
    "no_record_type": Text("{given} is not a record type", "{given} 不是记录类型"),
    "not_csv": Text("this is not a CSV file: {error}", "这不是 CSV 文件：{error}"),
    "columns_missing": Text(
        "the columns address and line are required | begin with the header address,line,name",
        "需要 address 和 line 两列 | 第一行请写 address,line,name",
    ),
    "no_resolvers": Text(
        "it contains no resolvers | begin with the header address,line,name, followed by a row for each",
        "其中没有 Local DNS | 第一行请写 address,line,name，其后每行一个",
    ),
    "client_token_invalid": Text(
        "{given} is not 1 to 64 printable ASCII characters | use a random UUID",
        "{given} 不是 1 到 64 个可打印的 ASCII 字符 | 建议使用随机 UUID",
    ),
    "checked_by_node": Text(
        "the node itself checks from this location | give the agent another location",
        "该探测点由节点自身检查 | 请为探针指定其他探测点",
    ),
    "ambiguous": Text(
        "{given} may mean {names: or } | write its full name",
        "{given} 可能是 {names: 或 } | 请填写完整名称",
    ),
    "not_renamable": Text(
        "a {kind} cannot be renamed: only {kinds:, } can | create a new one and delete the old one",
        "{kind}不能改名，可以改名的有：{kinds:、} | 请新建一个，再删除原来的",
    ),
    "new_name_is_ip": Text(
        "{name} is an IP address | choose a name such as mobile-1; «`trunkline server set`¦“Edit”» changes IP "
        "addresses",
        "{name} 是 IP 地址 | 请使用 mobile-1 这样的名称；修改 IP 地址请用« `trunkline server set`¦“编辑”»",
    ),
    "name_taken": Text(
        "the {noun} {name} already exists | choose another name",
        "{noun} {name} 已存在 | 请使用其他名称",
    ),
    "change_or_delete": Text(
        "change it« with apply, or `trunkline delete {kind} {name}`¦, or delete it»",
        "请«用 apply 修改该对象，或执行 `trunkline delete {kind} {name}`¦修改或删除该对象»",
    ),
    "choose_pool_name": Text("choose another name for it", "请使用其他名称"),
    "choose_prefix": Text("choose another «--»prefix for the names", "请使用其他名称前缀"),
    "create_zone": Text(
        "create one with «--»zone {name}; or apply the zone first", "请填写要新建的区域，例如 {name}；或先新建该区域"
    ),
    "revision_changed": Text(
        "the store is at revision {revision}, not {expected}; read it again and retry",
        "当前配置版本是 {revision}，而不是 {expected}；请重新读取后再试",
    ),
    "preview_outdated": Text(
        "the objects have changed since the preview, so nothing was written",
        "预览之后对象已有变化，因此未写入任何内容",
    ),
    "document": Text("{kind} {name}", "{kind} {name}"),
    "and_more": Text("{names:, } and {more:,} more", "{names:、} 和另外 {more:,} 项"),
    "still_needed": Text(
        "{document} is still needed by {others:, }[ (and through them by {indirect:, })]; change or delete those first",
        "{document} 仍被 {others:、} 使用[（并间接被 {indirect:、} 使用）]；请先修改或删除这些对象",
    ),
    "nothing_written": Text("nothing was written yet", "尚无变更记录"),
    "history_cut": Text(
        "the history begins at {at}: older entries have been deleted",
        "变更历史从 {at} 开始：更早的记录已删除",
    ),
    "history_begins": Text(
        "the history begins at {at}: before that nothing was written",
        "变更历史从 {at} 开始：在此之前没有变更",
    ),
    "health_unknown": Text("the health at {at} is not known", "没有 {at} 的健康状态记录"),
    "line_not_found": Text(
        "there is no line {name}; [did you mean {close}? ]«`trunkline lines tree`¦the page Lines» lists them",
        "没有线路 {name}；[是否想写 {close}？]可用« `trunkline lines tree` ¦“线路”页面»列出全部线路",
    ),
    "line_without_clients": Text(
        "no client is known to be on line {line}: the line table has no address for it",
        "没有已知用户属于{line}线路：线路表中没有该线路的地址",
    ),
    "line_table_changed": Text(
        "the line table has changed in the meantime: check again which clients this moves",
        "在此期间线路表已更换：请重新预览影响范围",
    ),
    "line_table_first": Text(
        "there is no line table to go back to: the built-in one is the first",
        "没有可恢复的线路表：内置线路表是第一个",
    ),
    "line_table_busy": Text(
        "another line table job is running; try again when it has finished",
        "另一个线路表任务正在运行；请在其完成后再试",
    ),
    "operation_ended": Text(
        "not applied, because it has ended | remove it from the file, or give it a later time",
        "已经结束，因此不予应用 | 请将其从文件中删除，或填写更晚的时间",
    ),
    "operation_exported": Text(
        "not applied, because it is from an export and may be outdated | remove it from the file; to apply it, «use "
        "`--with-overrides` or »remove its field `by`",
        "来自导出，可能已经过时，因此不予应用 | 请将其从文件中删除；如需应用，请«使用 `--with-overrides` 或»删去其 "
        "`by` 字段",
    ),
    "prune_keeps_operations": Text(
        "not in the files, but not pruned: {names:, } | to end one, run `{command}`",
        "不在文件中，但 prune 不会删除：{names:、} | 如需结束，请执行 `{command}`",
    ),
    "drain_continues": Text(
        "the drain of {names:, }[ and {more} more] continues, {author}",
        "{names:、}[ 及另外 {more} 台服务器] 的摘除继续生效，该摘除{author}",
    ),
    "prune_deletes_all": Text(
        "there are no objects to apply, so prune would delete all {count} objects of the node | "
        "leave out prune, or apply the objects to keep; `trunkline delete` deletes one",
        "没有要应用的配置，因此 prune 会删除节点的全部 {count} 项配置 | 请去掉 prune，或应用要保留的配置；"
        "`trunkline delete` 可删除单项",
    ),
    "body_empty": Text("the body is empty: send JSON", "请求正文为空：请发送 JSON"),
    "body_json_mistake": Text("broken JSON in line {number}: {cause}", "JSON 第 {number} 行有误：{cause}"),
    "body_lone_surrogate": Text(
        "broken JSON: a surrogate without its pair is not a character",
        "JSON 有误：不成对的代理项不是有效字符",
    ),
    "body_too_deep": Text("broken JSON: it is nested too deeply", "JSON 有误：嵌套层数过多"),
    "body_invalid_json": Text("broken JSON: {error}", "JSON 有误：{error}"),
    "body_invalid_gzip": Text(
        "the body is not one complete gzip stream: compress it with gzip, or leave out Content-Encoding",
        "请求正文不是一个完整的 gzip 数据流：请用 gzip 压缩，或去掉 Content-Encoding",
    ),
    "body_over_limit": Text("the body has more than {size:,} bytes", "请求正文超过 {size:,} 字节"),
    "body_too_large": Text(
        "the body has more than {size:,} bytes ({mib} MiB): send it in parts",
        "请求正文超过 {size:,} 字节（{mib} MiB）：请分批发送",
    ),
    "preconditions_exclusive": Text(
        "If-Match and If-None-Match exclude each other: send one",
        "If-Match 与 If-None-Match 不能同时使用：请只发送其中一个",
    ),
    "if_none_match_invalid": Text(
        "If-None-Match: {given} is not supported: send * to create only",
        "不支持 If-None-Match: {given}：如需仅在对象不存在时创建，请发送 *",
    ),
    "if_match_invalid": Text(
        'If-Match: {given} is not an ETag of this API: send the one from GET, such as "12", or *',
        'If-Match: {given} 不是本 API 的 ETag：请发送 GET 返回的 ETag（例如 "12"）或 *',
    ),
    "route_not_found": Text(
        "there is no route {path}: /openapi.json lists all routes",
        "没有接口 {path}：/openapi.json 列出了全部接口",
    ),
    "node_is_older": Text(
        "the node is too old for this command[: it has no route {path}] | upgrade the node, or correct a wrong URL",
        "节点版本过旧，不支持此命令[：没有接口 {path}] | 请升级节点；如果是 URL 有误，请更正",
    ),
    "node_is_newer": Text(
        "the node has a value that this release does not know | upgrade trunkline on this machine",
        "节点上有当前版本不认识的值 | 请升级本机的 trunkline",
    ),
    "body_incomplete": Text("the connection ended before the body did", "请求正文尚未传完，连接已断开"),
    "request_internal_error": Text(
        "internal error: {error} | see the node's log",
        "内部错误：{error} | 请查看节点的日志",
    ),
    "location_not_found": Text(
        "there is no location {name}: add it to `places` in the configuration first",
        "没有探测点 {name}：请先将其添加到配置的 `places` 中",
    ),
    "no_dns_port": Text("this node listens on no DNS port", "本节点没有监听任何 DNS 端口"),
    "dns_port_silent": Text(
        "DNS at {host} port {port} does not answer: {error}",
        "{host} 端口 {port} 上的 DNS 没有应答：{error}",
    ),
    "dns_port_fails": Text(
        "DNS at {host} port {port} answers {rcode} for the zone {zone}",
        "{host} 端口 {port} 上的 DNS 对区域 {zone} 返回 {rcode}",
    ),
    "if_match_missing": Text(
        "{kind} {name} does not exist, as If-Match: * requires: leave out the header to create it",
        "{kind} {name} 不存在，不满足 If-Match: *：如需创建，请去掉该请求头",
    ),
    "change_contested": Text(
        "others keep changing the configuration[ of {names:, }], so this change was not made | repeat it when they "
        "have finished, or send it to the node that they use",
        "其他人一直在修改配置[（{names:、}）]，因此本次变更未能执行 | 请等他们完成后重试，或发往他们使用的节点",
    ),
    "conflicts_with_newer_write": Text(
        "the change conflicts with a newer write at another node: {cause}",
        "该变更与另一节点上较新的写入冲突：{cause}",
    ),
    "no_authority": Text(
        "this installation has no CA of its own | the first invitation creates it, or a node that starts with "
        "--https and without --tls-cert",
        "本部署还没有自己的证书颁发机构 | 首次发出邀请，或节点带 --https 而不带 --tls-cert 启动时，会自动创建",
    ),
    "no_cookie_secret": Text(
        "there is no cookie secret yet: a node makes one at its start",
        "尚无 Cookie 密钥：节点启动时会生成",
    ),
    "brake_holds_nothing": Text("the brake holds nothing", "切换保护当前没有暂缓任何切换"),
    "client_token_reused": Text(
        "the client token {given} was used for another request already, answered at revision {revision}: use a new "
        "token for a new request",
        "幂等键 {given} 已用于另一个请求（配置版本 {revision}）：新的请求请使用新的幂等键",
    ),
    "body_json_unexpected": Text(
        "broken JSON in line {number}, column {column}: {error}, not {character}",
        "JSON 第 {number} 行第 {column} 列有误：{error}，实际为 {character}",
    ),
    "body_json_ends": Text(
        "broken JSON in line {number}, column {column}: {error}; the text ends at this position",
        "JSON 第 {number} 行第 {column} 列有误：{error}；文本在该位置结束",
    ),
    "request_refused": Text(
        "{method} {path}: {cause}[: use {methods:, }]",
        "{method} {path}：{cause}[：请使用 {methods:、}]",
    ),
    "method_not_allowed": Text("Method Not Allowed", "不支持该请求方法"),
    "invalid_http_request": Text("Invalid HTTP request received.", "收到无效的 HTTP 请求"),
}
