"""The history stores reasons as English texts. Those that trunkline wrote are shown in the reader's language."""

import pytest

from trunkline.console.i18n import Translator
from trunkline.reasons.reason import Reason, names_in
from trunkline.reasons.stored_changes import read_change_reason
from trunkline.reasons.texts.changes import TEXTS

RELEASED = {
    "the silence expired": "静默已到期",
    "the override expired": "强制状态已到期",
    "planned maintenance starts": "计划内维护开始",
    "failover drill": "故障切换演练",
    "the drill ended": "演练结束",
    "token created": "创建令牌",
    "token revoked": "吊销令牌",
    "token of the state folder": "状态目录的令牌",
    "secret of cookies": "Cookie 密钥",
    "token of the state folder, secret of cookies": "状态目录的令牌、Cookie 密钥",
    "new active members or last available addresses": "当前成员或最后可用地址有变化",
    "scheduled rotation of the cookie secret": "定期更换 Cookie 密钥",
    "previous cookie secret expired": "删除已失效的旧 Cookie 密钥",
    "the secret of cookies: it served for long": "定期更换 Cookie 密钥",
    "the secret of cookies: no cookie of the one before is good any more": "删除已失效的旧 Cookie 密钥",
    "the lines of locations": "探测点所在的线路有变化",
    "the fastest members": "最快的成员有变化",
    "keys of signed zones": "已签名区域的密钥",
    "progress of a move": "迁移进度",
    "a node joined": "有节点加入",
    "a node was upgraded": "有节点已升级",
    "a node was downgraded": "有节点已降级",
    "the node is gone": "节点已移除",
    "kept while the store took no writes": "存储无法写入期间保留的变更",
    "made while the store could not be written": "存储无法写入期间保留的变更",
    "undo of revision 12": "撤销配置版本 12",
    "rollback to revision 3": "回滚到配置版本 3",
    "rename pool web to www": "将地址池 web 改名为 www",
    "scenario failover": "场景 failover",
    "serial 7 from 192.0.2.1": "来自 192.0.2.1 的序列号 7",
    "192.0.2.1 has serial 7": "192.0.2.1 的序列号为 7",
    "sign-in ended": "登录已失效",
    "serials of zones": "区域的序列号",
    "signed in": "登录",
    "signed out": "退出登录",
    "restored from a backup": "从备份恢复",
    "each node has a token of its own": "各节点改用自己的令牌",
}
"""What releases have written to users' histories. Only add to it."""


@pytest.mark.parametrize("stored_text", RELEASED)
def test_what_a_release_has_stored_is_shown_in_chinese(stored_text: str) -> None:
    assert Translator("zh").change_reason(stored_text) == RELEASED[stored_text]
    assert Translator("en").change_reason(stored_text) == stored_text


def test_every_reason_of_a_change_is_recognized_in_its_stored_text() -> None:
    for code, text in TEXTS.items():
        reason = Reason(code, **{name: f"<{name}>" for name in names_in(text.en)})
        recognized = read_change_reason(str(reason))
        assert recognized
        assert recognized.as_json() == reason.as_json()


@pytest.mark.parametrize("typed", ["", "new disks", "token created for Bob", "scenario for the next week", "{why}"])
def test_a_reason_that_a_user_typed_stays_as_it_is(typed: str) -> None:
    assert Translator("zh").change_reason(typed) == typed
