"""The query log in the format dnstap."""

from trunkline.reasons.texts import Text

TEXTS = {
    "dnstap_waiting": Text(
        "dnstap cannot write to {destination}, so its messages wait in memory‹: ›{cause}",
        "dnstap 无法写入 {destination}，消息暂存在内存中‹：›{cause}",
    ),
    "dnstap_lost": Text(
        "dnstap has lost {count} of its messages to {destination}‹: ›{cause}",
        "发往 {destination} 的 dnstap 消息已丢失 {count} 条‹：›{cause}",
    ),
    "dnstap_behind": Text(
        "the queue was full, but messages are being written | if the number grows, use a faster receiver or disk",
        "队列曾被占满，目前仍在写入 | 如果丢失数量继续增长，请使用更快的接收端或磁盘",
    ),
    "dnstap_no_receiver": Text(
        "no connection to the receiver: {error} | start the receiver, or correct --dnstap",
        "无法连接接收端：{error} | 请启动接收端，或更正 --dnstap",
    ),
    "dnstap_no_response": Text(
        "the receiver does not respond or read | restart the receiver, or check the network",
        "接收端无响应或不读取数据 | 请重启接收端，或检查网络",
    ),
    "dnstap_other_protocol": Text(
        "the receiver does not accept dnstap | "
        "have it use bidirectional Frame Streams without TLS, or correct --dnstap",
        "接收端不接受 dnstap | 请让接收端使用不带 TLS 的双向 Frame Streams，或更正 --dnstap",
    ),
    "dnstap_not_permitted": Text(
        "access to the socket is denied | let the node's user write to it",
        "没有访问该套接字的权限 | 请授予节点的运行用户写权限",
    ),
    "dnstap_other_file": Text(
        "the file is not a regular file with dnstap messages | move it away, or correct --dnstap",
        "该文件不是保存 dnstap 消息的普通文件 | 请移走该文件，或更正 --dnstap",
    ),
    "dnstap_file_hangs": Text(
        "a write to the file does not finish | check the disk; after a crash, wait for the repair",
        "对文件的写入一直未完成 | 请检查磁盘；如果此前发生过崩溃，请等待修复完成",
    ),
    "dnstap_disk_full": Text("the disk is full | delete or move old files", "磁盘已满 | 请删除或移走旧文件"),
    "dnstap_file_error": Text(
        "the file cannot be written: {error} | "
        "create a folder that the node's user may write in; under systemd, use /var/log/trunkline",
        "无法写入文件：{error} | 请创建所在目录并授予节点的运行用户写权限；使用 systemd 时请写入 /var/log/trunkline",
    ),
}
