"""Warnings about documents, and mistakes in channels of alerts."""

from trunkline.reasons.texts import Text

TEXTS = {
    # Warnings about documents
    "no_enabled_pool": Text(
        "it has no enabled pool with an enabled address, so the other records of the zone answer | "
        "enable one, or disable the access domain",
        "没有任何已启用的地址池含有已启用的地址，因此返回区域自身的记录 | 请启用一个地址池，或停用接入域名",
    ),
    "two_labels": Text(
        "{name} has the same endpoint, {endpoint}, but the server {other}, so a drain of one server leaves the other "
        "in the answers | give both the same name",
        "{name} 的地址同为 {endpoint}，但服务器名称是 {other}，因此摘除其中一台后，另一台仍在解析结果中 | "
        "请使用相同的服务器名称",
    ),
    "similar_label": Text(
        "{name} and {other} count as two servers | if they are one machine, spell the name in one way",
        "{name} 和 {other} 会被视为两台服务器 | 如果是同一台机器，请统一名称的写法",
    ),
    "pools_not_tied": Text(
        "it does not fail over together with {other}, so A and AAAA may stay on different servers | give both pools "
        "and their name the same team",
        "该地址池不会与 {other} 一起切换，因此 A 和 AAAA 可能停留在不同的服务器 | 请让两个地址池及其域名属于同一团队",
    ),
    "lists_not_tied": Text(
        "it has other servers than {other}, so after a failover A and AAAA may stay on different servers | give each "
        "server both IP versions, with the same `server`",
        "其服务器与 {other} 不同，故障切换后 A 和 AAAA 可能停留在不同的服务器 | "
        "请为每台服务器同时配置 IPv4 和 IPv6 地址，并设置相同的 `server`",
    ),
    "ambiguous_server": Text(
        "teams use the name {given} for different servers | write {names: or }",
        "多个团队用 {given} 指代不同的服务器 | 请写成 {names: 或 }",
    ),
    "silence_passes": Text(
        "missing, so a server that hangs or is powered off would pass | "
        "set send and expect, or accept_silence: true for a service that never replies",
        "未填写，因此卡死或断电的服务器也会通过检查 | "
        "请设置 send 和 expect；如果服务从不回复，请设置 accept_silence: true",
    ),
    "expect_with_silence": Text(
        "expect needs a reply, and accept_silence needs none | remove one of them",
        "expect 要求回复，而 accept_silence 不要求回复 | 请删除其中一项",
    ),
    "certificate_not_for_clients": Text(
        "lacks the purpose clientAuth, so servers that verify it refuse every check | "
        "issue one with that purpose from your own CA: public ones such as Let's Encrypt omit it",
        "缺少 clientAuth 用途，验证该证书的服务器会拒绝所有检查 | "
        "请用自己的 CA 签发带有该用途的证书：Let's Encrypt 等公共 CA 签发的证书不含该用途",
    ),
    "refused_certificate_passes": Text(
        "in TLS 1.3 a server refuses it after the handshake, when this check has already passed | "
        "set expect or pattern, so that the check waits for a reply",
        "在 TLS 1.3 中，服务器在握手之后才拒绝客户端证书，此时检查已判为正常 | "
        "请设置 expect 或 pattern，让检查等待回复",
    ),
    "only_checked_host_name": Text(
        "{name} is the only host name that is checked, so if its DNS servers stop answering, that looks like a broken "
        "resolver and it stays up | also monitor an address with a host name in another zone",
        "{name} 是唯一被检查的主机名，其 DNS 服务器无响应时会被当作 Local DNS 故障，该地址仍视为正常 | "
        "请再监控一个主机名属于其他区域的地址",
    ),
    "alerts_are_global": Text(
        "alert_mode global ignores them | use alert_mode instance_config",
        "告警配置为 global 时不使用这些设置 | 请将告警配置设为 instance_config",
    ),
    "nobody_alerted": Text(
        "no contact group receives its alerts | set alert_groups, or use alert_mode global",
        "其状态变化不会通知任何人 | 请指定 alert_groups，或将告警配置设为 global",
    ),
    "dname_above": Text(
        "the DNAME at {above} answers for all names below it, so queries for {name} never reach it | "
        "remove the DNAME, or use a name that is not below it",
        "{above} 处的 DNAME 应答其下所有名称，因此对 {name} 的查询不会到达该接入域名 | 请删除该 DNAME，"
        "或使用不在其下的名称",
    ),
    "below_dname": Text(
        "{name} is below the DNAME at {above}, which answers instead | remove one of them (RFC 6672 section 2.4)",
        "{name} 位于 {above} 处的 DNAME 之下，由后者应答 | 请删除其一（RFC 6672 第 2.4 节）",
    ),
    "wildcard_gap": Text(
        "{wildcard} does not match {name}, which exists[ because of {because}] but has no address | "
        "add an access domain or an address record for {name}",
        "{wildcard} 不应答 {name}：该名称已[因 {because} 而]存在，但没有地址 | 请为 {name} 添加接入域名或地址记录",
    ),
    "more_wildcard_gaps": Text(
        "{wildcard} does not match {count:,} more names that exist but have no address",
        "另有 {count:,} 个已存在但没有地址的名称，{wildcard} 不应答",
    ),
    "several_spf_records": Text(
        "{name} has several SPF records, so receivers may refuse its mail | join them into one",
        "{name} 有多条 SPF 记录，收件方可能因此拒收其邮件 | 请合并为一条",
    ),
    "records_of_other_zone": Text(
        "all records of this file are outside the zone {zone} | import it into the zone that it was made for",
        "此文件中的记录都不属于区域 {zone} | 请将它导入对应的区域",
    ),
    "hides_records": Text(
        "while it is enabled it hides {types:, } of {name} in zone {zone} | use type A or AAAA to keep them",
        "启用期间将隐藏区域 {zone} 中 {name} 的 {types:、} 记录 | 如需保留，请使用类型 A 或 AAAA",
    ),
    "cname_hides_records": Text(
        "resolvers that cache its CNAME do not query {types:, } of {name} in zone {zone} | "
        "use IP addresses instead of domain names, or a name without other records",
        "缓存其 CNAME 的 Local DNS 不会查询区域 {zone} 中 {name} 的 {types:、} 记录 | 请用 IP 地址代替域名，"
        "或使用没有其他记录的名称",
    ),
    "cname_for_share": Text(
        "only a share of the queries gets a CNAME, so queries for {type} get no answer unless the resolver has cached "
        "it | give the IP addresses their own name, and use only pools of domain names",
        "只有部分查询返回 CNAME，因此除非 Local DNS 已缓存该 CNAME，{type} 查询得不到应答 | "
        "请为 IP 地址另设一个域名并只使用域名地址池",
    ),
    "host_is_alias": Text(
        "the {type} of {owner} points to {host}, which is an alias: RFC 2181 does not allow that, and some mail "
        "servers, resolvers and other clients do not follow it | point the record to a name with A or AAAA records",
        "{owner} 的 {type} 记录指向别名 {host}：RFC 2181 不允许这样做，"
        "部分邮件服务器、Local DNS 和其他客户端不会跟随 | 请将记录指向有 A 或 AAAA 记录的名称",
    ),
    "host_can_be_alias": Text(
        "it can answer with a CNAME, but the {type} of {owner}[ and of {more:other name|other names}] points to it: "
        "RFC 2181 does not allow that, and some mail servers, resolvers and other clients do not follow it | "
        "use pools of IP addresses, or point the record to another name",
        "该接入域名可能返回 CNAME，但 {owner}[ 和另外 {more} 个名称]的 {type} 记录指向该域名：RFC 2181 不允许这样做，"
        "部分邮件服务器、Local DNS 和其他客户端不会跟随 | 请使用 IP 地址池，或将记录指向其他名称",
    ),
    "hint_not_steered": Text(
        "the {hint} in the {type} record of {owner} is not steered: clients that use it still reach that address "
        "after a failover or a drain | remove {hint} from the record",
        "{owner} 的 {type} 记录中的 {hint} 不参与调度：故障切换或摘除后，使用该提示的客户端仍会访问原地址 | "
        "请从记录中删除 {hint}",
    ),
    "address_not_steered": Text(
        "the {type} record of {name} is not steered: clients that use it still reach that address after a failover or "
        "a drain | add an access domain of type {type}, or delete the record",
        "{name} 的 {type} 记录不参与调度：故障切换或摘除后，使用该记录的客户端仍会访问原地址 | "
        "请添加 {type} 类型的接入域名，或删除该记录",
    ),
    "service_not_steered": Text(
        "the HTTPS record of {name} sends browsers to {host}, which is not steered: they still use that host after a "
        "failover or a drain | write . as the record's target",
        "{name} 的 HTTPS 记录将浏览器指向不参与调度的 {host}：故障切换或摘除后，浏览器仍会访问该主机 | "
        "请将记录的目标写成 .",
    ),
    "no_default": Text(
        "no member has the line default, so clients on other lines get the first available member | "
        "add the line default to one of them",
        "没有成员设置全局默认线路，因此不属于任何线路的用户解析到第一个可用的成员 | 请为其中一个成员设置线路 default",
    ),
    "lines_ignored": Text(
        "{policy} ignores lines | use the policy {policies: or }, or leave the lines out",
        "策略 {policy} 不使用线路 | 请选择策略 {policies: 或 }，或删去线路",
    ),
    "weights_ignored": Text(
        "{policy} ignores their weights | use the policy {policies: or }, or leave the weights out",
        "策略 {policy} 不使用权重 | 请选择策略 {policies: 或 }，或删去权重",
    ),
    "sticky_needs_weight": Text(
        "answers of the policy {policy} cannot be sticky | use the policy {policies: or }, or leave sticky out",
        "策略 {policy} 不支持会话保持 | 请选择策略 {policies: 或 }，或删去 sticky",
    ),
    "pool_not_sticky": Text(
        "clients keep their pool, but the pool {name} draws an address at random for each query | "
        "set `sticky: true` on that pool too",
        "客户端会固定在同一地址池，但地址池 {name} 每次查询仍随机选择地址 | 请在该地址池上也设置 `sticky: true`",
    ),
    "renaming_moves_clients": Text(
        "{name} is in a sticky list, where its name decides which client networks get it, so renaming it moves "
        "clients | rename it at a quiet time",
        "{name} 所在的列表启用了会话保持，其名称决定哪些客户端网段解析到该成员，因此重命名会迁移部分客户端 | "
        "请在业务低峰时重命名",
    ),
    "database_needs_mode": Text(
        "missing, and port {port} is that of a database, whose former primary may return without the latest writes | "
        "choose manual_failback, so that only an operator moves clients back, or preemptive, so that a passed check "
        "does",
        "未填写，而端口 {port} 是数据库的端口，原主库恢复时可能缺少最新的写入 | 请选择 manual_failback（仅由运维人员"
        "切回），或 preemptive（通过健康检查后自动切回）",
    ),
    "mysql_punishes": Text(
        "MySQL on port 3306 blocks or delays a host that only connects, or whose logins it refuses | check it with an "
        "account: the protocol mysql, or in a scenario the URL mysql://USER@HOST[; or else fill in {field}]",
        "端口 3306 上的 MySQL 会封禁或延迟只建立连接、或登录屡被拒绝的主机 | 请使用账号检查：选择协议 mysql，或在场景中"
        "使用 URL mysql://USER@HOST[；否则请填写 {field}]",
    ),
    "pool_has_two_databases": Text(
        "the pool {pool} would give clients several databases at once | give each database its own pool, or choose "
        "another sequence_mode",
        "地址池 {pool} 会让客户端同时解析到多个数据库 | 请为每个数据库单独建一个地址池，或选择其他 sequence_mode",
    ),
    "versions_would_part": Text(
        "IPv4 and IPv6 clients could get different servers for good | give both addresses of each machine the same "
        "`server`, and both lists the same machines, mode and team",
        "IPv4 和 IPv6 的客户端可能长期解析到不同的服务器 | 请为每台机器的两个地址设置相同的 `server`，并让两个列表"
        "的机器、模式和所属团队都相同",
    ),
    "sequence_mode_ignored": Text(
        "{policy} ignores it | use the policy {policies: or }, or leave sequence_mode out",
        "策略 {policy} 不使用此项 | 请选择策略 {policies: 或 }，或删去 sequence_mode",
    ),
    "sites_lack_ipv4": Text(
        "there is no IPv4 server at {names:; }, so nearby users without IPv6 get a more distant site | give its server "
        "such an address« with `trunkline server add SERVER IP --site SITE`»",
        "{names:、} 没有 IPv4 服务器，附近没有 IPv6 的用户会解析到更远的站点 | 请«用 `trunkline server add SERVER IP "
        "--site SITE` »为其服务器补上地址",
    ),
    "uneven_ipv6": Text(
        "only some servers have IPv6, and they get all users who prefer it | give each server IPv6, or disable this "
        "access domain. Unless weights or turns divide the users, it is enough to give both addresses of a server the "
        "same `server`, with `all_down: empty` here",
        "只有部分服务器有 IPv6，所有优先使用 IPv6 的用户都会解析到这些服务器 | 请为每台服务器添加 IPv6，"
        "或停用此接入域名。若未按权重或轮询分配用户，只需为同一台服务器的两个地址填写相同的 `server`，"
        "并在此处设置 `all_down: empty`",
    ),
    "all_down_records_ignored": Text(
        "they are not used, because all_down is {all_down} | use all_down records, or leave them out",
        "all_down 为 {all_down}，因此不使用这些记录 | 请将 all_down 设为 records，或删去这些记录",
    ),
    "member_without_lines": Text(
        "without lines it is only used when the members for the client's line and for default are down | "
        "add lines, such as default",
        "未设置线路的成员，仅在用户线路和全局默认线路的成员都不可用时使用 | 请设置线路，例如 default",
    ),
    "private_address": Text(
        "{name} has the private IP address {endpoint}, which users on the internet get but cannot reach | "
        "set its endpoint to the public IP address, or use it only for a custom line of private networks",
        "{name} 的 IP 地址 {endpoint} 是内网地址，公网用户会解析到该地址，但无法访问 | "
        "请将其 endpoint 改为公网 IP 地址，或只将其用于内网网段的自定义线路",
    ),
    "active_member_restored": Text(
        "{member} becomes the active member, as in the file", "按文件所记，{member} 成为当前成员"
    ),
    "standbys_never_used": Text(
        "{name} has no monitors, so it always counts as up, and {standbys:, } will never be used | "
        "add monitors to {name}",
        "{name} 没有监控，始终视为可用，因此不会切换到 {standbys:、} | 请为 {name} 添加监控",
    ),
    "standby_pools_never_used": Text(
        "no address of the pool {name} has a monitor, so it always counts as up, and {standbys:, } will never be used "
        "| add monitors to its addresses",
        "地址池 {name} 的地址都没有监控，始终视为可用，因此不会切换到 {standbys:、} | 请为其中的地址添加监控",
    ),
    "manual_status_ignored": Text(
        "it only applies in manual mode, so the address is used | use mode manual, or enabled false",
        "仅在手动模式下有效，因此该地址仍会使用 | 请将 mode 设为 manual，或停用该地址",
    ),
    "first_node_missing": Text(
        "there is no node {name}, so no change waits for it | «`trunkline show nodes`¦the page Nodes and agents» "
        "lists the names",
        "没有节点 {name}，因此变更不会等待该节点 | 可用« `trunkline show nodes` ¦“节点与探针”页面»列出节点名称",
    ),
    "literal_line_end": Text(
        r"it has a backslash and a letter, not a line end | in YAML, \r and \n end a line only in double quotes",
        r"其中是反斜杠加字母，而不是换行符 | 在 YAML 中，\r 和 \n 只有写在双引号内才表示换行",
    ),
    "tie_of_two": Text(
        "it runs at two locations ({locations:, }), so a server that only one of them cannot reach stays in answers | "
        "add a third location, start them with --reference, or set tie in the settings",
        "该监控只在两个探测点（{locations:、}）运行，只有一个探测点无法访问的服务器会留在解析结果中 | "
        "请增加第三个探测点、启动时加上 --reference，或在设置中指定 tie",
    ),
    "node_alerts_left_out": Text(
        "no alert is sent when a node or an agent fails | add node_problem and node_recovered",
        "节点或探测点故障时不会通知任何联系人 | 请添加 node_problem 和 node_recovered",
    ),
    "window_ignored": Text(
        "it has no effect without per_cent | set brake.per_cent too",
        "未设置 per_cent 时切换保护不生效 | 请同时设置 brake.per_cent",
    ),
    "not_delegated": Text(
        "its parent zone {parent} does not delegate it, so resolvers that follow delegations do not find it | "
        "add {{name: {name}., type: NS, data: […]}} to {parent}",
        "父域 {parent} 没有委派该区域，Local DNS 无法找到该区域 | "
        "请在 {parent} 中添加 {{name: {name}., type: NS, data: […]}}",
    ),
    "lines_without_addresses": Text(
        "the line table has no addresses for {lines:, }[ and {more} more], so no client matches",
        "线路表中没有{lines:、}[和另外 {more} 条]线路的地址，因此不会匹配任何用户",
    ),
    "lines_with_few_addresses": Text(
        "the line table lacks the province of many IPv4 addresses, so by estimate "
        "only a part of the clients match {found:, }[ and {more} more]",
        "线路表缺少许多 IPv4 地址的省份，估计只有部分用户能匹配这些线路：{found:、}[，另有 {more} 条]",
    ),
    "line_share": Text("{line} ({percent} %)", "{line}（{percent}%）"),
    "fetch_provinces": Text(
        "[add the wider line {line}, or ]fetch more provinces: `trunkline lines fetch-provinces`",
        "请[添加上级线路 {line}，或]获取更多省份数据：`trunkline lines fetch-provinces`",
    ),
    "import_networks": Text(
        "import networks«: `trunkline lines import FILE --line {name}`¦ on the page Lines»",
        "请导入网段«：`trunkline lines import FILE --line {name}`¦（“线路”页面）»",
    ),
    "add_wider_line": Text(
        "add the wider line {line}, or import networks«: `trunkline lines import FILE --line {name}`¦ on the page "
        "Lines»",
        "请添加上级线路 {line}，或导入网段«：`trunkline lines import FILE --line {name}`¦（“线路”页面）»",
    ),
    "asns_unknown": Text(
        "the line table knows no network of {asns:, }, so no client matches by it | "
        "import AS data: `trunkline lines update`",
        "线路表中没有 {asns:、} 的网段，因此不会匹配任何用户 | 请导入 AS 数据：`trunkline lines update`",
    ),
    "override_not_stored": Text(
        "applies at once to this node and to those that it reaches, and is written to the store later: {error}",
        "已在本节点及其可达的节点上立即生效，稍后写入存储：{error}",
    ),
    "earlier_change_unwritten": Text("an earlier change of it still waits for the store", "此前的变更仍在等待写入存储"),
    "lines_overlap": Text(
        "more than {limit} combinations of lines | reduce the overlap between custom lines",
        "线路的组合超过 {limit} 种 | 请减少互相重叠的自定义线路",
    ),
    # Channels of alerts
    "webhook": Text(
        "is the address of a web page or webhook, not an Apprise URL",
        "是网页或 webhook 的地址，而不是 Apprise URL",
    ),
    "alerts_missing": Text(
        "alerts are not installed on this node | pip install {name}",
        "该节点未安装告警功能 | pip install {name}",
    ),
    "scheme_missing": Text(
        "has no scheme | it begins like mailto:// or dingtalk://; docs/alerts.md shows the usual ones",
        "缺少协议 | 应以 mailto:// 或 dingtalk:// 等开头；常用格式见 docs/zh-CN/alerts.md",
    ),
    "url_incomplete": Text("is not a complete {scheme}:// URL", "不是完整的 {scheme}:// URL"),
    "special_in_credentials": Text(
        "contains special characters in the user name or password | write {spelled: and }",
        "用户名或密码中含有特殊字符 | 请编码：{spelled:，}",
    ),
    "percent_in_query": Text(
        "contains a % in user= or pass= | write USER:PASSWORD before the @ and the host, with % as %25",
        "user= 或 pass= 中含有 % | 请将“用户名:密码”写在 @ 和主机名之前，并将 % 写成 %25",
    ),
    "semicolon_in_query": Text(
        "contains a ; in a value after the ?, which would cut the value short | write ; as %3B",
        "? 之后的某个值中含有 ;，该值会被截断 | 请将 ; 写成 %3B",
    ),
    "scheme_unknown": Text(
        "{scheme}:// is not a scheme that Apprise supports | docs/alerts.md shows the usual ones",
        "Apprise 不支持 {scheme}:// | 常用格式见 docs/zh-CN/alerts.md",
    ),
    "no_service_url": Text("not a URL | copy it from the page of the service", "这不是 URL | 请从服务的设置页面复制"),
    "incomplete_service_url": Text(
        "the URL of a {service} robot is {begins}… | copy it from the settings of the robot",
        "{service} 机器人的 URL 形如 {begins}… | 请从机器人的设置页面复制",
    ),
    "no_mail_address": Text("not an e-mail address", "这不是邮件地址"),
    "no_mail_server": Text(
        "not a valid mail server | write its name, and its port if needed: mail.example.com:465",
        "这不是邮件服务器 | 请填写服务器名称，必要时加上端口：mail.example.com:465",
    ),
}
