// Authenticates agents: the bot as an OAuth 2.1 resource server of the company's identity provider.
import { type AgentOAuth, resourceOf } from "../core/config/agent-oauth.ts";
import type { IdentityConfig } from "../core/config/config.ts";
import { plain, type WebResponse } from "../core/http/route.ts";
import type { AccessTokens } from "../core/ports/agents.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { ResourceServer } from "../core/ports/resource-server.ts";
import {
  authenticateBearer,
  insufficientScope,
  metadataOf,
  metadataPaths,
  type ProtectedResource,
} from "../features/agents/protected-resource.ts";
import { type ProviderClient, providerClientOf } from "../integrations/oidc/access/provider-client.ts";
import { openAccessTokens } from "../integrations/oidc/access/tokens.ts";
import { settingsOf } from "../integrations/oidc/settings.ts";
import type { AppContext } from "./base.ts";
import { identitySecrets } from "./identity.ts";

type Means = Pick<AppContext, "inForce" | "clock" | "log"> & {
  readonly secrets: Parameters<typeof identitySecrets>[1];
};

const off = plain(404, "Agents are not enabled: the bot's configuration has no section “agents”.\n");

/** Calls nothing yet. While no `agents` are in force, every answer is 404. */
export function openResourceServer(base: Means): ResourceServer {
  let opened: { readonly settings: string; readonly tokens: AccessTokens } | null = null;
  const inForce = (): ProtectedResource | null => {
    const { agents, identity } = base.inForce();
    if (agents === null || identity === null) return null;
    // The caches of keys and answers last as long as the settings stay the same.
    const settings = JSON.stringify([agents.oauth, identity]);
    if (opened?.settings !== settings) opened = { settings, tokens: tokensOf(base, identity, agents.oauth) };
    const issuer = agents.oauth.issuer ?? identity.provider.issuer;
    return { resource: resourceOf(identity.baseUrl), issuer, agents, tokens: opened.tokens };
  };
  const whereOn = <T>(answer: (at: ProtectedResource) => T): T | WebResponse => {
    const at = inForce();
    return at === null ? off : answer(at);
  };
  return {
    routes: metadataPaths.map((path) => ({ method: "GET", path, answer: () => whereOn(metadataOf) })),
    bearerOf: async (headers, query = new URLSearchParams()) =>
      whereOn((at) => authenticateBearer(at, { headers, query })),
    lacksScope: (scope) => whereOn((at) => insufficientScope(at, scope)),
  };
}

/** Anybody can send tokens, so the warning is rate-limited. */
const warnEveryMs = 60_000;

function tokensOf({ secrets, clock, log }: Means, identity: IdentityConfig, oauth: AgentOAuth): AccessTokens {
  const secret = oauth.introspect ? identitySecrets(identity, secrets).providerClientSecret : null;
  const idp = agentProviderClient({ identity, oauth, secret, clock });
  const tokens = openAccessTokens(idp, {
    ...oauth,
    issuer: idp.settings.issuer,
    audience: oauth.audience ?? resourceOf(identity.baseUrl),
    linkIssuer: identity.provider.issuer,
  });
  let warnedAt = Number.NEGATIVE_INFINITY;
  return {
    async check(token) {
      const checked = await tokens.check(token);
      if (!("kind" in checked)) return checked;
      if (checked.kind === "invalid") log.debug("access token refused", { why: checked.why });
      else if (Math.abs(clock.now() - warnedAt) >= warnEveryMs) {
        warnedAt = clock.now();
        log.warn("access tokens cannot be checked", { why: checked.why });
      }
      return checked;
    },
  };
}

export function agentProviderClient(of: {
  readonly identity: IdentityConfig;
  readonly oauth: AgentOAuth;
  /** Of the bot's own client, for introspection. */
  readonly secret: string | null;
  readonly clock: Clock;
}): ProviderClient {
  const { title, issuer, clientId } = of.identity.provider;
  const given = { title, clientId, issuer: of.oauth.issuer ?? issuer, clientSecret: of.secret };
  return providerClientOf(settingsOf({ ...given, allowsLoopbackHttp: of.identity.allowHttpLoopback }), of.clock);
}
