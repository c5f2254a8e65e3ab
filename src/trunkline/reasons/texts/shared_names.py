"""Faults of names that share the checks of another name."""

from trunkline.reasons.texts import Text

TEXTS = {
    "fault_shared_name_fails": Text(
        "a name fails on a server that stays in answers", "域名在仍参与解析的服务器上出现故障"
    ),
    "shared_name_fails": Text(
        "{causes:; }[; and {more} more]. Other addresses do not have this fault, but no users move, because "
        "the shared check passes | repair the site on that server. To let a name fail over alone, give it its own "
        "checks: `trunkline unshare {name}`",
        "{causes:；}[；另有 {more} 项]。其他地址没有此故障，但共用的健康检查仍然通过，因此用户不会被切走 | "
        "请修复该服务器上的站点。如需让域名单独切换，请为其创建独立的健康检查：`trunkline unshare {name}`",
    ),
    "shared_name_answers": Text("{names} answers {status} on {servers}", "{names} 在 {servers} 上返回 {status}"),
    "shared_names_answer": Text("{names} answer {status} on {servers}", "{names} 在 {servers} 上均返回 {status}"),
    "shared_name_fails_on": Text("{names} fails on {servers}: {cause}", "{names} 在 {servers} 上访问失败：{cause}"),
    "shared_names_fail_on": Text("{names} fail on {servers}: {cause}", "{names} 在 {servers} 上均访问失败：{cause}"),
    "only_page_checked": Text(
        "the checks ask only for {pages}, so the other names are not known to be down",
        "健康检查只请求 {pages}，因此尚不能确定其他域名是否不可用",
    ),
    "note_on_outage": Text("Note: {note}.", "注意：{note}。"),
    "certificate_of_names": Text("{servers}, for {names}: {cause}", "{servers} 上的 {names}：{cause}"),
    "certificate_for_another_name": Text("it was issued for another name", "证书是为其他域名签发的"),
    "install_certificate_of_name": Text(
        "install a certificate for that name, with its intermediate certificates. If users do not type the name, "
        "remove it from the access domain's `public_names`. The server stays in answers",
        "请安装适用于该域名的证书及其中间证书。如果用户并不使用该域名，请将其从接入域名的 `public_names` 中删除。"
        "该服务器仍留在解析结果中",
    ),
}
