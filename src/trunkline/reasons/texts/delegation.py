"""The check of a zone's delegation, and its watch over time."""

from trunkline.reasons.texts import Text

TEXTS = {
    "delegation_complete": Text(
        "the parent delegates to {names:, }, and each answers authoritatively",
        "父域委派给 {names:、}，各服务器都给出权威应答",
    ),
    "parent_delegates": Text("the parent delegates to {names:, }", "父域委派给 {names:、}"),
    "parent_not_found": Text("the parent zone cannot be found: {error}", "找不到父域：{error}"),
    "resolver_without_root": Text(
        "the resolver does not work: it cannot resolve the root zone« | specify another resolver with --resolver, "
        "or a server of the parent zone with --parent»",
        "Local DNS 的应答有误：查不到根区« | 请用 --resolver 指定另一个 Local DNS，或用 --parent 指定父域的服务器»",
    ),
    "parent_silent": Text("no server of the parent zone answers", "父域的服务器都没有响应"),
    "parent_without_ns": Text(
        "the parent does not delegate {name}: add NS records to the parent zone",
        "父域没有委派 {name}：请在父域添加 NS 记录",
    ),
    "parent_with_ds": Text(
        "the parent has a DS record, so validating resolvers answer SERVFAIL: this node does not sign the zone; have "
        "the DS record removed from the parent",
        "父域有 DS 记录，而本节点没有为该区域签名，因此校验 DNSSEC 的 Local DNS 返回 SERVFAIL；请在父域删除 DS 记录",
    ),
    "parent_omits": Text("the parent does not list {names:, }", "父域没有列出 {names:、}"),
    "parent_adds": Text("the parent lists {names:, }, but the zone does not", "父域列出了 {names:、}，而本区域没有"),
    "nameserver": Text("{name}: {cause}", "{name}：{cause}"),
    "nameserver_answers": Text("answers authoritatively", "给出权威应答"),
    "nameserver_unresolved": Text("it has no address", "没有地址"),
    "nameserver_silent": Text("{address} does not answer: {error}", "{address} 没有响应：{error}"),
    "nameserver_not_authoritative": Text(
        "{address} does not answer authoritatively ({rcode})",
        "{address} 的应答不是权威应答（{rcode}）",
    ),
    "parent_ds_unknown": Text("{address} does not answer the query for DS records", "{address} 没有应答 DS 记录的查询"),
    "parent_without_glue": Text(
        "the parent has no glue for {name} | enter its addresses at the registrar",
        "父域没有 {name} 的胶水记录 | 请在注册商处填写其地址",
    ),
    "parent_with_other_glue": Text(
        "the parent's glue for {name} has {addresses:, }, but the zone has {in_zone:, } | "
        "correct the wrong one, at the registrar or in the zone",
        "父域中 {name} 的胶水记录为 {addresses:、}，而本区域中为 {in_zone:、} | 请在注册商处或本区域中更正有误的一方",
    ),
    "nameserver_skipped": Text(
        "not checked: this node cannot send to {addresses:, }",
        "未检查：本节点无法向 {addresses:、} 发送查询",
    ),
    "nameserver_partly_skipped": Text(
        "answers authoritatively; this node cannot send to {addresses:, }",
        "给出权威应答；本节点无法向 {addresses:、} 发送查询",
    ),
    "no_nameserver_answers": Text(
        "none of the name servers that the parent lists answers for the zone",
        "父域列出的 NS 服务器都不应答该区域的查询",
    ),
    "parent_leads_elsewhere": Text(
        "the parent's records lead to none of the zone's own working name servers",
        "父域的记录没有指向该区域自己任何一台正常的 NS 服务器",
    ),
    "partly_delegated": Text(
        "the nodes host the zone {zone}, but its provider delegates only {names:, } to them",
        "节点托管的区域是 {zone}，但其 DNS 服务商只把 {names:、} 委派给了节点",
    ),
    "host_delegated_names": Text(
        "leave the provider's records as they are; create a zone for each delegated name ({names:, }), with the NS "
        "records that the provider has for it, move its other records there, and then delete the zone {zone} here",
        "请保持服务商处的记录不变；为每个被委派的名称（{names:、}）创建同名区域，NS 记录与服务商处的相同，"
        "把该名称的其他记录移入其中，然后在这里删除区域 {zone}",
    ),
    "delegation_broken": Text(
        "the delegation of {zone} is broken‹: ›{cause}[; {ended}]",
        "{zone} 的委派已失效‹：›{cause}[；{ended}]",
    ),
    "delegation_faulty": Text(
        "the delegation of {zone} has a fault‹: ›{cause}[; {ended}]",
        "{zone} 的委派有误‹：›{cause}[；{ended}]",
    ),
    "delegation_unchecked": Text(
        "the delegation of {zone} could not be checked since {at}‹: ›{cause}[; {ended}]",
        "自 {at} 起无法检查 {zone} 的委派‹：›{cause}[；{ended}]",
    ),
    "sign_again": Text(
        "«`trunkline set zone {name} dnssec=true`¦the switch on the zone's page» signs it again at once, with the "
        "same key",
        "«`trunkline set zone {name} dnssec=true` ¦区域页面上的开关»可立即用原密钥恢复签名",
    ),
    "watch_ended": Text("it is no longer watched", "现已停止监控"),
    "delegation_broken_title": Text("the delegation of {zone} is broken", "{zone} 的委派已失效"),
    "delegation_faulty_title": Text("the delegation of {zone} has a fault", "{zone} 的委派有误"),
    "delegation_unchecked_title": Text("the delegation of {zone} cannot be checked", "无法检查 {zone} 的委派"),
    "delegation_broken_over": Text("the delegation of {zone} is no longer broken", "{zone} 的委派已恢复"),
    "delegation_faulty_over": Text("a fault in the delegation of {zone} is resolved", "{zone} 的委派错误已消除"),
    "delegation_unchecked_over": Text("the delegation of {zone} can be checked again", "{zone} 的委派检查已恢复"),
    "delegation_unwatched": Text("the delegation of {zone} is no longer watched", "已停止监控 {zone} 的委派"),
}
