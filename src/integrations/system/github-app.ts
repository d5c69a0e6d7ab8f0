// Authenticates as a GitHub App: gets installation tokens and checks webhook signatures.
// Source: docs.github.com/apps.
import { createHmac, createPrivateKey, type KeyObject, sign, timingSafeEqual } from "node:crypto";
import { findAuthorizations } from "../../core/config/auth.ts";
import * as s from "../../core/config/settings.ts";
import { at, type Json } from "../../core/json/json.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { JsonApi } from "../https/json.ts";
import { parseOrRefuse, type Zod } from "./answer-schema.ts";

export const githubHeaders = {
  accept: "application/vnd.github+json",
  "x-github-api-version": "2022-11-28",
  "user-agent": "countersign",
};

export const appSetting = s.object(
  "The GitHub App as which the bot acts, instead of `tokenEnv`.",
  ["id", "installation", "privateKeyEnv"],
  {
    id: s.whole("The App ID.", { minimum: 1 }),
    installation: s.whole("The ID of its installation.", { minimum: 1 }),
    privateKeyEnv: s.variable("The environment variable with its private key (PEM)."),
  },
);

export function checkApp(written: Json): readonly s.Problem[] {
  if (at(written, "app") === undefined) return [];
  const others = [...(at(written, "tokenEnv") === undefined ? [] : [["tokenEnv"]]), ...findAuthorizations(written)];
  return others.map((path) => ({ path, message: `Write either “app” or “${path.join(".")}”.` }));
}

export interface Credential {
  client(): Promise<JsonApi | Refusal>;
  /** Call this when GitHub refuses the token: the next call gets a new one. */
  forget?(): void;
}

interface App {
  readonly id: number;
  readonly installation: number;
  readonly privateKeyEnv: string;
  readonly pem: string;
  /** Default: all that the App has. */
  readonly permissions?: Readonly<Record<string, string>>;
}

/** An installation token lasts an hour. */
const tokenCacheMs = 50 * minuteMs;

/** Throws for a key that can't sign. Calls at the same time share one token. */
export function appCredential(api: JsonApi, app: App, now: () => number): Credential {
  const key = parsePrivateKey(app);
  let cached: { readonly until: number; readonly client: Promise<JsonApi | Refusal> } | null = null;
  const forget = () => {
    cached = null;
  };
  return {
    forget,
    async client() {
      if (cached === null || now() >= cached.until)
        cached = { until: now() + tokenCacheMs, client: installationApi(api.withToken(signJwt(app, key, now())), app) };
      const client = await cached.client;
      if (isRefusal(client)) forget();
      return client;
    },
  };
}

function parsePrivateKey({ pem, privateKeyEnv }: App): KeyObject {
  const problem = `${privateKeyEnv} must hold the RSA private key (PEM) of the GitHub App.`;
  try {
    // An env file often holds the key on one line.
    const key = createPrivateKey(pem.replaceAll("\\n", "\n"));
    if (key.asymmetricKeyType === "rsa") return key;
  } catch (cause) {
    throw new Error(problem, { cause });
  }
  throw new Error(problem);
}

/** GitHub accepts ten minutes at most. A minute at each end allows for clocks that differ. */
function signJwt({ id }: App, key: KeyObject, nowMs: number): string {
  const now = Math.floor(nowMs / 1_000);
  const signed = [
    { alg: "RS256", typ: "JWT" },
    { iat: now - 60, exp: now + 540, iss: String(id) },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${signed}.${sign("sha256", Buffer.from(signed), key).toString("base64url")}`;
}

/** The token goes into a header. */
const accessToken = (z: Zod) => z.object({ token: z.string().check(z.regex(/^[!-~]+$/)) });

async function installationApi(asApp: JsonApi, { installation, permissions }: App): Promise<JsonApi | Refusal> {
  const answer = await asApp.send({
    method: "POST",
    path: `/app/installations/${installation}/access_tokens`,
    isRead: true,
    ...(permissions && { body: { permissions } }),
  });
  if (answer.kind === "refused" && permissions && /permissions requested are not granted/i.test(answer.says ?? "")) {
    const names = Object.entries(permissions).map(([name, level]) => `${name}: ${level}`);
    return asApp.message(`the App's installation lacks one of the permissions ${names.join(", ")}`);
  }
  if (answer.kind === "refused") return answer.refusal;
  if (answer.status === 404) return asApp.message(`the App has no installation ${installation}`);
  if (answer.kind === "unknown") return asApp.notUnderstood();

  const issued = await parseOrRefuse(asApp, accessToken, answer.body);
  return isRefusal(issued) ? issued : asApp.withToken(issued.token);
}

/** Throws for a secret that can be guessed. */
export function signatureCheck(variable: string, secret: string): (body: string, signature: string) => boolean {
  if (secret.length < 16)
    throw new Error(`${variable} must hold the secret of GitHub's webhook, of 16 characters or more.`);
  return (body, signature) => {
    const expected = Buffer.from(`sha256=${createHmac("sha256", secret).update(body).digest("hex")}`);
    const given = Buffer.from(signature);
    return given.length === expected.length && timingSafeEqual(given, expected);
  };
}
