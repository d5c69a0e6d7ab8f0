// Asks a provider for a person's current groups with a refresh token. Source: OpenID Connect Core 1.0, section 12.
import * as sdk from "openid-client";
import { at, type JsonObject, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import type { LastKnown, Renewal } from "../../core/ports/identity-provider.ts";
import { extractClaims, idTokenProblem } from "./id-token.ts";
import { exchangeRefusal } from "./refusals.ts";
import type { ProviderSettings } from "./settings.ts";

interface RenewContext {
  readonly settings: ProviderSettings;
  readonly fetch: sdk.CustomFetch;
  readonly now: () => number;
  readonly refreshToken: string;
  readonly known: LastKnown;
}

type Outcome<R = Renewal> = R extends Renewal ? Omit<R, "refreshToken"> : never;

export async function renew(configuration: sdk.Configuration, context: RenewContext): Promise<Renewal> {
  const { title } = context.settings;
  let { refreshToken } = context;
  const tokenEndpoint = new URL(configuration.serverMetadata().token_endpoint ?? "").href;
  // The old token is used up once the provider has answered. The SDK would drop the new one if a later call failed.
  configuration[sdk.customFetch] = async (address, options) => {
    const answer = await context.fetch(address, options);
    if (address === tokenEndpoint && answer.ok)
      refreshToken = textAt(tryJson(await answer.clone().text()) ?? null, "refresh_token") || refreshToken;
    return answer;
  };
  const outcome = await requestRenewal(configuration, context).catch((error: unknown): Outcome => {
    // Dex answers an invalid refresh token with invalid_request.
    if (error instanceof sdk.ResponseBodyError && ["invalid_grant", "invalid_request"].includes(error.error))
      return { kind: "refused", message: `${title} no longer accepts the sign-in (${error.error}).` };
    return { kind: "failed", message: formatFailure(title, error) };
  });
  return { ...outcome, refreshToken };
}

/** The SDK's own error is never passed on, because it may quote a token. */
function formatFailure(title: string, error: unknown): string {
  try {
    return exchangeRefusal(title, error).message;
  } catch {
    return `${title} could not be asked.`;
  }
}

async function requestRenewal(configuration: sdk.Configuration, context: RenewContext): Promise<Outcome> {
  const { settings, known } = context;
  const { title, clientId, algorithm, skewMs } = settings;
  const refused = (message: string): Outcome => ({ kind: "refused", message: `${title} ${message}.` });
  const tokens = await sdk.refreshTokenGrant(configuration, context.refreshToken);
  const { access_token: accessToken } = tokens;
  const idToken = tokens.claims() as JsonObject | undefined;
  if (idToken === undefined && !settings.asksUserinfo)
    return refused("renews without an ID token, and identity.provider.asksUserinfo is off");
  const problem =
    idToken === undefined
      ? null
      : idTokenProblem({ claims: idToken, clientId, algorithm, accessToken, now: context.now(), skewMs });
  if (problem !== null) return { kind: "failed", message: `${title} sent an ID token ${problem}.` };
  const userinfo = settings.asksUserinfo
    ? ((await sdk.fetchUserInfo(configuration, accessToken, sdk.skipSubjectCheck)) as JsonObject)
    : undefined;
  if ([idToken, userinfo].some((claims) => claims !== undefined && claims.sub !== known.subject))
    return refused(`answered for another "sub"`);
  const claims = { ...userinfo, ...idToken };
  const extracted = extractClaims(claims, settings);
  if (extracted.kind === "problem") return refused(`sent an ID token ${extracted.message}`);
  const missing = missingClaim(claims, context);
  if (missing !== undefined) return refused(`left out the claim "${missing}"`);
  return { kind: "renewed", claims: extracted.claims, groups: extracted.groups };
}

/**
 * Some providers leave the groups out when none is left, others at every renewal. Taking that for "no groups" would
 * free the person from the rules that restrict them.
 */
function missingClaim(claims: JsonObject, { settings, known }: RenewContext): string | undefined {
  const groups = settings.groupsClaim === null || known.groups.length === 0 ? [] : [settings.groupsClaim];
  const others = settings.claims.filter((name) => Object.hasOwn(known.claims, name));
  return [...groups, ...others].find((name) => (at(claims, name) ?? null) === null);
}
