"""Health by line, and the policy fastest."""

WORDS = {
    "Health by line": "按线路判定健康状态",
    "Decide for each line": "按线路分别判定",
    "A server stays down for their line (seconds)": "服务器对其线路保持异常的时长（秒）",
    "Down for some lines": "对部分线路异常",
    "Unchecked": "未能检查",
    "Partly down": "对部分线路异常",
    "On the lines: {lines}": "所在线路：{lines}",
    "Codes or names, one per line. Empty: the lines of its own address.": "线路代码或名称，每行一个。留空则按探测点自身的地址确定。",
    "Lines of a location": "探测点所在的线路",
    "Addresses that only some lines lose": "仅对部分线路不可达的地址",
    "Lines that lose them": "无法访问这些地址的线路",
    "Still answered, because too few locations would notice": "能发现故障的探测点太少，仍会出现在解析结果中",
    "Fastest": "最快",
    "Fastest members": "最快的成员",
    "Fastest: by the time measured from the client's line": "最快：按客户端线路的实测耗时",
    "{name} partly down: {why}": "{name} 对部分线路异常：{why}",
    "Choose both an address and a line that loses it.": "请同时选择地址和无法访问该地址的线路。",
    "Locations that disagree or stop reporting": "探测点结果不一致或停止上报时",
}
