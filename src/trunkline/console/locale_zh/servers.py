"""The list of servers, and the page and dialogs of a server."""

WORDS = {
    "This holds for all its names ({count}).": "修改对该服务器的所有域名（{count} 个）生效。",
    "empty: as it is": "留空：保持不变",
    "Beside the server": "参照服务器",
    "The new server gets the same names and checks.": "新服务器将用于相同的域名，并使用相同的检查。",
    "Choose a server. The first servers are created with an access domain.": "请选择服务器。首批服务器随接入域名一起创建。",
    "empty: as much as that server": "留空：与参照服务器相同",
    "Add a server": "添加服务器",
    "Add a server …": "添加服务器…",
    "Remove the whole server …": "移除整台服务器…",
    "Add a server beside it …": "添加同池服务器…",
    "IPv4 and IPv6, separated by a comma": "IPv4 和 IPv6，用逗号分隔",
    "Share of its pools' users (%)": "在地址池中的用户比例（%）",
    "Enter a whole number from 1 to 99.": "请输入 1 至 99 的整数。",
    "Not in use": "未使用",
    "Remove …": "移除…",
    "This server does not exist, or has been removed.": "该服务器不存在，或已被移除。",
    "Show the whole server": "查看整台服务器",
    "All addresses of {name}": "{name} 的所有地址",
}
