"""The reasons of changes that trunkline makes by itself, or for a user who gives no reason.

The history stores the English sentence. If you reword one, add the old sentence to `stored_changes.FORMER_SENTENCES`.
"""

from trunkline.reasons.texts import Text

TEXTS = {
    "change_active_members": Text("new active members or last available addresses", "当前成员或最后可用地址有变化"),
    "change_cookie_secret_rotated": Text("scheduled rotation of the cookie secret", "定期更换 Cookie 密钥"),
    "change_cookie_secret_expired": Text("previous cookie secret expired", "删除已失效的旧 Cookie 密钥"),
    "change_sign_in_ended": Text("sign-in ended", "登录已失效"),
    "change_location_lines": Text("the lines of locations", "探测点所在的线路有变化"),
    "change_maintenance_starts": Text("planned maintenance starts", "计划内维护开始"),
    "change_fastest_members": Text("the fastest members", "最快的成员有变化"),
    "change_emptied_zones": Text("zones that have lost most of their names", "丢失大部分名称的区域有变化"),
    "change_serials": Text("serials of zones", "区域的序列号"),
    "change_renamed": Text("rename {kind} {name} to {new_name}", "将{kind} {name} 改名为 {new_name}"),
    "change_rolled_back": Text("rollback to revision {revision}", "回滚到配置版本 {revision}"),
    "change_scenario": Text("scenario {name}", "场景 {name}"),
    "change_undone": Text("undo of revision {revision}", "撤销配置版本 {revision}"),
    "change_move_progress": Text("progress of a move", "迁移进度"),
    "change_zone_transferred": Text("serial {serial} from {server}", "来自 {server} 的序列号 {serial}"),
    "change_signed_in": Text("signed in", "登录"),
    "change_signed_out": Text("signed out", "退出登录"),
    "change_token_created": Text("token created", "创建令牌"),
    "change_token_revoked": Text("token revoked", "吊销令牌"),
    "change_folder_token": Text("token of the state folder", "状态目录的令牌"),
    "change_authority": Text("certificate authority of the nodes", "节点的证书颁发机构"),
    "change_cookie_secret": Text("secret of cookies", "Cookie 密钥"),
    "change_restored": Text("restored from a backup", "从备份恢复"),
    "change_member_invited": Text("a member was invited", "已邀请成员"),
    "change_invitation_used": Text("an invitation was used", "邀请已被使用"),
    "change_node_joined": Text("a node joined", "有节点加入"),
    "change_node_moved": Text("a node has a new URL", "有节点更换了 URL"),
    "change_node_upgraded": Text("a node was upgraded", "有节点已升级"),
    "change_node_downgraded": Text("a node was downgraded", "有节点已降级"),
    "change_node_removed": Text("the node is gone", "节点已移除"),
    "change_folder_token_and_secret": Text(
        "token of the state folder, secret of cookies",
        "状态目录的令牌、Cookie 密钥",
    ),
    "change_new_contact": Text("new contact for alerts", "新增告警联系人"),
    "change_contact_alerted": Text("{name} receives all alerts", "{name} 接收全部告警"),
    "change_contact_not_alerted": Text("{name} no longer receives all alerts", "{name} 不再接收全部告警"),
    "change_override_expired": Text("the override expired", "强制状态已到期"),
    "change_silence_expired": Text("the silence expired", "静默已到期"),
    "change_drill": Text("failover drill", "故障切换演练"),
    "change_drill_ended": Text("the drill ended", "演练结束"),
    "change_zone_keys": Text("keys of signed zones", "已签名区域的密钥"),
    "change_serial_ahead": Text("{server} has serial {serial}", "{server} 的序列号为 {serial}"),
    "change_written_late": Text("made while the store could not be written", "存储无法写入期间保留的变更"),
    "change_node_tokens": Text("each node has a token of its own", "各节点改用自己的令牌"),
}
