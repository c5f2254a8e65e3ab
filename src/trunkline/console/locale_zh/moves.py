"""The move of a signed zone, on the zone's page."""

WORDS = {
    "Move from or to another provider": "从其他服务商迁入或迁出",
    "Edit the move": "修改迁移设置",
    "End the move": "结束迁移",
    "Check the move": "检查迁移进度",
    "Direction": "方向",
    "From the other provider to trunkline": "从其他服务商迁入 trunkline",
    "From trunkline to the other provider": "从 trunkline 迁出到其他服务商",
    "Name servers of the other provider": "对方服务商的 NS 服务器",
    "Names or IP addresses, separated by commas.": "域名或 IP 地址，以逗号分隔。",
    "DNSKEY records of the other provider": "对方服务商的 DNSKEY 记录",
    "Paste the output of dig or a .key file. If you leave this empty, the check shows the records.": "可粘贴 dig 的输出或 .key 文件。留空时，检查迁移进度会显示这些记录。",
    "Add to the draft": "加入草稿",
    "Moving in from {servers}.": "正在从 {servers} 迁入。",
    "Moving out to {servers}.": "正在迁出到 {servers}。",
    "Also published: key {tags} of the other provider.": "同时发布对方服务商的密钥 {tags}。",
    "Querying the parent and the other provider …": "正在查询父域和对方服务商…",
    "Records for this step": "本步骤涉及的记录",
}
