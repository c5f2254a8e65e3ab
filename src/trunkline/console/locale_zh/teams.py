"""Teams and their rights, in Chinese."""

WORDS = {
    "Teams": "团队",
    "All teams": "所有团队",
    "team {team}": "团队 {team}",
    "None: shared by all teams": "无：所有团队共享",
    "This belongs to the team {team}, so you cannot change it.": "此对象属于团队 {team}，你不能修改。",
    "This belongs to no team, so you cannot change it.": "此对象不属于任何团队，你不能修改。",
    "You can change only the records of your team's names.": "你只能修改本团队域名的记录。",
    "New team": "新建团队",
    "No teams yet.": "还没有团队。",
    "Its tokens can then change nothing.": "删除后，该团队的令牌将不能修改任何内容。",
    "The operators of a team can change only its domain names and objects. They see all.": (
        "团队的操作员只能修改本团队的域名和对象，但可以查看全部内容。"
    ),
    "Environment variables": "环境变量",
    "One per line. Each includes all names below it.": "每行一个，包含其下的所有域名。",
    "Those that its monitors and contacts may use, one per line.": "该团队的监控和联系人可以使用的变量，每行一个。",
    "Without a team, only the role limits the token.": "不选团队时，令牌只受角色限制。",
    "You can change only the domain names and objects of your teams.": "你只能修改所属团队的域名和对象。",
    "{name} now receives the alerts of its team.": "{name} 现在会接收其团队的告警。",
}
