// Checks that the bot can verify the tokens that the identity provider gives to agents.
// Only a real sign-in shows audience and subject.
import { randomBytes } from "node:crypto";
import { agentProviderClient } from "../../app/agent-tokens.ts";
import { type AgentOAuth, agentScopes, resourceUrl } from "../../core/config/agent-oauth.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { introspect } from "../../integrations/oidc/access/introspection.ts";
import { type ProviderClient, unanswered } from "../../integrations/oidc/access/provider-client.ts";
import { publishedKeys } from "../../integrations/oidc/access/signed.ts";
import type { Endpoints } from "../../integrations/oidc/settings.ts";
import { type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";

const what = "agents' tokens";
const page = "See docs/integrations/agent-sign-in.md.";

export async function checkAgentTokens({
  config,
  secrets,
}: Pick<CheckContext, "config" | "secrets">): Promise<Finding[]> {
  const { agents, identity } = config;
  if (agents === null || identity === null) return [];
  const { oauth } = agents;
  const { clientSecretEnv } = identity.provider;
  const secret = oauth.introspect ? secrets.named?.(clientSecretEnv) || null : null;
  if (oauth.introspect && secret === null)
    return [fail(what, `${clientSecretEnv} is not set.`, "Set it: agents.oauth.introspect needs the client's secret.")];
  const reach = agentProviderClient({ identity, oauth, secret, clock: systemClock });
  const wrong = await checkVerifiable(reach, oauth).catch((error: unknown) => unanswered(reach, error).why);
  if (wrong !== null) return [fail(what, wrong, `Until this is fixed, no agent is let in. ${page}`)];
  const how = oauth.introspect ? "by introspection at" : "with the keys of";
  const audience = oauth.audience ?? resourceUrl(identity.baseUrl);
  const saw = `Checked ${how} ${reach.settings.issuer}, for the audience ${audience}. To try one: countersign login ${identity.baseUrl}`;
  return [ok(what, saw), ...discoveryWarnings(await reach.discover(), oauth)];
}

async function checkVerifiable(reach: ProviderClient, oauth: AgentOAuth): Promise<string | null> {
  if (oauth.introspect) {
    const answer = await introspect(reach, randomBytes(32).toString("base64url"));
    if (answer.kind === "vouched") return `${reach.settings.title} calls a made-up token active.`;
    return answer.kind === "unknown" ? answer.why : null;
  }
  const { keys } = (await publishedKeys(reach)).jwks();
  const signs = keys.some(({ kty = "", use = "sig" }) => ["RSA", "EC", "OKP"].includes(kty) && use === "sig");
  return signs ? null : `${reach.settings.title} publishes no key that signs.`;
}

/** Warnings only: providers often leave features that they support out of their discovery document. */
function discoveryWarnings({ offers }: Endpoints, oauth: AgentOAuth): readonly Finding[] {
  if (offers === undefined) return [];
  const unlisted = agentScopes.map((scope) => oauth.scopes[scope]).filter((name) => !offers.scopes.includes(name));
  const all = [
    !offers.pkce &&
      warn(
        what,
        "The provider does not list PKCE with S256, so MCP clients may refuse to sign in there.",
        "Turn PKCE on at the provider, or let people use countersign login and countersign mcp.",
      ),
    unlisted.length > 0 &&
      warn(
        what,
        `The provider does not list the scope ${unlisted.join(" or ")}.`,
        `Create it, or write its name in agents.oauth.scopes. If countersign login works, the provider only does not publish it. ${page}`,
      ),
    oauth.loginClientId === undefined &&
      warn(
        what,
        `countersign login has no client id${offers.registration ? "" : ", and clients cannot register themselves"}.`,
        `Register a public client at the provider, and set agents.oauth.loginClientId. ${page}`,
      ),
  ];
  return all.filter((one) => one !== false);
}
