"""Chinese templates about teams and their rights."""

TEAM_REASONS = {
    "teams_with_role": "只有操作员和只读角色可以属于团队 | 请改用这两种角色之一，或不指定团队",
    "team_refused": "令牌 {name} 只能操作团队 {teams:、} 拥有的内容，但此操作涉及：{names:；}[；以及另外 {more:,} 项]"
    " | 请保持这些内容不变，或联系其所属团队或管理员",
    "teams_deleted": "令牌 {name} 所属的团队 {teams:、} 已不存在 | 请向管理员申请新令牌",
    "route_of_all_teams": "令牌 {name} 只能操作团队 {teams:、} 拥有的内容，但此操作涉及所有团队"
    " | 请联系不属于任何团队的操作员",
    "of_team": "{document}（属于团队 {team}）",
    "of_no_team": "{document}（不属于任何团队）",
    "as_result": "变更后的{cause}",
    "affects_team": "{document}（会影响团队 {team} 的 {name}）",
    "affects_no_team": "{document}（会影响不属于任何团队的 {name}）",
    "record_set": "记录 {name} {type}",
    "deletion_of": "删除{document}",
    "state_of_all_teams": "所有团队共用的状态",
    "channel_may_read_files": "联系人 {name} 中可能读取节点文件的 URL（只有管理员可以填写）",
    "secret_of_others": "{document} 不完全属于令牌 {name} 的团队，因此不能为其提交敏感信息"
    " | 请像 `trunkline export` 的输出那样，用 {placeholder} 代替每项敏感信息",
    "which_team": "令牌属于多个团队：{teams:、} | 请指定新对象所属的团队，例如 `team: {team}`",
    "team_name_with_wildcard": "{name} 是泛域名 | 请去掉 *：团队拥有其域名之下的所有域名",
    "name_of_two_teams": "团队 {team} 也列出了 {name} | 每个域名只能列在一个团队中；一个令牌可以属于多个团队",
    "shared_uses_team": "{document} 属于团队 {team}，只有该团队的对象和域名可以使用"
    ' | 请把引用方也交给 {team}，或用 `team: ""` 共享被引用的对象',
    "team_uses_other_team": "{document} 属于团队 {other}，团队 {team} 不能使用 | 请使用 {team} 的对象或共享对象",
    "shared_monitor_with_secret": "共享监控 {name} 会把凭据发送给团队 {team} 的服务器"
    " | 请使用 {team} 自己的监控，或把凭据放入 `header_env`，并使用管理员分配给该团队的变量",
    "variable_not_given": "团队 {team} 不能使用环境变量 {name} | 管理员可以把该变量加入团队的 `variables`",
}
