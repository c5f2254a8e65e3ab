"""Sign-in by OpenID Connect."""

from trunkline.reasons.texts import Text

TEXTS = {
    "not_an_issuer": Text(
        "this is not the URL of an issuer | "
        "write one with https, and without /.well-known/, such as https://login.example.com/realms/company",
        "这不是签发者的 URL | 请填写以 https 开头且不含 /.well-known/ 的地址，"
        "例如 https://login.example.com/realms/company",
    ),
    "sign_in_needs": Text(
        "sign-in cannot work without {field} | set it, or remove the issuer",
        "单点登录需要 {field} | 请设置该项，或删除 issuer",
    ),
    "admin_rule_with_team": Text(
        "an admin cannot be limited to a team | give the role operator, or remove the team",
        "管理员不能限定在某个团队 | 请改用 operator 角色，或删除 team",
    ),
    "sign_in_off": Text(
        "sign-in is not set up | use a token, or ask an admin to set `sign_in` in the settings",
        "尚未配置单点登录 | 请使用令牌，或请管理员在设置中配置 `sign_in`",
    ),
    "sign_in_fails": Text(
        "users cannot sign in, but tokens still work‹: ›{cause}",
        "用户无法单点登录，令牌仍可使用‹：›{cause}",
    ),
    "sign_ins_too_many": Text(
        "there are too many attempts to sign in | try again in a minute, or use a token",
        "登录尝试过多 | 请一分钟后重试，或使用令牌",
    ),
    "sign_ins_unwritten": Text(
        "{user} has signed in too often while the store fails | use an earlier login, or a token",
        "存储故障期间 {user} 登录次数过多 | 请使用此前的登录，或使用令牌",
    ),
    "revocation_not_stored": Text(
        "the store does not accept writes now; the nodes pass the revocation on, and write it later",
        "存储目前无法写入；各节点会相互传递此吊销，并在稍后写入",
    ),
    "revocation_unconfirmed": Text(
        "not confirmed by {nodes:, } | if such a node runs but is cut off, repeat the revocation at that node",
        "尚未得到 {nodes:、} 的确认 | 如果这些节点仍在运行但与其他节点失去联系，请在这些节点上重复吊销",
    ),
    "console_not_listed": Text(
        "sign-in is not set up for the console at {url} | "
        "open {listed}, or ask an admin to add this URL to `sign_in.console_urls`",
        "位于 {url} 的控制台未配置单点登录 | 请打开 {listed}，或请管理员将该 URL 加入 `sign_in.console_urls`",
    ),
    "host_changed": Text(
        "the console has received the header Host: {host}, which differs from this page's address | "
        "have the proxy pass Host on unchanged, with the port; in nginx: `proxy_set_header Host $http_host`",
        "控制台收到的请求头是 Host: {host}，与本页面的地址不一致 | "
        "请让代理原样转发 Host（包括端口）；nginx 的写法是 `proxy_set_header Host $http_host`",
    ),
    "console_below_path": Text(
        "the console does not work below a path | "
        "in the proxy, give it a host name or a port of its own; in nginx: a `server` with `location /`",
        "控制台不支持部署在子路径下 | 请在代理中为控制台分配独立的主机名或端口；"
        "nginx 的写法是在单独的 `server` 中使用 `location /`",
    ),
    "console_scripts_missing": Text(
        "the console could not load its scripts | reload the page in a current browser; behind a proxy, "
        "give the console a host name or a port of its own instead of a path, and pass all paths on",
        "控制台的脚本未能加载 | 请用较新的浏览器重新加载页面；如果使用了代理，"
        "请为控制台分配独立的主机名或端口（而不是子路径），并转发所有路径",
    ),
    "origin_differs": Text(
        "this was sent by a page of {origin}, but to the host {host} | if that page is the console, have its proxy "
        "pass Host on unchanged, with the port; in nginx: `proxy_set_header Host $http_host`",
        "该请求来自 {origin} 的页面，目标主机却是 {host} | 如果该页面就是控制台，"
        "请让代理原样转发 Host（包括端口）；nginx 的写法是 `proxy_set_header Host $http_host`",
    ),
    "sign_in_not_started": Text(
        "this browser has not begun that sign-in, or began it too long ago | log in again, and allow cookies",
        "本次登录不是由此浏览器发起的，或已超时 | 请允许 Cookie 并重新登录",
    ),
    "provider_unreachable": Text(
        "the node cannot reach the identity provider at {url}: {error} | "
        "try again later, or use a token; an admin can check the provider and `sign_in.issuer`",
        "节点无法连接身份提供商 {url}：{error} | 请稍后重试或使用令牌；管理员可检查身份提供商和 `sign_in.issuer`",
    ),
    "provider_silent": Text(
        "the identity provider at {url} does not respond within {seconds} s | "
        "try again later, or use a token; an admin can check the provider and the firewall",
        "身份提供商 {url} 在 {seconds} 秒内没有响应 | 请稍后重试或使用令牌；管理员可检查身份提供商和防火墙",
    ),
    "provider_not_trusted": Text(
        "the certificate of the identity provider at {url} is not trusted: {error} | "
        "an admin can set its CA as `sign_in.ca_certificate`",
        "身份提供商 {url} 的证书不受信任：{error} | 管理员可将其 CA 证书填入 `sign_in.ca_certificate`",
    ),
    "provider_denied": Text(
        "the identity provider {host} is in {network}, to which this node may not connect | "
        "start the node with --allow-destination for its address",
        "身份提供商 {host} 位于 {network}，本节点不允许连接该网段 | 请在启动节点时用 --allow-destination 允许其地址",
    ),
    "provider_bad_response": Text(
        "the identity provider does not return what OpenID Connect requires at {url} (HTTP {status}) | "
        "try again later, or use a token; an admin can check the provider and `sign_in.issuer`",
        "身份提供商在 {url} 的响应不符合 OpenID Connect（HTTP {status}） | 请稍后重试或使用令牌；"
        "管理员可检查身份提供商和 `sign_in.issuer`",
    ),
    "provider_other_issuer": Text(
        "the identity provider calls itself {other}, not {issuer} | "
        "an admin can correct `sign_in.issuer`; a slash at the end counts",
        "身份提供商声明的签发者是 {other}，而不是 {issuer} | 管理员可更正 `sign_in.issuer`；末尾的斜杠也须一致",
    ),
    "provider_bad_endpoint": Text(
        "{url} lists no https URL in {field} | correct the public URL in the settings of the identity provider",
        "{url} 中的 {field} 不是 https 地址 | 请在身份提供商的设置中更正其公开 URL",
    ),
    "provider_without_keys": Text(
        "the identity provider lists no keys at {url} | give it a key for RS256 or ES256",
        "身份提供商在 {url} 没有列出任何密钥 | 请为身份提供商配置 RS256 或 ES256 密钥",
    ),
    "provider_refuses_client": Text(
        "the identity provider refuses the client {client}[: {errors:; }] | "
        "an admin can correct `sign_in.client_id` and `sign_in.client_secret`",
        "身份提供商拒绝了客户端 {client}[：{errors:；}] | 管理员可更正 `sign_in.client_id` 和 `sign_in.client_secret`",
    ),
    "provider_user_info_fails": Text(
        "the identity provider fails to return the user's claims at {url} (HTTP {status}) | "
        "try again later, or use a token; an admin can check the provider, which must return unsigned JSON",
        "身份提供商未能在 {url} 返回用户的声明（HTTP {status}） | 请稍后重试或使用令牌；"
        "管理员可检查身份提供商，该端点须返回未签名的 JSON",
    ),
    "user_info_refused": Text(
        "the ID token lacks the claims that give rights, and the identity provider refuses them at {url} "
        "(HTTP {status}) | an admin can have `sign_in.groups_claim` sent in the ID token, or check `sign_in.scopes`",
        "ID 令牌中没有用于授权的声明，身份提供商也拒绝在 {url} 提供（HTTP {status}） | "
        "管理员可让 ID 令牌包含 `sign_in.groups_claim` 指定的声明，或检查 `sign_in.scopes`",
    ),
    "user_refused": Text(
        "the identity provider has not signed you in[: {error}] | try again, or ask its admin for access",
        "身份提供商未允许您登录[：{error}] | 请重试，或向其管理员申请权限",
    ),
    "code_refused": Text(
        "the identity provider refuses the code of this sign-in: {error} | log in again",
        "身份提供商拒绝了本次登录的授权码：{error} | 请重新登录",
    ),
    "id_token_algorithm": Text(
        "the ID token is not signed with a supported private key, but with {algorithm} | "
        "have the identity provider sign with RS256 or ES256, and not encrypt",
        "ID 令牌使用的是 {algorithm}，不是受支持的私钥签名算法 | 请让身份提供商使用 RS256 或 ES256 签名，且不要加密",
    ),
    "id_token_signature": Text(
        "no key of the identity provider fits the signature of the ID token | "
        "log in again; if it fails again, check the keys of the provider",
        "身份提供商的密钥均无法验证 ID 令牌的签名 | 请重新登录；如果仍然失败，请检查身份提供商的密钥",
    ),
    "id_token_issuer": Text(
        "the ID token comes from {other}, not from {issuer} | "
        "an admin can correct `sign_in.issuer`, or the public URL of the provider",
        "ID 令牌来自 {other}，而不是 {issuer} | 管理员可更正 `sign_in.issuer`，或身份提供商的公开 URL",
    ),
    "id_token_audience": Text(
        "the ID token was not issued to the client {client} | "
        "an admin can check `sign_in.client_id`, and the audience at the provider",
        "ID 令牌不是签发给客户端 {client} 的 | 管理员可检查 `sign_in.client_id` 和身份提供商的受众设置",
    ),
    "id_token_nonce": Text(
        "the ID token belongs to another sign-in | log in again",
        "ID 令牌属于另一次登录 | 请重新登录",
    ),
    "id_token_incomplete": Text(
        "the ID token has no valid claim {claim} | correct the client at the identity provider",
        "ID 令牌缺少有效的 {claim} 声明 | 请在身份提供商处更正客户端的配置",
    ),
    "id_token_expired": Text(
        "by this node's clock, the new ID token expired {seconds:,} s ago | "
        "synchronise the clocks of the node and the identity provider",
        "按本节点的时钟，新签发的 ID 令牌已在 {seconds:,} 秒前过期 | 请同步节点与身份提供商的时钟",
    ),
    "id_token_early": Text(
        "by this node's clock, the ID token is valid only in {seconds:,} s | "
        "synchronise the clocks of the node and the identity provider",
        "按本节点的时钟，ID 令牌要在 {seconds:,} 秒后才生效 | 请同步节点与身份提供商的时钟",
    ),
    "groups_missing": Text(
        "the identity provider has sent no claim {claim} for {user} | ask to be added to a group; if you are in one, "
        "an admin can check `sign_in.groups_claim`, `sign_in.scopes` and the provider's claims",
        "身份提供商没有发送 {user} 的 {claim} 声明 | 请申请加入用户组；如果已经加入，"
        "管理员可检查 `sign_in.groups_claim`、`sign_in.scopes` 和身份提供商的声明配置",
    ),
    "groups_unreadable": Text(
        "the claim {claim} of {user} is not a text, a list of texts, or an object with the groups as keys | "
        "an admin can correct `sign_in.groups_claim`, or the provider's claims",
        "{user} 的 {claim} 声明不是文本、文本列表，也不是以用户组为键的对象 | "
        "管理员可更正 `sign_in.groups_claim` 或身份提供商的声明配置",
    ),
    "claim_unverified": Text(
        "the identity provider has not verified the claim {claim} of {user}, so it gives no rights | verify it at the "
        "provider; if that never sends {verification}, an admin must choose another `sign_in.groups_claim`",
        "身份提供商未验证 {user} 的 {claim} 声明，因此不能据此授权 | 请在身份提供商处完成验证；"
        "如果身份提供商从不发送 {verification}，管理员须改用其他 `sign_in.groups_claim`",
    ),
    "groups_too_many": Text(
        "{user} is in so many groups that the identity provider has left out the claim {claim} | in Microsoft Entra, "
        "send only the groups assigned to the application, or use app roles with `groups_claim: roles`",
        "{user} 所在的用户组过多，身份提供商省略了 {claim} 声明 | 请在 Microsoft Entra 中只发送分配给应用的组，"
        "或改用应用角色并设置 `groups_claim: roles`",
    ),
    "groups_without_access": Text(
        "{user} is in no group that has access[; the user's groups include {groups:, }] | "
        "ask to be added to a group in `sign_in.groups`",
        "{user} 不属于任何有访问权限的用户组[；该用户所在的组包括 {groups:、}] | "
        "请申请加入 `sign_in.groups` 中的用户组",
    ),
    "sign_in_expired": Text(
        "the sign-in of {name} expired on {at} | log in again; in a terminal: `trunkline login`",
        "{name} 的登录已于 {at} 过期 | 请重新登录；在终端中请运行 `trunkline login`",
    ),
    "sign_in_ended": Text(
        "your sign-in was revoked, or has expired | log in again; in a terminal: `trunkline login`",
        "您的登录已被吊销或已过期 | 请重新登录；在终端中请运行 `trunkline login`",
    ),
    "sign_out_not_stored": Text(
        "this browser is logged out, but its token stays valid until it expires: {cause}",
        "此浏览器已退出登录，但其令牌在过期前仍然有效：{cause}",
    ),
    "not_signed_in": Text(
        "the token {name} does not come from a sign-in | log in through the identity provider",
        "令牌 {name} 不是通过单点登录获得的 | 请通过身份提供商登录",
    ),
    "user_name_incomplete": Text(
        "there is no token {name} | for all tokens of a user, give the whole name: {users:, }",
        "令牌 {name} 不存在 | 如需吊销某位用户的所有令牌，请填写完整的用户名：{users:、}",
    ),
    "ticket_invalid": Text(
        "this link is incomplete, or is for other nodes | copy the whole link, or run `trunkline login` again",
        "该链接不完整，或属于其他节点 | 请复制完整的链接，或重新运行 `trunkline login`",
    ),
    "ticket_expired": Text(
        "the code was not confirmed within {minutes} minutes | run `trunkline login` again",
        "确认码未在 {minutes} 分钟内得到确认 | 请重新运行 `trunkline login`",
    ),
    "terminal_code_wrong": Text(
        "this is not the code of that terminal | type the code that `trunkline login` shows",
        "这不是该终端的确认码 | 请输入 `trunkline login` 显示的确认码",
    ),
    "terminal_confirmed": Text(
        "this code is already confirmed | run `trunkline login` in each terminal",
        "该确认码已经使用过 | 如需登录其他终端，请在该终端运行 `trunkline login`",
    ),
}
