"""The ranked list of problems, in Chinese."""

WORDS = {
    "Not resolving": "无法解析",
    "Answers affected": "应答受影响",
    "Failing server": "服务器故障",
    "Overloaded": "过载",
    "Doubtful check": "检查存疑",
    "Load unknown": "负载未知",
    "Alerts missed": "告警未送达",
    "Has problems": "存在问题",
    "Its problems are unknown.": "该节点的问题未知。",
    "Log incomplete": "日志不完整",
    "Flapping": "抖动",
    "No effect": "暂无影响",
    "Fewer servers": "服务器减少",
    "Some servers fail": "部分服务器异常",
    "{count} events since {when}": "自 {when} 起共 {count} 条事件",
    "All {count} problems": "全部 {count} 个问题",
    "Show on Home": "在首页查看",
    "Failing or degraded": "服务器故障或部分异常",
    "Also drain the other addresses of this server: {names}": "同时摘除该服务器的其他地址：{names}",
}
