"""The settings of alerts, in Chinese."""

WORDS = {
    "Content and frequency of alerts": "告警的内容与频率",
    "URL of the console": "控制台 URL",
    "Language of alerts": "告警语言",
    "Time zone": "时区",
    "Flapping (seconds)": "状态抖动（秒）",
    "the URL of the console, for links; default: the console of the node that sends": "用于告警中的链接；默认：发送告警的节点的控制台",
    "time zone for alerts, such as Asia/Shanghai; default: that of the node that sends": "告警中的时间使用的时区，例如 Asia/Shanghai；默认：发送告警的节点的时区",
    "an object is flapping if it fails again within this time after its recovery. One alert reports that, and the next is sent when the object has been stable for this time; 0: every change is sent": "恢复后在这段时间内再次异常即为状态抖动：只发送一条告警，稳定同样长的时间后再发送下一条；0：每次变化都发送",
}
