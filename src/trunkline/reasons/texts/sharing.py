"""Names that share pools, and the changes between shared pools and copies."""

from trunkline.reasons.texts import Text

TEXTS = {
    "shares_checks": Text(
        "no checks are added: users move with the checks of {name}", "不会新增检查：用户随 {name} 的检查结果切换"
    ),
    "more_names_need_pools": Text(
        "several names need the pools of an existing one | create the first name alone«, and the others with "
        "--pools-of»",
        "多个域名需要共用已有域名的地址池 | 请先单独创建第一个域名«，再用 --pools-of 创建其余域名»",
    ),
    "names_share_check": Text(
        "all names share one check[, which asks for {host}]",
        "所有域名共用一项检查[，该检查请求的域名是 {host}]",
    ),
    "one_of_names_exists": Text(
        "{name} exists already | leave it out, or give the other names its pools« with --pools-of»",
        "{name} 已存在 | 请去掉该域名，或«用 --pools-of »让其余域名共用它的地址池",
    ),
    "host_of_several_names": Text(
        "one host cannot stand for several names | leave it out, and give the names that users type",
        "一个 host 不能代表多个域名 | 请去掉 host，并直接填写用户访问的域名",
    ),
    "not_as_shared": Text(
        "the shared pools and checks of {name} have another {field} | leave it out«, or use --servers-of for own "
        "checks»",
        "{name} 的共用地址池和检查使用了不同的 {field} | 请去掉该选项«，或用 --servers-of 创建独立检查»",
    ),
    "shared_too_slow": Text(
        "with the checks of {name} and this TTL, users do not move within {within} s | leave it out«, or use "
        "--servers-of for own checks»",
        "按 {name} 的检查和此 TTL，用户无法在 {within} 秒内切换 | 请去掉该选项«，或用 --servers-of 创建独立检查»",
    ),
    "sharers_lack_ipv6": Text(
        "other names on the same pools still have no IPv6 | to add it, «run `{command}`¦give each an access domain of "
        "the type AAAA»",
        "使用相同地址池的其他域名仍没有 IPv6 | 如需添加，请«运行 `{command}`¦为这些域名新建 AAAA 类型的接入域名»",
    ),
    "drop_checks_needs_names": Text(
        "drop_checks is only for given names | list the names whose checks may be deleted",
        "drop_checks 只适用于指定的域名 | 请列出可以删除其检查的域名",
    ),
    "copy_left": Text("keeps its own pools: {cause}", "保留自己的地址池：{cause}"),
    "copy_differs": Text("{document} and {other} differ in `{field}`", "{document} 与 {other} 的 `{field}` 不同"),
    "drop_checks": Text(
        "«to give up its own checks, give its name and --drop-checks»",
        "«如要放弃其独立检查，请指定该域名并加上 --drop-checks»",
    ),
    "copy_has_other_type": Text("{name} has no access domain for {type}", "{name} 没有 {type} 类型的接入域名"),
    "copy_has_other_drain": Text(
        "{name} and {other} have different drains or maintenance | order them for the whole server, or end them",
        "{name} 与 {other} 的摘除或计划维护不同 | 请对整台服务器统一操作，或先将其结束",
    ),
    "copy_has_other_health": Text(
        "only one of {name} and {other} passes its checks | try again when both work",
        "{name} 与 {other} 中只有一个通过了检查 | 请在两者都正常后重试",
    ),
    "copy_has_other_member": Text(
        "{name} and {other} now use different servers | try again when they use the same one",
        "{name} 与 {other} 当前使用不同的服务器 | 请在两者一致后重试",
    ),
    "copy_is_sticky": Text(
        "with `sticky`, other pools give some networks another server",
        "使用 `sticky` 时，更换地址池会使部分网段解析到其他服务器",
    ),
    "copy_spills_over": Text(
        "with spill-over, its queries would fill the capacity of the shared addresses | switch spill_over off first, "
        "and then give these addresses the capacity of the whole server",
        "启用溢出时，其查询量会占用共用地址的容量 | 请先关闭 spill_over，再将这些地址的容量设为整台服务器的容量",
    ),
    "checks_ask_for_former_name": Text(
        "the checks of other names still ask for {name}, and fail if the servers stop serving it | make another name "
        "the host of the monitor {monitor}",
        "其他域名的检查仍在请求 {name}，服务器停止提供该域名后检查将失败 | 请将监控 {monitor} 的 host 改为其他域名",
    ),
    "has_own_checks": Text(
        "no other name uses its addresses, so it has its own checks already | to change them, edit its monitor",
        "没有其他域名使用这些地址，因此该域名已有独立检查 | 如需调整，请修改其监控",
    ),
    "path_without_web_check": Text(
        "its checks are neither http nor https | leave out the path", "该域名的检查不是 http 或 https | 请去掉 path"
    ),
    "unshare_while_down": Text(
        "users would get {names:, } again until the new checks find the failure | drain the failed server first",
        "在新的检查发现故障之前，用户会再次解析到 {names:、} | 请先摘除故障服务器",
    ),
    "name_of_copy_too_long": Text(
        "the copy of {name} would have too long a name | rename it first", "{name} 的副本名称过长 | 请先将其改名"
    ),
}
