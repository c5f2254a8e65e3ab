"""The move of a signed zone from or to another provider."""

from trunkline.reasons.texts import Text

TEXTS = {
    # Errors in the configuration
    "not_a_dnskey": Text(
        "not a DNSKEY record | paste the output of `dig example.com DNSKEY` or a .key file, or write flags, protocol, "
        "algorithm and key: 257 3 13 mdsswUyr…; in YAML, put several lines below `keys: |`",
        "不是 DNSKEY 记录 | 请粘贴 `dig example.com DNSKEY` 的输出或 .key 文件，或依次填写标志、协议、算法和公钥："
        "257 3 13 mdsswUyr…；在 YAML 中，多行内容请写在 `keys: |` 之下",
    ),
    "private_key_pasted": Text(
        "this is a private key, which must stay with its provider | "
        "paste the public DNSKEY record, which BIND has in the .key file",
        "这是私钥，不能离开所属的服务商 | 请粘贴公开的 DNSKEY 记录，BIND 将其保存在 .key 文件中",
    ),
    "ds_pasted": Text(
        "this is a DS record, which belongs in the parent zone | "
        "paste the DNSKEY record, which begins with 256 3 or 257 3",
        "这是 DS 记录，应放在父域中 | 请粘贴以 256 3 或 257 3 开头的 DNSKEY 记录",
    ),
    "not_a_zone_key": Text(
        "a key with flags {flags} and protocol {protocol} cannot sign a zone | "
        "copy the record again: it begins with 256 3 or 257 3",
        "标志为 {flags}、协议为 {protocol} 的密钥不能为区域签名 | 请重新复制记录：记录以 256 3 或 257 3 开头",
    ),
    "key_algorithm_unknown": Text(
        "{algorithm} is not an algorithm that zones are signed with ({known:, }) | copy the record again",
        "{algorithm} 不是用于区域签名的算法（{known:、}） | 请重新复制记录",
    ),
    "key_damaged": Text(
        "not a complete public key of algorithm {algorithm} in Base64 | "
        "copy the whole record again, and begin each record on a new line",
        "不是算法 {algorithm} 的完整 Base64 公钥 | 请重新复制整条记录，每条记录另起一行",
    ),
    "key_of_other_zone": Text(
        "one of the keys belongs to {owner} | paste the DNSKEY records of {zone}",
        "其中一个密钥属于 {owner} | 请粘贴 {zone} 的 DNSKEY 记录",
    ),
    "too_many_keys": Text(
        "the other provider may have at most {limit} keys | keep only those that it publishes now",
        "对方服务商的密钥最多 {limit} 个 | 请只保留对方目前发布的密钥",
    ),
    "move_unsigned": Text(
        "only a signed zone needs this field | set dnssec to true, or leave move out",
        "只有已签名的区域需要该字段 | 请将 dnssec 设为 true，或去掉 move",
    ),
    "not_moving": Text(
        "the zone is not moving | set move in its configuration, with the other provider's nameservers",
        "区域不在迁移中 | 请在区域的配置中设置 move，并在 nameservers 中填写对方服务商的服务器",
    ),
    "roll_during_move": Text(
        "the zone is moving, and the other provider would not know a new key | finish the move first: «`trunkline "
        "zone dnssec {name}`¦the zone's page» shows the next step",
        "区域正在迁移，对方服务商不会知道新密钥 | 请先完成迁移，«`trunkline zone dnssec {name}` ¦区域页面»会给出下一步",
    ),
    # Warnings about the configuration
    "move_under_way": Text(
        "the zone is moving between providers: change its NS and DS records only when that is the next step | "
        "«`trunkline zone dnssec {name}`¦the zone's page» shows it",
        "区域正在服务商之间迁移：只有轮到相应步骤时，才能修改 NS 和 DS 记录 | «`trunkline zone dnssec {name}` "
        "¦区域页面»会给出下一步",
    ),
    "move_abandoned": Text(
        "the move is not finished: if resolvers have used both providers, they may answer SERVFAIL without the other "
        "provider's keys | keep move until «`trunkline zone dnssec {name}`¦the zone's page» says to remove it, unless "
        "the NS records never changed",
        "迁移尚未完成：用过两家服务商的 Local DNS 缺少对方的密钥时，可能返回 SERVFAIL | 除非从未修改过 NS 记录，"
        "否则请保留 move，直到« `trunkline zone dnssec {name}` ¦区域页面»提示删除",
    ),
    "move_other_algorithm": Text(
        "the other provider signs with algorithm {algorithms:, }, and trunkline with 13: most resolvers accept "
        "either, but those that require both answer SERVFAIL while the parent has both DS records | "
        "have the provider change to algorithm 13 first, or keep that time short",
        "对方服务商用算法 {algorithms:、} 签名，而 trunkline 用算法 13：多数 Local DNS 接受其中任意一种，"
        "但在父域同时有双方的 DS 记录期间，要求两种签名俱全的 Local DNS 会返回 SERVFAIL | 请先让对方改用算法 13，"
        "或尽量缩短这段时间",
    ),
    "dnskey_response_large": Text(
        "the DNSKEY response has {size:,} bytes, and above {limit:,} resolvers need TCP | "
        "make sure that TCP reaches the name servers of both providers, and leave out keys that are no longer used",
        "DNSKEY 响应有 {size:,} 字节，超过 {limit:,} 字节时 Local DNS 需要使用 TCP | "
        "请确认双方的 NS 服务器都能通过 TCP 访问，并去掉不再使用的密钥",
    ),
    "move_old_nameservers": Text(
        "the zone's NS records list the other provider's {names:, }, which would send resolvers back | replace them "
        "with your nodes; if your nodes have these names, write the provider's IP addresses in move.nameservers",
        "区域的 NS 记录中有对方服务商的 {names:、}，会把 Local DNS 引回对方 | 请改为您的节点；"
        "如果您的节点沿用这些名称，请在 move.nameservers 中填写对方的 IP 地址",
    ),
    "move_broken": Text(
        "the move of zone {name} has a fault‹: ›{cause} | «`trunkline zone dnssec {name}`¦the zone's page» shows the "
        "next step",
        "区域 {name} 的迁移有误‹：›{cause} | «`trunkline zone dnssec {name}` ¦区域页面»会给出下一步",
    ),
    "move_new_key": Text(
        "the other provider of zone {name} has the new key {tags:, }, which the nodes do not publish | do not change "
        "the NS records yet; «`trunkline zone dnssec {name}`¦the zone's page» shows the records to add to move.keys",
        "区域 {name} 的对方服务商有了新密钥 {tags:、}，而节点尚未发布 | 请暂勿修改 NS 记录；«`trunkline zone dnssec "
        "{name}` ¦区域页面»会给出需要加入 move.keys 的记录",
    ),
    "move_unchecked": Text(
        "the move of zone {name} could not be checked for an hour, so no wait begins and no fault is noticed‹: ›"
        "{cause} | set the zone's parent_server, or the node's --resolver",
        "区域 {name} 的迁移已有一小时无法检查，因此等待不会开始计时，故障也无法发现‹：›{cause} | "
        "请设置区域的 parent_server，或节点的 --resolver",
    ),
    "move_overdue": Text(
        "zone {names:, }[ and {more:,} more] has been moving between providers for more than {days} days‹; ›until the "
        "move is finished, the other provider's keys stay valid, and the zone's key cannot be replaced | «`trunkline "
        "zone dnssec {name}`¦the zone's page» shows the next step",
        "区域 {names:、}[ 及另外 {more:,} 个区域] 的迁移已超过 {days} 天‹；›迁移完成之前，对方服务商的密钥一直有效，"
        "区域的密钥也无法更换 | «`trunkline zone dnssec {name}` ¦区域页面»会给出下一步",
    ),
    "move_or_delete_keys": Text(
        "delete them once the parent has had no DS record of these keys for its TTL; to move the zone without "
        "switching DNSSEC off, set dnssec to true and set move",
        "请等父域中这些密钥的 DS 记录删除且其 TTL 过期后，再删除这些记录；如需在不关闭 DNSSEC 的情况下迁移，"
        "请将 dnssec 设为 true 并设置 move",
    ),
    # The next step
    "move_next_step": Text(
        "the zone is moving: «`trunkline zone dnssec {name}`¦the zone's page» shows the next step",
        "区域正在迁移，«`trunkline zone dnssec {name}` ¦区域页面»会给出下一步",
    ),
    "move_check": Text(
        "the zone is moving, and the next step depends on the parent and the other provider | query them: «`trunkline "
        "zone dnssec {name}`, or “Check the move” in the console¦“Check the move”»",
        "区域正在迁移，下一步取决于父域和对方服务商的现状 | 请«执行 `trunkline zone dnssec {name}`，"
        "或在控制台»点击“检查迁移进度”",
    ),
    "move_begin": Text(
        "the parent delegates the zone to {names:, }, with DS records that resolvers need for those servers; do not "
        "replace them | to move the zone without switching DNSSEC off, set move in its configuration, with these "
        "nameservers",
        "父域将区域委派给 {names:、}，Local DNS 校验这些服务器时需要现有的 DS 记录，请勿替换 | "
        "如需在不关闭 DNSSEC 的情况下迁移，请在区域的配置中设置 move，并在 nameservers 中填写这些服务器",
    ),
    "move_add_keys": Text(
        "add the other provider's DNSKEY records to move.keys, and apply the zone",
        "将对方服务商的 DNSKEY 记录加入 move.keys，并应用区域的配置",
    ),
    "move_give_key": Text(
        "have the other provider publish this DNSKEY record beside its own: it is missing at {names:, } | "
        "if the provider cannot, have the registrar delete all DS records: the zone then moves without validation",
        "请对方服务商在自己的密钥之外发布这条 DNSKEY 记录：{names:、} 上还没有 | 如果对方不支持，"
        "请域名注册商删除全部 DS 记录，区域将在不校验的状态下迁移",
    ),
    "move_add_ds": Text(
        "have the registrar add these DS records, and keep the present ones",
        "请域名注册商添加这些 DS 记录，并保留现有的记录",
    ),
    "move_wait_for_keys": Text(
        "wait until {at} before you change the NS records: until then caches may have DNSKEY or DS records of only "
        "one provider",
        "等到 {at} 再修改 NS 记录：在此之前，缓存中的 DNSKEY 或 DS 记录可能只含一家服务商的密钥",
    ),
    "move_wait_without_ds": Text(
        "wait until {at} before you change the NS records, and add no DS record: until then caches may have a deleted "
        "DS record",
        "等到 {at} 再修改 NS 记录，其间不要添加 DS 记录：在此之前，缓存中可能还有已删除的 DS 记录",
    ),
    "move_change_ns": Text(
        "have the registrar delegate the zone to {names:, } alone; then put the same NS records into the zone at the "
        "old name servers, if you can, and keep these servers running",
        "请域名注册商将区域只委派给 {names:、}；随后尽量把原 NS 服务器上的 NS 记录也改成相同的内容，"
        "并让原服务器继续运行",
    ),
    "move_wait_for_old": Text(
        "wait until {at}, and keep the zone at both providers: until then resolvers may query the old name servers, "
        "or have their answers in the cache",
        "等到 {at}，其间在两家服务商处都保留区域：在此之前，"
        "Local DNS 可能仍查询原 NS 服务器，或缓存着原服务器的解析结果",
    ),
    "move_delete_ds": Text(
        "have the registrar delete these DS records, and keep the others",
        "请域名注册商删除这些 DS 记录，并保留其余记录",
    ),
    "move_finish_in": Text(
        "remove move and the other provider's DNSKEY records from the zone's configuration, and delete the zone at "
        "the other provider",
        "从区域的配置中删除 move 和对方服务商的 DNSKEY 记录，并删除对方服务商处的区域",
    ),
    "move_finish_out": Text(
        "have the other provider delete trunkline's DNSKEY record, and delete the zone in trunkline",
        "请对方服务商删除 trunkline 的 DNSKEY 记录，并删除 trunkline 中的区域",
    ),
    "move_provider_silent": Text(
        "the other provider's name server {name} cannot be checked: {cause} | "
        "correct move.nameservers, or have the provider serve the zone",
        "无法检查对方服务商的 NS 服务器 {name}：{cause} | 请更正 move.nameservers，或请对方为该区域提供解析",
    ),
    "move_provider_unsigned": Text(
        "the zone has no valid signatures at {names:, } | "
        "have the other provider sign it, and sign it again after each change of its DNSKEY records",
        "区域在 {names:、} 上没有有效的签名 | 请对方服务商为区域签名，每次修改 DNSKEY 记录后都须重新签名",
    ),
    "move_provider_is_node": Text(
        "{names:, } answers with trunkline's signatures | write the other provider's name servers in "
        "move.nameservers, as IP addresses if your nodes have the same names",
        "{names:、} 的应答带有 trunkline 的签名 | 请在 move.nameservers 中填写对方服务商的 NS 服务器；"
        "如果您的节点沿用相同的名称，请填写 IP 地址",
    ),
    "move_node_silent": Text(
        "your name server {name} cannot be checked: {cause} | make it answer before you change the NS records; if "
        "only this node cannot reach it, check it from outside with dig",
        "无法检查您的 NS 服务器 {name}：{cause} | 请在修改 NS 记录之前使其正常应答；如果只是本节点访问不到，"
        "请从外部用 dig 检查",
    ),
    "move_node_differs": Text(
        "your name server {name} does not have this node's DNSKEY records | "
        "list only your nodes in the zone's NS records, and check that all nodes have the newest revision",
        "您的 NS 服务器 {name} 没有本节点的 DNSKEY 记录 | 区域的 NS 记录中请只列出您的节点，"
        "并检查所有节点是否都有最新的配置版本",
    ),
    # What a check has seen
    "move_seen_ns": Text("the parent delegates to {names:, } (TTL {ttl} s)", "父域委派给 {names:、}（TTL {ttl} 秒）"),
    "move_seen_ds": Text(
        "the parent has DS records of key {tags:, } (TTL {ttl} s)",
        "父域有密钥 {tags:、} 的 DS 记录（TTL {ttl} 秒）",
    ),
    "move_seen_keys": Text(
        "the other provider publishes key {tags:, } at {names:, } (TTL {ttl} s)",
        "对方服务商在 {names:、} 上发布密钥 {tags:、}（TTL {ttl} 秒）",
    ),
    "parent_ds_of_other_servers": Text(
        "no DS record at the parent matches a key of this node, so validating resolvers would answer SERVFAIL if the "
        "zone were delegated to it now",
        "父域的 DS 记录与本节点的密钥都不符，如果现在就委派给本节点，校验 DNSSEC 的 Local DNS 会返回 SERVFAIL",
    ),
    "move_nodes_rejected": Text(
        "the parent delegates to your nodes without a usable DS record of their key, so validating resolvers answer "
        "SERVFAIL | take the next step at once, or restore the former NS records",
        "父域已委派给您的节点，却没有对应节点密钥的可用 DS 记录，因此校验 DNSSEC 的 Local DNS 返回 SERVFAIL | "
        "请立即执行下一步，或恢复原来的 NS 记录",
    ),
    "move_provider_rejected": Text(
        "the parent delegates to the other provider, whose signatures no usable DS record confirms, so validating "
        "resolvers answer SERVFAIL | take the next step at once",
        "父域委派给对方服务商，却没有能验证对方签名的可用 DS 记录，因此校验 DNSSEC 的 Local DNS 返回 SERVFAIL | "
        "请立即执行下一步",
    ),
    "move_too_early": Text(
        "resolvers may use both providers, but the exchange of keys is incomplete, so they may answer SERVFAIL | "
        "take the next step at once",
        "Local DNS 可能同时使用两家服务商，而密钥交换尚未完成，因此可能返回 SERVFAIL | 请立即执行下一步",
    ),
    "move_cds_drops_key": Text(
        "the CDS or CDNSKEY records at {names:, } leave out key {tag}, so a parent that reads them deletes its DS "
        "record | have the other provider add that key to them, or stop publishing them",
        "{names:、} 上的 CDS 或 CDNSKEY 记录不含密钥 {tag}，读取这些记录的父域会删除该密钥的 DS 记录 | "
        "请对方服务商加入该密钥，或停止发布这些记录",
    ),
    "move_keys_unknown": Text(
        "the other provider does not publish key {tags:, } | compare move.keys with its DNSKEY records; a key that it "
        "has deleted is needed only until its signatures have expired in caches",
        "对方服务商没有发布密钥 {tags:、} | 请对照对方的 DNSKEY 记录检查 move.keys；"
        "对方已删除的密钥只需保留到其签名在缓存中过期",
    ),
    "move_wait_not_stored": Text(
        "this wait has not begun, because the check was not stored | wait for the node's own check, or «run "
        "`trunkline zone dnssec {name}`¦check the move» as an operator",
        "本次检查没有保存，因此等待尚未开始计时 | 请等待节点自行检查，或以操作员身份«执行 `trunkline zone dnssec "
        "{name}`¦检查迁移进度»",
    ),
}
