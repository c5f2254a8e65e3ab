"""English templates about teams and their rights."""

TEAMS = {
    "teams_with_role": "only operators and viewers can be in a team | choose such a role, or leave out the teams",
    "team_refused": "the token {name} is limited to what {teams:, } owns, but this concerns {names:; }"
    "[; and {more:,} more] | leave these as they are, or ask their team or an admin",
    "teams_deleted": "the token {name} is limited to the team {teams:, }, which no longer exists "
    "| ask an admin for another token",
    "route_of_all_teams": "the token {name} is limited to what {teams:, } owns, but this concerns all teams "
    "| ask an operator without a team",
    "of_team": "{document} of the team {team}",
    "of_no_team": "{document}, which belongs to no team",
    "as_result": "{cause} after the change",
    "affects_team": "{document}, which affects {name} of the team {team}",
    "affects_no_team": "{document}, which affects {name}, a name of no team",
    "record_set": "the records {name} {type}",
    "deletion_of": "the deletion of {document}",
    "state_of_all_teams": "state that all teams share",
    "channel_may_read_files": "a URL in the contact group {name} that could read files of the node, which only an "
    "admin may enter",
    "secret_of_others": "the token {name} may not send a secret for {document}, which its teams do not own "
    "| write {placeholder} in place of each secret, as `trunkline export` does",
    "which_team": "the token is in several teams: {teams:, } | name the team of this new object, as in `team: {team}`",
    "team_name_with_wildcard": "{name} is a wildcard | leave out the *: a team owns everything below its names",
    "name_of_two_teams": "the team {team} lists {name} too | list each name in one team; a token can be in several",
    "shared_uses_team": "{document} belongs to the team {team}, so only objects and names of that team can use it "
    '| give this object to {team} too, or share the object that it uses with `team: ""`',
    "team_uses_other_team": "{document} belongs to the team {other}, so the team {team} cannot use it "
    "| use an object of {team} or a shared one",
    "shared_monitor_with_secret": "the shared monitor {name} would send its credentials to a server of the team {team} "
    "| use a monitor of {team}, or keep the credentials in `header_env` with a variable that an admin has given it",
    "variable_not_given": "the team {team} may not use the environment variable {name} "
    "| an admin can add it to `variables` of the team",
}
