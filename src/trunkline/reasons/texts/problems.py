"""Problems in documents."""

from trunkline.reasons.texts import Text

_APEX = Text(
    "{name} is the apex of a zone: it has SOA and NS records, so it cannot have a CNAME",
    "{name} 是区域的根域名，已有 SOA 和 NS 记录，不能使用 CNAME",
)

TEXTS = {
    # Values: the codes are pydantic's types of errors
    "missing": Text("is missing", "缺少此项"),
    "extra_forbidden": Text("is an unknown field | leave it out", "没有这个字段 | 请删去"),
    "literal_error": Text("should be {expected}, not {given}", "应为 {expected}，而不是 {given}"),
    "greater_than_equal": Text("should be {ge} or more, not {given}", "应不小于 {ge}，而不是 {given}"),
    "less_than_equal": Text("should be {le} or less, not {given}", "应不大于 {le}，而不是 {given}"),
    "greater_than": Text("should be more than {gt}, not {given}", "应大于 {gt}，而不是 {given}"),
    "less_than": Text("should be less than {lt}, not {given}", "应小于 {lt}，而不是 {given}"),
    "multiple_of": Text(
        "should be a multiple of {multiple_of}, not {given}",
        "应为 {multiple_of} 的倍数，而不是 {given}",
    ),
    "too_short": Text(
        "should have at least {min_length:item|items}[, not {count}]",
        "至少 {min_length} 项[，现有 {count} 项]",
    ),
    "too_long": Text(
        "should have at most {max_length:item|items}[, not {count}]",
        "最多 {max_length} 项[，现有 {count} 项]",
    ),
    "must_not_be_empty": Text("must not be empty", "不能为空"),
    "string_too_short": Text(
        "should have at least {min_length:character|characters}[, not {count}]",
        "至少 {min_length} 个字符[，现有 {count} 个]",
    ),
    "string_too_long": Text(
        "should have at most {max_length:character|characters}[, not {count}]",
        "最多 {max_length} 个字符[，现有 {count} 个]",
    ),
    "int_type": Text(
        "should be a whole number, not {given} | write digits only: no quotes, units, fractions or leading zeros",
        "应为整数，而不是 {given} | 请直接写数字：不带引号、单位、小数或前导零",
    ),
    "int_parsing_size": Text("should be a smaller whole number, not {given}", "整数过大：{given}"),
    "float_type": Text(
        "should be a number, not {given} | write a plain number: no quotes, units or leading zeros",
        "应为数值，而不是 {given} | 请直接写数字：不带引号、单位或前导零",
    ),
    "finite_number": Text("should be a finite number, not {given}", "应为有限的数值，而不是 {given}"),
    "bool_type": Text("should be true or false, not {given}", "应为 true 或 false，而不是 {given}"),
    "string_type": Text("should be text, not {given} | put it in quotes", "应为文本，而不是 {given} | 请加引号"),
    "string_unicode": Text("should be text in UTF-8, not {given}", "应为 UTF-8 文本，而不是 {given}"),
    "list_type": Text(
        "should be a list, not {given} | write [one, two], or one item per line with a dash",
        "应为列表，而不是 {given} | 请写成 [一, 二]，或每项一行并以短横开头",
    ),
    "dict_type": Text(
        "should be a mapping, not {given} | write {{name: value}}, or one field per line",
        "应为键值对，而不是 {given} | 请写成 {{名称: 值}}，或每项一行",
    ),
    "model_type": Text(
        "should be a name or a mapping of fields, not {given}",
        "应为名称或字段的键值对，而不是 {given}",
    ),
    "string_pattern_mismatch": Text("{given} is not of the form {pattern}", "{given} 不符合格式 {pattern}"),
    "invalid_value": Text("{error}, not {given}", "{given} 无效：{error}"),
    "no_value": Text("has no value | give it one, or leave it out", "没有值 | 请填写，或留空"),
    "dots_as_name": Text(
        "'{given}' cannot be a name, because no URL could lead to it | choose another name",
        "“{given}”不能作为名称，因为无法通过 URL 访问 | 请使用其他名称",
    ),
    "invalid_name": Text(
        "{given} is not a valid name: no slash, no control characters, no leading space",
        "{given} 不能作为名称：不可含斜杠或控制字符，不可以空格开头",
    ),
    "invalid_line_code": Text(
        "{given} is not a line code: lower-case letters, digits, _ and -, starting with a letter",
        "{given} 不能作为线路代码：请用小写字母、数字、_ 和 -，以字母开头",
    ),
    "several_lines_in_one": Text(
        "{given} names several lines | give each by itself, in a file as a list: {example}",
        "{given} 包含多条线路 | 请分别填写，在文件中写成列表：{example}",
    ),
    "not_one_line_of_ascii": Text(
        "{given} is not a single line of printable ASCII[: character {position} is {character}]",
        "{given} 不是单行 ASCII 文本[：第 {position} 个字符是 {character}]",
    ),
    "invalid_path": Text(
        "{given} is not a path: it begins with / and contains only ASCII without spaces (percent-encode others)",
        "{given} 不是路径：应以 / 开头，不含空格和非 ASCII 字符（请用百分号编码）",
    ),
    "value_too_long": Text(
        "has {count:,} characters, and the limit is {limit:,} | shorten it",
        "有 {count:,} 个字符，上限为 {limit:,} | 请缩短",
    ),
    "text_too_long": Text(
        "has {count:,} characters, and the limit is {limit:,} | "
        "shorten it, or store the text elsewhere and refer to it",
        "有 {count:,} 个字符，上限为 {limit:,} | 请缩短，或将文本存放在别处并在此引用",
    ),
    "read_as_boolean": Text("{given} is read as {value} | write {value}", "{given} 被当作 {value} | 请写 {value}"),
    # Remedies that replace the default remedy of a problem
    "write_address_of_server": Text(
        "{name} is a server: write the name of its address, {names: or }",
        "{name} 是服务器：请填写其地址的名称 {names: 或 }",
    ),
    "did_you_mean": Text("did you mean {name}?[ {alternative}]", "是否想写 {name}？[{alternative}]"),
    "valid": Text("valid: {names:, }", "可用的有：{names:、}"),
    "write": Text("write {name}", "请填写 {name}"),
    "leave_out_for_none": Text("leave it out if you mean none", "如不需要，请留空"),
    # Documents
    "one_entry_each": Text("write one entry for each", "请为每一项单独写一个条目"),
    "comma_ends_value": Text(
        "within braces, a comma ends a value: put the whole value in quotes",
        "在花括号内，逗号会结束一个值：请给整个值加引号",
    ),
    "unknown_field": Text("unknown field", "未知字段"),
    "nothing_to_reset": Text(
        "the object has no such field, so null changes nothing | check the spelling",
        "该对象没有此字段，null 不会改变任何内容 | 请检查拼写",
    ),
    "fields_of_former_protocol": Text(
        "these settings of the former protocol are removed: {fields:, } | undo the change to restore them",
        "原协议的以下设置将被删除：{fields:、} | 撤销此变更即可恢复",
    ),
    "field_of_other_protocol": Text(
        "unknown field: {protocol} has no {field}; only {other} has it | leave it out, or use that protocol",
        "未知字段：{protocol} 没有 {field}；{other} 有此字段 | 请删去，或选择相应的协议",
    ),
    "field_of_other_protocols": Text(
        "unknown field: {protocol} has no {field}; only {others:, } and {other} have it | "
        "leave it out, or use that protocol",
        "未知字段：{protocol} 没有 {field}；{others:、} 和 {other} 有此字段 | 请删去，或选择相应的协议",
    ),
    "not_a_document": Text("should be a mapping of fields, not {given}", "应为字段的键值对，而不是 {given}"),
    "not_sections": Text(
        "should be a mapping of sections, not {given} | sections are {names:, }",
        "应为各部分的键值对，而不是 {given} | 可用的部分有：{names:、}",
    ),
    "unknown_section": Text("unknown section", "未知的部分"),
    "not_a_section": Text(
        "should be a list of objects, not {given} | begin each with a dash (-)",
        "应为配置列表，而不是 {given} | 每项以短横（-）开头",
    ),
    "second_document": Text(
        "a second {kind} named {name}; the first is at {first} | rename one or delete it",
        "重复的 {kind} {name}；第一个在 {first} | 请改名或删除",
    ),
    "combine_both": Text("combine both into one", "请将两者合并"),
    "invisible_character": Text(
        "{given} contains an invisible character, {character} | write visible characters",
        "{given} 含有不可见字符 {character} | 请填写可读的名称",
    ),
    # Addresses and names
    "zone_identifier": Text(
        "{given} has a zone identifier: remove the % and what follows it",
        "{given} 含有区域标识：请删去 % 及其后的内容",
    ),
    "not_an_address": Text(
        "{given} is not an IP address: write an address such as 192.0.2.1 or 2001:db8::1",
        "{given} 不是 IP 地址：请填写如 192.0.2.1 或 2001:db8::1 的地址",
    ),
    "address_misspelt": Text("{given} is not an IP address: write {address}", "{given} 不是 IP 地址：请填写 {address}"),
    "network_not_address": Text(
        "{given} is not an IP address but a network: write a single address, such as {address}",
        "{given} 是网段而非 IP 地址：请填写其中一个地址，例如 {address}",
    ),
    "not_one_host": Text("{given} is not the address of a single host", "{given} 不是单台主机的地址"),
    "not_an_endpoint": Text(
        "{given} is not an IPv4 or IPv6 address, nor a domain name such as www.example.com",
        "{given} 既不是 IPv4 或 IPv6 地址，也不是如 www.example.com 的域名",
    ),
    "endpoint_misspelt": Text(
        "{given} is not an IPv4 or IPv6 address, nor a domain name: write {name}",
        "{given} 既不是 IPv4 或 IPv6 地址，也不是域名：请填写 {name}",
    ),
    "wildcard_endpoint": Text("{given} is a wildcard: write a single name", "{given} 代表多个域名：请填写单个域名"),
    "not_a_domain_name": Text("{given} is not a domain name[: {cause}]", "{given} 不是域名[：{cause}]"),
    "not_a_name_to_answer": Text(
        "{given} is not a domain name that can be served: write one such as www.example.com",
        "{given} 不是可应答的域名：请填写如 www.example.com 的域名",
    ),
    "contains_space": Text("there is a space in it", "其中有空格"),
    "typographic_quotes": Text(
        "it has typographic quotes, write straight ones or none",
        "其中有中文引号，请改用英文引号或去掉引号",
    ),
    "name_in_quotes": Text(
        "the quotes of {given} are typographic, so they are part of the name",
        "{given} 的引号是中文引号，会成为名称的一部分",
    ),
    "is_url": Text("it is a URL, write {name}", "这是 URL，请填写 {name}"),
    "label_empty": Text("a label is empty[, write {name}]", "两个点之间没有内容[，请填写 {name}]"),
    "label_too_long": Text(
        "a label has {count} characters, the limit is {limit}",
        "两个点之间有 {count} 个字符，最多 {limit} 个",
    ),
    "name_too_long": Text("it has {count} characters, the limit is {limit}", "有 {count} 个字符，最多 {limit} 个"),
    "address_as_name": Text(
        "{name} is an IP address, not a domain name | write a name such as www.example.com",
        "{name} 是 IP 地址，不是域名 | 请填写如 www.example.com 的名称",
    ),
    "misplaced_wildcard": Text(
        "{name} has a * that is not a wildcard: a wildcard is the whole first label | "
        "write a name such as *.example.com",
        "{name} 中的 * 无效：* 只能单独作为第一段 | 请填写如 *.example.com 的名称",
    ),
    "not_a_prefix": Text("{given} is not a prefix: {cause}", "{given} 不是网段：{cause}"),
    "not_a_network": Text("{given} does not appear to be an IPv4 or IPv6 network", "{given} 不是 IPv4 或 IPv6 网段"),
    "host_bits_set": Text("it has host bits set, write {network}", "主机位不为零，请填写 {network}"),
    "not_an_asn": Text(
        "should be an AS number, 64500 without quotes or AS64500, not {given}",
        "应为 AS 号，如 64500 或 AS64500，而不是 {given}",
    ),
    # Monitors
    "timeout_above_interval": Text(
        "timeout {timeout} s is longer than interval {interval} s",
        "超时 {timeout} 秒大于间隔 {interval} 秒",
    ),
    "retry_above_interval": Text(
        "retry_interval {retry_interval} s is longer than interval {interval} s | shorten it, or leave it out",
        "重试间隔 {retry_interval} 秒大于间隔 {interval} 秒 | 请缩短 retry_interval，或不填",
    ),
    "not_a_host": Text("{given} is not a host: {cause}", "{given} 不是主机名：{cause}"),
    "name_or_address": Text("write a name or an address, optionally with :port", "请填写名称或地址，可附加 :端口"),
    "invalid_host": Text(
        "{given} is not a valid host name: {cause} | "
        "write the name that users request, such as www.example.com, or leave host out",
        "{given} 不能作为主机名：{cause} | 请填写用户访问的域名，例如 www.example.com，或留空",
    ),
    "wildcard_not_allowed": Text("a wildcard is not allowed", "* 代表多个域名"),
    "character_not_allowed": Text("{given} is not allowed", "不允许包含 {given}"),
    "ends_in_number": Text("it ends with a number, but is not an IPv4 address", "以数字结尾，但不是 IPv4 地址"),
    "host_too_long": Text(
        "it is longer than {limit} characters, or a label is longer than {label_limit}",
        "超过 {limit} 个字符，或两个点之间超过 {label_limit} 个字符",
    ),
    "no_ascii_form": Text("it has no ASCII form (IDNA)", "无法转换为 ASCII 形式（IDNA）"),
    "invalid_header_name": Text(
        "{given} is not a valid header name (RFC 9110 section 5.1)",
        "{given} 不是有效的 HTTP 头名称（RFC 9110 第 5.1 节）",
    ),
    "header_set_elsewhere": Text("{given} cannot be set as a header: {cause}", "不能将 {given} 设为请求头：{cause}"),
    "header_host": Text("use the field host", "请使用字段 host"),
    "header_connection": Text("each check uses a new connection", "每次检查使用单独的连接"),
    "header_content_length": Text("it is set from request_body", "该值由请求体决定"),
    "header_transfer_encoding": Text("the request_body is sent unchanged", "请求体按原样发送"),
    "invalid_header_variable": Text(
        "{given} is not a variable for headers: its name must begin with {prefix} and have only letters, digits and _",
        "{given} 不能用于请求头：变量名必须以 {prefix} 开头，且只含字母、数字和下划线",
    ),
    "header_twice": Text("{name} is listed twice", "{name} 出现了两次"),
    "method_without_body": Text(
        "{method} sends no request_body: choose POST or PUT",
        "{method} 不发送请求体：请选择 POST 或 PUT",
    ),
    "head_without_body": Text(
        "HEAD returns no body to search for body_text: choose GET",
        "HEAD 的响应没有正文，无法查找 body_text：请选择 GET",
    ),
    "verify_needs_tls": Text("verify needs tls, because there is no certificate without it", "校验证书需要启用 TLS"),
    "verify_needs_sni": Text(
        "verify needs sni, because it compares the certificate with the name that sni sends",
        "校验证书时需要发送 SNI，请保持 sni 开启",
    ),
    "credentials_need_sni": Text(
        "a monitor with credentials verifies the certificate, which needs sni | "
        "switch sni on, or write verify: false to send them to a server with any certificate",
        "带凭据的监控会校验证书，这需要发送 SNI | 请开启 sni；或写明 verify: false，不论证书如何都发送凭据",
    ),
    "certificate_fails_needs_days": Text(
        "certificate_fails needs certificate_days, the number of days before it expires",
        "启用 certificate_fails 时，请填写 certificate_days（到期前多少天）",
    ),
    "setting_needs": Text(
        "{field} needs `{other}` | set that too, or remove {field}",
        "{field} 需要 `{other}` | 请同时设置该项，或删除 {field}",
    ),
    "two_status_rules": Text(
        "status_codes replaces status_threshold | remove one of them, or set status_threshold=500, its default",
        "status_codes 会取代 status_threshold | 请只保留其中一项，或将 status_threshold 设为默认值 500",
    ),
    "invalid_status_code": Text(
        "{given} is not a status code or a range of them | write 200, 200-299 or 2xx, from 100 to 599",
        "{given} 不是状态码或状态码范围 | 请写成 200、200-299 或 2xx，取值为 100 至 599",
    ),
    "invalid_pattern": Text(
        "is not a valid pattern: {error} | use the syntax of RE2, which has no backreferences or lookaround; a "
        "backslash makes a special character literal",
        "不是有效的正则表达式：{error} | 请使用 RE2 语法（不支持反向引用和环视）；特殊字符前加反斜杠即按原样匹配",
    ),
    "pattern_too_large": Text(
        "is too complex, so a search could take seconds | use * or + instead of large counts of repetitions",
        "过于复杂，一次查找可能耗时数秒 | 请用 * 或 + 代替很大的重复次数",
    ),
    "not_a_server_name": Text(
        "{given} is not a host name or IP address: {cause} | write only the name, without a port",
        "{given} 不是主机名或 IP 地址：{cause} | 请只填写名称，不带端口",
    ),
    "not_pem_certificate": Text(
        "is not a certificate in PEM | enter the content of the file, from -----BEGIN CERTIFICATE-----, not its name",
        "不是 PEM 格式的证书 | 请填写文件的内容（从 -----BEGIN CERTIFICATE----- 开始），而不是文件名",
    ),
    "not_pem_key": Text(
        "is not a private key in PEM | enter the content of the file with all its line breaks, not its name",
        "不是 PEM 格式的私钥 | 请填写文件的内容并保留换行，而不是文件名",
    ),
    "key_among_certificates": Text(
        "contains a private key, which viewers could read in this field | move the key to client_key",
        "含有私钥，而只读用户可以看到此字段 | 请把私钥移到 client_key",
    ),
    "key_has_password": Text(
        "is protected by a password | remove the password with `openssl pkey -in FILE`",
        "受密码保护 | 请用 `openssl pkey -in FILE` 去掉密码",
    ),
    "key_of_other_certificate": Text(
        "does not belong to the first certificate in client_certificate | "
        "enter the key of that certificate, and put intermediate certificates after it",
        "与 client_certificate 中的第一张证书不配对 | 请填写该证书的私钥，并把中间证书放在该证书之后",
    ),
    "not_hexadecimal": Text(
        "{given} is not hexadecimal: write pairs of digits, as in 'hex: 00 ff'",
        "{given} 不是十六进制：请成对填写数字，例如 'hex: 00 ff'",
    ),
    "not_a_record_type": Text(
        "{given} is not a record type: write A, AAAA, SOA, TXT …",
        "{given} 不是记录类型：请填写 A、AAAA、SOA、TXT 等",
    ),
    "not_a_queried_type": Text("{given} is not a type that records can have", "{given} 不是记录类型"),
    "not_a_response_code": Text(
        "{given} is not a response code: write NOERROR, NXDOMAIN, REFUSED …",
        "{given} 不是响应码：请填写 NOERROR、NXDOMAIN、REFUSED 等",
    ),
    "answer_invalid": Text(
        "answer {given} is not valid data of a {type} record: {error}",
        "{given} 不是有效的 {type} 记录值：{error}",
    ),
    # Other documents
    "line_empty": Text("a line needs at least one entry in networks or asns", "线路需要网段或 AS 号，至少填写一项"),
    "secret_not_stored": Text(
        "{given} stands for the stored secret, but this node has no stored secret | write the secret itself«, or "
        "export with --with-secrets»",
        "{given} 代表已保存的敏感信息，但本节点没有保存过 | 请填写实际的值«，或在导出时加上 --with-secrets»",
    ),
    "one_url": Text("give either url or url_env", "请填写 url 或 url_env 之一"),
    "expires_before_since": Text("expires is before since", "结束时间早于开始时间"),
    "no_all_down_records": Text(
        "all_down records needs at least one entry in all_down_records",
        "选择“返回指定记录”时，请填写指定应答记录",
    ),
    "all_down_records_twice": Text("all_down_records lists an entry twice", "指定应答记录中有重复项"),
    "all_down_records_with_name": Text(
        "all_down_records can hold one domain name and nothing else, because a CNAME allows no other records",
        "指定应答记录为域名时只能有一个，因为 CNAME 不能与其他记录并存",
    ),
    "all_down_records_of_other_type": Text(
        "all_down_records: {given} is not valid for type {type}, which needs {wanted: or }",
        "指定应答记录 {given} 不适用于类型 {type}，请填写 {wanted: 或 }",
    ),
    "not_a_policy": Text(
        "{given} is not a policy: the policies are {names:, }[; did you mean {close}?]",
        "{given} 不是策略，可用的有：{names:、}[；是否想写 {close}？]",
    ),
    # References between documents
    "document_missing": Text(
        "there is no {noun} {name} | declare the {noun} first, or in the same apply[; {alternative}]",
        "没有{noun} {name} | 请先声明该{noun}，或在同一次应用中声明[；{alternative}]",
    ),
    "or_clear_override": Text(
        "or clear the override«: `trunkline undrain {name}`»",
        "或解除强制状态«：`trunkline undrain {name}`»",
    ),
    "listed_twice": Text(
        "{noun} {name}[ at port {port}] is listed twice | keep one",
        "{noun} {name}[（端口 {port}）]出现了两次 | 请保留一个",
    ),
    "monitor_without_port": Text(
        "{monitor} is a {protocol} monitor and has no port | leave the port out",
        "{monitor} 是 {protocol} 监控，不使用端口 | 请删去端口",
    ),
    "port_missing": Text(
        "{monitor} has no port, and {protocol} has no default port | set the port in this field or in the monitor",
        "{monitor} 没有指定端口，而 {protocol} 没有默认端口 | 请在此字段或监控中指定端口",
    ),
    "other_ip_version": Text(
        "{monitor} checks over {version}, the endpoint is {type} | use a monitor whose ip_version is {type}, or none",
        "{monitor} 经 {version} 检查，而地址是 {type} | 请使用 ip_version 为 {type} 或未指定的监控",
    ),
    "address_of_other_type": Text(
        "{name} is {type}, the pool is {wanted} | a pool holds one type[: {default} unless you set `type: {type}`]",
        "{name} 是 {type}，而地址池是 {wanted} | 地址池只能包含同一类型的地址[：默认为 {default}，"
        "也可将类型设为 {type}]",
    ),
    "same_endpoint": Text(
        "{name} and {other} have the same endpoint {endpoint} | a pool can hold an endpoint only once",
        "{name} 的地址是 {endpoint}，{other} 也是 | 同一地址在地址池中只能出现一次",
    ),
    "pool_of_other_type": Text(
        "{name} holds {held}, type {type} answers with {wanted: or } | attach pools of type {wanted: or }",
        "{name} 的类型是 {held}，而类型 {type} 需要 {wanted: 或 } | 请使用类型为 {wanted: 或 } 的地址池",
    ),
    "pools_of_two_types": Text(
        "{policy} would answer with addresses of {name} and a CNAME of {other} at once | "
        "attach pools of one type, or use another policy: {policies:, }",
        "策略 {policy} 会同时返回 {name} 的地址和 {other} 的 CNAME | 请使用同一类型的地址池，或选择其他策略："
        "{policies:、}",
    ),
    "system_line": Text(
        "{name} is a built-in line | give your line another code",
        "{name} 是内置线路的代码 | 请使用其他线路代码",
    ),
    "line_missing": Text(
        "there is no line {name} | [did you mean {close}? ]«`trunkline lines tree`¦the page Lines» lists all lines; "
        "or declare your own under lines",
        "没有线路 {name} | [是否想写 {close}？]可用« `trunkline lines tree` ¦“线路”页面»列出全部线路；或新建自定义线路",
    ),
    "write_full_name": Text("write the full name, such as {name}", "请写完整的域名，例如 {name}"),
    "add_zone": Text("add a zone, for example {name}", "请添加区域，例如 {name}"),
    "ttl_too_low": Text(
        "a TTL of {ttl} s is below the {limit} s that zone {zone} requires | "
        "give it {limit} or more, or lower the zone's min_ttl",
        "TTL {ttl} 秒低于区域 {zone} 要求的 {limit} 秒 | 请设为 {limit} 或更大，或调低区域的 min_ttl",
    ),
    "cname_with_access_domain": Text(
        "{name} is an access domain of type {type} too, and a CNAME allows no other records | "
        "keep one of them; type A and AAAA may answer with domain names as well",
        "{name} 也是类型为 {type} 的接入域名，CNAME 不能与其他记录并存 | 请保留其一；类型 A 和 AAAA 也可以返回域名",
    ),
    "name_delegated": Text(
        "{name} is delegated: {cut} has NS records in the zone {zone} | host {cut} as a zone, or remove the delegation",
        "{name} 已被委派：{cut} 在区域 {zone} 中有 NS 记录 | 请将 {cut} 建为区域，或删除该委派",
    ),
    "name_is_cname": Text(
        "{name} is a CNAME in the zone {zone}, and a CNAME allows no other records | "
        "remove that CNAME, or put a plain {type} record in its place",
        "{name} 在区域 {zone} 中是 CNAME，不能与其他记录并存 | 请删除该 CNAME，或改为普通的 {type} 记录",
    ),
    "cname_at_apex": Text(
        f"{_APEX.en} | use type A or AAAA with pools of IP addresses or flattened names, or a name below the apex",
        f"{_APEX.zh} | 请使用类型 A 或 AAAA，配合 IP 地址或展平域名的地址池，或使用下级域名",
    ),
    "domain_at_apex": Text(
        f"a domain name is answered as CNAME; {_APEX.en} | "
        "set `flatten: true` on the address and put it in an IPv4 or IPv6 pool, or use a name below the apex",
        f"域名以 CNAME 应答；{_APEX.zh} | 请在地址上设置 `flatten: true` 并将其放入 IPv4 或 IPv6 地址池，"
        "或使用下级域名",
    ),
    "points_to_itself": Text(
        "{target} is the access domain itself | name a server that does not depend on this access domain",
        "{target} 就是该接入域名 | 请填写不依赖该接入域名的服务器",
    ),
    "leads_back": Text(
        "{target} leads back to {name} | name a server that does not depend on this access domain",
        "{target} 又指回 {name} | 请填写不依赖该接入域名的服务器",
    ),
    # Limits: the codes are the names of the settings
    "list_too_long": Text(
        "{count} {field}, and a list has at most {limit} | remove some",
        "{field} 有 {count} 项，列表最多 {limit} 项 | 请减少数量",
    ),
    "pools_per_access_domain": Text(
        "{count} pools, and the limit is {limit} | remove some, or raise limits.pools_per_access_domain under settings",
        "有 {count} 个地址池，上限为 {limit} | 请减少数量，或在设置中调高 limits.pools_per_access_domain",
    ),
    "addresses_per_pool": Text(
        "{count} addresses, and the limit is {limit} | remove some, or raise limits.addresses_per_pool under settings",
        "有 {count} 个地址，上限为 {limit} | 请减少数量，或在设置中调高 limits.addresses_per_pool",
    ),
    "monitors_per_address": Text(
        "{count} monitors, and the limit is {limit} | remove some, or raise limits.monitors_per_address under settings",
        "有 {count} 个监控，上限为 {limit} | 请减少数量，或在设置中调高 limits.monitors_per_address",
    ),
    "ports_per_address": Text(
        "{count} different ports, and the limit is {limit} | "
        "remove some, or raise limits.ports_per_address under settings",
        "有 {count} 个不同的端口，上限为 {limit} | 请减少数量，或在设置中调高 limits.ports_per_address",
    ),
    "references_per_monitor": Text(
        "{count} addresses refer to it, and the limit is {limit} | "
        "remove some, or raise limits.references_per_monitor under settings",
        "被 {count} 个地址使用，上限为 {limit} | 请减少数量，或在设置中调高 limits.references_per_monitor",
    ),
    "references_per_pool": Text(
        "{count} access domains refer to it, and the limit is {limit} | "
        "remove some, or raise limits.references_per_pool under settings",
        "被 {count} 个接入域名使用，上限为 {limit} | 请减少数量，或在设置中调高 limits.references_per_pool",
    ),
    "references_per_address": Text(
        "{count} pools refer to it, and the limit is {limit} | "
        "remove some, or raise limits.references_per_address under settings",
        "被 {count} 个地址池使用，上限为 {limit} | 请减少数量，或在设置中调高 limits.references_per_address",
    ),
}
