"""Problems in records, zone files and other text files."""

from trunkline.reasons.texts import Text

_NEAR = Text(
    "check the indentation, quotes and brackets near that line",
    "请检查该行附近的缩进、引号和括号",
)

TEXTS = {
    # Records
    "record_set_twice": Text(
        "{name} has a second {type} record set | put all of its data into {field}",
        "{name} 有重复的 {type} 记录集 | 请将全部记录值合并到 {field}",
    ),
    "records_too_large": Text(
        "the {type} records of {name} take {size:,} bytes, and the limit is {limit:,} | use fewer or shorter records",
        "{name} 的 {type} 记录共 {size:,} 字节，上限为 {limit:,} | 请减少或缩短记录",
    ),
    "outside_zone": Text(
        "{name} is outside the zone {zone} | a name without a final dot is relative to {zone}; or give it its own zone",
        "{name} 不在区域 {zone} 内 | 末尾不带点的名称相对于 {zone}；或为该名称新建区域",
    ),
    "unknown_record_type": Text("unknown record type {given}", "未知的记录类型 {given}"),
    "as_in_zone_file": Text("as in a zone file: A, MX, TYPE65280 …", "写法与区域文件相同：A、MX、TYPE65280 等"),
    "no_type_of_records": Text("{given} is not a type that records can have", "{given} 不能作为记录类型"),
    "record_invalid": Text(
        "{given} is not valid {type} data: {error}[ | write it as in a zone file, for example {example}]",
        "{given} 不是有效的 {type} 记录值：{error}[ | 写法与区域文件相同，例如 {example}]",
    ),
    "semicolon_unquoted": Text(
        "what follows ; in {given} would be read as a comment | "
        "put a text that contains ; in double quotes, inside the quotes of YAML",
        "{given} 中 ; 之后的内容会被当作注释而丢失 | 请将含 ; 的文本用双引号括起（在 YAML 的引号之内）",
    ),
    "record_of_several_lines": Text(
        "{given} has more than one line | write each record as a separate string",
        "{given} 不止一行 | 每条记录填写一个文本",
    ),
    "text_after_data": Text("there is text after the data of the first record", "第一条记录值之后还有其他文本"),
    "comment_with_hash": Text("a comment begins with ;, not with #", "注释以 ; 开头，而不是 #"),
    "record_malformed": Text("Text input is malformed.", "格式错误"),
    "record_empty": Text("the text is empty", "没有文本"),
    "quote_not_closed": Text("a quoted text is not closed on its line", "引号在本行没有闭合"),
    "nothing_escaped": Text("nothing follows the last \\", "末尾的 \\ 之后没有内容"),
    "not_a_byte": Text("{given} is not a byte: write \\000 to \\255", "{given} 不是字节：请写 \\000 到 \\255"),
    "final_dot_missing": Text(
        "{given} has no final dot, so it means {given}.{zone} | write {given}. with a final dot, or leave {zone} out",
        "{given} 末尾没有点，因此表示 {given}.{zone} | 请填写 {given}.（末尾带点），或删去 {zone}",
    ),
    "no_ns_records": Text(
        "{zone} has no NS records at its apex | "
        "add {{name: '@', type: NS, data: [ns1.example.com.]}} with your own name servers",
        "{zone} 没有 NS 记录 | 请添加主机记录为 @ 的 NS 记录，填写您的 NS 服务器",
    ),
    "odd_character": Text(
        "character {position} is {character} ({title})[, after {before}], which looks like another character | "
        "type the usual character, or delete it",
        "第 {position} 个字符是 {character}（{title}）[，位于 {before} 之后]：读取此文本的程序会将其视为其他字符 | "
        "请删除，或输入普通字符",
    ),
    "records_elsewhere": Text(
        "these files have no records of the zone, so it keeps its stored records | check its zone file too",
        "这些文件中没有该区域的记录，因此保留现有记录 | 请同时检查其区域文件",
    ),
    "cname_with_others": Text(
        "{name} has a CNAME together with {types:, } | keep either the CNAME or the other records",
        "{name} 同时有 CNAME 和 {types:、} 记录 | CNAME 不能与其他记录并存，请只保留其一",
    ),
    "apex_is_cname": Text(
        "{name} is the apex of the zone: it has SOA and NS records, so it cannot have a CNAME | "
        "change the type to ALIAS, which is answered with the addresses of {target}",
        "{name} 是区域的根域名，已有 SOA 和 NS 记录，不能有 CNAME | 请将类型改为 ALIAS，以 {target} 的地址应答",
    ),
    "several_cnames": Text("{name} has {count} CNAMEs | keep one", "{name} 有 {count} 条 CNAME 记录 | 请只保留一条"),
    "dname_with_ns": Text(
        "{name} has a DNAME together with NS | "
        "keep one: the DNAME of a delegated zone belongs in that zone (RFC 6672 section 2.3)",
        "{name} 同时有 DNAME 和 NS 记录 | 请只保留其一：已委派区域的 DNAME 应写在该区域中（RFC 6672 第 2.3 节）",
    ),
    "several_dnames": Text("{name} has {count} DNAMEs | keep one", "{name} 有 {count} 条 DNAME 记录 | 请只保留一条"),
    "soa_below_apex": Text(
        "an SOA at {name} | it belongs at @, {zone}",
        "{name} 处有 SOA 记录 | SOA 记录应位于 @，即 {zone}",
    ),
    "several_soas": Text("{count} SOA records | keep one", "有 {count} 条 SOA 记录 | 请只保留一条"),
    "nameserver_is_cname": Text(
        "the name server {name} is a CNAME or below a DNAME, which resolvers do not follow | "
        "give it A or AAAA records instead",
        "NS 服务器 {name} 是 CNAME 或位于 DNAME 之下，Local DNS 不会跟随 | 请改用 A 或 AAAA 记录",
    ),
    "nameserver_without_address": Text(
        "the name server {name} has no address in this zone",
        "NS 服务器 {name} 在此区域中没有地址",
    ),
    "zone_is_network": Text(
        "{name} is a network, and clients never query such a name | for its PTR records, use the zone name {reverse}",
        "{name} 是网段，不会有人查询这样的域名 | 存放其 PTR 记录的区域应命名为 {reverse}",
    ),
    "glue_missing": Text(
        "the name server {name} of {cut} has no address in this zone, so resolvers cannot find it",
        "{cut} 的 NS 服务器 {name} 在本区域中没有地址，Local DNS 无法找到该服务器",
    ),
    "zone_name_twice": Text("{name} contains the name of the zone twice", "{name} 中区域的名称出现了两次"),
    "target_missing": Text(
        "the {type} of {owner} points to {target}., which does not exist",
        "{owner} 的 {type} 记录指向 {target}.，但该名称不存在",
    ),
    "cname_loop": Text(
        "the CNAME of {name} leads back to {name}[ through {through:, }], so its clients get no address | "
        "point one of these names to a host",
        "{name} 的 CNAME 记录[经 {through:、} ]又指回 {name}，客户端得不到地址 | 请将其中一个域名指向有地址的主机",
    ),
    "target_is_address": Text(
        "the {type} of {owner} points to the IP address {address}, but it needs a name",
        "{owner} 的 {type} 记录指向 IP 地址 {address}，但目标应为域名",
    ),
    "write_a_record": Text("write an A record instead", "请改用 A 记录"),
    "write_host_name": Text("write the name of a host with this address", "请填写使用该地址的主机的域名"),
    "write_final_dot": Text("write {name}. with a final dot", "请填写 {name}.（末尾带点）"),
    "add_record": Text("add an A record for {name} with its address", "请为 {name} 添加 A 记录"),
    "write_final_dot_or_add_record": Text(
        "write {name}. with a final dot, or add an A record for {name} with its address",
        "请填写 {name}.（末尾带点），或为 {name} 添加 A 记录",
    ),
    "dnssec_records": Text(
        "the zone contains DNSSEC records ({types:, }), but it is served without signatures | "
        "remove the DS record at the parent, wait until its TTL has expired, and delete these records",
        "区域含有 DNSSEC 记录（{types:、}），但应答不带签名 | 请删除父域中的 DS 记录，等其 TTL 过期后再删除这些记录",
    ),
    # Zone files
    "record_not_closed": Text(
        "a parenthesis is not closed[ within {limit:,} characters]: write ) after the last word of the record",
        "括号[在 {limit:,} 个字符内]没有闭合：请在记录的最后一个词之后写 )",
    ),
    "parenthesis_not_closed": Text("a parenthesis is not closed", "括号没有闭合"),
    "parenthesis_not_opened": Text(
        "there is a ) without a ( before it: put it in double quotes",
        "有 ) 而前面没有 (：请将该括号用双引号括起",
    ),
    "zone_is_table": Text(
        "a table (CSV), not a zone file | export the zone as a zone file, also called the BIND format",
        "这是表格（CSV），不是区域文件 | 请将区域导出为区域文件（BIND 格式）",
    ),
    "generate_incomplete": Text(
        "$GENERATE needs a range, a name, a type and data: $GENERATE 1-9 host$ A 192.0.2.$",
        "$GENERATE 需要范围、名称、类型和记录值：$GENERATE 1-9 host$ A 192.0.2.$",
    ),
    "not_a_range": Text(
        "{given} is not a range: write first-last or first-last/step, such as 1-9/2",
        "{given} 不是范围：请写 首-末 或 首-末/步长，例如 1-9/2",
    ),
    "not_a_modifier": Text(
        "{given} is not a valid modifier: write ${{offset,width,base}}, such as ${{0,3,d}}",
        "{given} 不是有效的修饰：请写 ${{偏移,宽度,进制}}，例如 ${{0,3,d}}",
    ),
    "record_type_missing": Text(
        "there is no record type: write name, TTL, type and data, such as www 3600 A 192.0.2.1",
        "没有记录类型：请写名称、TTL、类型和记录值，例如 www 3600 A 192.0.2.1",
    ),
    "not_a_ttl": Text(
        "{given} is not a TTL: write seconds, or units as in 1h30m",
        "{given} 不是 TTL：请写秒数，或带单位，例如 1h30m",
    ),
    "other_class": Text(
        "records of the class {given} are not supported, only the class IN",
        "不支持类别 {given} 的记录，仅支持 IN",
    ),
    "file_of_other_zone": Text(
        "this is the file of the zone {name}, not of {zone} | import it as {name}«: with --origin {name} on the "
        "command line, or» with the file name {name}.zone",
        "这是 {name} 的区域文件，不是 {zone} 的 | 请导入到 {name}：«在命令行中使用 --origin {name}，或»将文件命名为 "
        "{name}.zone",
    ),
    "remove_spaces": Text(
        "a line that begins with a space has the name of the line above: remove the space before {name}",
        "以空格开头的行沿用上一行的名称：请删除 {name} 前的空格",
    ),
    "octal_escapes": Text(
        "read as {name}, because the escapes in this file are octal numbers, as Route 53 writes them",
        "已读作 {name}，因为该文件中的转义是八进制数，与 Route 53 的写法相同",
    ),
    "apex_label": Text(
        "{given} is read as {name}, because GoDaddy writes @ for the zone's name even inside a longer name | "
        "write {name}",
        "{given} 已读作 {name}，因为 GoDaddy 在较长的名称中也用 @ 表示区域的名称 | 请写成 {name}",
    ),
    "origin_without_dot": Text(
        "the origin {name} has no final dot, and is read as if it had one; BIND would read {literal} | "
        "write {name}. with a final dot",
        "起点 {name} 末尾没有点，已按带点读取；BIND 会读作 {literal} | 请写成 {name}.（末尾带点）",
    ),
    "apex_without_dot": Text(
        "{zone} has no final dot, so these NS records belong to {zone}.{zone}, and the zone has none | "
        "write {zone}. with a final dot, or @, and check the other names too",
        "{zone} 末尾没有点，因此这些 NS 记录属于 {zone}.{zone}，区域本身没有 NS 记录 | "
        "请写成 {zone}.（末尾带点）或 @，并检查其他名称",
    ),
    "routing_in_comment": Text(
        "the {type} records of {name} have Route 53's routing policy {routing}, which is only a comment: all are "
        "answered together, including standbys, without health checks",
        "{name} 的 {type} 记录在 Route 53 中使用路由策略 {routing}，但该策略只是注释："
        "所有记录（包括备用记录）将一起返回，且没有健康检查",
    ),
    "routed_cnames": Text(
        "{name} has several CNAMEs, and Route 53's routing policy between them is only a comment",
        "{name} 有多条 CNAME 记录，而 Route 53 在其间选择的路由策略只是注释",
    ),
    "import_route53": Text(
        "export the zone with aws route53 list-resource-record-sets, and convert it with trunkline import route53",
        "请用 aws route53 list-resource-record-sets 导出区域，再用 trunkline import route53 转换",
    ),
    "proxy_in_comment": Text(
        "Cloudflare's proxy is on for the {type} record of {name}, which is only a comment: clients will get the "
        "address of the server itself | "
        "check that the server may be public and accepts clients, then delete the comment",
        "{name} 的 {type} 记录开启了 Cloudflare 代理，但该设置只是注释：客户端将解析到源站地址 | "
        "请确认源站可以公开且接受客户端直接访问，然后删除该注释",
    ),
    "text_ends_at_semicolon": Text(
        "the text ends with {given}, because a comment begins at the ; | "
        "if the rest belongs to the text, put the whole text in double quotes",
        "文本在 {given} 处结束，因为 ; 之后是注释 | 如果其余内容也属于文本，请将整个文本用双引号括起",
    ),
    "record_skipped": Text(
        "{type} is skipped: {cause}, so {name} gets no answer from this entry",
        "已跳过 {type}：{cause}，因此 {name} 不会得到该条目的解析结果",
    ),
    "computed_entry": Text(
        "it needs a script or a plugin of the server that exported this file",
        "该条目需要导出该文件的服务器的脚本或插件",
    ),
    "write_access_domain": Text(
        "write an access domain for this name, which chooses addresses by line and health",
        "请为该域名编写接入域名，按线路和健康状态选择地址",
    ),
    "zone_named_after_view": Text(
        "the file's name makes this the zone {name}, but it looks like a view or a part of {zone} | "
        "write one zone file for {zone}, and access domains for the names that differ between views "
        "(in the manual: Move from BIND's views); if the zone is {name}, begin the file with `$ORIGIN {name}.`",
        "按文件名，这是区域 {name}，但该文件像是 {zone} 的一个视图或一部分 | "
        "请为 {zone} 只写一个区域文件，各视图不同的域名写成接入域名（见手册“从 BIND 视图迁入”）；"
        "如果区域确实是 {name}，请在文件开头写上 `$ORIGIN {name}.`",
    ),
    "move_views": Text(
        "keep one zone file; if these are views, write access domains for the names that differ "
        "(in the manual: Move from BIND's views)",
        "请只保留一个区域文件；如果这些文件是视图，请把不同的域名写成接入域名（见手册“从 BIND 视图迁入”）",
    ),
    "unknown_entry": Text(
        "it is not a DNS record type; probably only the server that exported this file knows it",
        "这不是 DNS 记录类型，可能只有导出该文件的服务器才支持",
    ),
    "correct_type": Text(
        "if it is a typo, correct it; if it steers clients, write an access domain",
        "如果是输入错误，请改正；如果该条目用于调度，请编写接入域名",
    ),
    "write_mx": Text("write an MX record and the address of its host", "请改写为 MX 记录及其主机的地址"),
    "windows_only": Text("WINS is specific to Windows DNS servers", "WINS 仅用于 Windows DNS 服务器"),
    "extension": Text(
        "it is not a DNS record type but an extension of the server that exported this file",
        "这不是 DNS 记录类型，而是导出该文件的服务器的扩展",
    ),
    "web_redirect": Text(
        "it is a web redirect of the provider that exported this file, not a DNS record",
        "这是导出该文件的服务商提供的网址转发，不是 DNS 记录",
    ),
    "write_web_server": Text(
        "let a web server redirect, and write its address as an A record",
        "请将负责跳转的 Web 服务器的地址写成 A 记录",
    ),
    "write_a": Text("write the names as A records", "请将这些名称写成 A 记录"),
    "write_ptr": Text("write the names as PTR records", "请将这些名称写成 PTR 记录"),
    "write_addresses": Text("write A and AAAA records with its addresses", "请按其地址写成 A 和 AAAA 记录"),
    "outside_zone_skipped": Text(
        "{name} is outside the zone {zone}, so it is skipped | import it into its own zone",
        "{name} 不在区域 {zone} 内，已跳过 | 请导入到该名称所属的区域",
    ),
    "unquoted_words": Text(
        "the {count} unquoted words become separate strings, which clients join without spaces | "
        "put the whole text in double quotes",
        "未加引号的 {count} 个词成为单独的字符串，客户端会不带空格地拼接 | 请将整个文本用双引号括起",
    ),
    "quote_twice": Text(
        'write \\" around the text, inside the quotes of $GENERATE: "\\"server $ in Beijing\\""',
        '请在 $GENERATE 的引号内，再用 \\" 括住整段文字："\\"北京服务器 $\\""',
    ),
    "ttl_too_large": Text(
        "a TTL of {ttl} is too large and counts as 0 | use a smaller one",
        "TTL {ttl} 过大，按 0 处理 | 请使用较小的值",
    ),
    "ttl_missing": Text(
        "there is no TTL: add a line such as $TTL 3600 at the beginning of the file",
        "没有 TTL：请在文件开头添加一行，例如 $TTL 3600",
    ),
    "directive_values": Text("{name} takes one value, not {count}", "{name} 需要一个值，而不是 {count} 个"),
    "unknown_directive": Text(
        "{given} is an unknown directive: use $TTL, $ORIGIN, $INCLUDE and $GENERATE",
        "未知指令 {given}：请使用 $TTL、$ORIGIN、$INCLUDE 和 $GENERATE",
    ),
    "too_many_includes": Text(
        "more than {limit} files are included: does one include itself?",
        "包含的文件超过 {limit} 个：是否有文件包含自身？",
    ),
    "include_refused": Text(
        "$INCLUDE works in the command line only: «use `trunkline apply`, or »insert the included lines",
        "$INCLUDE 仅在命令行中可用：请«在命令行应用该文件，或»直接写入所包含的内容",
    ),
    "too_many_records": Text(
        "more than {limit} records | split the zone into delegated zones",
        "超过 {limit} 条记录 | 请将区域拆分为多个委派的区域",
    ),
    "zone_too_large": Text("a zone has more than {limit} MiB as JSON", "一个区域的 JSON 形式超过 {limit} MiB"),
    "split_zone": Text(
        "split the zone {zone} into delegated zones, and apply one after the other",
        "请将区域 {zone} 拆分为多个委派的区域，逐个应用",
    ),
    "larger_for_writers": Text(
        "an up-to-date node accepts {limit} MiB with a token that may write",
        "使用有写权限的令牌时，最新版本的节点可接受 {limit} MiB",
    ),
    "reading_stopped": Text(
        "reading stops here, after {limit} problems | correct them, and try again",
        "已发现 {limit} 个问题，读取到此为止 | 请更正后重试",
    ),
    "more_warnings": Text("{count:,} more warnings", "另有 {count:,} 条警告"),
    "more_of_kind": Text(
        "{count:,} more of this kind[, first at {examples}]", "另有 {count:,} 条同类警告[，最先出现在 {examples:、}]"
    ),
    # Text files
    "yaml_too_many_fields": Text(
        "a mapping with more than {limit:,} fields | check its indentation: each object of a list begins with a dash",
        "一个映射的字段超过 {limit:,} 个 | 请检查缩进：列表中的每个对象都以短横线开头",
    ),
    "expands_too_far": Text(
        "the file expands to more than {limit} MiB | repeat fewer or shorter values, or split the file",
        "文件展开后超过 {limit} MiB | 请减少或缩短重复的值，或拆分文件",
    ),
    "file_too_large": Text(
        "has more than {limit} MiB | split it into several files, and apply one after the other",
        "超过 {limit} MiB | 请拆分成多个文件，逐个应用",
    ),
    "documents_too_large": Text(
        "the files have more than {limit} MiB together | apply fewer files at a time",
        "这些配置合计超过 {limit} MiB | 请减少每次应用的文件",
    ),
    "read_as": Text(
        "read as {encoding}, the encoding of Chinese Windows, which garbles other encodings | save it as UTF-8",
        "已按中文 Windows 的编码 {encoding} 读取，其他编码的文本会变成乱码 | 请保存为 UTF-8",
    ),
    "mark_ignored": Text(
        "an invisible byte-order mark (U+FEFF) is ignored | delete it",
        "已忽略不可见的字节顺序标记（U+FEFF） | 请删除",
    ),
    "not_utf8": Text(
        "the byte {byte} in {given} is not UTF-8 text | save it as UTF-8: type that text again, or if the whole file "
        "is in GBK, run `iconv -f GB18030 -t UTF-8 FILE > NEW`",
        "{given} 中的字节 {byte} 不是 UTF-8 文本 | 请保存为 UTF-8：重新输入这段文字；如果整个文件都是 GBK 编码，"
        "请运行 `iconv -f GB18030 -t UTF-8 FILE > NEW`",
    ),
    "not_readable": Text(
        "not readable as text: {error} | save it as UTF-8",
        "无法作为文本读取：{error} | 请保存为 UTF-8",
    ),
    "control_character": Text(
        "the control character {character} is not allowed | delete it",
        "不允许控制字符 {character} | 请删去",
    ),
    "json_comment": Text(
        "JSON has no comments | delete it, or use YAML, where comments begin with #",
        "JSON 不支持注释 | 请删除，或改用 YAML，其注释以 # 开头",
    ),
    "json_comma": Text("a comma is missing before this {character}", "{character} 之前缺少逗号"),
    "json_several": Text(
        "a second JSON value begins | merge them, or put each in its own file",
        "出现了第二个 JSON 值 | 请合并为一个，或分别写入单独的文件",
    ),
    "json_last_comma": Text(
        "JSON allows no comma after the last element | delete it",
        "JSON 不允许在最后一个元素之后使用逗号 | 请删除该逗号",
    ),
    "yaml_invalid": Text(
        f"invalid YAML: {{error}} | {_NEAR.en}",
        f"YAML 有误：{{error}} | {_NEAR.zh}",
    ),
    "yaml_tab": Text(
        "there is a tab character where YAML requires spaces | indent with spaces; editors can convert tabs",
        "YAML 要求空格的位置有制表符 | 请用空格缩进；编辑器可以转换制表符",
    ),
    "yaml_markdown": Text(
        "``` belongs to the page that this was copied from | delete the lines with ```",
        "``` 来自所复制的网页 | 请删除含有 ``` 的行",
    ),
    "yaml_special_character": Text(
        '{character} at the start of an unquoted value has a special meaning in YAML | quote "{word}"',
        '未加引号的值以 {character} 开头，该字符在 YAML 中有特殊含义 | 请加引号："{word}"',
    ),
    "yaml_escape": Text(
        "{given} is not a valid escape inside double quotes in YAML | "
        "write \\{given}, or put the value in single quotes",
        "{given} 在 YAML 的双引号中不是有效的转义 | 请写 \\{given}，或改用单引号",
    ),
    "yaml_colon": Text(
        "an unquoted value contains a colon followed by a space, or the indentation is wrong | "
        "put the value in quotes, or check the indentation",
        "未加引号的值中冒号后有空格，或缩进有误 | 请给该值加引号，或检查缩进",
    ),
    "yaml_not_closed": Text(
        f"this {{character}} is not closed | {_NEAR.en}",
        f"这个 {{character}} 没有闭合 | {_NEAR.zh}",
    ),
    "yaml_bracket": Text(
        f"a bracket is not closed | {_NEAR.en}",
        f"括号没有闭合 | {_NEAR.zh}",
    ),
    "yaml_indentation": Text(
        "the indentation of this line matches no line above | indent related lines equally",
        "该行的缩进与上面各行都不一致 | 同级的行请使用相同的缩进",
    ),
    "yaml_after_quotes": Text(
        "text follows the closing {character}: {found} | "
        'put the whole value in double quotes, and write \\" inside them',
        '引号 {character} 闭合后还有内容：{found} | 请将整个值用双引号括起，其中的引号写成 \\"',
    ),
    "yaml_too_deep": Text("nested deeper than {limit} levels | use fewer levels", "嵌套超过 {limit} 层 | 请减少层数"),
    "yaml_second_document": Text(
        "a second YAML document begins | merge the two, or put each in its own file",
        "出现了第二个 YAML 文档 | 请合并两者，或分别放入单独的文件",
    ),
    "yaml_tag": Text("unknown tag {tag} | leave the tag out", "未知标签 {tag} | 请删去标签"),
    "yaml_no_anchor": Text("no anchor &{name} is defined before this line", "该行之前没有定义锚点 &{name}"),
    "yaml_aliases": Text(
        "aliases repeat more than {limit} values | write out the values, or split the file",
        "别名重复了超过 {limit} 个值 | 请直接写出各值，或拆分文件",
    ),
    "yaml_field_name": Text(
        "a field name must be text, not a list, a mapping or an alias of one",
        "字段名应为文本，而不是列表、键值对或其别名",
    ),
    "yaml_field_twice": Text(
        "{name} is set twice, first in line {first} | keep one of them",
        "{name} 设置了两次，第一次在第 {first} 行 | 请保留一个",
    ),
    "yaml_merge": Text(
        "<< needs a mapping | as in {{<<: *other, name: web}}",
        "<< 需要键值对 | 例如 {{<<: *other, name: web}}",
    ),
}
