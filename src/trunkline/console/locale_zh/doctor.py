"""The card of `trunkline doctor` on Home."""

WORDS = {
    "Gaps before production: {count}": "上线检查：{count} 项隐患",
    "No gaps in what was checked": "上线检查：已检查的项目没有隐患",
    "No gaps": "上线检查：没有隐患",
    "Show the checklist": "展开检查清单",
    "Hide the checklist": "收起检查清单",
    "Not checked: {cause}": "未检查：{cause}",
    "{command} lists more gaps.": "更多隐患请运行 {command} 查看。",
    "Check now, with the delegations": "立即检查（含委派）",
    "Risk: {text}": "风险：{text}",
    "Fix: {text}": "处理：{text}",
    "Accept …": "接受…",
    "Accept": "接受",
    "Accept this gap": "接受此隐患",
    "Accepted gap": "已接受的隐患",
    "Count again": "撤销接受",
    "{gap} was accepted by {by} at {at}: {why}": "{by} 于 {at} 接受了 {gap}：{why}",
}
