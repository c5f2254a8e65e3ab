// Runs oidc-provider with TLS on this machine. identity_provider.py starts it, and passes its settings as JSON.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { createServer } from "node:https";
import { text } from "node:stream/consumers";

const settings = JSON.parse(process.argv[2]);
const { default: Provider } = await import(settings.providerModule);

// Each start has a new key.
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const provider = new Provider(settings.issuer, {
  clients: [settings.client],
  jwks: { keys: [{ ...privateKey.export({ format: "jwk" }), kid: randomUUID() }] },
  cookies: { keys: [randomUUID()] },
  claims: { openid: ["sub"], profile: ["preferred_username", "groups", "_claim_names"] },
  conformIdTokenClaims: settings.groups_only_on_request,
  pkce: { required: () => true },
  // The library's own pages load fonts from the internet.
  features: { devInteractions: { enabled: false } },
  renderError: (context, error) => { context.body = error; },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...settings.users[sub] }) }),
});

async function logIn(request, response) {
  const { params } = await provider.interactionDetails(request, response);
  if (request.method === "GET") {
    response.setHeader("content-type", "text/html");
    return response.end('<form method="post"><label>User <input name="user"></label></form>');
  }
  const accountId = new URLSearchParams(await text(request)).get("user");
  if (!settings.users[accountId]) {
    return provider.interactionFinished(request, response, { error: "access_denied", error_description: "no such user" });
  }
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  return provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

const protocol = provider.callback();
const route = (request, response) => (request.url.startsWith("/interaction/") ? logIn : protocol)(request, response);
createServer(settings.tls, route).listen(settings.port, "127.0.0.1", () => console.log("ready"));
process.stdin.on("end", () => process.exit()).resume();
