"""The utilisation that servers state."""

from trunkline.reasons.texts import Text

TEXTS = {
    "utilisation": Text("utilisation {percent} %", "利用率 {percent}%"),
    "utilisation_unknown": Text(
        "utilisation unknown: no check has a fresh and sensible figure",
        "利用率未知：最近的检查没有收到有效的数值",
    ),
    "load_stated": Text("{name} states a utilisation of {percent} %", "{name} 上报的利用率为 {percent}%"),
    "load_ignored": Text(
        "load figures are ignored‹: ›{causes:; }[; and {more} more] | "
        "have the server state its utilisation as 0.83 or 83%, or correct load_header in the monitor",
        "已忽略服务器上报的负载‹：›{causes:；}[；另有 {more} 个] | 请让服务器按 0.83 或 83% 的格式上报利用率，"
        "或更正监控的 load_header",
    ),
    "load_figure": Text(
        "{address}[ at {ip}], monitor {monitor}: {header} {cause}",
        "{address}[（{ip}）]，监控 {monitor}：响应头 {header} {cause}",
    ),
    "load_missing": Text("is missing from the response", "缺失"),
    "load_not_a_number": Text("is {value}, which is not a number", "的值 {value} 不是数字"),
    "load_negative": Text("is {value}, which is negative", "的值 {value} 是负数"),
    "load_too_high": Text("is {value}, which would mean more than {percent} %", "的值 {value} 表示超过 {percent}%"),
}
