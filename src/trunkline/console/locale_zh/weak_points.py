"""The page Weak points."""

WORDS = {
    "Weak points": "薄弱点",
    "Tries the failure of every server, pool and path from a line. Nothing is changed.": "逐一模拟每台服务器、每个地址池以及各线路到服务器的链路故障，不影响实际解析结果。",
    "Everything": "全部",
    "Paths": "链路",
    "What fails": "故障对象",
    "Also two at once": "包括两处同时故障",
    "List all": "列出全部",
    "Search again": "重新检查",
    "The configuration has changed since this search.": "本次检查之后配置已有变更。",
    "Weak points: {count}. Failures tried: {tried}.": "发现 {count} 个薄弱点，已尝试 {tried} 种故障。",
    "No working server": "没有可用的服务器",
    "Overload": "过载",
    "Unnoticed": "无法发现",
    "If {failure} fails": "{failure} 故障时",
    "Failed paths": "故障的链路",
    "Unnoticed, because no location on the line checks it": "该线路上没有探测点检查，故障不会被发现",
    "Failures that would hurt": "有影响的故障",
    "Views": "视图",
}
