// Issues JWT access tokens (RFC 9068) and single-use refresh tokens (RFC 9700, section 4.14.2).
import type { TokenKey } from "../sign-in/jwt.ts";

const ACCESS_SECONDS = 600;

/** What a person allowed a program. */
export interface Consent {
  readonly subject: string;
  readonly clientId: string;
  readonly resource: string;
  readonly scopes: readonly string[];
}

/** Shared by all refresh tokens that came of one sign-in. */
interface Family {
  readonly consent: Consent;
  /** Null: revoked. */
  newest: string | null;
}

export interface ApiParts {
  readonly issuer: string;
  readonly key: TokenKey;
  readonly refreshTokens: Map<string, Family>;
  readonly now: () => number;
  readonly newSecret: () => string;
}

export const apiTokens = (parts: ApiParts, consent: Consent) => next(parts, { consent, newest: null }, consent.scopes);

/** The tokens, or an error of RFC 6749, section 5.2. A token that is shown twice was stolen: its whole family ends. */
export function refreshed(parts: ApiParts, clientId: string, form: URLSearchParams) {
  const shown = form.get("refresh_token") ?? "";
  const family = parts.refreshTokens.get(shown);
  if (family === undefined || family.consent.clientId !== clientId) return "invalid_grant";
  if (family.newest !== shown) {
    family.newest = null;
    return "invalid_grant";
  }
  const { resource, scopes } = family.consent;
  if (form.has("resource") && form.get("resource") !== resource) return "invalid_target";
  const asked = form.get("scope")?.split(" ") ?? scopes;
  return asked.every((scope) => scopes.includes(scope)) ? next(parts, family, asked) : "invalid_scope";
}

function next({ issuer, key, refreshTokens, now, newSecret }: ApiParts, family: Family, scopes: readonly string[]) {
  const { subject, clientId, resource } = family.consent;
  const seconds = Math.floor(now() / 1000);
  const scope = scopes.join(" ");
  const claims = { iss: issuer, sub: subject, aud: resource, client_id: clientId, scope, jti: newSecret() };
  family.newest = newSecret();
  refreshTokens.set(family.newest, family);
  return {
    access_token: key.sign({ ...claims, iat: seconds, exp: seconds + ACCESS_SECONDS }, "at+jwt"),
    token_type: "Bearer",
    expires_in: ACCESS_SECONDS,
    scope,
    refresh_token: family.newest,
  };
}
