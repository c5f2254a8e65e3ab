"""Weak points."""

from trunkline.reasons.texts import Text

TEXTS = {
    "failing_server": Text("server {name}", "服务器 {name}"),
    "failing_pool": Text("pool {name}", "地址池 {name}"),
    "failing_path": Text("the path from {line} to {name}", "{line}到 {name} 的链路"),
    "weak_no_server": Text(
        "no working server[ for {lines:, }][ and {more} more lines]",
        "[{lines:、}][及另外 {more} 条线路]没有可用的服务器",
    ),
    "would_lose_page": Text(
        "users[ on {lines:, }][ and {more} more lines] would get no page[ of {name}], because it fails on {servers}",
        "[{lines:、}][及另外 {more} 条线路]用户将无法打开[ {name} 的]页面，因为它在 {servers} 上访问失败",
    ),
    "weak_overload": Text("{causes:; }[; and {more} more]", "{causes:；}[；另有 {more} 个]"),
    "unnoticed_no_monitor": Text(
        "nothing would notice, because {name} has no monitor | give it one",
        "{name} 没有监控，无法发现故障 | 请为该地址添加监控",
    ),
    "unnoticed_manual": Text(
        "{name} would stay in answers, because it is in manual mode | set its mode to auto",
        "{name} 处于手动模式，仍会出现在解析结果中 | 请将模式改为自动",
    ),
    "unnoticed_forced_up": Text(
        "{name} would stay in answers, because it is forced up | end the override",
        "{name} 已强制上线，仍会出现在解析结果中 | 请取消强制状态",
    ),
    "unnoticed_by_line_off": Text(
        "nothing would notice, because health by line is off | run an agent on the line, and leave by_line on",
        "未按线路判断健康状态，无法发现故障 | 请在该线路运行探针，并保持 by_line 开启",
    ),
    "unnoticed_too_few_locations": Text(
        "too few checks on {line} would notice | run all monitors of the address on that line, or change its judgement",
        "{line}上能发现故障的检查太少 | 请在该线路运行此地址的全部监控，或修改其判定条件",
    ),
    "sort_server": Text("a server", "服务器"),
    "sort_path": Text("a path", "链路"),
    "sort_pool": Text("a pool", "地址池"),
    "sort_pair": Text("two at once", "两处同时"),
    "sort_no_server": Text("no working server", "没有可用的服务器"),
    "sort_overload": Text("overload", "过载"),
    "sort_unnoticed": Text("unnoticed", "无法发现"),
    "weak_points_left_out": Text(
        "not listed: {count:,} more with fewer queries or names (failure of {failure}: {effect})",
        "另有 {count:,} 项查询量或域名较少，未列出（{failure}故障：{effect}）",
    ),
    "search_incomplete": Text(
        "the time was up before all failures were tried[; {count:,} are left] | try one kind of failure at a time",
        "时间已到，未能尝试全部故障[，还剩 {count:,} 种] | 请每次只尝试一类故障",
    ),
    "search_busy": Text(
        "other searches for weak points keep the node busy | try again in a minute",
        "节点正忙于其他薄弱点检查 | 请一分钟后重试",
    ),
    "too_many_pairs": Text(
        "{failures:,} single failures make {count:,} pairs, and at most {limit:,} are tried« | try one kind of "
        "failure, such as `trunkline simulate --pairs --only server`»",
        "{failures:,} 种单一故障有 {count:,} 种两两组合，上限为 {limit:,} 种« | 请只尝试一类故障，例如 `trunkline "
        "simulate --pairs --only server`»",
    ),
    "overload_without_queries": Text(
        "overloads are unknown, because no queries were counted in the last minute",
        "最近一分钟没有查询，无法判断是否过载",
    ),
    "overload_without_capacity": Text(
        "overloads are unknown, because no address of a queried name has a known capacity",
        "有查询的域名都没有容量已知的地址，无法判断是否过载",
    ),
    "paths_of_fastest": Text(
        "the policy fastest avoids a server that a line's locations cannot reach; the queries that this moves are not "
        "counted",
        "策略 fastest 会避开线路上的探测点无法访问的服务器；由此转移的查询未计入",
    ),
    "new_weak_point": Text(
        "new weak point[ of {name}][ and {more:,} more]: if {failure} fails, {effect}",
        "[{name} ][及另外 {more:,} 个域名]将出现新的薄弱点：一旦{failure} 故障，{effect}",
    ),
    "more_weak_points": Text(
        "{count:,} more new weak points | after the change, «`trunkline simulate --each`¦the page Weak points» lists "
        "all",
        "另有 {count:,} 个新的薄弱点 | 变更后可用« `trunkline simulate --each` ¦“薄弱点”页面»列出全部",
    ),
    "weak_points_unchecked": Text(
        "a complete search for new weak points would take too long | after the change, «run `trunkline simulate "
        "--each`¦open the page Weak points»",
        "完整检查新的薄弱点耗时过长 | 请在变更后«运行 `trunkline simulate --each`¦打开“薄弱点”页面»",
    ),
}
