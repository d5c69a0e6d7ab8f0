// Decides by a setting's name and value whether it is a secret: `DB_PASSWORD=pear` is one, and `TOKEN_TTL=300` is not.

import { isMessage } from "./readable-values.ts";
import { isHarmless, isSecretName, secretCertainty, toSnakeCase } from "./secret-names.ts";

export function isSecretSetting(name: string, value: string): boolean {
  if (isHarmless(value) || /^[01]$/.test(value) || isMessage(name, value)) return false;
  const words = toSnakeCase(name).replace(variant, "");
  // A plural with a small number is a count: `NUM_TOKENS=10`.
  if (/s_$/.test(words) && !/pass_$/.test(words) && /^\d{1,5}$/.test(value)) return false;
  if (isSecretName(words) && namesCredential(words)) return true;
  // The settings inside a file are judged one by one.
  if (value.includes("\n") || fileName.test(name) || /^[[{]/.test(value)) return false;
  return isSecretName(name) && looksRandom(value);
}

/** The last words of `DB_PASSWORD_PROD` and `password.txt` say only which one it is, or how it is written. */
const variant =
  /(?<=_)(?:(?:prod|production|staging|dev|test|old|new|ro|rw|admin|root|primary|replica|base|value|hash|b64|base64|hex|txt|v?\d{1,4})_){1,4}$/;
const fileName = /\.(?:ya?ml|json|properties|conf|cfg|ini|toml|xml|env)$/i;

const credentialName =
  /(?:(?:^|_)(?:pass|pw)|(?:encryption|signing|master|license|hmac|jwt|ssh|app)_?key|(?:^|_)authorization)_$/;

export function namesCredential(words: string): boolean {
  // nginx's `proxy_pass` and an encoder's `second_pass` are no passwords.
  if (/(?:^|_)(?:proxy|fastcgi|uwsgi|grpc|first|second|single|multi)_pass_$/.test(words)) return false;
  return credentialName.test(words) || ["always", "when-assigned"].includes(secretCertainty(words));
}

/** A word, a number, an amount such as `15m`, or the name of an algorithm. */
const readablePart =
  /^(?:.{0,4}|[a-z]{1,20}|[A-Z]{1,20}|[a-z]{0,20}(?:[A-Z][a-z]{2,20}){1,6}(?:Id|ID)?|\d{1,10}[A-Za-z]{0,3})$/;
const algorithm = /^(?:sha|[hrep]s|aes|rsa|ed|argon|pbkdf|base|oauth|utf|x|tlsv|http)\d{1,5}[a-z]{0,3}$/i;

const looksRandom = (value: string): boolean =>
  value.split(/[^A-Za-z0-9]+/).some((part) => part.length > 80 || !(readablePart.test(part) || algorithm.test(part)));
