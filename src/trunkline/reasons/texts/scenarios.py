"""Scenarios: the choice of how soon users move, and what the created objects promise and cost."""

from trunkline.reasons.texts import Text

TEXTS = {
    "check_not_url": Text(
        "is not the URL of a page | write it as https://www.example.com/health or http://www.example.com:8080/",
        "不是网页的 URL | 请写成 https://www.example.com/health 或 http://www.example.com:8080/ 的形式",
    ),
    "check_with_credentials": Text(
        "the URL cannot contain a user name or password | check a public page, or give the monitor an Authorization "
        "header afterwards",
        "URL 不能包含用户名或密码 | 请检查公开的页面，或在创建后为监控添加 Authorization 请求头",
    ),
    "check_of_address": Text(
        "every server would be asked for the web site {address} | write the name that users type in the URL; checks "
        "still connect to each server's own address",
        "这样会向每台服务器请求站点 {address} | 请在 URL 中填写用户访问的域名；检查仍会连接各服务器自己的地址",
    ),
    "check_not_database_url": Text(
        "is not the URL of a database | write it as postgresql://USER@db.example.com:5432/DATABASE, "
        "mysql://USER@db.example.com or redis://db.example.com",
        "不是数据库的 URL | 请写成 postgresql://USER@db.example.com:5432/DATABASE、mysql://USER@db.example.com 或 "
        "redis://db.example.com 的形式",
    ),
    "check_with_password": Text(
        "the URL cannot contain a password, because others could see it | «type it at the prompt, or set "
        "TRUNKLINE_CHECK_PASSWORD; in the API, give it as password¦enter it as the password»",
        "URL 不能包含密码，否则可能被他人看到 | «请在提示时输入，或设置 TRUNKLINE_CHECK_PASSWORD；使用 API 时请填写 "
        "password¦请在密码栏中填写»",
    ),
    "check_with_options": Text(
        "the URL has an option that checks do not know | keep only sslmode, with one of {modes:, }",
        "URL 含有检查不支持的选项 | 请只保留 sslmode，取值为 {modes:、} 之一",
    ),
    "database_of_address": Text(
        "the URL has an IP address | write the name that clients use; checks still connect to each server's own "
        "address",
        "URL 中是 IP 地址 | 请填写客户端使用的域名；检查仍会连接各服务器自己的地址",
    ),
    "needs_database_check": Text(
        "{field} needs the URL of a database | give «--»check, such as postgresql://USER@db.example.com",
        "{field} 需要数据库的 URL | 请填写 «--»check，如 postgresql://USER@db.example.com",
    ),
    "database_needs_account": Text(
        "port {port} is that of a database, and a tcp check cannot tell which server accepts writes | check a URL "
        "such as postgresql://USER@db.example.com:{port}, or choose «--sequence-mode¦what happens when the primary "
        "recovers»: manual_failback, so that only an operator moves clients back, or preemptive, so that a passed "
        "check does",
        "端口 {port} 是数据库的端口，而 tcp 检查无法判断哪台服务器可写 | 请检查 "
        "postgresql://USER@db.example.com:{port} 这样的 URL，或选择« --sequence-mode¦主库恢复后的做法»："
        "manual_failback（仅由运维人员切回）或 preemptive（检查通过即切回）",
    ),
    "check_contradicted": Text(
        "{field} contradicts the URL of the check | leave out {field}, and write it in the URL",
        "{field} 与检查的 URL 矛盾 | 请去掉 {field}，将其写在 URL 中",
    ),
    "needs_https_check": Text(
        "{field} needs a check over HTTPS | check a URL that begins with https://, or leave out {field}",
        "{field} 仅适用于 HTTPS 检查 | 请检查以 https:// 开头的 URL，或去掉 {field}",
    ),
    "within_invalid": Text(
        "{given} is not a duration | write 10s, 30s or 1m30s", "{given} 不是时长 | 请写成 10s、30s 或 1m30s"
    ),
    "within_too_short": Text(
        "{seconds} s is too short to confirm a failure and let caches expire | choose {shortest}s or more",
        "{seconds} 秒不足以确认故障并等待缓存过期 | 请选择 {shortest}s 或更长",
    ),
    "within_exceeded": Text(
        "with {values:, }, users move within {seconds} s, not {within} s | give lower values, or leave out these "
        "options or within",
        "按 {values:、}，用户在 {seconds} 秒内切换，达不到 {within} 秒 | 请调低或去掉这些选项，或去掉 within",
    ),
    "users_move_within": Text("users move within {seconds} s: {cause}", "用户在 {seconds} 秒内切换：{cause}"),
    "within_missed": Text(
        "this is longer than the chosen {within} s | lower the TTL, or check the existing addresses more often",
        "这超过了所选的 {within} 秒 | 请调低 TTL，或提高已有地址的检查频率",
    ),
    "failover_price": Text(
        "each location checks each server every {interval} s; resolvers ask again every {ttl} s; "
        "a response slower than {timeout} s counts as a failure",
        "每个探测点每 {interval} 秒检查一次每台服务器；Local DNS 每 {ttl} 秒重新查询；响应慢于 {timeout} 秒即算失败",
    ),
    "all_down_not_changed": Text(
        "{name} exists, and keeps its all_down | to change it, «run `trunkline set domain {name} {setting}`¦edit the "
        "access domain»",
        "{name} 已存在，其 all_down 保持不变 | 如需修改，请«运行 `trunkline set domain {name} "
        "{setting}`¦编辑该接入域名»",
    ),
    "public_name_taken": Text(
        "{name} is also a public name of {other} | remove it from one of them",
        "{name} 同时是 {other} 的业务域名 | 请从其中一个接入域名中删除",
    ),
    "server_replaces_itself": Text(
        "{endpoint} is given as its own replacement, so users could never move | give the address of another server",
        "{endpoint} 被指定为它自己的替代服务器，用户将无处可切换 | 请填写另一台服务器的地址",
    ),
    "name_of_name_server": Text(
        "{name} is a name server of the zone {zone}, which would be lost with its address | choose another name",
        "{name} 是区域 {zone} 的域名服务器，替换其地址会导致整个区域无法解析 | 请使用其他域名",
    ),
    "servers_given_twice": Text(
        "the servers and pools are taken from another name | leave out {name}, or that name",
        "服务器和地址池已取自另一个域名 | 请去掉 {name}，或去掉该域名",
    ),
    "name_without_servers": Text(
        "{name} is no access domain with servers | give the name of one",
        "{name} 不是带有服务器的接入域名 | 请填写已有的接入域名",
    ),
    "pools_of_other_policy": Text(
        "{name} has the policy {policy}, but this scenario has {wanted} | the scenario `custom` shares any pools",
        "{name} 的策略是 {policy}，而此场景的策略是 {wanted} | 场景 `custom` 可以共用任何地址池",
    ),
    "servers_of_other_policy": Text(
        "{name} has the policy {policy}, but this scenario has {wanted} | choose the scenario of that name",
        "{name} 的策略是 {policy}，而此场景的策略是 {wanted} | 请选择该域名所用的场景",
    ),
    "ambiguous_pairs": Text(
        "{name} has {ipv4} IPv4 and {ipv6} IPv6 addresses, so it is unclear which belong to one server | give both "
        "addresses of each server, as in 192.0.2.1,2001:db8::1,192.0.2.2,2001:db8::2; add a server with only one later",
        "{name} 有 {ipv4} 个 IPv4 地址和 {ipv6} 个 IPv6 地址，无法确定哪些属于同一台服务器 | 请依次填写每台服务器的"
        "两个地址，如 192.0.2.1,2001:db8::1,192.0.2.2,2001:db8::2；只有一个地址的服务器请稍后添加",
    ),
    "non_preemptive_versions": Text(
        "with {mode}, IPv4 and IPv6 could stay at different sites for good | give both addresses of every "
        "server, or only one IP version",
        "使用 {mode} 时，IPv4 和 IPv6 可能长期停留在不同的站点 | 请填写每台服务器的两个地址，或只填写一种 IP 版本",
    ),
    "scenario_fails_back": Text(
        "port {port} is that of a database, and this scenario sends clients back to a former primary | use "
        "active-standby",
        "端口 {port} 是数据库的端口，而此场景会把客户端切回原主库 | 请使用 active-standby",
    ),
    "servers_of_secret_query": Text(
        "the check of {name} has a query, which is a secret and is not copied | give the new check its URL or path",
        "{name} 的检查带有查询参数，这属于敏感信息，不会被复制 | 请为新的检查指定 URL 或路径",
    ),
    "servers_of_non_preemptive": Text(
        "{name} keeps an active member, which a new name would not follow« | use --pools-of»",
        "{name} 会保持当前成员，而新域名不会跟随该成员« | 请改用 --pools-of»",
    ),
    "servers_of_out_of_service": Text(
        "an operator has taken {names:, } out, and the new name would answer with that server | put it back first«, "
        "or use --pools-of»",
        "{names:、} 已被操作员下线，而新域名会解析到该服务器 | 请先将其恢复«，或改用 --pools-of»",
    ),
    "enter_node_address": Text("Enter this node's public IP address.", "请填写本节点的公网 IP 地址。"),
    "enter_node_addresses": Text("Enter the public IP address of each node.", "请填写各节点的公网 IP 地址。"),
    "only_operator_returns": Text(
        "after a failover, clients stay on the standby until you fail back« with `trunkline fail-back {name}`»",
        "故障切换后，客户端会留在备用服务器上，直到手动切回«（`trunkline fail-back {name}`）»",
    ),
    "returns_at_failure": Text(
        "after a failover, clients stay on the standby, and return by themselves only if that fails",
        "故障切换后，客户端会留在备用服务器上，仅在其故障时才自动切回",
    ),
    "returns_by_itself": Text(
        "after a failover, clients return by themselves when the primary passes its checks again",
        "故障切换后，主服务器一旦重新通过检查，客户端就会自动切回",
    ),
    "replicas_pass": Text(
        "read-only servers get clients too | to follow the server that accepts writes, use active-standby",
        "只读服务器也会分到客户端 | 如需让域名跟随可写的服务器，请使用 active-standby",
    ),
    "checks_ask_for": Text(
        "checks ask for {host}[, with the path {path}] | if users type another name, make it the host of the "
        "monitor {monitor}",
        "检查请求的域名是 {host}[，路径是 {path}] | 如果用户访问的是其他域名，请将其设为监控 {monitor} 的 host",
    ),
    "use_small_zone": Text(
        "leave the domain at its provider: give the name {name} with «--»zone {zone}«[ --host {host}]», and add the "
        "records that are then printed; to move the whole domain instead, begin with `trunkline import`",
        "建议将域名留在现有服务商：请改用名称 {name} 和区域 «--zone »{zone}«[ --host {host}]»，然后添加输出的记录；"
        "如需迁移整个域名，请从 `trunkline import` 开始",
    ),
    "move_domain": Text(
        "move the whole domain with `trunkline import` and `trunkline compare`; or, if it is not in use yet, create "
        "its zone «with --zone »{name}",
        "请用 `trunkline import` 和 `trunkline compare` 迁移整个域名；如果该域名尚未使用，可«用 --zone {name} "
        "»新建区域",
    ),
    "whole_domain": Text(
        "{zone} is a whole domain: once it is delegated, mail and all other names that this zone lacks stop "
        "working | if the domain is in use at another provider, first copy its records with `trunkline import`, and "
        "check them with `trunkline compare`",
        "{zone} 是整个域名：委派到 trunkline 后，邮件以及本区域中缺少的其他名称都将无法解析 | "
        "如果该域名正在其他服务商处使用，请先用 `trunkline import` 导入其记录，再用 `trunkline compare` 核对",
    ),
    "apex_without_cname": Text(
        "{name} is the apex of its domain, which cannot have a CNAME record | use a name such as www.{name}, or move "
        "the whole domain with `trunkline import` and `trunkline compare`",
        "{name} 是根域名，不能添加 CNAME 记录 | "
        "请使用 www.{name} 这样的名称，或用 `trunkline import` 和 `trunkline compare` 迁移整个域名",
    ),
    "nameservers_outside": Text(
        "name servers outside {zone} need A or AAAA records in their own zones: {names:, }",
        "位于 {zone} 之外的 NS 服务器需要在各自的区域中有 A 或 AAAA 记录：{names:、}",
    ),
    "name_servers_not_used": Text(
        "the given name servers are not used, because the zone {zone} exists | to change its records, «edit the "
        "output of `trunkline export` and apply it, or use the console¦open the zone's page»",
        "区域 {zone} 已存在，因此未使用指定的 NS 服务器 | 如需修改其记录，请«编辑 `trunkline export` 的输出后再应用，"
        "或使用控制台¦打开区域页面»",
    ),
    "public_addresses_unknown": Text(
        "the zone does not list the nodes, because no public address of {nodes:, } is known« | to list them, undo "
        "this, and give --nameservers and --nameserver-addresses»",
        "{nodes:、} 的公网地址未知，因此区域中没有列出各节点« | 如需列出，请撤销本次修改，并指定 --nameservers 和 "
        "--nameserver-addresses»",
    ),
    "second_address": Text(
        "{name} has the same server, {endpoint}, as {others:, }[ and {more} more]; each address has its own state | "
        "to take the server out, drain them all",
        "{name} 与 {others:、}[ 及另外 {more} 个地址] 是同一台服务器 {endpoint}，各地址的状态相互独立 | "
        "要停用该服务器，请摘除所有这些地址",
    ),
}
