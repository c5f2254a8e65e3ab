"""Why a file cannot be imported into the line table."""

from trunkline.reasons.texts import Text

TEXTS = {
    "import_line_unknown": Text(
        "{name} is not a built-in line (networks of a custom line belong in its configuration)[; did you mean "
        "{close}?]",
        "{name} 不是内置线路（自定义线路的网段应写在其配置中）[；是否想写 {close}？]",
    ),
    "import_smaller_file": Text("import a smaller file", "请导入较小的文件"),
    "import_empty": Text("it is empty", "文件为空"),
    "import_packed": Text(
        "it is an archive or a compressed file | unpack it and import the file in it",
        "这是归档或压缩文件 | 请先解压，再导入其中的文件",
    ),
    "import_format_unknown": Text(
        "its format is unknown | name its format« (--format)», or import one of these, with text in UTF-8: {formats}",
        "无法识别文件格式 | 请指定格式«（--format）»，或导入以下格式之一（文本使用 UTF-8）：{formats}",
    ),
    "import_too_many_rows": Text(
        "more than {count:,} rows | import a smaller file",
        "超过 {count:,} 条记录 | 请导入较小的文件",
    ),
    "import_unreadable": Text("it cannot be read: {error}", "无法读取：{error}"),
    "import_without_facts": Text("it has no carriers or countries", "文件中没有运营商或国家信息"),
    "import_without_provinces": Text(
        "it has no provinces of mainland China for IPv{family} | use the files that ip2region publishes",
        "文件中没有中国内地 IPv{family} 地址的省份 | 请使用 ip2region 发布的文件",
    ),
    "xdb_family_twice": Text(
        "it is for IPv{family}, like {file} | give one file for IPv4 and one for IPv6",
        "该文件和 {file} 都是 IPv{family} 的 | 请为 IPv4 和 IPv6 各指定一个文件",
    ),
    "xdb_family_missing": Text(
        "the provinces for IPv{family} that were fetched earlier would be lost | "
        "give the files for both IPv4 and IPv6, or add --force",
        "之前获取的 IPv{family} 省份数据将会丢失 | 请同时指定 IPv4 和 IPv6 的文件，或加上 --force",
    ),
    "import_extra_words": Text("expected only a network and a line code", "每行只能有一个网段和一个线路代码"),
    "import_no_line_code": Text(
        "this network has no line code: set the line of the whole list« (--line)»",
        "该网段没有线路代码：请为整个列表指定线路«（--line）»",
    ),
    "import_two_addresses": Text(
        "write first-last if this is a range, or else each address in a row of its own",
        "如果是地址范围，请写成“起始地址-结束地址”；否则每行只写一个地址",
    ),
    "import_default_line": Text(
        "default matches all clients: use another line",
        "default 匹配所有客户端：请使用其他线路",
    ),
    "import_line_too_wide": Text(
        "{name} combines narrower lines: use one of them, such as {example}, or create a custom line",
        "{name} 由多条下级线路组成：请使用其中一条（例如 {example}），或创建自定义线路",
    ),
    "import_several_lists": Text(
        "this file has several lists, {first} and {second}: import each from its own file",
        "该文件包含多个列表（{first} 和 {second}）：请拆成单独的文件分别导入",
    ),
    "import_excluded_network": Text(
        "only networks that belong to the list can be imported: remove this row",
        "只能导入属于该列表的网段：请删除这一行",
    ),
    "xdb_damaged": Text("it is damaged, or not an xdb file: {cause}", "文件已损坏，或不是 xdb 文件：{cause}"),
    "xdb_header_incomplete": Text("its header is incomplete", "文件头不完整"),
    "xdb_version_unknown": Text("its version is unknown", "文件版本未知"),
    "xdb_header_offsets": Text("its header has invalid offsets", "文件头中的偏移量无效"),
    "import_incomplete": Text("it is incomplete", "文件不完整"),
    "xdb_too_many_rows": Text("more than {count:,} rows", "超过 {count:,} 条记录"),
    "xdb_trailing_data": Text("it has more data after its end", "文件结束后还有多余的数据"),
    "give_xdb_files": Text(
        "give ip2region_v4.xdb and ip2region_v6.xdb themselves, each as a whole, unpacked file",
        "请直接指定 ip2region_v4.xdb 和 ip2region_v6.xdb，各为一个完整且未压缩的文件",
    ),
    "xdb_not_sorted": Text("its addresses are not in ascending order", "地址未按升序排列"),
    "xdb_text_offset": Text("it has an invalid text offset", "文本偏移量无效"),
    "import_too_few_fields": Text("this row has fewer than three fields", "这一行少于三个字段"),
    "import_not_five_fields": Text(
        "this row does not have five fields separated by tabs",
        "这一行不是以制表符分隔的五个字段",
    ),
    "mmdb_damaged": Text("it is damaged, or not an mmdb file: {cause}", "文件已损坏，或不是 mmdb 文件：{cause}"),
    "mmdb_without_facts": Text(
        "its records have no carriers or countries, only {fields}",
        "记录中没有运营商或国家信息，只有 {fields}",
    ),
    "mmdb_metadata_invalid": Text("its metadata are invalid", "元数据无效"),
    "mmdb_record_offsets": Text("it has invalid record offsets, or too many records", "记录的偏移量无效，或记录过多"),
    "mmdb_record_invalid": Text("it has an invalid record", "含有无效的记录"),
    "mmdb_record_fields": Text("it has a record without fields, or with too many", "有记录没有字段，或字段过多"),
    "mmdb_tree_unsupported": Text("its metadata describe an unsupported tree", "不支持元数据所描述的搜索树"),
    "mmdb_tree_loops": Text("its search tree has loops", "搜索树中存在循环"),
    "import_not_as_number": Text("not an AS number", "不是 AS 号"),
    "import_row_invalid": Text("{cause}: {row}", "{cause}：{row}"),
    "import_unreadable_further": Text("it cannot be read further: {error}", "无法继续读取：{error}"),
    "import_line_too_long": Text("a line of {size:,} bytes or more", "有一行达到或超过 {size:,} 字节"),
    "import_too_many_lines": Text("more than {count:,} lines", "超过 {count:,} 行"),
    "import_too_much_text": Text("more than {gib} GiB of text", "文本超过 {gib} GiB"),
    "import_not_ip_address": Text("not an IP address", "不是 IP 地址"),
    "import_host_bits": Text("it has host bits set", "主机位不为零"),
    "import_prefix_length": Text(
        "the prefix length is not a number from 0 to {bits}",
        "前缀长度不是 0 到 {bits} 之间的数字",
    ),
    "import_netmask_invalid": Text("{given} is not a valid IPv4 netmask", "{given} 不是有效的 IPv4 子网掩码"),
    "import_mixed_range": Text("the range mixes IPv4 and IPv6", "地址范围混用了 IPv4 和 IPv6"),
    "import_not_address_pair": Text("not a pair of IP addresses", "不是一对 IP 地址"),
    "import_number_too_large": Text("not an IP address: the number is too large", "不是 IP 地址：数值过大"),
    "import_range_reversed": Text("its last address is before its first", "结束地址小于起始地址"),
}
