// Signs in to Snowflake with a key pair, by a JWT that the operator signs itself.
// Source: "Authenticating to the server" of the SQL API.
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto";
import { minuteMs } from "../../../core/time/duration.ts";
import type { SignIn } from "../common/platform.ts";
import { optionalVariable, type ReadVariable, requiredVariable } from "../common/variables.ts";

/** Snowflake accepts an hour at most. */
const lifetimeSeconds = 30 * 60;
const tokenCacheMs = 20 * minuteMs;

export function keyPair(env: ReadVariable, account: string, now: () => number): SignIn {
  const user = requiredVariable(env, "SNOWFLAKE_USER", "the login name of the key's user", /^.+$/);
  const key = readPrivateKey(env);
  // The JWT names the account locator without its region and cloud.
  const [locator = ""] = account.split(account.includes(".global") ? "-" : ".");
  const sub = `${locator}.${user}`.toUpperCase();
  const der = createPublicKey(key).export({ type: "spki", format: "der" });
  const iss = `${sub}.SHA256:${createHash("sha256").update(der).digest("base64")}`;
  let cached = { token: "", until: Number.NEGATIVE_INFINITY };
  return {
    secrets: [],
    async token() {
      const iat = Math.floor(now() / 1_000);
      if (now() >= cached.until)
        cached = { token: signJwt({ iss, sub, iat, exp: iat + lifetimeSeconds }, key), until: now() + tokenCacheMs };
      return cached.token;
    },
    forget() {
      cached = { token: "", until: Number.NEGATIVE_INFINITY };
    },
  };
}

function signJwt(claims: object, key: KeyObject): string {
  const signed = [{ alg: "RS256", typ: "JWT" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${signed}.${sign("sha256", Buffer.from(signed), key).toString("base64url")}`;
}

function readPrivateKey(env: ReadVariable): KeyObject {
  // An env file often holds the key on one line.
  const pem = optionalVariable(env, "SNOWFLAKE_PRIVATE_KEY").replaceAll("\\n", "\n");
  const passphrase = (env("SNOWFLAKE_PRIVATE_KEY_PASSPHRASE") ?? "").replace(/\r?\n$/, "");
  const message = pem.includes("ENCRYPTED")
    ? "SNOWFLAKE_PRIVATE_KEY is encrypted. SNOWFLAKE_PRIVATE_KEY_PASSPHRASE must hold the passphrase of this RSA key."
    : "SNOWFLAKE_PRIVATE_KEY must hold an RSA private key (PEM), with its BEGIN and END lines.";
  try {
    const key = createPrivateKey({ key: pem, passphrase });
    if (key.asymmetricKeyType === "rsa") return key;
  } catch (cause) {
    throw new Error(message, { cause });
  }
  throw new Error(message);
}
