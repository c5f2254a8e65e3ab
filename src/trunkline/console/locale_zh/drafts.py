"""Drafts, their previews, and imports of zone files."""

WORDS = {
    # The bar of a draft
    "will be created": "将被创建",
    "will be enabled": "将被启用",
    "will be disabled": "将被停用",
    "will be drained": "将被摘除",
    "will be forced down": "将被强制下线",
    "will be forced up": "将被强制上线",
    "Another user": "其他用户",
    "{author} has deleted or renamed {name} in the meantime.": "在此期间，{author} 删除或重命名了{name}。",
    "{author} has changed {name} in the meantime: {what}.": "在此期间，{author} 修改了{name}：{what}。",
    "{field} is now {theirs}, and yours is {mine}": "{field} 现为 {theirs}，您的值为 {mine}",
    "present": "存在",
    "was enabled": "已被启用",
    "was disabled": "已被停用",
    "{field} changed": "{field}有改动",
    "on": "开",
    "off": "关",
    ", ": "，",
    # Records in a preview
    "{count} deleted": "删除 {count} 个",
    "{count} added": "新增 {count} 个",
    "{count} changed": "修改 {count} 个",
    "record sets of {zone}": "{zone} 的记录集",
    "Clients do not get it: an access domain answers for this name.": "不会向用户返回该记录：此名称由接入域名应答。",
    "All answers of {zone} change: its record sets ({count}) and access domains get signatures.": "{zone} 的全部应答都会变化：其 {count} 个记录集和所有接入域名将带上签名。",
    "All answers of {zone} change: its record sets ({count}) and access domains lose signatures.": "{zone} 的全部应答都会变化：其 {count} 个记录集和所有接入域名将不再带有签名。",
    "The records of {zone} will be those of its primary servers.": "{zone} 的记录将以其主服务器为准。",
    "Records also change in {count} more zones.": "另有 {count} 个区域的记录发生变化。",
    # Import
    "Import {file}": "导入 {file}",
    "Add and replace": "新增并覆盖",
    "Replace the zone": "替换整个区域",
    "Record sets with the same name and type as in the file are replaced. All others stay.": "名称和类型与文件相同的记录集会被覆盖，其余记录集保留。",
    "Record sets that are not in the file are deleted.": "文件中没有的记录集会被删除。",
}
