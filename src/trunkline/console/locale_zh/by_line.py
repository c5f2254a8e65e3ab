"""Health by line, and the policy fastest."""

WORDS = {
    "Health by line": "按线路判定健康状态",
    "The locations on a client's line decide what is up for that client": "由客户端所在线路的探测点判定服务器对该客户端是否正常",
    "true: the locations on a client's line decide which servers are up for that client; false: all locations decide "
    "for all clients": "开启：客户端所在线路的探测点为该客户端判定；关闭：所有探测点共同为所有客户端判定",
    "Fastest: by the time measured from the client's line": "最快：按客户端线路的实测耗时",
}
