"""What the trial of a change has found, and what it could not try. Its harm is in `harm.py`."""

from trunkline.reasons.texts import Text

TEXTS = {
    "trial_worse": Text(
        "[at the node {place}, ]this change leads to a worse response: {cause} | "
        "correct the address or the monitor, or prepare the server first",
        "[在节点 {place} 上，]此变更会导致更差的响应：{cause} | 请更正地址或监控，或先准备好服务器",
    ),
    "trial_failed": Text(
        "a trial[ at node {place}] has failed: {cause} | "
        "correct the address or the monitor, or prepare the server first",
        "[节点 {place} 的]预检未通过：{cause} | 请更正地址或监控，或先准备好服务器",
    ),
    "trial_usual_status": Text(
        "check the monitor's host and path, and the server's firewall. If this status is normal, as for an API without "
        "a home page, check another path, or set status_threshold to 500",
        "请检查监控的 host 和 path，以及服务器的防火墙。如果该状态码属于正常情况（如没有首页的 API），"
        "请改为检查其他路径，或将 status_threshold 设为 500",
    ),
    "trial_unverified": Text(
        "install a valid certificate, or correct the monitor's host. For a private CA, «give the scenario "
        '--ca-certificate FILE, or later »«run `trunkline set monitor NAME "ca_certificate=$(cat FILE)"`¦enter it '
        "in the monitor as a trusted authority». For origins behind a CDN, «give it --no-verify, or »set verify to "
        "false",
        "请安装有效的证书，或更正监控的 host。如使用私有 CA，请«为场景命令加上 --ca-certificate FILE，或事后»«运行 "
        '`trunkline set monitor NAME "ca_certificate=$(cat FILE)"`¦在监控中填入该 CA 的证书»；如为 CDN 的源站，'
        "请«加上 --no-verify，或»将 verify 设为 false",
    ),
    "trial_other_name": Text(
        "correct the monitor's host, or install a certificate for that name. For origins behind a CDN, set verify "
        "to false«, or give the scenario --no-verify»",
        "请更正监控的 host，或安装适用于该域名的证书。如为 CDN 的源站，请将 verify 设为 false«，或为场景命令加上 "
        "--no-verify»",
    ),
    "trial_noticed": Text(
        "the changed check fails for a fault that the server has already: {cause} | repair the server",
        "服务器原有的故障使改动后的检查不通过：{cause} | 请修复该服务器",
    ),
    "trial_leads_to_https": Text(
        "monitor {subjects} checks over HTTP and is redirected to HTTPS, so a server with a bad certificate keeps "
        "its users | «give the scenario --check https://…, or »set the monitor's protocol to https and verify to "
        "true",
        "监控 {subjects} 通过 HTTP 检查并被重定向到 HTTPS，因此证书有问题的服务器仍会分到用户 | 请«在场景命令中使用 "
        "--check https://…，或»将监控的 protocol 设为 https、verify 设为 true",
    ),
    "trial_empty_page": Text("HTTP 200 with an empty page", "HTTP 200，但页面为空"),
    "trial_shut_out": Text(
        "{endpoint} passes the checks of other locations, but not those of this node",
        "{endpoint} 通过了其他探测点的检查，但未通过本节点的检查",
    ),
    "trial_maybe_limited": Text(
        "HTTP 503 may be a rate limit, and there was no time to ask again", "HTTP 503 可能是限流，但已来不及重试"
    ),
    "trial_check": Text("monitor {subjects} at {servers}: {causes:, }", "监控 {subjects} 检查 {servers}：{causes:，}"),
    "trial_page": Text("{subjects} at {servers}: {causes:, }", "在 {servers} 上访问 {subjects}：{causes:，}"),
    "trial_status": Text("HTTP {status}", "HTTP {status}"),
    "trial_incomplete": Text(
        "the node[ {place}] could not try {parts: and } at {servers}: {causes:; }"
        "[. Not tried: {requests:; }][; and {more:,} more]",
        "节点[ {place} ]未能在 {servers} 上预检 {parts:、}：{causes:；}[。未预检：{requests:；}][；另有 {more:,} 组]",
    ),
    "trial_left_out_checks": Text("monitor {subjects} at {servers}", "{servers} 上的监控 {subjects}"),
    "trial_left_out_pages": Text("{subjects} at {servers}", "{servers} 上的 {subjects}"),
    "trial_checks": Text("{count:check|checks}", "{count} 项检查"),
    "trial_names": Text("{count:name|names}", "{count} 个域名"),
    "trial_over_limit": Text("a trial is limited in requests and time", "预检的请求数和时间有限"),
    "trial_no_response_yet": Text("the trial ended before the response", "预检结束时尚未收到响应"),
    "trial_nothing_responds": Text(
        "the present servers give no response at port {port} either", "现有服务器的 {port} 端口同样没有响应"
    ),
    "trial_by_viewer": Text("a viewer's plan connects to no server", "只读用户的预览不会连接任何服务器"),
    "trial_other_locations": Text(
        "only other locations run the monitor {monitor}", "监控 {monitor} 只在其他探测点运行"
    ),
    "trial_credentials": Text(
        "the request of the monitor {monitor} may have credentials or change something",
        "监控 {monitor} 的请求可能带有凭据或会修改数据",
    ),
    "trial_redirected": Text("a trial follows no redirect to another host", "预检不跟随指向其他主机的重定向"),
    "trial_prepare_or_state": Text(
        "prepare the server first. If the response is meant, {advice}", "请先准备好服务器。如果该响应是有意的，{advice}"
    ),
    "trial_proves_nothing": Text(
        "{names}: the home page has a 4xx on all servers, so the application can fail without a failover or an alert "
        "| {advice}",
        "{names}：首页在所有服务器上都返回 4xx，应用故障时既不会切换，也不会告警 | {advice}",
    ),
}
