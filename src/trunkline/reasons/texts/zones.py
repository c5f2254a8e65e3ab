"""Signed zones, secondary zones and dynamic updates."""

from trunkline.reasons.texts import Text

TEXTS = {
    # CNAME records of access domains that lead nowhere
    "cname_to_missing_name": Text(
        "{name} does not exist in zone {zone}, so clients get NXDOMAIN | add a record for it, or correct the address",
        "区域 {zone} 中不存在 {name}，因此会返回 NXDOMAIN | 请为其添加记录，或修正该地址",
    ),
    "cname_to_name_without_address": Text(
        "{name} has no {types: or } record in zone {zone}, so clients get no address | add one, or correct the address",
        "区域 {zone} 中 {name} 没有 {types: 或 } 记录，因此用户得不到 IP 地址 | 请添加记录，或修正该地址",
    ),
    "same_pool": Text("this is the pool to replace | choose another one", "这正是要替换的地址池 | 请选择另一个"),
    # Signed zones: warnings about documents
    "dnssec_records_replaced": Text(
        "trunkline signs the zone, so these DNSSEC records ({types:, }) are not served | delete them",
        "区域由本系统签名，不会返回其中已有的 DNSSEC 记录（{types:、}） | 请删除这些记录",
    ),
    "signing_ended": Text(
        "the zone is no longer signed: as long as its parent has a DS record, validating resolvers answer SERVFAIL | "
        "keep it signed until that record is deleted and its TTL has expired: «`trunkline zone dnssec {name}`¦the "
        "zone's page» shows it",
        "区域不再签名：只要父域仍有 DS 记录，校验 DNSSEC 的 Local DNS 就返回 SERVFAIL | 请继续签名，"
        "直到该记录已删除且其 TTL 已过期，«`trunkline zone dnssec {name}` ¦区域页面»可查看",
    ),
    "ds_without_ns": Text(
        "{name} has a DS record but no NS records, so it is not delegated | add NS records, or delete the DS record",
        "{name} 有 DS 记录而没有 NS 记录，因此没有被委派 | 请添加 NS 记录，或删除 DS 记录",
    ),
    "ds_in_unsigned_zone": Text(
        "{zone} is not signed, so resolvers ignore its DS records | sign it: dnssec true",
        "{zone} 没有签名，Local DNS 会忽略其中的 DS 记录 | 请为该区域签名：dnssec true",
    ),
    "parent_zone_with_ds": Text(
        "{parent} has a DS record for it, but it is not signed, so validating resolvers answer SERVFAIL | "
        "delete the DS record of {name} in {parent}",
        "{parent} 中有该区域的 DS 记录，而该区域没有签名，因此校验 DNSSEC 的 Local DNS 返回 SERVFAIL | "
        "请在 {parent} 中删除 {name} 的 DS 记录",
    ),
    "parent_zone_with_other_ds": Text(
        "the DS record in {parent} matches none of its keys, so validating resolvers answer SERVFAIL | "
        "replace it with {{name: {name}., type: DS, data: ['{ds}']}}",
        "{parent} 中的 DS 记录与该区域的密钥都不符，因此校验 DNSSEC 的 Local DNS 返回 SERVFAIL | "
        "请替换为 {{name: {name}., type: DS, data: ['{ds}']}}",
    ),
    "parent_zone_without_ds": Text(
        "it is signed, but {parent} has no DS record for it, so resolvers do not validate it | "
        "add {{name: {name}., type: DS, data: ['{ds}']}} to {parent}",
        "该区域已签名，但 {parent} 中没有对应的 DS 记录，因此 Local DNS 不会校验 | "
        "请在 {parent} 中添加 {{name: {name}., type: DS, data: ['{ds}']}}",
    ),
    # The next step
    "zone_signed": Text(
        "signed from now on: «`trunkline zone dnssec {name}`¦the zone's page» shows the DS record that its parent "
        "needs",
        "从现在起签名：«`trunkline zone dnssec {name}` ¦区域页面»可查看父域需要的 DS 记录",
    ),
    "not_signed": Text(
        "the zone is not signed | "
        "set dnssec to true in its configuration; if its records are from a zone file, leave records out",
        "区域没有签名 | 请在其配置中将 dnssec 设为 true；如果记录来自区域文件，请不要填写 records",
    ),
    "signing_begins": Text(
        "the zone gets its first key in a moment | try again",
        "区域的第一个密钥即将生成 | 请稍后重试",
    ),
    "ds_too_early": Text(
        "do not add the DS record of key {tag} before {at}: until then caches may have answers without signatures",
        "{at} 之前请勿添加密钥 {tag} 的 DS 记录：缓存中可能还有不带签名的应答",
    ),
    "new_ds_too_early": Text(
        "keep the old DS record until {at}: until then caches may not know key {tag}",
        "{at} 之前请保留旧的 DS 记录：缓存可能还不知道密钥 {tag}",
    ),
    "publish_ds": Text(
        "the registrar can add the DS record of key {tag} to the parent zone",
        "现在可以请域名注册商在父域添加密钥 {tag} 的 DS 记录",
    ),
    "replace_ds": Text(
        "have the registrar replace the DS record of key {old} with that of key {new}, then «run `trunkline zone "
        "dnssec retire {name}`¦choose “Retire the old key”»",
        "请域名注册商将密钥 {old} 的 DS 记录替换为密钥 {new} 的，然后«运行 `trunkline zone dnssec retire "
        "{name}`¦点击“停用旧密钥”»",
    ),
    "delete_old_ds": Text(
        "have the registrar delete the DS record of key {tag}, then «run `trunkline zone dnssec retire {name}`¦choose "
        "“Retire the old key”»",
        "请域名注册商删除密钥 {tag} 的 DS 记录，然后«运行 `trunkline zone dnssec retire {name}`¦点击“停用旧密钥”»",
    ),
    "retire_key": Text(
        "«run `trunkline zone dnssec retire {name}`¦choose “Retire the old key”»",
        "请«运行 `trunkline zone dnssec retire {name}`¦点击“停用旧密钥”»",
    ),
    "nothing_to_do": Text("nothing", "无需操作"),
    "key_ends": Text(
        "key {tag} is deleted at {at}, when no cache needs it any more; there is nothing to do until then",
        "密钥 {tag} 将于 {at} 删除，届时缓存不再需要该密钥；在此之前无需操作",
    ),
    # Why keys cannot be changed now
    "one_key": Text(
        "the zone has only one key | «`trunkline zone dnssec roll {name}`¦“Add a new key”» adds a new one",
        "区域只有一个密钥 | «`trunkline zone dnssec roll {name}` ¦点击“添加新密钥”»可添加新密钥",
    ),
    "two_keys": Text(
        "the zone already has an old and a new key | have the DS record replaced, then «run `trunkline zone dnssec "
        "retire {name}`¦choose “Retire the old key”»",
        "区域已有新旧两个密钥 | 请先替换 DS 记录，然后«运行 `trunkline zone dnssec retire {name}`¦点击“停用旧密钥”»",
    ),
    "old_ds_needed": Text(
        "the parent still has the DS record of key {old} | "
        "have the registrar replace it with that of key {new}, and try again when it has done so",
        "父域仍有密钥 {old} 的 DS 记录 | 请域名注册商替换为密钥 {new} 的，完成后重试",
    ),
    "keys_changed": Text("the keys have been changed meanwhile | try again", "密钥已被他人修改 | 请重试"),
    # The DS records at the parent
    "parent_with_other_ds": Text(
        "no DS record at the parent matches a key of the zone, so validating resolvers answer SERVFAIL | have the "
        "registrar replace them: «`trunkline zone dnssec {name}`¦the zone's page» shows the right one; but if another "
        "provider still serves the zone, keep them, and set move in its configuration",
        "父域的 DS 记录与区域的密钥都不符，因此校验 DNSSEC 的 Local DNS 返回 SERVFAIL | 请域名注册商替换，«`trunkline "
        "zone dnssec {name}` ¦区域页面»会给出正确的记录；但如果区域仍由其他服务商解析，请保留这些记录，"
        "并在区域的配置中设置 move",
    ),
    "parent_has_ds": Text("the parent has the DS record of key {tags:, }", "父域有密钥 {tags:、} 的 DS 记录"),
    "parent_lacks_ds": Text(
        "the parent has no DS record, so resolvers do not validate the zone",
        "父域没有 DS 记录，因此 Local DNS 不会校验该区域",
    ),
    "parent_without_ds": Text("the parent has no DS record", "父域没有 DS 记录"),
    # Secondary zones: documents
    "invalid_port": Text(
        "{given} has no valid port | write a number from 1 to 65535 after the address, or leave it out",
        "{given} 的端口无效 | 请在地址后写 1 到 65535 之间的数字，或不写端口",
    ),
    "not_base64": Text(
        "should be a secret in Base64 | copy it from the configuration of the other server or tool",
        "密钥应为 Base64 格式 | 请从对方（服务器或工具）的配置中复制",
    ),
    "tsig_without_primaries": Text(
        "a TSIG key signs transfers, and this zone has neither primaries nor secondaries | add them, or leave tsig out",
        "TSIG 密钥用于为区域传送签名，而该区域既没有 primaries 也没有 secondaries | 请添加其中之一，或删去 tsig",
    ),
    "copy_unsigned": Text(
        "the zone is signed, and copies of it would lack the signatures, so resolvers would reject their answers | "
        "set dnssec to false, or use more nodes in place of secondary servers",
        "该区域已签名，而其副本不带签名，Local DNS 会拒绝副本的应答 | "
        "请将 dnssec 设为 false，或增加节点来代替辅助服务器",
    ),
    "records_of_primaries": Text(
        "the records come from the primary servers ({primaries:, }), so those in the configuration are not used | "
        "change them on the primary, and leave records out",
        "记录来自主服务器（{primaries:、}），配置中给出的记录不会使用 | 请在主服务器上修改，并删去 records",
    ),
    "serial_not_higher": Text(
        "other name servers may have copies with a serial up to {highest}, and ignore {serial}, so the zone gets the "
        "next higher serial | to choose the serial, write a higher one",
        "其他域名服务器的副本的序列号可能已达 {highest}，会忽略 {serial}，因此该区域使用其后的下一个序列号 | "
        "如需自行指定，请填写更大的序列号",
    ),
    # Transfers
    "no_primaries": Text(
        "the zone has no primary servers: its records are in its configuration | to transfer it, add primaries",
        "该区域没有主服务器，其记录在配置中 | 如需传送，请添加 primaries",
    ),
    "zone_not_transferred": Text(
        "zone {zone} cannot be transferred: {causes:; }; it is answered from the last records, and transfers are "
        "tried again",
        "无法传送区域 {zone}：{causes:；}；继续用上次的记录应答，并会重试",
    ),
    "zone_never_transferred": Text(
        "zone {zone} has not been transferred yet: {causes:; }; queries for it are refused until then, and transfers "
        "are tried again",
        "区域 {zone} 尚未传送成功：{causes:；}；在此之前拒绝对该区域的查询，并会重试",
    ),
    "zone_transfer_unusable": Text(
        "zone {zone} with serial {serial} from {server} cannot be used: {cause}; it is answered from the last records",
        "来自 {server}、序列号为 {serial} 的区域 {zone} 无法使用：{cause}；继续用上次的记录应答",
    ),
    "zone_signed_at_primary": Text(
        "zone {zone} from {server} is signed, and this node's answers would lack its signatures | "
        "transfer the unsigned zone, or let trunkline sign it: set dnssec to true, and set move",
        "来自 {server} 的区域 {zone} 已签名，而本节点的应答不会带有这些签名 | 请传送未签名的区域，"
        "或由 trunkline 签名：将 dnssec 设为 true，并设置 move",
    ),
    "zones_not_transferred": Text(
        "{causes:‹; ›}[‹; ›and {more:more zone|more zones}]", "{causes:‹；›}[‹；›另有 {more:,} 个区域]"
    ),
    "zone_changed_meanwhile": Text("zone {zone} was changed during its transfer", "区域 {zone} 在传送期间被修改"),
    "problem_of_record": Text("{place}‹: ›{problem}", "{place}‹：›{problem}"),
    "primary_failed": Text("{server}[, queried from {source}]: {cause}", "{server}[（从 {source} 查询）]：{cause}"),
    "serial_went_back": Text(
        "it has serial {serial}, and this node has {present}, which is newer | "
        "increase the serial at the primary, or run `trunkline zone retransfer`",
        "主服务器的序列号为 {serial}，而本节点的 {present} 更新 | 请在主服务器上增大序列号，"
        "或运行 `trunkline zone retransfer`",
    ),
    "transfer_refused": Text(
        "response code {rcode} | allow transfers to this node on the primary, and compare the TSIG key",
        "响应码为 {rcode} | 请在主服务器上允许本节点传送，并核对 TSIG 密钥",
    ),
    "transfer_not_authoritative": Text(
        "it is not authoritative for the zone | check that it has loaded the zone",
        "该服务器不是此区域的权威服务器 | 请检查该服务器是否已加载该区域",
    ),
    "transfer_key_refused": Text(
        "it refuses the TSIG key: {error} | compare name, algorithm and secret, and the clocks",
        "该服务器拒绝 TSIG 密钥：{error} | 请核对名称、算法和密钥，以及两边的时钟",
    ),
    "transfer_not_signed": Text(
        "the response has no TSIG signature | configure the key on the other server too",
        "响应没有 TSIG 签名 | 请在主服务器上也配置该密钥",
    ),
    "transfer_invalid": Text("invalid response: {error}", "响应无效：{error}"),
    "secondary_not_notified": Text(
        "zone {zone}: {server} has not confirmed the new serial: {cause}",
        "区域 {zone}：{server} 尚未确认新的序列号：{cause}",
    ),
    "notify_refused": Text(
        "response code {rcode} to NOTIFY | allow NOTIFY from this node on the secondary, and compare the TSIG key",
        "对 NOTIFY 的响应码为 {rcode} | 请在辅助服务器上允许来自本节点的 NOTIFY，并核对 TSIG 密钥",
    ),
    "copy_behind": Text(
        "zone {zone}‹: ›secondary server {server} still has serial {serial}, and the nodes have {present} | "
        "see its log: it must accept NOTIFY from the nodes, and reach their port 53 over TCP",
        "区域 {zone}‹：›辅助服务器 {server} 的序列号仍为 {serial}，而节点为 {present} | 请查看该服务器的日志："
        "该服务器须接受来自节点的 NOTIFY，并能通过 TCP 访问节点的 53 端口",
    ),
    "copy_ahead": Text(
        "zone {zone}‹: ›secondary server {server} has serial {serial}, and ignores the nodes' lower serial {present} | "
        "retransfer the whole zone on the secondary, or configure an SOA record with a higher serial in trunkline",
        "区域 {zone}‹：›辅助服务器 {server} 的序列号为 {serial}，因此忽略节点上较小的 {present} | "
        "请在该服务器上重新传送整个区域，或在 trunkline 中为该区域填写序列号更大的 SOA 记录",
    ),
    "copy_missing": Text(
        "zone {zone}‹: ›secondary server {server} does not answer for it: response code {rcode} | "
        "configure the zone on the secondary, with the nodes as primary servers",
        "区域 {zone}‹：›辅助服务器 {server} 不应答该区域：响应码为 {rcode} | 请在该服务器上配置该区域，"
        "并将节点设为主服务器",
    ),
    "transfer_too_large": Text(
        "the zone has more than {limit} MB | split it into delegated zones",
        "区域超过 {limit} MB | 请拆分",
    ),
    # Dynamic updates
    "updates_with_primaries": Text(
        "the records of this zone come from its primary servers | "
        "send updates to a primary server, and leave updates out",
        "该区域的记录来自主服务器 | 请向主服务器发送动态更新，并删去 updates",
    ),
    "key_needs_names": Text(
        "missing, so the key {name} could change the whole zone, also its mail servers | "
        'list what it needs, such as _acme-challenge.* for certificates, or "@" for the whole zone',
        "未填写，因此密钥 {name} 可以修改整个区域，包括邮件服务器 | "
        '请列出它需要的名称，例如申请证书用 _acme-challenge.*，整个区域用 "@"',
    ),
    "key_differs": Text(
        "another TSIG key of this zone is named {name} too | "
        "write the same algorithm and secret, or choose another name",
        "该区域另有一个同名的 TSIG 密钥 {name} | 请填写相同的算法和密钥，或改用其他名称",
    ),
    "type_not_updated": Text(
        "{type} records cannot come from updates | leave the type out: the node creates them itself",
        "不能通过动态更新写入 {type} 记录 | 请删去该类型：此类记录由节点自动生成",
    ),
    "dynamic_records_stay": Text(
        "records from dynamic updates are kept as stored, so the ones in the configuration are not used | "
        "leave dynamic_records out",
        "通过动态更新写入的记录保持不变，配置中给出的记录不会使用 | 请删去 dynamic_records",
    ),
    "delete_dynamic_records": Text(
        "change the record, or delete the records that dynamic updates wrote«: `trunkline zone delete-dynamic {name}`»",
        "请修改该记录，或删除通过动态更新写入该名称的记录«：`trunkline zone delete-dynamic {name}`»",
    ),
    "no_dynamic_records": Text(
        "there are no[ {type}] records of {name} that came from dynamic updates«[ | `trunkline show zone {zone}` "
        "lists them]»",
        "{name} 没有通过动态更新写入的[ {type} ]记录«[ | 可用 `trunkline show zone {zone}` 查看]»",
    ),
    "dynamic_records_without_key": Text(
        "these records came from dynamic updates, and no key may change them any more | delete those that are no "
        "longer needed«: `trunkline zone delete-dynamic {name}`»",
        "这些记录通过动态更新写入，现在已没有密钥可以修改这些记录 | 请删除不再需要的记录«：`trunkline zone "
        "delete-dynamic {name}`»",
    ),
    "zone_emptied_by_transfer": Text(
        "{zone} has only {left:,} of its {before:,} names left after a transfer | restore the zone at its primary "
        "server. If the loss is intended, say why«: `trunkline set zone {zone} remark=TEXT`¦ in the zone's remark»",
        "区域传送之后，{zone} 原有的 {before:,} 个名称只剩 {left:,} 个 | 请在主服务器上恢复该区域。"
        "如果这是预期的删除，请注明原因«：`trunkline set zone {zone} remark=TEXT`¦（填入区域的备注）»",
    ),
    "zone_emptied_by_update": Text(
        "dynamic updates have left {zone} only {left:,} of the {before:,} names that they had added | check the tool "
        "that «`trunkline log history`¦the page Events» names. If the loss is intended, say why«: `trunkline set zone "
        "{zone} remark=TEXT`¦ in the zone's remark»",
        "动态更新曾在 {zone} 中添加 {before:,} 个名称，现在只剩 {left:,} 个 | 请检查« `trunkline log history` "
        "¦“事件”页面»中显示的工具。如果这是预期的删除，请注明原因«：`trunkline set zone {zone} "
        "remark=TEXT`¦（填入区域的备注）»",
    ),
}
