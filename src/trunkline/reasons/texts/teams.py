"""Teams and their rights."""

from trunkline.reasons.texts import Text

TEXTS = {
    "teams_with_role": Text(
        "only operators and viewers can be in a team | choose such a role, or leave out the teams",
        "只有操作员和只读角色可以属于团队 | 请改用这两种角色之一，或不指定团队",
    ),
    "team_refused": Text(
        "the token {name} is limited to what {teams:, } owns, but this concerns {names:; }[; and {more:,} more] | "
        "leave these as they are, or ask their team or an admin",
        "令牌 {name} 只能操作团队 {teams:、} 拥有的内容，但此操作涉及：{names:；}[；以及另外 {more:,} 项] | "
        "请保持这些内容不变，或联系其所属团队或管理员",
    ),
    "teams_deleted": Text(
        "the token {name} is limited to the team {teams:, }, which no longer exists | ask an admin for another token",
        "令牌 {name} 所属的团队 {teams:、} 已不存在 | 请向管理员申请新令牌",
    ),
    "brake_of_all_teams": Text(
        "the token {name} is limited to what {teams:, } owns, but the brake concerns all teams | a drain passes the "
        "brake«: `trunkline drain ADDRESS --reason …`»; for a release, ask an operator without a team",
        "令牌 {name} 只能操作团队 {teams:、} 拥有的内容，但切换保护涉及所有团队 | 摘除不受切换保护限制«：`trunkline "
        "drain ADDRESS --reason …`»；如需放行，请联系不属于任何团队的操作员",
    ),
    "route_of_all_teams": Text(
        "the token {name} is limited to what {teams:, } owns, but this concerns all teams | "
        "ask an operator without a team",
        "令牌 {name} 只能操作团队 {teams:、} 拥有的内容，但此操作涉及所有团队 | 请联系不属于任何团队的操作员",
    ),
    "of_team": Text("{document} of the team {team}", "{document}（属于团队 {team}）"),
    "of_no_team": Text("{document}, which belongs to no team", "{document}（不属于任何团队）"),
    "as_result": Text("{cause} after the change", "变更后的{cause}"),
    "affects_team": Text(
        "{document}, which affects {name} of the team {team}",
        "{document}（会影响团队 {team} 的 {name}）",
    ),
    "affects_no_team": Text(
        "{document}, which affects {name}, a name of no team",
        "{document}（会影响不属于任何团队的 {name}）",
    ),
    "record_set": Text("the records {name} {type}", "记录 {name} {type}"),
    "deletion_of": Text("the deletion of {document}", "删除{document}"),
    "dns_name": Text("the name {name}", "域名 {name}"),
    "whole_part": Text("the configuration", "配置"),
    "apply_own_records": Text(
        "«a zone in a file replaces all its records; to keep those of others, add `--team {team}`»",
        "«文件中的区域会替换其全部记录；如需保留他人的记录，请加上 `--team {team}`»",
    ),
    "team_loses": Text("the team {team} loses {names:, }", "团队 {team} 将失去：{names:、}"),
    "prune_leaves": Text(
        "the prune does not cover the team {team}, and leaves {names:, }« | to delete these too, name each team "
        "with `--team`»",
        "prune 不涉及团队 {team}，因此保留：{names:、}« | 如需一并删除，请用 `--team` 指定每个团队»",
    ),
    "concerns_team": Text(
        "For the team {team}: {names:, }[ and {more:,} more].", "涉及团队 {team}：{names:、}[ 和另外 {more:,} 项]。"
    ),
    "over_for_team": Text("a problem is resolved for the team {team}", "团队 {team} 的问题已消除"),
    "continues_for_others": Text("Others still have it: {cause}", "该问题仍影响其他对象：{cause}"),
    "state_of_all_teams": Text("state that all teams share", "所有团队共用的状态"),
    "channel_may_read_files": Text(
        "a URL in the contact group {name} that could read files of the node, which only an admin may enter",
        "联系人 {name} 中可能读取节点文件的 URL（只有管理员可以填写）",
    ),
    "keys_of_former_owner": Text(
        "the token {name} may not restore TSIG keys that the zone {zone} had before it belonged to its teams | "
        "set a new key, or ask an admin",
        "令牌 {name} 不能恢复区域 {zone} 在归属其团队之前使用的 TSIG 密钥 | 请设置新密钥，或联系管理员",
    ),
    "keys_reach_team": Text(
        "{name} now belongs to the team {team}, but the holders of these keys can still change it: {keys:, } | "
        "replace the keys, or limit their `names`",
        "{name} 现在属于团队 {team}，但以下密钥的持有者仍可修改该域名：{keys:、} | 请更换密钥，或限制其 `names`",
    ),
    "primaries_reach_team": Text(
        "{name} now belongs to the team {team}, but its records still come from {servers:, } | "
        "check who can change the zone at these servers",
        "{name} 现在属于团队 {team}，但其记录仍来自 {servers:、} | 请确认谁能在这些服务器上修改该区域",
    ),
    "secrets_not_compared": Text(
        "its secrets were not compared with the stored ones, because a viewer may not read them | "
        "plan with the token that will apply the file",
        "只读用户无权读取敏感信息，因此未与已保存的值比较 | 请用将要应用该文件的令牌预览",
    ),
    "secret_of_others": Text(
        "the token {name} may not send a secret for {document}, which its teams do not own« | write {placeholder} in "
        "place of each secret, as `trunkline export` does»",
        "{document} 不完全属于令牌 {name} 的团队，因此不能为其提交敏感信息« | 请像 `trunkline export` 的输出那样，用 "
        "{placeholder} 代替每项敏感信息»",
    ),
    "which_team": Text(
        "the token is in several teams: {teams:, } | name the team of this new object, as in `team: {team}`",
        "令牌属于多个团队：{teams:、} | 请指定新对象所属的团队，例如 `team: {team}`",
    ),
    "team_name_with_wildcard": Text(
        "{name} is a wildcard | leave out the *: a team owns everything below its names",
        "{name} 是泛域名 | 请去掉 *：团队拥有其域名之下的所有域名",
    ),
    "name_of_two_teams": Text(
        "the team {team} lists {name} too | list each name in one team; a token can be in several",
        "团队 {team} 也列出了 {name} | 每个域名只能列在一个团队中；一个令牌可以属于多个团队",
    ),
    "shared_uses_team": Text(
        "{document} belongs to the team {team}, so only objects and names of that team can use it | "
        'give this object to {team} too, or share the object that it uses with `team: ""`',
        "{document} 属于团队 {team}，只有该团队的对象和域名可以使用 | 请把引用方也交给 {team}，"
        '或用 `team: ""` 共享被引用的对象',
    ),
    "team_uses_other_team": Text(
        "{document} belongs to the team {other}, so the team {team} cannot use it | "
        "use an object of {team} or a shared one",
        "{document} 属于团队 {other}，团队 {team} 不能使用 | 请使用 {team} 的对象或共享对象",
    ),
    "shared_monitor_with_secret": Text(
        "the shared monitor {name} would send its credentials to a server of the team {team} | "
        "use a monitor of {team}, or keep the credentials in `header_env` with a variable that an admin has given it",
        "共享监控 {name} 会把凭据发送给团队 {team} 的服务器 | 请使用 {team} 自己的监控，或把凭据放入 `header_env`，"
        "并使用管理员分配给该团队的变量",
    ),
    "variable_not_given": Text(
        "the team {team} may not use the environment variable {name} | an admin can add it to `variables` of the team",
        "团队 {team} 不能使用环境变量 {name} | 管理员可以把该变量加入团队的 `variables`",
    ),
}
