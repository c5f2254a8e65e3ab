"""The confirmation of harmful changes, undo, and summaries of changes, in Chinese."""

WORDS = {
    "Confirm the outage": "确认中断服务",
    "Confirm the loss of settings": "确认关闭这些设置",
    "Queries for plain records are not counted.": "普通记录的查询不计入统计。",
    "Last change": "最近一次变更",
    "Dismiss": "关闭提示",
    "{changes} on {count} {kinds}": "{count} 个{kinds}：{changes}",
    "{count} {kinds}": "{count} 个{kinds}",
    "{count} {kinds} {what}": "{count} 个{kinds}：{what}",
    "Confirm the end of another user's order": "确认结束他人的摘除或维护",
}
