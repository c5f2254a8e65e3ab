"""Flattened host names."""

from trunkline.reasons.texts import Text

TEXTS = {
    # Mistakes in the configuration
    "flatten_needs_name": Text(
        "{endpoint} is an IP address, and only a domain name can be flattened | remove `flatten`",
        "{endpoint} 是 IP 地址，只有域名才能展平 | 请删除 `flatten`",
    ),
    "flattened_in_domain_pool": Text(
        "{name} is flattened, so it is answered with IP addresses | set the type of the pool to IPv4 or IPv6",
        "{name} 已开启展平，以 IP 地址应答 | 请将地址池类型设为 IPv4 或 IPv6",
    ),
    "name_in_ip_pool": Text(
        "{name} is a domain name, the pool is {wanted} | set `flatten: true` on the address to answer with its IP "
        "addresses, or `type: domain` on the pool to answer with a CNAME",
        "{name} 是域名，而地址池是 {wanted} | 如需以其 IP 地址应答，请在地址上设置 `flatten: true`；"
        "如需以 CNAME 应答，请在地址池上设置 `type: domain`",
    ),
    "several_aliases": Text(
        "{name} has {count} ALIAS records | keep one, or use an access domain with flattened addresses",
        "{name} 有 {count} 条 ALIAS 记录 | 请只保留一条，或改用接入域名和展平的地址",
    ),
    "alias_to_no_host": Text(
        "{target} is not a host name | write a name such as cdn.example.net., or an A or AAAA record for an IP address",
        "{target} 不是主机名 | 请填写 cdn.example.net. 这样的域名；IP 地址请写成 A 或 AAAA 记录",
    ),
    "alias_leads_back": Text(
        "the ALIAS record of {name} leads back to that name through {target} | name a host that does not depend on it",
        "{name} 的 ALIAS 记录经 {target} 又指回自身 | 请填写不依赖该域名的主机",
    ),
    "alias_hidden": Text(
        "{name} has {type} records, so its ALIAS record is not used for that type | remove one of them",
        "{name} 已有 {type} 记录，该类型不会使用其 ALIAS 记录 | 请删除其中之一",
    ),
    # Zone files
    "alias_of_other_type": Text(
        "only aliases for A and AAAA can become an ALIAS record",
        "只有 A 和 AAAA 类型的别名才能转换为 ALIAS 记录",
    ),
    "write_target_records": Text("write the records of its target, or a CNAME", "请写入其目标的记录，或改用 CNAME"),
    "alias_of_resource": Text("it names a resource of Azure, not a host", "该别名指向 Azure 资源，而不是主机名"),
    "write_alias": Text(
        "write an ALIAS record with the host name of that resource",
        "请用该资源的主机名写一条 ALIAS 记录",
    ),
    "alias_adds_type": Text(
        "the alias of {name} becomes an ALIAS record, which also answers {type}, unlike Route 53",
        "{name} 的别名转换为 ALIAS 记录后也会应答 {type} 查询，这与 Route 53 不同",
    ),
    "routed_alias_skipped": Text(
        "an alias of {name} is skipped: it has a routing policy or a second target, and an ALIAS record has one host",
        "已跳过 {name} 的一条别名：该别名带有路由策略或指向第二个目标，而 ALIAS 记录只能有一个主机",
    ),
    "file_has_aliases": Text(
        "this zone file has ALIAS records, so BIND, Knot DNS and NSD cannot load it | "
        "give them the zone by a zone transfer, which has A and AAAA records instead",
        "该区域文件含有 ALIAS 记录，BIND、Knot DNS 和 NSD 无法加载 | 请改用区域传送，其中会换成 A 和 AAAA 记录",
    ),
    "address_unresolved": Text(
        "the address is down, because {cause} | "
        "correct the host name or the resolver (--resolver), or undo this change",
        "该地址不可用，因为 {cause} | 请更正主机名或 Local DNS（--resolver），或撤销此变更",
    ),
    "alias_unresolved": Text(
        "the ALIAS record gives clients no address, because {cause} | "
        "correct the host name or the resolver (--resolver), or undo this change",
        "该 ALIAS 记录无法返回任何地址，因为 {cause} | 请更正主机名或 Local DNS（--resolver），或撤销此变更",
    ),
    "hosts_not_looked_up": Text(
        "it is not known whether {hosts:, }[ and {more} more] can be resolved: the lookups did not end in time | "
        "try again, or check the resolver (--resolver)",
        "无法确定 {hosts:、}[ 等另外 {more} 个主机]能否解析：解析未能按时完成 | 请重试，或检查 Local DNS（--resolver）",
    ),
    "new_hosts_unresolved": Text(
        "a new host has no IP address: {causes:; }[; and {more} more]",
        "新主机没有 IP 地址：{causes:；}[；另有 {more} 个]",
    ),
    # Lookups
    "no_resolver": Text(
        "no resolver is known: add one to /etc/resolv.conf, or start the process with --resolver",
        "没有可用的 Local DNS：请在 /etc/resolv.conf 中添加，或用 --resolver 启动进程",
    ),
    "at_resolver": Text("resolver {resolver}: {cause}", "Local DNS {resolver}：{cause}"),
    "resolver_error": Text("it answers {rcode}", "返回 {rcode}"),
    "resolver_without_recursion": Text("it does not resolve names for this client", "不为此客户端提供递归解析"),
    "invalid_dns_response": Text("invalid response: {cause}", "响应无效：{cause}"),
    "response_to_other_question": Text("it answers another question", "应答的是另一个问题"),
    "host_leads_back": Text("its CNAME records lead back to {name}", "其 CNAME 记录又指回 {name}"),
    "host_denied": Text("it has only denied destinations: {ips:, }", "解析结果全部是被禁止的目标地址：{ips:、}"),
    # Statuses
    "host_pending": Text("{host} is not resolved yet", "{host} 尚未解析"),
    "host_never_resolved": Text("{host} cannot be resolved: {cause}", "无法解析 {host}：{cause}"),
    "host_stale": Text(
        "{host} keeps its last IP addresses, because it cannot be resolved: {cause}",
        "{host} 无法解析，继续使用上次的 IP 地址：{cause}",
    ),
    "host_missing": Text("{host} does not exist (NXDOMAIN)", "{host} 不存在（NXDOMAIN）"),
    "host_without_address": Text("{host} has no A record", "{host} 没有 A 记录"),
    "ips_left_out": Text("left out of answers: {cause}", "已从解析结果中剔除：{cause}"),
    "for_type": Text("for {type}: {cause}", "{type}：{cause}"),
    # Explanations
    "alias_record": Text("the zone {zone} has an ALIAS record for {host}", "区域 {zone} 有指向 {host} 的 ALIAS 记录"),
    "resolved_at_location": Text("resolved at {location}", "由 {location} 解析"),
    "resolved_by_subnet": Text(
        "resolved at {location} with a client subnet of the line[ ({subnet})]",
        "由 {location} 携带该线路的客户端子网[（{subnet}）]解析",
    ),
    "host_resolved": Text(
        "{host} {type} for the line {line}: {result}, {source}[, at {at}][; left out: {left_out:, }][; denied: "
        "{denied:, }][; the latest lookup failed: {cause}]",
        "{host} {type} 在线路 {line} 上的结果：{result}，{source}[，时间 {at}][；已剔除：{left_out:、}][；被禁止："
        "{denied:、}][；最近一次解析失败：{cause}]",
    ),
    "host_gives_no_ips": Text(
        "its host has no IP address of this type for the client",
        "其主机没有适用于该客户端的此类型 IP 地址",
    ),
    "host_ips": Text("{ips:, }", "{ips:、}"),
    "host_no_record": Text("no record", "无记录"),
    "host_same_for_lines": Text(
        "{lines:, }: no separate result, because {host} has the same addresses for all clients or the resolver "
        "ignores client subnets",
        "{lines:、} 没有单独的结果：{host} 对所有客户端返回相同的地址，或 Local DNS 忽略客户端子网",
    ),
    "host_empty_for_lines": Text(
        "{lines:, }: no separate result, because {host} has no address for these users",
        "{lines:、} 没有单独的结果：{host} 在该线路上没有地址",
    ),
    # The problems of a node
    "hosts_internal": Text(
        "flattening‹: ›{causes:; }[; and {more} more] | use a resolver with the public view (--resolver); if the users "
        "are internal too, name the network with --allow-destination",
        "域名展平‹：›{causes:；}[；另有 {more} 个] | 请使用返回公网结果的 Local DNS（--resolver）；"
        "如果用户也在内网，请用 --allow-destination 指明该网络",
    ),
    "host_internal": Text(
        "{host} resolves to {ip}, which users on the internet cannot reach",
        "{host} 解析为 {ip}，互联网上的用户无法访问该地址",
    ),
    "hosts_not_by_line": Text(
        "flattening is not by line‹: ›users of {lines:, } get the same IP addresses of {hosts:, }[ and {more} more], "
        "because the resolver drops client subnets, or the host ignores them | name a resolver that passes them on "
        "(--resolver), or run an agent on each of these lines",
        "域名展平未区分线路‹：›Local DNS 丢弃了客户端子网，或主机忽略了客户端子网，{lines:、} 的用户得到 {hosts:、}"
        "[ 及另外 {more} 个主机] 的相同 IP 地址 | "
        "请指定会转发客户端子网的 Local DNS（--resolver），或在这些线路上分别运行探针",
    ),
    "lookups_late": Text(
        "flattened hosts are looked up more than {seconds} s late, so users may get outdated IP addresses‹; ›the limit "
        "is {rate} lookups a second | flatten fewer hosts, give them longer TTLs, or use a faster resolver",
        "展平主机的解析已延迟超过 {seconds} 秒，用户可能解析到过期的 IP 地址‹；›上限为每秒 {rate} 次解析 | "
        "请减少展平的主机、加大其 TTL，或使用更快的 Local DNS",
    ),
    "hosts_unresolved": Text(
        "flattening‹: ›{causes:; }[; and {more} more] | check the host names, and the resolver (--resolver)",
        "域名展平‹：›{causes:；}[；另有 {more} 个] | 请检查主机名和 Local DNS（--resolver）",
    ),
    "lookup_fails": Text(
        "{host} cannot be resolved at {location}[ for the line {line}] ({cause}), so clients get its last IP "
        "addresses, or those from another lookup",
        "{location} 无法解析 {host}[（线路 {line}）]：{cause}。应答将沿用上次的 IP 地址或其他解析结果",
    ),
    "lookup_never_worked": Text(
        "{host} has never been resolved, so clients get another address or SERVFAIL (at {location}[, for the line "
        "{line}]: {cause})",
        "{host} 从未解析成功，将返回其他地址或 SERVFAIL（{location}[，线路 {line}]：{cause}）",
    ),
    "alias_without_ips": Text("{name} gets an empty answer, because {cause}", "{name} 的解析结果为空，因为 {cause}"),
}
