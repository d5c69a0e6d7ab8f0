// Decides which names indicate a secret value, and which values are harmless under any name.

/** Gives the text that is shown in place of a secret. */
export type Mask = (secret: string, kind: string) => string;

/** Converts `spark.ssl.keyPassword` to `spark_ssl_key_password_`. An annotation's domain is ignored. */
export function toSnakeCase(name: string): string {
  const end = name.slice(-120);
  const localName = end.slice(end.lastIndexOf("/") + 1);
  return `${localName.replace(/([a-z0-9])([A-Z])/g, "$1_$2")}_`.toLowerCase().replace(/[^a-z0-9]+/g, "_");
}

/** Every name that the rules below accept contains one of these. Most names contain none, so those rules are skipped. */
export const secretHint = /pass|pw|secret|token|cred|key|auth|salt|cookie|dsn|sig|database|connection|webhook/i;

const secretWord =
  /passw(?:or)?d(?!less)|(?:pass_?phrase|pwd|secret|token|credential|creds|(?:api|access|private|secret|account)_?key|authorization|dsn)s?\d{0,4}_|(?:_|pg|require)pass_$|masterauth/;

/** These mean a secret in configuration. In logs and sentences they mostly do not. */
const settingWord =
  /(?:key|(?<!by|com)pass|salt|cookie|(?:^|_)(?:pw|sig|signature))s?_?(?:\d{1,4}_|(?:data|base64|pem)_)?$/;
const authWord = /auth(?:entication|\d)?_/;

/** Addresses that usually hold a credential. */
const secretAddress = /(?:database_?url|connection_?string|webhook_?url)_$/;

/** A name that ends in one of these words describes a secret, such as where it is kept or how it is used. */
const metadataWord = new RegExp(
  `(?:^|_)(?:${[
    "name|username|namespace|workspace|ref|from|selector|file|filename|path|dir|directory|location|env|var|stdin",
    "url|uri|endpoint|host|port|server|domain|region|issuer|audience|scope|realm|role|account|signin",
    "kind|type|mode|method|mechanism|class|provider|store|backend|source|strategy|policy|format|encoding|algorithm",
    "acl|enabled|required|version|description|property|operator|effect|image|repository|tag",
    "ttl|timeout|interval|expiry|expiration|lifetime|duration|second|minute|hour|day|length|size|count|limit",
  ].join("|")})s?_$`,
);

/** Names of Secrets, names of keys in a Secret, and keys and tokens that grant no access. */
const notSecret =
  /(?:^|_)existing_?(?:[a-z]{1,20}_){0,3}secret|secret_key_ref_|(?:pull|tls|ca|cert|certificate|password|credentials?)_?secrets?_$|(?:password|topology|label|values|public|partition|sort|primary|foreign|cache|idempotency)_?keys?_$|(?:page|next|continuation|idempotency|max)_?tokens?_$/;

const isExempt = (name: string, words: string): boolean =>
  notSecret.test(words) || name.endsWith("kubernetes.io/auth-secret");

function suggestsSecret(name: string, words: string): boolean {
  const last = toSnakeCase(name.slice(name.lastIndexOf(".") + 1));
  return secretWord.test(words) || settingWord.test(words) || authWord.test(last);
}

/** Whether a single value of this name is a secret: `PGPASSWORD`, `fs.s3a.secret.key`, but not `secretName` or `tokenFile`. */
export function isSecretName(name: string): boolean {
  if (!secretHint.test(name)) return false;
  const words = toSnakeCase(name);
  return secretAddress.test(words) || (suggestsSecret(name, words) && !isSecretMetadata(name));
}

/** Whether a value of this name stays readable among secrets, as `mountPath` does under `credentials`. */
export function isSecretMetadata(name: string): boolean {
  const words = toSnakeCase(name);
  return !secretAddress.test(words) && (metadataWord.test(words) || isExempt(name, words));
}

