"""The settings of alerts, in Chinese."""

WORDS = {
    "Content and frequency of alerts": "告警的内容与频率",
    "URL of the console": "控制台 URL",
    "Language of alerts": "告警语言",
    "Time zone": "时区",
    "Flapping (seconds)": "状态抖动（秒）",
}
