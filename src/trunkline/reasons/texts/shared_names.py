"""Faults of names that share the checks of another name."""

from trunkline.reasons.texts import Text

TEXTS = {
    "fault_shared_name_fails": Text(
        "a name has failed on a server whose checks passed", "域名在通过检查的服务器上出现故障"
    ),
    "no_page_by_unexpected_status": Text(
        "users[ of {names}] get no page: a server answers 4xx", "用户无法打开[ {names} 的]页面：服务器返回 4xx"
    ),
    "no_page_by_server_certificate_expired": Text(
        "users[ of {names}] get no page: a certificate has expired", "用户无法打开[ {names} 的]页面：证书已过期"
    ),
    "no_page_by_server_certificate_refused": Text(
        "users[ of {names}] get no page: browsers refuse a certificate", "用户无法打开[ {names} 的]页面：浏览器拒绝证书"
    ),
    "no_page_by_shared_name_fails": Text(
        "users[ of {names}] get no page: the web site fails", "用户无法打开[ {names} 的]页面：网站故障"
    ),
    "users_without_page": Text(
        "users of {names} get no page‹: ›{cause}[. {way_out}]", "用户无法打开 {names} 的页面‹：›{cause}[。{way_out}]"
    ),
    "move_users": Text(
        "To move the users[ of {names}] now, «run `trunkline {command}`[, and drain {more} more]¦drain the failing "
        "servers»",
        "如需立即切走[ {names} 的]用户，请«运行 `trunkline {command}`[，并将其余 {more} 台摘除]¦摘除故障服务器»",
    ),
    "page_being_confirmed": Text(
        "users of {names} got no page‹; ›{cause}", "用户此前无法打开 {names} 的页面‹；›{cause}"
    ),
    "page_fails": Text(
        "{name} fails on {server}, which passes its checks: {cause}",
        "{name} 在 {server} 上无法访问，但它的健康检查仍然通过：{cause}",
    ),
    "shared_name_fails": Text(
        "{causes:‹; ›}[‹; ›and {more} more]‹. ›Other addresses do not have this fault, but no users move, because "
        "the shared check passes | repair the web site on that server[. If the response is meant, {advice}]",
        "{causes:‹；›}[‹；›另有 {more} 项]‹。›其他地址没有此故障，但共用的健康检查仍然通过，因此用户不会被切走 | "
        "请修复该服务器上的站点[。如果该响应是有意的，{advice}]",
    ),
    "fault_name_failed_over": Text(
        "[{names}: ]users are kept away[ from {servers}]", "[{names}：]用户已避开故障服务器[ {servers}]"
    ),
    "name_failed_over": Text(
        "{causes:‹; ›}[‹. ›Users get other servers until {servers} can serve {names} again]",
        "{causes:‹；›}[‹。›在 {servers} 恢复提供 {names} 之前，用户会解析到其他服务器]",
    ),
    "fault_only_down_server": Text(
        "[{names}: ]only a server that is down is left", "[{names}：]只剩下检查失败的服务器"
    ),
    "only_down_server": Text(
        "users of {names} get {servers}, which is down but still responds, because the page fails on {failing}‹. ›"
        "Repair either server",
        "{names} 的页面在 {failing} 上访问失败，因此用户解析到检查失败但仍有响应的 {servers}‹。›请修复其中任意一台",
    ),
    "page_not_yet_seen": Text(
        "{names} had only a server that was down, and has not been seen to work since",
        "{names} 此前只剩下检查失败的服务器，此后尚未确认其页面正常",
    ),
    "page_unsettled": Text(
        "the page of {names} has failed recently‹. ›The alert ends once it has been seen to work steadily",
        "{names} 的页面最近曾访问失败‹。›确认其持续正常后，告警才会结束",
    ),
    "page_causes": Text("{causes:‹; ›}[‹; ›and {more} more]", "{causes:‹；›}[‹；›另有 {more} 项]"),
    "back_but": Text("{back}, but users are kept away from {servers}", "{back}，但用户仍避开 {servers}"),
    "page_fails_often": Text("many requests for {names} fail[‹: ›{cause}]", "对 {names} 的请求频繁失败[‹：›{cause}]"),
    "name_is_gone": Text("{names} is deleted or disabled", "{names} 已被删除或停用"),
    "page_works": Text("{names}: users get a page again", "{names}：用户已能打开页面"),
    "page_failed": Text("the alert about {names} ends", "{names} 的告警结束"),
    "no_repair_seen": Text(
        "No response has shown that the web site works. The name cannot be asked for, or its fault was "
        "accepted or has changed",
        "没有响应表明站点已恢复正常。该域名无法请求，或其故障已被接受或发生了变化",
    ),
    "servers_unrepaired": Text(
        "Users no longer get {servers}, where no response has shown a repair",
        "用户已不再解析到 {servers}，但没有响应表明其已修复",
    ),
    "name_has_returned": Text("{names}: users get {servers} again", "{names}：用户已切回 {servers}"),
    "names_failed_on": Text("{names} failed on {servers}‹: ›{cause}", "{names} 在 {servers} 上访问失败‹：›{cause}"),
    "name_avoids": Text(
        "it has left {server}, where its page failed: {cause}", "已切离 {server}，其上的页面访问失败：{cause}"
    ),
    "name_has_left": Text("the page of this name has failed on it", "此域名的页面在其上访问失败"),
    "brake_holds_names": Text(
        "moving {name}[ and {more:more name|more names}] from a server on which the page fails would exceed the limit "
        "of {per_cent} %",
        "将 {name}[ 及另外 {more} 个域名]从页面故障的服务器切走，会超出 {per_cent}% 的阈值",
    ),
    "shared_name_answers": Text(
        "{names} answers {status} on {servers}[‹; ›{gate} may come from a sign-in gateway or a firewall]",
        "{names} 在 {servers} 上返回 {status}[‹；›{gate} 可能来自登录网关或防火墙，未必影响用户]",
    ),
    "shared_names_answer": Text(
        "{names} answer {status} on {servers}[‹; ›{gate} may come from a sign-in gateway or a firewall]",
        "{names} 在 {servers} 上均返回 {status}[‹；›{gate} 可能来自登录网关或防火墙，未必影响用户]",
    ),
    "shared_name_fails_on": Text("{names} fails on {servers}‹: ›{cause}", "{names} 在 {servers} 上访问失败‹：›{cause}"),
    "shared_names_fail_on": Text(
        "{names} fail on {servers}‹: ›{cause}", "{names} 在 {servers} 上均访问失败‹：›{cause}"
    ),
    "only_page_checked": Text(
        "the checks ask only for {pages}, so other names are not known to be down",
        "健康检查只请求 {pages}，因此尚不能确定其他域名是否不可用",
    ),
    "note_on_outage": Text("Note: {note}.", "注意：{note}。"),
    "certificate_of_names": Text("{servers}, for {names}‹: ›{cause}", "{servers} 上的 {names}‹：›{cause}"),
    "certificate_for_another_name": Text("it was issued for another name", "证书是为其他域名签发的"),
    "shared_name_fails_everywhere": Text("{causes:‹; ›}[‹; ›and {more} more]", "{causes:‹；›}[‹；›另有 {more} 项]"),
    "install_or_accept": Text(
        "no server that users get has a good certificate for {name}: install one, with its intermediate certificates. "
        "If the change is meant to last, «run `trunkline doctor --accept {gap} --reason TEXT`¦ignore that gap in the "
        "checklist on Home»",
        "用户解析到的服务器都没有 {name} 的有效证书，请安装证书及其中间证书。如果这是有意的长期变更，请«运行 "
        "`trunkline doctor --accept {gap} --reason TEXT`¦在首页的检查清单中忽略该隐患»",
    ),
    "renew_before_failover": Text(
        "renew the certificate and reload the web server, or its users will be moved if another server works",
        "请更新证书并重新加载 Web 服务器，否则证书过期后，只要还有可用的服务器，其用户就会被切换",
    ),
    "on_server_out": Text("{cause}‹; ›the server is now down or drained", "{cause}‹；›该服务器现已故障或被摘除"),
    "faults_of_servers_out": Text(
        "{causes:‹; ›}[‹; ›and {more} more] | repair this before the server returns; a good response ends the problem",
        "{causes:‹；›}[‹；›另有 {more} 项] | 请在服务器恢复使用前修复；收到正常响应后问题即结束",
    ),
    "faults_until_recently": Text(
        "last seen‹: ›{causes:; }[; and {more} more]", "此前发现‹：›{causes:；}[；另有 {more} 项]"
    ),
    "fault_closed": Text("closed without a repair: {title}", "已关闭，未确认修复：{title}"),
    "notice_came_true": Text("a server's certificate has expired", "服务器的证书已过期"),
    "closed_by_expiry": Text(
        "The server's checks now fail. The earlier notice was: {cause}",
        "该服务器的健康检查已开始失败。此前的提醒：{cause}",
    ),
    "closed_unrepaired": Text(
        "No response has shown that the web site works. Users no longer get the server, it is down or no longer asked "
        "for the name, or the fault was accepted, silenced or replaced with another. The problem was: {cause}",
        "没有响应表明站点已恢复正常。用户已不再解析到该服务器、该服务器已故障、节点不再向其请求此域名，"
        "或该故障已被接受、静默或变为另一种故障。原问题：{cause}",
    ),
    "site_status": Text("the status is {status}", "状态码为 {status}"),
    "no_passed_check": Text("the monitor does not pass at this location", "监控在本探测点未通过"),
    "gap_fails_everywhere": Text("{name} fails on all servers: {cause}", "{name} 在所有服务器上都出现故障：{cause}"),
    "because_of_fails_everywhere": Text(
        "its users get an error, and no failover can help", "用户访问时会出错，故障切换也无济于事"
    ),
    "gap_no_web_site": Text("no server has served {name} yet: {cause}", "尚无服务器正常提供过 {name}：{cause}"),
    "because_of_no_web_site": Text(
        "nodes cannot tell whether the name works for its users", "节点无法判断用户能否正常使用该域名"
    ),
    "gap_wildcard_unwatched": Text(
        "the web sites under {name} are not watched, because the servers do not serve an invented name",
        "{name} 下的站点未被检查，因为服务器不为虚构的域名提供服务",
    ),
    "list_real_names": Text("add the real names to `public_names`", "请把实际使用的域名加入 `public_names`"),
    "unchecked_shared_name": Text(
        "this node cannot ask every server for {name}: {cause}", "本节点无法向每台服务器请求 {name}：{cause}"
    ),
    "protocol_at_port": Text("{protocol} at port {port}", "{protocol}（端口 {port}）"),
    "names_asked": Text(
        "nodes ask each server for these names over {ways:, }, and alert if one fails",
        "节点会通过 {ways:、}向每台服务器请求这些域名，发现故障时告警",
    ),
    "names_asked_only": Text(
        "nodes ask for these names only over {ways:, }, so they miss faults of pages and certificates at other ports | "
        "if users connect to another port, give the addresses an https monitor for it",
        "节点只通过 {ways:、}请求这些域名，无法发现其他端口上的页面和证书故障 | "
        "如果用户访问的是其他端口，请为这些地址添加该端口的 https 监控",
    ),
    "names_not_asked": Text(
        "nodes do not ask for these names, so no alert tells when one fails alone | for web sites, that needs "
        "addresses that have an http or https monitor and are not flattened",
        "节点不会请求这些域名，因此单个域名故障时没有告警 | 如果是网站，地址须有 http 或 https 监控，且未展平",
    ),
    "public_names_guessed": Text(
        "servers are now asked for {names} | if users type other names, change `public_names`",
        "节点将向服务器请求 {names} | 如果用户访问的是其他域名，请修改 `public_names`",
    ),
    "gap_unwatched_names": Text(
        "no server is asked for {names}: the checks are shared, and `public_names` is empty",
        "节点不会向服务器请求 {names}：检查是共用的，且 `public_names` 为空",
    ),
    "because_of_unwatched_names": Text(
        "such a name can fail, or its certificate can expire, without an alert", "这类域名故障或证书过期时不会告警"
    ),
    "close_unwatched_names": Text(
        "fill in the names that users type, such as {name}", "请填写用户访问的域名，例如 {name}"
    ),
    "unchecked_unwatched_names": Text(
        "only the first {count:,} access domains that are not watched are listed",
        "仅列出前 {count:,} 个未被检查的接入域名",
    ),
    "gap_check_of_other_name": Text(
        "the monitor {monitor} asks for {name}, which is the name of no access domain",
        "监控 {monitor} 请求的是 {name}，而该域名不属于任何接入域名",
    ),
    "because_of_check_of_other_name": Text(
        "if the servers stop serving that name, they all count as down for the names that use this check",
        "服务器一旦停止提供该域名，使用此检查的域名就会把所有服务器判为故障",
    ),
    "close_check_of_other_name": Text(
        "ask for a name that is in use and has the checked page. If the host exists only for checks, accept this gap",
        "请改为请求仍在使用且有该检查页面的域名。如果该域名专用于健康检查，请接受此隐患",
    ),
    "state_page": Text(
        "state what shows that {name} works: «`trunkline set domain {word} page=…` takes¦its form takes» a path, the "
        "right statuses, or none for a name that is no web site",
        "请指定用什么判断 {name} 是否正常：«`trunkline set domain {word} page=…` 的值¦其表单中的页面»可以是路径、"
        "正确的状态码，不是网站则为 none",
    ),
    "repair_or_state": Text(
        "{name} fails on every server that users get: repair it. If the change is meant, {advice}",
        "{name} 在用户解析到的所有服务器上都不可用，请修复。如果这是有意的变更，{advice}",
    ),
    "set_up_web_site": Text(
        "set up {name} and its certificate on the servers, or {advice}",
        "请在服务器上部署 {name} 及其证书；否则，{advice}",
    ),
    "install_certificate_for_name": Text(
        "install a certificate for that name, with its intermediate certificates, or {advice}. The server stays in "
        "answers",
        "请安装适用于该域名的证书及其中间证书；否则，{advice}。该服务器仍留在解析结果中",
    ),
    "servers_differ": Text(
        "{causes:‹; ›}[‹; ›and {more} more]‹. ›The servers have always differed, so nobody knows which is right, and "
        "no users move[ | {advice}]",
        "{causes:‹；›}[‹；›另有 {more} 项]‹。›各服务器的响应一直不同，无法判断哪个正确，因此用户不会被切走"
        "[ | {advice}]",
    ),
    "gap_page_proves_nothing": Text(
        "the home page of {name} proves nothing, because on all servers {cause}",
        "{name} 的首页不能说明任何问题，因为在所有服务器上{cause}",
    ),
    "because_of_page_proves_nothing": Text(
        "a proxy may give that status itself, so the application can fail without a failover or an alert",
        "该状态码可能由代理直接返回，应用故障时既不会切换，也不会告警",
    ),
    "acceptance_would_end": Text(
        "{name} cannot be accepted: a server still responds without that fault, which would end the acceptance | to "
        "announce another status, set the field page of the access domain. Accept a certificate once all servers have "
        "it",
        "无法接受 {name}：仍有服务器没有该故障，接受会随即失效 | 如需预先声明其他状态码，请设置接入域名的 page 字段；"
        "证书请在所有服务器都更换后再接受",
    ),
    "invalid_page": Text(
        "this is no page | write a path without a query, and the right statuses unless they are 2xx and 3xx, such as "
        "/ping or '/ 200 404'; or none for a name that is no web site",
        "不是有效的页面 | 请填写不带查询参数的路径；正确的状态码不是 2xx 和 3xx 时，再列出状态码，如 /ping 或 "
        "'/ 200 404'；不是网站则填 none",
    ),
    "page_not_asked": Text(
        "no server is asked for this page | give the addresses an http or https monitor, whose protocol and port it "
        "uses, and do not flatten them",
        "节点不会向任何服务器请求该页面 | 请为地址添加 http 或 https 监控（请求使用其协议和端口），且不要展平",
    ),
    "fault_page_silenced": Text("the page of a silenced name fails", "已静默域名的页面访问失败"),
    "silence_is_ambiguous": Text(
        "an address has the same name as the silenced access domain | rename the address",
        "有地址与被静默的接入域名同名 | 请重命名该地址",
    ),
    "incident_planned": Text("planned: {summary}", "计划内：{summary}"),
    "incident_partly_planned": Text("{summary}; {length} of it planned", "{summary}；其中 {length} 属于计划内"),
    "planned_time": Text(
        "a further {length} without service was planned with a silence, and does not count",
        "另有 {length} 的服务中断已通过静默列为计划内，不计入",
    ),
}
