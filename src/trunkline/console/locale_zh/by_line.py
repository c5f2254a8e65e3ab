"""Health by line, and the policy fastest."""

WORDS = {
    "Health by line": "按线路判定健康状态",
    "The locations on a client's line decide what is up for that client": "由客户端所在线路的探测点判定服务器对该客户端是否正常",
    "true: the locations on a client's line decide which servers are up for that client; false: all locations decide "
    "for all clients": "开启：客户端所在线路的探测点为该客户端判定；关闭：所有探测点共同为所有客户端判定",
    "Locations that stop reporting": "停止上报的探测点",
    "A server stays down for their line (seconds)": "服务器对其线路保持异常的时长（秒）",
    "how long a server stays down for a line whose locations found it down and then stopped reporting": "某条线路的探测点判定服务器异常后停止上报时，该服务器对这条线路保持异常的时长",
    "Down for some lines": "对部分线路异常",
    "Not checked": "未能检查",
    "Partly down": "对部分线路异常",
    "On the lines: {lines}": "所在线路：{lines}",
    "Codes or names, one per line. Empty: the lines of its own address.": "线路代码或名称，每行一个。留空则按探测点自身的地址确定。",
    "Lines of a location": "探测点所在的线路",
    "Addresses that only some lines lose": "仅对部分线路不可达的地址",
    "Lines that lose them": "无法访问这些地址的线路",
    "Still answered, because too few locations would notice": "能发现故障的探测点太少，仍会出现在应答中",
    "Fastest": "最快",
    "Fastest members": "最快的成员",
    "Fastest: by the time measured from the client's line": "最快：按客户端线路的实测耗时",
    "{name} partly down: {why}": "{name} 对部分线路异常：{why}",
    "Choose both an address and a line that loses it.": "请同时选择地址和无法访问该地址的线路。",
}
