"""What checks cost servers."""

from trunkline.reasons.texts import Text

TEXTS = {
    "price_of_server": Text(
        "all checks together cost {servers} about {requests} requests/s[; {traffic}]",
        "全部检查合计：{servers} 每秒约收到 {requests} 个请求[；{traffic}]",
    ),
    "price_of_servers": Text(
        "all checks together cost each of {servers} about {requests} requests/s[; {traffic}]",
        "全部检查合计：{servers} 每台每秒约收到 {requests} 个请求[；{traffic}]",
    ),
    "price_traffic": Text(
        "it sends about {megabits} Mbit/s for them, or {gigabytes} GB a month",
        "出站带宽约 {megabits} Mbit/s，即每月 {gigabytes} GB",
    ),
    "price_traffic_at_least": Text(
        "it sends at least {megabits} Mbit/s for them, or {gigabytes} GB a month: this node has not fetched all pages",
        "出站带宽至少 {megabits} Mbit/s，即每月 {gigabytes} GB：本节点尚未获取到全部页面",
    ),
    "price_traffic_unknown": Text(
        "the traffic is unknown until this node has fetched the page", "本节点尚未获取到页面，流量未知"
    ),
    "price_of_cheaper": Text("less for {count:more server|more servers}", "另有 {count} 台服务器的检查开销更低"),
    "price_of_names": Text(
        "this includes asking for each name's home page about every {minutes} minutes, which moves no users",
        "其中包括约每 {minutes} 分钟对每个域名首页发起的请求，这些请求只报告故障，不会切换用户",
    ),
    "price_of_moving_names": Text(
        "this includes asking for each name's home page about every {length}, so that names can fail over alone",
        "其中包括约每 {length}对每个域名首页发起的请求，以便各域名单独切换",
    ),
    "because_of_costly_checks": Text(
        "checks take bandwidth and capacity from users, and can overload a small server",
        "健康检查会占用本应服务用户的带宽和处理能力，可能压垮小型服务器",
    ),
    "capacity_is_split": Text(
        "the queries of {name} are divided among {count:,} addresses, and spill-over does not see their total",
        "{name} 的查询分散在 {count:,} 个地址上，溢出看不到其总量",
    ),
    "because_of_split_capacity": Text(
        "a capacity holds for one address, so the server can be overloaded without a warning",
        "容量只对单个地址有效，因此服务器可能已经过载却没有警告",
    ),
    "close_split_capacity": Text(
        "let the names share pools, or give each address its part of the server's capacity and accept this gap",
        "请让这些域名共用地址池；或把服务器的容量分配给各个地址，然后接受此项",
    ),
    "close_by_sharing": Text(
        "several names check the same servers separately: let them share the pools and checks of {name}",
        "多个域名在分别检查相同的服务器：请让这些域名共用 {name} 的地址池和健康检查",
    ),
    "close_by_compression": Text(
        "the page of monitor {monitor} is sent uncompressed: enable gzip on the server, or set the monitor's path to a "
        "small page",
        "监控 {monitor} 的页面未经压缩：请在服务器上启用 gzip，或把监控的 path 设为一个小页面",
    ),
    "close_by_small_page": Text(
        "set the path of monitor {monitor} to a small page, or its method to HEAD, which does not notice a page that "
        "stalls after its headers",
        "请把监控 {monitor} 的 path 设为一个小页面，或把 method 设为 HEAD；HEAD 无法发现响应头之后卡住的页面",
    ),
    "close_by_fewer_checks": Text(
        "list fewer locations in the places of monitor {monitor}, or lengthen its interval, which slows down failover",
        "请在监控 {monitor} 的 places 中减少探测点，或加大其 interval；后者会使故障切换变慢",
    ),
}
