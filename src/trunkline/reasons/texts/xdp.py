"""Why AF_XDP is not used."""

from trunkline.reasons.texts import Text

TEXTS = {
    "xdp_not_used": Text(
        "AF_XDP is not used on {interface}, so queries are answered through sockets‹: ›{cause}",
        "{interface} 未使用 AF_XDP，查询改由套接字应答‹：›{cause}",
    ),
    "xdp_no_interface": Text(
        "this machine has no such interface[ | give --dns-xdp one of {usable}]",
        "本机没有该网卡[ | 请为 --dns-xdp 指定以下网卡之一：{usable:、}]",
    ),
    "xdp_not_ethernet": Text(
        "it is a VLAN or not an Ethernet interface[ | give --dns-xdp one of {usable}]",
        "该网卡是 VLAN 接口或不是以太网卡[ | 请为 --dns-xdp 指定以下网卡之一：{usable:、}]",
    ),
    "xdp_taken": Text(
        "the interface already has an XDP program | stop the program that attached it, and restart the node",
        "该网卡上已有 XDP 程序 | 请停止挂载该程序的进程，然后重启节点",
    ),
    "xdp_not_permitted": Text(
        "{error} | restart the node as root, or with CAP_BPF, CAP_PERFMON, CAP_NET_ADMIN and CAP_NET_RAW",
        "{error} | 请以 root 身份重启节点，或授予 CAP_BPF、CAP_PERFMON、CAP_NET_ADMIN 和 CAP_NET_RAW",
    ),
    "xdp_no_memory": Text(
        "{error} | raise the limit of locked memory to 16 MiB for each queue, and restart the node",
        "{error} | 请将锁定内存上限提高到每个队列 16 MiB，然后重启节点",
    ),
    "xdp_failed": Text(
        "{error} | it needs Linux 5.19 or newer with AF_XDP, which a service or container must permit",
        "{error} | 需要支持 AF_XDP 的 Linux 5.19 或更高版本，且服务或容器允许使用 AF_XDP",
    ),
    "xdp_not_inherited": Text(
        "{error} | restart the node; a reload keeps AF_XDP with Linux 6.4 or newer",
        "{error} | 请重启节点；Linux 6.4 或更高版本才能在重新加载后继续使用 AF_XDP",
    ),
    "xdp_detached": Text(
        "the interface or its filter was removed | restart the node",
        "网卡或其过滤程序已被移除 | 请重启节点",
    ),
    "xdp_tags_removed": Text(
        "the interface removes VLAN tags | run: ethtool -K {interface} rxvlan off",
        "网卡会剥离 VLAN 标签 | 请运行：ethtool -K {interface} rxvlan off",
    ),
    "xdp_tags_hidden": Text(
        "a virtual interface hides VLAN tags | give --dns-xdp the network cards below it, if it has any",
        "虚拟接口会隐藏 VLAN 标签 | 如果该接口有下层网卡，请为 --dns-xdp 指定这些网卡",
    ),
    "xdp_no_address": Text(
        "the node listens on no address that other machines can reach | give --dns such an address",
        "节点没有监听其他机器可以访问的地址 | 请用 --dns 指定这样的地址",
    ),
}
