"""The settings of alerts, in Chinese."""

WORDS = {
    "Content and frequency of alerts": "告警的内容与频率",
    "URL of the console": "控制台 URL",
    "Language of alerts": "告警语言",
    "Time zone": "时区",
    "Flapping (seconds)": "状态抖动（秒）",
    "Weekly reminder": "每周提醒",
    "If something needs attention": "有事项需要处理时发送",
    "Also if all is well": "一切正常时也发送",
    "No reminder": "不发送提醒",
}
