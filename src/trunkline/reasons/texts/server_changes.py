"""Listing, adding, changing and removing servers."""

from trunkline.reasons.texts import Text

TEXTS = {
    "server_not_found": Text(
        "there is no server {name} | «`trunkline show servers`¦the page Servers» lists them",
        "没有服务器 {name} | 可用« `trunkline show servers` ¦“服务器”页面»列出",
    ),
    "server_is_site": Text(
        "{name} is a site, not a server | drain, undrain, simulate and server remove take it as {option}",
        "{name} 是站点，不是服务器 | 在 drain、undrain、simulate 和 server remove 中请写 {option}",
    ),
    "site_not_used": Text(
        "no pool has the site {site}[; your sites are {names:; }] | «`trunkline set pool NAME site=SITE`¦a pool's "
        "form» gives it one",
        "没有地址池位于站点{site}[；现有站点：{names:、}] | 可«用 `trunkline set pool NAME site=SITE` "
        "¦在表单中»为地址池指定站点",
    ),
    "site_without_servers": Text(
        "the pools of {site} have no server of their own | «`trunkline show pools`¦the page Pools» lists them",
        "{site}的地址池没有自己的服务器 | 可用« `trunkline show pools` ¦“地址池”页面»列出这些地址池",
    ),
    "site_of_others": Text(
        "left out at {site}, as not owned by your teams: {names:, }[ and {more} more] | ask the owners or an admin",
        "已跳过{site}中不属于您团队的 {names:、}[ 及另外 {more} 个] | 请联系其所有者或管理员",
    ),
    "site_shares_servers": Text(
        "left out at {site}, as they may be elsewhere: {names:, }[ and {more} more] | name such servers one by one",
        "已跳过{site}中可能位于别处的 {names:、}[ 及另外 {more} 台] | 这类服务器请逐台指定",
    ),
    "retired_pools_had": Text(
        "the pools of the site are deleted, so they no longer send users to {names:, }[ and {more} more] either",
        "该站点的地址池将被删除，因此也不再把用户解析到 {names:、}[ 及另外 {more} 台服务器]",
    ),
    "last_site": Text(
        "{site} has all servers of {domain}[ and {more} more] | add a site or delete the access domain first",
        "{domain}[ 及另外 {more} 个]的服务器全部位于{site} | 请先添加其他站点，或删除接入域名",
    ),
    "weights_stay": Text(
        "the policy weight stays in {names:, }[ and {more} more], so each answer has one address | to let browsers "
        "retry at a second one: «`trunkline set pool NAME policy=round_robin`¦choose the policy round_robin»",
        "{names:、}[ 及另外 {more} 个地址池] 仍使用 weight 策略，每个应答只含一个地址 | 如需让浏览器能改用第二个地址："
        "«`trunkline set pool NAME policy=round_robin`¦请改用 round_robin 策略»",
    ),
    "share_is_larger": Text(
        "for now {name} gets {percent} % of the users of {pool}, because of unavailable servers: {names:, }"
        "[ and {more} more]",
        "由于 {names:、}[ 及另外 {more} 台] 不可用，{name} 目前会分到 {pool} 的 {percent} % 用户",
    ),
    "server_unused": Text("no name uses it", "没有域名使用该服务器"),
    "server_impaired": Text("{names:, }[ and {more} more]: {cause}", "{names:、}[ 及另外 {more} 个]：{cause}"),
    "server_is_no_address": Text(
        "{name} is a server with {count} addresses | use `{command}`, or write the name of one address",
        "{name} 是一台服务器，共有 {count} 个地址 | 请使用 `{command}`，或填写其中一个地址的名称",
    ),
    "server_exists": Text(
        "{name} already exists | choose another name, or change that server",
        "{name} 已存在 | 请使用其他名称，或修改该服务器",
    ),
    "server_name_is_ip": Text(
        "{name} is no name | begin with one for the new server, such as mobile-2",
        "{name} 不是名称 | 请先填写新服务器的名称，例如 mobile-2",
    ),
    "share_weight_or_lines": Text(
        "a share, a weight and lines exclude each other | give only one of them",
        "比例、权重和线路不能同时指定 | 请只填写其中一项",
    ),
    "no_pool_suits": Text(
        "no pool suits {endpoint} | give one address of each IP version that the other server has",
        "没有适合 {endpoint} 的地址池 | 请按参照服务器已有的 IP 版本，各填写一个地址",
    ),
    "server_lacks_version": Text(
        "{name} gets no users over {version} | give both IP versions",
        "{name} 不会分到 {version} 用户 | 请同时填写 IPv4 和 IPv6 地址",
    ),
    "server_takes_no_share": Text(
        "no pool divides users between {name} and another server | a share needs two servers in a pool with the "
        "policy round_robin or weight«: `trunkline set pool NAME policy=weight`»",
        "没有地址池在 {name} 和其他服务器之间分配用户 | 两台服务器须同在策略为 round_robin 或 weight 的地址池中«："
        "`trunkline set pool NAME policy=weight`»",
    ),
    "pools_take_no_share": Text(
        "{name} does not get this share in {names:, }[ and {more} more] | a share needs two servers in a pool with "
        "the policy round_robin or weight«: `trunkline set pool NAME policy=weight`»",
        "该比例对 {names:、}[ 及另外 {more} 个地址池] 中的 {name} 不生效 | 两台服务器须同在策略为 round_robin 或 "
        "weight 的地址池中«：`trunkline set pool NAME policy=weight`»",
    ),
    "server_loses_share": Text(
        "{name} loses its share of {pool} | to keep it, list it before the standbys from other lines, and «run "
        "`trunkline server set {name} --share PERCENT`¦set its share on the server's page»",
        "{name} 将不再分担 {pool} 的用户 | 如需保留，请将其列在其他线路的备用服务器之前，再«运行 `trunkline server "
        "set {name} --share PERCENT`¦在服务器的页面上设置其比例»",
    ),
    "endpoints_not_listed": Text(
        "{name} also has {names:, } | give those that stay too, or the IP addresses that replace them",
        "{name} 还有 {names:、} | 请同时填写保持不变的地址，或用于替换的 IP 地址",
    ),
    "part_stays_disabled": Text(
        "what was disabled apart from {name} stays so: {names:, }[ and {more} more] | repeat the command to enable "
        "that too",
        "{name} 上单独停用的地址保持停用：{names:、}[ 及另外 {more} 个] | 如需一并启用，请再次执行此命令",
    ),
    "server_partly_enabled": Text(
        "{name} is disabled, but not {names:, }[ and {more} more] | disable these addresses too",
        "{name} 已停用，但 {names:、}[ 及另外 {more} 个地址] 未停用 | 请一并停用这些地址",
    ),
    "server_gets_second_endpoint": Text(
        "{endpoint} and {other} are both the server {name}, so one drain takes out both | if they are two machines, "
        "give the new addresses another `server`",
        "{endpoint} 和 {other} 同属服务器 {name}，摘除时会一并摘除 | 如果是两台机器，请为新地址设置另一个 `server`",
    ),
    "server_differs": Text(
        "the change does not cover all names of {name}: {difference} then differs between {first} and {second} | "
        "undo the later changes first, or use the commands for the whole server",
        "此变更未覆盖 {name} 的所有域名，{first} 与 {second} 将在以下方面不一致：{difference} | "
        "请先撤销之后的变更，或使用针对整台服务器的命令",
    ),
    "some_names": Text("{names:, }[ (and {more} more)]", "{names:、}[（及另外 {more} 个）]"),
    "differs_in_presence": Text("whether it is used", "是否使用该服务器"),
    "differs_in_endpoints": Text("its IP address", "服务器的 IP 地址"),
    "differs_in_enabled": Text("whether it is enabled", "服务器是否启用"),
    "differs_in_drains": Text("its drain", "服务器的摘除"),
    "differs_in_pools": Text("which pools it is in", "服务器所在的地址池"),
    "differs_in_shares": Text("its share", "服务器的比例"),
    "share_too_fine": Text(
        "{percent} % cannot be divided among {count} members, because each needs 1 % | choose another share",
        "每个成员至少占 1 %，{percent} % 无法分给 {count} 个成员 | 请使用其他比例",
    ),
    "weight_taken_as_share": Text(
        "in pools that had no weights, {name} gets {percent} % of the answers« | --share gives a per cent in all "
        "pools»",
        "在原本没有权重的地址池中，{name} 分到 {percent} % 的应答« | 可用 --share 在所有地址池中按百分比设置»",
    ),
    "name_has_no_lines": Text(
        "{name} does not get the server, because its policy {policy} ignores lines | use the policy source_nearest",
        "{name} 的策略 {policy} 不区分线路，因此不会使用该服务器 | 请改用 source_nearest 策略",
    ),
    "name_has_no_sites": Text(
        "{name} does not get the server, because its policy {policy} ignores sites | use the policy proximity, or "
        "give no site",
        "{name} 的策略 {policy} 不区分站点，因此不会使用该服务器 | 请改用 proximity 策略，或不指定站点",
    ),
    "name_needs_site": Text(
        "{name} does not get the server, because each of its pools needs a site | give the server's site too« "
        "(--site)»",
        "{name} 的每个地址池都需要站点，因此不会使用该服务器 | 请同时指定该服务器的站点«（--site）»",
    ),
    "beside_or_site": Text(
        "the new server has no pools | give a server whose pools it joins« (--beside)», or its site« (--site)»",
        "新服务器没有地址池 | 请指定参照服务器«（--beside）»或所在站点«（--site）»",
    ),
    "no_name_has_sites": Text(
        "none of your names has the policy proximity | create one with «`trunkline scenario nearest-site`¦“New access "
        "domain”», or give a server« (--beside)» instead of a site",
        "您没有使用 proximity 策略的域名 | 请用« `trunkline scenario nearest-site` ¦“新建接入域名”»创建，"
        "或改用参照服务器«（--beside）»",
    ),
    "site_of_which_names": Text(
        "{name} and {other} have different servers | give a server whose names get the new one too« (--beside)»",
        "{name} 和 {other} 使用的服务器不同 | 请指定参照服务器«（--beside）»，新服务器将用于它的所有域名",
    ),
    "site_takes_no_share": Text(
        "{name} is the only server at its site, and gets all users nearby | give no share or weight; a capacity with "
        "spill-over protects a small site",
        "{name} 是所在站点的唯一服务器，会承接附近的全部用户 | 请不要指定比例或权重；小站点可设置容量，用溢出来保护",
    ),
    "site_is_disabled": Text(
        "{domain} does not get the server, because its pool at that site, {name}, is disabled | enable the pool "
        "first, or add the server beside one of that pool« (--beside)», without a site",
        "{domain} 在该站点的地址池 {name} 已停用，因此不会使用该服务器 | 请先启用该地址池，"
        "或参照其中的服务器添加«（--beside）»，且不要指定站点",
    ),
    "site_given_twice": Text(
        "the site {name} is given twice | give it once, with all its addresses",
        "站点 {name} 重复 | 请只填写一次，并列出该站点的全部地址",
    ),
    "line_has_pool": Text(
        "{name} does not get the server, because it has a pool for {line} | add the server beside one of that pool, "
        "without a line",
        "{name} 已有线路 {line} 的地址池，因此不会使用该服务器 | 请参照该地址池中的服务器添加，且不要指定线路",
    ),
    "endpoint_of_other_server": Text(
        "{endpoint} belongs to the server {name} | correct it, or remove that server first",
        "{endpoint} 属于服务器 {name} | 请更正，或先删除该服务器",
    ),
    "no_endpoint_to_replace": Text(
        "{name} has no address that {endpoint} could replace | give one for each IP version that it has; a scenario "
        "adds IPv6 to a name",
        "{name} 没有可由 {endpoint} 替换的地址 | 请按已有的 IP 版本各填写一个；为域名添加 IPv6 请使用场景",
    ),
    "several_endpoints_to_replace": Text(
        "{endpoint} could replace {names: or } | replace one at a time, and also give those that stay",
        "{endpoint} 可能替换 {names: 或 } | 请每次替换一个，并同时填写保持不变的地址",
    ),
    "last_server": Text(
        "{name} is the only server of {domain}[ and {more} more] | add a server or delete the access domain first",
        "{name} 是 {domain}[ 及另外 {more} 个]的唯一服务器 | 请先添加其他服务器，或删除接入域名",
    ),
    "former_endpoint_stays": Text(
        "{endpoint} is still the endpoint of {names:, }[ and {more} more] | «`trunkline server set[ {name} "
        "{other}]`¦“Edit” on the server's page» changes it for the whole server",
        "{names:、}[ 及另外 {more} 个地址] 仍使用 {endpoint} | 可«用 `trunkline server set[ {name} {other}]` "
        "¦在服务器的页面上»修改整台服务器",
    ),
    "records_keep_endpoint": Text(
        "{endpoint} stays in the static records or `all_down_records` of {names:, }[ and {more} more] | change them",
        "{names:、}[ 及另外 {more} 个] 的静态记录或 `all_down_records` 中仍有 {endpoint} | 请一并修改",
    ),
    "checked_endpoint_stays": Text(
        "users get {endpoint}, but checks still go to {other} | if that is another machine, change `monitors` too",
        "用户将解析到 {endpoint}，但检查仍发往 {other} | 如果两者不是同一台机器，请同时修改 `monitors`",
    ),
}