/** Whether a map of this name points to a secret that is kept elsewhere: `secretKeyRef`, `valueFrom`, `existingSecret`. */
export function isReferenceName(name: string): boolean {
  const words = toSnakeCase(name);
  return /(?:^|_)(?:refs?|from|selectors?)_$/.test(words) || isExempt(name, words);
}

/** Whether a map of this name holds secrets under names of any kind: `credentials`, `secretEnv`. */
export function isSecretMapName(name: string): boolean {
  return secretHint.test(name) && suggestsSecret(name, toSnakeCase(name)) && !isReferenceName(name);
}

/** `--password X` takes a secret, and `--no-password X` does not. */
export function isSecretFlag(word: string): boolean {
  return (
    /^--?(?!(?:no|use|with|ask|prompt|enable|disable|skip|show|allow)-)[A-Za-z][\w.-]*$/.test(word) &&
    isSecretName(word)
  );
}

/** How certain it is that a secret follows this name in prose. After `secret:` or `token:`, the value decides too. */
export function secretCertainty(name: string): "always" | "when-assigned" | "when-random" | "never" {
  const words = toSnakeCase(name);
  if (!secretWord.test(words) || isSecretMetadata(name)) return "never";
  const letters = words.replaceAll("_", "");
  if (password.test(letters)) return "always";
  return /(?:secret|token|credentials?|(?:access|secret|account)key)$/.test(letters) ? "when-assigned" : "when-random";
}

const password =
  /(?:passw(?:or)?d|passphrase|pwd|requirepass|masterauth|apikey|privatekey|secretaccesskey|clientsecret|(?:access|auth|api|refresh|session|bearer)token)$/;

/** Matches one of the bot's own masks, or a card's placeholder for a missing value. */
export const maskStart = /^(?:\*\*\*|\\?\[redacted|\((?:absent|hidden|removed)[),])/;

const wholeMask = /^(?:\*+(?: \([0-9a-f]{12}\))?|\[redacted(?:: [\w ]+)?\]|\((?:absent|hidden|removed)[\w ,]*\))$/;
const switchWord = /^(?:|true|false|yes|no|on|off|null|none|nil|<nil>|undefined|~|[|>][+-]?|\{\}|\[\])$/i;
const placeholder = /^(?:\$[A-Z_][A-Z0-9_]*$|\$\d$|\$\{(?:env:|file:)?[\w./-]+\}$|\$\([\w<]|\$?\{\{)/;
/** A parameter of SQL, or where AWS keeps the secret. */
const pointer = /^(?:(?:\?|%s)[);]*|arn:aws[a-z-]*:(?:secretsmanager|ssm|kms):[a-z\d-]+:\d{12}:[\w/:+=.@!-]+)$/;
/** Base64 can begin with a slash too, but rarely with a lower-case word after it. */
const path = /^(?:file:\/\/|[.~]{0,2})\/[a-z][a-z0-9._-]{2,}\/[\w./@-]*$/;

/** Whether the value is a boolean, a path, a variable or template that stands for the value, or a mask. */
export function isHarmless(value: string): boolean {
  if (value.length > 300) return false;
  return [switchWord, placeholder, pointer, path, wholeMask].some((pattern) => pattern.test(value));
}

/** Whether it reads as a name or a word that a person chose: `db-login-v2`, `DB_PASSWORD`, `Expired`. */
export function isPlainName(value: string): boolean {
  if (value.length > 300) return false;
  return value.split(/[-_.:/]/).every((part) => /^(?:[A-Z]?[a-z]{0,20}|[A-Z]{1,20}|\d{1,10}|[a-z\d]{1,3})$/.test(part));
}

/** Whether an argument is the value of a secret's flag, as in `--password VALUE`. */
export function followsSecretFlag(arg: string, previous: string): boolean {
  return !previous.includes("=") && isSecretFlag(previous) && !arg.startsWith("--");
}
