"""Results of health checks, and why a check failed or could not run."""

from trunkline.reasons.texts import Text

TEXTS = {
    # Results of health checks
    "failing_at": Text(
        "{cause} (fails at {failing} of {count} locations)",
        "{cause}（{count} 个探测点中 {failing} 个失败）",
    ),
    "at_locations": Text(
        "{failing} of {count:location|locations}, {cause}",
        "{count} 个探测点中有 {failing} 个失败，{cause}",
    ),
    "stale_verdict": Text("{cause}; stale, last checked {at}", "{cause}；结果已过期，最后一次检查于 {at}"),
    "recovering": Text(
        "responding again: {good} of {count} successful checks",
        "恢复响应：{count} 次正常检查中已有 {good} 次",
    ),
    "recovering_until": Text("responding again, counts as up in {seconds} s", "恢复响应，{seconds} 秒后计入"),
    "no_answer": Text(
        "no answer within {seconds} s[, although the {handshake} handshake succeeded]",
        "{seconds} 秒内无响应[，但 {handshake} 握手已完成]",
    ),
    "no_answer_yet": Text("no answer yet", "尚无响应"),
    "at_addresses": Text("{addresses:, }: {cause}", "{addresses:、}：{cause}"),
    "not_refused": Text(
        "no answer within {seconds} s, and the port is not reported as closed",
        "{seconds} 秒内无响应，也未被拒绝",
    ),
    "connected": Text(
        "connected in {milliseconds} ms[ over {transport}]", "已连接，用时 {milliseconds} ms[，经 {transport}]"
    ),
    "answered": Text(
        "answered in {milliseconds} ms[ over {transport}]", "已响应，用时 {milliseconds} ms[，经 {transport}]"
    ),
    "other_answer": Text(
        "the reply of {size} bytes does not begin as expected",
        "收到 {size} 字节的响应，其开头与预期不符",
    ),
    "tcp_other_reply": Text(
        "received {received}[ within {seconds} s] (expected {expected})",
        "[{seconds} 秒内]收到 {received}（预期：{expected}）",
    ),
    "tcp_no_reply": Text(
        "connected, but no reply within {seconds} s (expected {expected})",
        "已连接，但 {seconds} 秒内没有回复（预期：{expected}）",
    ),
    "tcp_closed": Text(
        "the server closed the connection without a reply (expected {expected})",
        "对方未回复即断开（预期：{expected}）",
    ),
    "expected_beginning": Text("a reply that begins with {wanted}", "回复以 {wanted} 开头"),
    "expected_match": Text("a match for the pattern {pattern}", "匹配正则表达式 {pattern}"),
    "expected_no_match": Text("no match for the pattern {pattern}", "不匹配正则表达式 {pattern}"),
    "expected_reply": Text("any reply", "任意回复"),
    "expected_service": Text("the reply of a working {service} server", "{service} 服务器正常时的回复"),
    "host_blocked": Text(
        "the server has blocked this location: {received} | flush its host cache, and create the user trunkline there",
        "服务器已封禁此探测点：{received} | 请清空其主机缓存，并在该服务器上创建用户 trunkline",
    ),
    "accepts_writes": Text("accepts writes, asked in {milliseconds} ms", "可写，查询用时 {milliseconds} ms"),
    "read_only": Text("read-only, asked in {milliseconds} ms", "只读，查询用时 {milliseconds} ms"),
    "no_writes": Text("accepts no writes", "不可写"),
    "standby": Text("standby: {cause}", "备库：{cause}"),
    "database_error": Text("the database responds with {received}", "数据库返回 {received}"),
    "database_without_tls": Text(
        "the database offers no TLS | switch it on there, or set tls: false",
        "数据库未提供 TLS | 请在数据库上启用 TLS，或设置 tls: false",
    ),
    "tls_unanswered": Text(
        "the server accepts the connection, but does not answer the TLS handshake within {seconds} s | if it has no "
        "TLS, set tls: false",
        "服务器接受了连接，但 {seconds} 秒内未响应 TLS 握手 | 如果它未启用 TLS，请设置 tls: false",
    ),
    "closed_without_tls": Text(
        "the server closed the connection without a reply | if it requires TLS, set tls: true",
        "对方未回复即断开 | 如果它要求 TLS，请设置 tls: true",
    ),
    "not_database": Text("the reply is not that of {service}", "对方的响应不符合 {service} 协议"),
    "login_refused": Text(
        "the database refuses the login with {received} | correct the account or the monitor {monitor}. A changed "
        "monitor is tried at once, an unchanged one within an hour",
        "数据库拒绝登录：{received} | 请更正账号或健康检查 {monitor}。修改健康检查后会立即重试，否则在一小时内重试",
    ),
    "login_unanswered": Text(
        "the database greets, but does not answer the login within {seconds} s, as after refused logins",
        "数据库已发送问候，但 {seconds} 秒内未响应登录；登录多次被拒后可能出现这种情况",
    ),
    "awaits_active_member": Text(
        "responding again, counts as up once the active member has been checked",
        "恢复响应，检查过当前成员后计入",
    ),
    "packets_back": Text(
        "{received} of {sent} packets came back, in {milliseconds} ms on average",
        "{sent} 个数据包返回 {received} 个，平均 {milliseconds} ms",
    ),
    "packets_lost": Text(
        "{lost} of {sent} packets lost (expected below {per_cent} %)",
        "{sent} 个数据包丢失 {lost} 个，达到 {per_cent}% 即为失败",
    ),
    "no_packet": Text("no packet came back within {seconds} s[: {cause}]", "{seconds} 秒内没有数据包返回[：{cause}]"),
    "http_ok": Text(
        "HTTP {status} in {milliseconds} ms[ over {transport}][, a redirect to {other_host}]",
        "HTTP {status}，用时 {milliseconds} ms[，经 {transport}][，重定向到 {other_host}]",
    ),
    "unexpected_status": Text(
        "{causes:‹; ›}[‹; ›and {more} more], so a failure of the web site may go unnoticed | "
        "set the monitor's host to the name that users type and its path to a page that works, "
        "or list {status} in its status_codes if that is expected",
        "{causes:‹；›}[‹；›另有 {more} 项]，因此网站故障时可能无法发现 | "
        "请将监控的 host 设为用户访问的域名，path 设为可正常访问的页面；"
        "如果 {status} 符合预期，请将其列入 status_codes",
    ),
    "failed_site_passes": Text(
        "{causes:‹; ›}[‹; ›and {more} more] | repair the web site", "{causes:‹；›}[‹；›另有 {more} 项] | 请修复网站"
    ),
    "site_fails_with_status": Text(
        "the web site fails on {servers} with HTTP {status}[ (from {places:, })], but monitor {monitor} accepts that",
        "{servers} 上的网站故障，返回 HTTP {status}[（探测点：{places:、}）]，但监控 {monitor} 仍判为正常",
    ),
    "last_known_status": Text("when last seen up‹: ›{cause}", "最后一次判为正常时‹：›{cause}"),
    "unless_users_refused": Text(
        "{advice}. If users are refused too, «`trunkline set monitor {name} status_threshold=400`¦counting 400 and "
        "above as failures in the monitor {name}» moves them",
        "{advice}。如果用户同样被拒绝，可«运行 `trunkline set monitor {name} status_threshold=400` ¦让监控 {name} 将 "
        "400 及以上的状态码视为失败，以»切走用户",
    ),
    "pass_login": Text(
        "give the monitor credentials in its headers, or the path of a page without a login; "
        "with {status} in its status_codes, it may check only the proxy",
        "请在监控的 headers 中提供凭据，或将 path 设为无需登录的页面；"
        "如果将 {status} 列入 status_codes，可能只检查到代理",
    ),
    "pass_firewall": Text(
        "let the locations through the firewall or rate limit, or give the monitor credentials or the host and path "
        "of a page without a login; with {status} in its status_codes, it may check only the proxy",
        "请在防火墙或限流中放行探测点，或为监控提供凭据，或将 host 和 path 设为无需登录的页面；"
        "如果将 {status} 列入 status_codes，可能只检查到代理",
    ),
    "avoid_other_host": Text(
        "the check does not reach the application: "
        "set the monitor's host to the name that users end up on; if the redirect leads to a login, give it "
        "credentials or the path of a page without one; with {status} in its status_codes, it may check only the proxy",
        "检查没有到达应用："
        "请将监控的 host 设为用户最终访问的域名；如果重定向到登录页，请提供凭据，或将 path 设为无需登录的页面；"
        "如果将 {status} 列入 status_codes，可能只检查到代理",
    ),
    "follow_redirect": Text(
        "check the page behind the redirect: «`trunkline set monitor {name} follow_redirects=true "
        "same_host_only=true`¦let the monitor {name} follow redirects on the same host», or list {status} in the "
        "monitor's status_codes if the redirect is all that you want to check",
        "请检查重定向之后的页面：«`trunkline set monitor {name} follow_redirects=true same_host_only=true`¦让监控 "
        "{name} 跟随同一主机内的重定向»；如果只需检查重定向本身，请将 {status} 列入监控的 status_codes",
    ),
    "passes_with_status": Text(
        "monitor {monitor} passes on {servers} only with HTTP {status}[ (from {places:, })]",
        "监控 {monitor} 检查 {servers} 时收到 HTTP {status}[（探测点：{places:、}）]，但仍判为正常",
    ),
    "check_turned_away": Text(
        "monitor {monitor} got its page, and now gets HTTP {status} on {servers}[ (from {places:, })]‹: ›probably a "
        "sign-in gateway or a firewall responds, and the check no longer reaches the application",
        "监控 {monitor} 此前能获取页面，现在检查 {servers} 时收到 HTTP {status}[（探测点：{places:、}）]‹：›"
        "很可能是登录网关或防火墙在响应，检查已无法到达应用",
    ),
    "passes_with_copy": Text(
        "monitor {monitor} passes on {servers} only with an expired copy from a cache[ (from {places:, })]",
        "监控 {monitor} 检查 {servers} 时收到的是已过期的缓存副本[（探测点：{places:、}）]，但仍判为正常",
    ),
    "bypass_cache": Text(
        "check the server behind the cache, and set the monitor's path to a page that is not cached",
        "请排查缓存后面的源站，并将监控的 path 设为不被缓存的页面",
    ),
    "http_expired_copy": Text("the response is an expired copy from a cache", "该响应是已过期的缓存副本"),
    "http_retry_later": Text(
        "HTTP 503 with Retry-After: maintenance, overload or a rate limit",
        "HTTP 503 并带有 Retry-After：正在维护、过载或触发了限流",
    ),
    "http_rate_limited": Text(
        "HTTP 429: a rate limit has refused the check | "
        "exempt the locations' IP addresses from the limit, or raise the monitor's interval",
        "HTTP 429：检查请求被限流 | 请将探测点的 IP 地址加入限流白名单，或增大监控的 interval",
    ),
    "http_challenged": Text(
        "HTTP {status}: a firewall has challenged the check | "
        "exempt the locations' IP addresses or the monitor's path from the challenge",
        "HTTP {status}：防火墙要求检查请求通过人机验证 | 请将探测点的 IP 地址或监控的 path 加入防火墙白名单",
    ),
    "http_status": Text(
        "HTTP {status} (expected below {threshold})[; {refusal} probably comes from a firewall or a rate limit]",
        "HTTP {status}（预期低于 {threshold}）[；{refusal} 很可能来自防火墙或限流]",
    ),
    "http_without_text": Text(
        "HTTP {status}, but the text {wanted} is not in the first 64 KiB",
        "HTTP {status}，但前 64 KiB 中没有文本 {wanted}",
    ),
    "http_text_late": Text(
        "HTTP {status}, but the text {wanted} is not in the part of the page that arrived within {seconds} s",
        "HTTP {status}，但 {seconds} 秒内收到的内容中没有文本 {wanted}",
    ),
    "http_status_unlisted": Text(
        "HTTP {status} (expected {codes:, })[; {refusal} probably comes from a firewall or a rate limit]",
        "HTTP {status}（预期：{codes:、}）[；{refusal} 很可能来自防火墙或限流]",
    ),
    "http_with_text": Text(
        "HTTP {status}, but the body contains {unwanted}, which must be absent",
        "HTTP {status}，但正文中有不应出现的文本 {unwanted}",
    ),
    "http_with_pattern": Text(
        "HTTP {status}, but the response matches the pattern {pattern}, which must be absent",
        "HTTP {status}，但响应匹配了不应出现的正则表达式 {pattern}",
    ),
    "http_without_pattern": Text(
        "HTTP {status}, but the pattern {pattern} does not match in the first {size:,} bytes[, which arrived within "
        "{seconds} s]",
        "HTTP {status}，但[ {seconds} 秒内收到的]前 {size:,} 字节不匹配正则表达式 {pattern}",
    ),
    "http_body_late": Text(
        "HTTP {status}, but the body did not end within {seconds} s, so the rest may contain what must be absent",
        "HTTP {status}，但正文在 {seconds} 秒内没有结束，其余部分可能含有不应出现的内容",
    ),
    "http_no_body": Text(
        "HTTP {status}, but the body did not begin within {seconds} s",
        "HTTP {status}，但 {seconds} 秒内没有收到正文",
    ),
    "http_encoded": Text(
        "HTTP {status}, but its body has an encoding that cannot be searched",
        "HTTP {status}，但响应体的编码方式不支持查找文本",
    ),
    "certificate_expired": Text("the certificate has expired[ ({date})]", "证书已过期[（{date}）]"),
    "certificate_expires_today": Text(
        "the certificate expires in less than a day[ ({date})]", "证书将在一天内过期[（{date}）]"
    ),
    "certificate_expires": Text(
        "the certificate expires in {days:day|days}[ ({date})]", "证书将在 {days} 天后过期[（{date}）]"
    ),
    "browsers_refuse": Text("browsers refuse its certificate: {cause}", "浏览器会拒绝其证书：{cause}"),
    "refused_certificates": Text(
        "{causes:‹; ›}[‹; ›and {more} more] | install a certificate for that name, with its intermediate certificates. "
        "If users type another name, make that the monitor's `host`",
        "{causes:‹；›}[‹；›另有 {more} 项] | 请安装适用于该域名的证书及其中间证书。"
        "如果用户输入的是另一个域名，请将其设为监控的 `host`",
    ),
    "certificate_of_servers": Text("{servers}‹: ›{cause}", "{servers}‹：›{cause}"),
    "server_certificates": Text(
        "{causes:‹; ›}[‹; ›and {more} more] | renew the certificate and reload "
        "the web server: browsers refuse an expired "
        "certificate",
        "{causes:‹；›}[‹；›另有 {more} 项] | 请更新证书并重新加载 Web 服务器：浏览器会拒绝过期的证书",
    ),
    "dns_ok": Text("{rcode} in {milliseconds} ms", "{rcode}，用时 {milliseconds} ms"),
    "dns_rcode": Text("{rcode}, expected {expected}", "{rcode}，期望 {expected}"),
    "dns_answer": Text(
        "{rcode}, but the answer of {count} records does not contain {expected}[, and it is truncated ({truncated})]",
        "{rcode}，但响应的 {count} 条记录中没有 {expected}[，且响应被截断（{truncated}）]",
    ),
    "not_dns": Text("the response is not DNS: {error}", "响应不是 DNS：{error}"),
    "dns_other_question": Text("the response does not match the query", "响应对应的是另一个查询"),
    "grpc_state": Text("{state}", "{state}"),
    "grpc_ok": Text(
        "SERVING in {milliseconds} ms[ over {transport}]", "SERVING，用时 {milliseconds} ms[，经 {transport}]"
    ),
    "grpc_http": Text("HTTP {status}: this is not a gRPC server", "HTTP {status}：对方不是 gRPC 服务"),
    "grpc_status": Text("gRPC status {status}", "gRPC 状态 {status}"),
    "grpc_no_service": Text(
        "gRPC status {status}: the server knows no such service",
        "gRPC 状态 {status}：服务器没有该服务",
    ),
    "grpc_no_health": Text(
        "gRPC status {status}: the server has no health service (grpc.health.v1)",
        "gRPC 状态 {status}：服务器没有健康检查服务（grpc.health.v1）",
    ),
    "not_grpc": Text("the reply is not gRPC", "响应不是 gRPC"),
    "not_grpc_health": Text("the reply is not a HealthCheckResponse", "响应不是 HealthCheckResponse"),
    # Why a check got no answer
    "refused": Text("refused", "连接被拒绝"),
    "connection_reset": Text("the connection was reset", "连接被重置"),
    "connection_closed": Text("the connection was closed", "连接被关闭"),
    "connection_lost": Text("the connection was lost", "连接中断"),
    "network_unreachable": Text("the network is unreachable", "网络不可达"),
    "host_unreachable": Text("the host is unreachable", "主机不可达"),
    "router_forbids": Text("administratively prohibited by a router", "途中的路由器禁止访问"),
    "certificate_untrusted": Text(
        "its certificate is not trusted: {error}[; without verification, the page works (HTTP {passes_with})]"
        "[; without verification, the page fails too (HTTP {fails_with})]"
        "[; if other locations still accept it, check the root certificates and the clock of the location {location}]",
        "其证书不受信任：{error}[；不验证证书时页面正常（HTTP {passes_with}）]"
        "[；不验证证书时页面也出错（HTTP {fails_with}）]"
        "[；如果其他探测点仍接受该证书，请检查探测点 {location} 的根证书和时钟]",
    ),
    "certificate_not_yet_valid": Text("the certificate is not valid yet", "证书尚未生效"),
    "certificate_self_signed": Text("it is a self-signed certificate", "证书为自签名"),
    "certificate_of_unknown_authority": Text(
        "it is not signed by a CA that this check trusts, or the server does not send the intermediate certificates, "
        "as in fullchain.pem",
        "此检查信任的证书颁发机构都没有签发该证书，或服务器没有发送中间证书，即未使用 fullchain.pem 等完整证书链",
    ),
    "certificate_of_other_name": Text("the certificate is not valid for '{name}'", "证书不适用于“{name}”"),
    "port_without_tls": Text("this port does not speak TLS", "该端口不使用 TLS"),
    "port_speaks_tls": Text("this port speaks TLS, which the monitor does not use", "该端口使用 TLS，而监控没有使用"),
    "tls_closed": Text("the server closed the connection during the TLS handshake", "对方在 TLS 握手过程中关闭了连接"),
    "tls_name_refused": Text(
        "the server refuses the host name in the TLS handshake (SNI): is the monitor's host right?",
        "对方拒绝了 TLS 握手中的主机名（SNI）：监控的 host 是否正确？",
    ),
    "tls_internal_error": Text(
        "the server ends the TLS handshake with an internal error: it may have no certificate for this name",
        "对方以内部错误中止了 TLS 握手：可能没有该域名的证书",
    ),
    "tls_version_refused": Text(
        "the server supports no TLS version that this check permits",
        "对方不支持此检查允许的任何 TLS 版本",
    ),
    "tls_handshake_refused": Text(
        "the server refuses the TLS handshake: it may need a host name (SNI), a client certificate or other ciphers",
        "对方拒绝了 TLS 握手：可能需要主机名（SNI）、客户端证书或其他加密套件",
    ),
    "tls_client_certificate": Text("the server requires a client certificate", "对方要求客户端证书"),
    "tls_client_certificate_refused": Text("the server refuses the client certificate", "对方拒绝了客户端证书"),
    "client_certificate_expired": Text(
        "the monitor's client certificate has expired: renew it",
        "监控的客户端证书已过期：请续期",
    ),
    "certificates_unusable": Text(
        "OpenSSL refuses the monitor's certificates or key: {error}",
        "OpenSSL 不接受监控的证书或私钥：{error}",
    ),
    "tls_failed": Text("TLS handshake failed: {error}", "TLS 握手失败：{error}"),
    "name_unknown": Text("its name cannot be resolved: {error}", "其域名无法解析：{error}"),
    "name_late": Text(
        "its name did not resolve in time, although other names do",
        "其域名未能及时解析，而其他域名可以解析",
    ),
    "not_http": Text("invalid or incomplete HTTP response: {error}", "响应不是 HTTP，或已中断：{error}"),
    "header_without_colon": Text("a header line without a colon, {given}", "响应头中有一行没有冒号：{given}"),
    "invalid_length": Text("invalid Content-Length {given}", "Content-Length 无效：{given}"),
    "different_lengths": Text("different Content-Lengths, {given}", "有多个不同的 Content-Length：{given}"),
    "invalid_chunk_size": Text("invalid size of a chunk, {given}", "分块大小无效：{given}"),
    "not_http_start": Text(
        "invalid or incomplete HTTP response: invalid status line",
        "响应不是 HTTP，或已中断：状态行无效",
    ),
    "http_switches": Text(
        "invalid or incomplete HTTP response: it switches to another protocol",
        "响应不是 HTTP，或已中断：对方切换到了其他协议",
    ),
    "http_long_head": Text(
        "invalid or incomplete HTTP response: the headers are longer than {kib} KiB",
        "响应不是 HTTP，或已中断：其头部超过 {kib} KiB",
    ),
    "http_cut_short": Text(
        "invalid or incomplete HTTP response: peer closed connection before the end",
        "响应不是 HTTP，或已中断：对方提前关闭了连接",
    ),
    "hung_up": Text("the server closed the connection without a response", "对方未响应即断开"),
    "not_http2": Text("invalid or incomplete HTTP/2 response", "响应不是 HTTP/2，或已中断"),
    "http2_long_frame": Text("invalid HTTP/2 response: a frame is too long", "响应不是 HTTP/2：帧过长"),
    "http1_only": Text("this port speaks HTTP/1, not HTTP/2", "对方使用 HTTP/1，而非 HTTP/2"),
    "http2_aborted": Text("the server aborted the response: {error}", "对方中断了响应：{error}"),
    "http2_shutdown": Text("the server is shutting down, and accepts no more requests", "对方正在关闭，不再响应"),
    "http2_refused": Text("the server refused the request without processing it", "对方未处理即拒绝了请求"),
    "http_impossible": Text("the request cannot be sent: {error}", "无法这样请求：{error}"),
    "redirects": Text("more than {count} redirects", "重定向超过 {count} 次"),
    "redirect_invalid": Text(
        "it redirects to an invalid URL, or one that is not HTTP",
        "重定向的 URL 无效，或不是 HTTP",
    ),
    # Why this machine cannot check
    "cannot_check": Text("cannot check: {cause}", "无法检查：{cause}"),
    "cannot_check_error": Text("cannot check because of an internal error: {error}", "因内部错误无法检查：{error}"),
    "no_port": Text("no port is set in the address or in the monitor {monitor}", "地址和监控 {monitor} 都没有指定端口"),
    "header_variable_missing": Text(
        "the environment variable {name} for the header {header} is not set on this machine",
        "本机没有设置请求头 {header} 使用的环境变量 {name}",
    ),
    "header_variable_invalid": Text(
        "the environment variable {name} for the header {header} has characters that no header can contain",
        "请求头 {header} 使用的环境变量 {name} 含有请求头不允许的字符",
    ),
    "no_transport": Text(
        "this process has no transport for {protocol} checks: {kind}",
        "本进程无法执行 {protocol} 检查：{kind}",
    ),
    "may_not_ping": Text(
        "this process may not ping: give it CAP_NET_RAW, or add its group to net.ipv4.ping_group_range",
        "本进程无权 ping：请授予 CAP_NET_RAW，或用 net.ipv4.ping_group_range 允许其用户组",
    ),
    "no_descriptors": Text(
        "this process has no free file descriptor: raise its limit (ulimit -n)",
        "本进程没有空闲的文件描述符：请提高上限（ulimit -n）",
    ),
    "no_descriptors_here": Text(
        "this machine has no free file descriptor: raise fs.file-max",
        "本机没有空闲的文件描述符：请提高 fs.file-max",
    ),
    "no_buffers": Text("this machine is out of buffer space", "本机没有缓冲区空间"),
    "no_memory": Text("this machine is out of memory", "本机内存不足"),
    "no_threads": Text("this machine cannot start more threads", "本机无法启动更多线程"),
    "no_free_port": Text(
        "this machine has no free port: widen net.ipv4.ip_local_port_range",
        "本机没有空闲端口：请扩大 net.ipv4.ip_local_port_range",
    ),
    "no_free_udp_port": Text(
        "this machine has no free UDP port: widen net.ipv4.ip_local_port_range",
        "本机没有空闲的 UDP 端口：请扩大 net.ipv4.ip_local_port_range",
    ),
    "no_address_family": Text("this machine does not support that address family", "本机不支持该协议族"),
    "not_permitted": Text(
        "this machine does not permit the connection: check its firewall",
        "本机不允许：是否被防火墙禁止？",
    ),
    "no_route": Text("this machine has no route to {address}", "本机没有到 {address} 的路由"),
    "destination_denied": Text(
        "this process may not connect to {address}: {network} is denied by its start options",
        "本进程不得连接 {address}：启动选项禁止访问 {network}",
    ),
    "loopback_denied": Text(
        "the checks of a team may not connect to {address}, which is this machine | "
        "check another address, or have an admin permit it with the start option --allow-destination",
        "团队的健康检查不得连接本机地址 {address} | 请检查其他地址，或请管理员用启动选项 --allow-destination 放行",
    ),
    "reports_after_pause": Text(
        "the node was paused, so these reports may be old: send the current ones in a second",
        "节点刚才曾停顿，这些报告可能已过时：请在一秒后发送最新的报告",
    ),
    "process_paused": Text("this process was paused during the check, and {cause}", "检查期间本进程曾停顿，且{cause}"),
    "resolver_busy": Text(
        "this machine is resolving too many slow names already",
        "本机正在解析的域名中，响应缓慢的过多",
    ),
    "resolver_silent": Text("this machine's DNS resolver does not answer", "本机的 DNS 解析器没有响应"),
    "resolver_failed": Text(
        "this machine's resolver could not resolve its name: {error}",
        "本机的 DNS 解析器未能解析其域名：{error}",
    ),
    "reference_silent": Text(
        "the reference address {address} does not respond either",
        "参考地址 {address} 同样无响应",
    ),
    "nothing_responds": Text("no other server or node responds either", "其他服务器和节点同样无响应"),
    "route_lost": Text("the route to it has disappeared", "通往该地址的路由已消失"),
    "references_silent": Text(
        "the reference addresses {addresses:, } do not respond either",
        "参考地址 {addresses:、} 同样无响应",
    ),
}
