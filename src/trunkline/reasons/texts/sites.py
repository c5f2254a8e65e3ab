"""The sites of pools, and the policy proximity."""

from trunkline.reasons.texts import Text

TEXTS = {
    "site": Text("{site}", "{site}"),
    "site_understood": Text("the site {given} is {site}", "站点 {given} 识别为{site}"),
    "site_at_huawei": Text(
        "{cause}; for Huawei Cloud's region with this code, write {name}",
        "{cause}；如果指华为云的同名地域，请写 {name}",
    ),
    "site_at_alibaba": Text(
        "{cause}; for Alibaba Cloud's region with this code, write {name}",
        "{cause}；如果指阿里云的同名地域，请写 {name}",
    ),
    "site_as_state": Text("{cause}; for the US state, write {name}", "{cause}；如果指美国的同名州，请写 {name}"),
    # Errors
    "unknown_site": Text(
        "{given} is not a known site[; did you mean {site: or }?] | name a large city nearby, a country, a Chinese "
        "province or a cloud's region, or give coordinates and a country: 50.1, 8.7, DE",
        "无法识别站点 {given}[；是否想写{site:或}？] | "
        "请填写附近的大城市、国家或地区、省份、云厂商的地域，或经纬度加国家代码：50.1, 8.7, DE",
    ),
    "ambiguous_site": Text(
        "{given} is {site: or }, depending on the cloud | name the city",
        "{given} 在不同云厂商分别指{site:和} | 请填写城市名",
    ),
    "coordinates_out_of_range": Text(
        "the latitude must be from -90 to 90, and the longitude from -180 to 180 | write the latitude first: "
        "31.2, 121.5, CN",
        "纬度必须在 -90 到 90 之间，经度必须在 -180 到 180 之间 | 请先写纬度：31.2, 121.5, CN",
    ),
    "coordinates_without_country": Text(
        "coordinates need a known country, because its users get the site first | add its code: 32.7, -117.2, US",
        "经纬度后需要有效的国家或地区，因为当地用户会优先使用该站点 | 请加上其代码：32.7, -117.2, US",
    ),
    "pool_without_site": Text(
        "the pool {name} has no site, which the policy {policy} needs | set site in that pool, as in site: Frankfurt",
        "策略 {policy} 需要站点，但地址池 {name} 未设置 | 请为该地址池设置 site，例如 site: 上海",
    ),
    "policy_not_for_pools": Text(
        "{policy} chooses among pools, not among addresses | make a pool for each site, and set the policy in the "
        "access domain",
        "{policy} 用于选择地址池，不能用于选择地址 | 请为每个站点创建一个地址池，并在接入域名上设置该策略",
    ),
    # Warnings
    "coordinates_far_from_country": Text(
        "{site} is far from all known sites of its country; did you mean {other}? | write the latitude first, a "
        "minus sign for south and west, and the code of the country, not of a state",
        "{site}远离该国家或地区的所有已知站点；是否想写 {other}？ | "
        "请先写纬度，南纬和西经用负数，最后写国家或地区的代码，而非州的缩写",
    ),
    "site_gets_nobody": Text(
        "no country or province has {site} as its nearest site, so it is a standby | to give it users, set lines for "
        "its pool, or put its addresses into the pool of a site nearby",
        "{site}不是任何国家、地区或省份的最近站点，因此只作为备用 | "
        "如需分配用户，请为其地址池设置线路，或将其地址加入附近站点的地址池",
    ),
    "site_outranked": Text(
        "{site} gets no users, because lines outrank distance, and another pool has the line {line} | add that line "
        "to its pool too, or remove it from the other",
        "{site}不会分到用户：线路优先于距离，而另一个地址池设置了{line}线路 | "
        "请为该站点的地址池也添加此线路，或将其从另一个地址池中删除",
    ),
    "site_only_for_abroad": Text(
        "{site} gets no users from its own country, because all users of a country, state or province get one site | "
        "to share the load, put the addresses of neighbouring sites into one pool",
        "{site}不会分到本地用户：同一国家、地区、州或省的用户都使用同一个站点 | "
        "如需分担负载，请将相邻站点的地址放入同一个地址池",
    ),
    "default_line_ignored": Text(
        "the line default has no effect here: clients of unknown origin get the first pool, {name} | leave that line "
        "out, and put its pool first",
        "default 线路在此策略下不起作用：来源未知的客户端解析到首个地址池 {name} | 请删去该线路，并将其地址池排在最前",
    ),
    "table_without_western_us": Text(
        "the line table does not know the western US, so its users get {site}",
        "线路表中没有美国西部，因此当地用户会解析到{site}",
    ),
    "table_without_states": Text(
        "some users miss their nearest site, because the line table lacks their states: {causes:; }",
        "线路表未按州细分，部分用户未解析到最近的站点：{causes:；}",
    ),
    "site_is_nearer": Text("{site} is nearer to {regions}", "{regions}离{site}更近"),
    "neighbours_sent_far": Text(
        "users in {regions} get a site on another continent, because sites in mainland China come last for them | "
        "if {site} is faster for them, give its pool these lines: {given}",
        "{regions}的用户会解析到其他大洲的站点，因为对境外用户而言，中国内地的站点排在最后 | "
        "如果这些用户访问{site}更快，请为其地址池设置线路：{given}",
    ),
    "table_without_provinces": Text(
        "the line table lacks most provinces of {lines:, }, and users without a known province get {site}",
        "线路表缺少{lines:、}大部分省份的数据，省份未知的用户会解析到{site}",
    ),
    # The steps that lead to an answer
    "nearest_site": Text("nearest site: {name}", "最近的站点：{name}"),
    "next_site": Text("nearest available site: {name}", "最近的可用站点：{name}"),
    "site_of_line": Text("{line} line, which outranks distance: {name}", "{line}线路优先于距离：{name}"),
    "unknown_origin": Text("origin unknown, first available: {name}", "来源未知，取首个可用：{name}"),
    "not_nearer": Text("available, but not nearer than {names:, }", "可用，但不比 {names:、} 更近"),
}
