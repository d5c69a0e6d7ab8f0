// Lists the words with which people turn something on, or choose how it works. None of them is a secret.

import { toSnakeCase } from "./secret-names.ts";

const anyOf = (...lines: readonly string[]): RegExp => new RegExp(`^(?:${lines.join("|")})$`, "i");

const switchWord = anyOf(
  "true|false|yes|no|on|off|[tfyn]|none|(?:en|dis)abled?|(?:in)?active|(?:de)?activated|required|optional|mandatory",
  "allow(?:ed)?|deny|denied|forbidden|blocked|always|never|auto(?:matic)?|manual|unset|hidden|visible|paused",
  // A share of the users, or 0 and 1.
  String.raw`(?:\d{1,2}|100)%?|[01]\.\d{1,2}`,
);

const signInMethod = anyOf(
  "basic|digest|bearer|oauth2?|oauth2-proxy|oidc|openid|saml2?|sso|ldap|kerberos|jwt|m?tls|iam|api-?key|anonymous",
  "internal|external|local",
);

const modeWord = anyOf(
  "default|standard|strict|lax|lenient|permissive|enforced?|warn|audit|shadow|dry[-_]?run|read[-_]?only|partial|full|all",
  "alpha|beta|canary|preview|experimental|stable|legacy|deprecated|rollout|control|treatment|variant[-_]?[a-z]|v\\d{1,2}",
  "rotate|rotating|static|sliding|pending|expired|revoked|valid|invalid|public|private",
);

export const isSwitchWord = (value: string): boolean => switchWord.test(value);

/** A stage, a variant or a way to sign in. Unlike a switch's word, `default` may well be somebody's password. */
export const isModeWord = (value: string): boolean => modeWord.test(value) || signInMethod.test(value);

/** Whether it says how people sign in, as the label `auth=oauth2` does. */
export function isAuthMode(name: string, value: string): boolean {
  const isAuthName = /(?:^|_)auth(?:entication|orization|[nz])?_$/.test(toSnakeCase(name));
  return isAuthName && (isSwitchWord(value) || signInMethod.test(value));
}
