"""The card of `trunkline doctor` on Home."""

WORDS = {
    "Gaps before production: {count}": "上线检查：{count} 项隐患",
    "No gaps in what was checked": "上线检查：已检查的项目没有隐患",
    "No gaps": "上线检查：没有隐患",
    "Show the checklist": "展开检查清单",
    "Hide the checklist": "收起检查清单",
    "Not checked: {cause}": "未检查：{cause}",
    "More gaps appear when these are closed or ignored.": "消除或忽略这些隐患后，会显示其余隐患。",
    "Check now, with the delegations": "立即检查（含委派）",
    "Risk: {text}": "风险：{text}",
    "Fix: {text}": "处理：{text}",
    "Steps before going live": "上线前还需完成",
    "At your DNS provider, delegate the zone, and then point the names at it": (
        "在 DNS 服务商处添加 NS 记录（委派），再把业务域名指向接入域名"
    ),
    "At your DNS provider, delegate the zone": "在 DNS 服务商处添加 NS 记录（委派）",
    "At your DNS provider, point the names at the zone": "在 DNS 服务商处把业务域名指向接入域名",
    "Invite {name}": "邀请 {name}",
    "Replace the invitation of {name}": "作废并重新邀请 {name}",
    "Open the page": "去处理",
    "Ignore …": "忽略…",
    "Ignore": "忽略",
    "Ignore this gap": "忽略此隐患",
    "Accepted gap": "已忽略的隐患",
    "Count again": "取消忽略",
    "{gap} was ignored by {by} at {at}: {why}": "{by} 于 {at} 忽略了 {gap}：{why}",
}
