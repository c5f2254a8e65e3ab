"""Tokens and roles."""

from trunkline.reasons.texts import Text

TEXTS = {
    "token_missing": Text(
        "a token is missing; send it as `Authorization: Bearer …`, or set TRUNKLINE_TOKEN",
        "缺少令牌；请以 `Authorization: Bearer …` 发送，或设置 TRUNKLINE_TOKEN",
    ),
    "token_unknown": Text(
        "this token is not known to the node; ask an admin for a new one«: `trunkline token create`»",
        "令牌无效；请联系管理员创建新令牌«：`trunkline token create`»",
    ),
    "token_revoked": Text("your token was revoked; log in with another one", "您的令牌已被吊销；请使用其他令牌登录"),
    "token_expired": Text(
        "the token {name} expired on {at}; ask an admin for a new one«: `trunkline token create`»",
        "令牌 {name} 已于 {at} 过期；请联系管理员创建新令牌«：`trunkline token create`»",
    ),
    "token_taken": Text(
        "the token {name} already exists, and a token cannot be changed: choose another name, or revoke it first",
        "令牌 {name} 已存在，且令牌不能修改：请使用其他名称，或先吊销该令牌",
    ),
    "token_cannot_log_in": Text(
        "tokens with the role {role} cannot log in to the console; use another token",
        "角色为 {role} 的令牌不能登录控制台；请使用其他令牌",
    ),
    "role_refused": Text(
        "the token {name} has the role {role}: {cause}; {advice}",
        "令牌 {name} 的角色是{role}：{cause}；{advice}",
    ),
    "ask_admin": Text("ask an admin to do it", "请联系管理员执行"),
    "ask_for_token": Text(
        "an admin can create a suitable token«: `trunkline token create NAME --role {wanted}`»",
        "请联系管理员创建有权限的令牌«：`trunkline token create NAME --role {wanted}`»",
    ),
    "role_viewer": Text("viewer", "只读"),
    "role_operator": Text("operator", "操作员"),
    "role_agent": Text("agent", "探针"),
    "role_replica": Text("replica", "从节点"),
    "role_admin": Text("admin", "管理员"),
    "token_of_place": Text(
        "the token {name} is only for the location {place}; for other locations, ask an admin for another token«: "
        "`trunkline token create NAME --role agent`»",
        "令牌 {name} 仅限探测点 {place} 使用；请联系管理员为其他探测点创建令牌«：`trunkline token create NAME --role "
        "agent`»",
    ),
    "agents_report": Text("it may only read its checks and report results", "只能领取检查任务并上报结果"),
    "replicas_copy": Text(
        "it may only copy the configuration and forward writes and reports",
        "只能复制配置，并转发变更和检查结果",
    ),
    "viewers_read": Text("it is read-only", "只能查看，不能修改"),
    "this_takes": Text("this requires the role {role}", "需要{role}权限"),
    "change_takes": Text("changing {names:, } requires the role {role}", "修改 {names:、} 需要{role}权限"),
    "folder_token_not_revocable": Text(
        "the token {name} is in the file `token` of the state folder, which the node reads again at its next start: "
        "remove that file and restart the node, which creates a new one",
        "令牌 {name} 保存在状态目录的 `token` 文件中，节点下次启动时会重新读取：请删除该文件并重启节点，"
        "节点会生成新的令牌",
    ),
    "node_token_not_revocable": Text(
        "the token {name} is in the file `token` of the state folder of the node {node}, which always accepts it: "
        "remove that file and restart the node, which creates a new one. If the node is gone for good«: `trunkline "
        "nodes remove {node}`¦, remove it on the page Nodes and agents»",
        "令牌 {name} 保存在节点 {node} 状态目录的 `token` 文件中，该节点始终接受此令牌：请删除该文件并重启节点，"
        "节点会生成新的令牌。如果该节点不再使用«：`trunkline nodes remove {node}`¦，请在“节点与探针”页面将其移除»",
    ),
    "token_file_unusable": Text(
        "the token file {path} cannot be used: {error} | remove it to get a new one",
        "令牌文件 {path} 无法使用：{error} | 删除该文件即可生成新的令牌",
    ),
    "token_malformed": Text(
        "the token contains characters that are not valid in a token: copy it again",
        "令牌中含有无效字符：请重新复制",
    ),
}
