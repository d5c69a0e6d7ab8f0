// Defines the config key `auth`, which authenticates the bot to an outside system over HTTP, and checks it for conflicts.
import { at, type Json, mapAt, textAt } from "../json/json.ts";
import * as s from "./settings.ts";

const patternSetting = (pattern: string) => s.kind<string>({ type: "string", pattern });

const basic = s.object("HTTP Basic authentication.", ["user", "passwordEnv"], {
  user: patternSetting("^[^:\\x00-\\x1f]{1,200}$")("The user. Put a number in quotes.", { examples: ["countersign"] }),
  passwordEnv: s.variable("The environment variable with the password."),
});

const oauth2 = s.object(
  "OAuth 2.0 client credentials. The token is kept until shortly before it expires, or until a 401.",
  ["tokenUrl", "clientId", "clientSecretEnv"],
  {
    tokenUrl: patternSetting("^https?://[^ @#]{1,300}$")(
      "The token endpoint. The server's `allowPrivateNetwork` holds for it too.",
      {
        examples: ["https://id.example.com/oauth2/token"],
      },
    ),
    clientId: s.text("The client's id."),
    clientSecretEnv: s.variable("The environment variable with the client's secret."),
    sendSecretIn: s.choice(["header", "body"])(
      "`header` is `client_secret_basic`, and `body` is `client_secret_post`.",
      {
        default: "header",
      },
    ),
    scopes: s.names("The scopes to ask for.", { default: [] }),
    params: s.map("Further parameters of the token request, such as `audience` or `resource`.", s.text("Its value.")),
    caFile: s.file("A file of certificates (PEM) to trust for the token endpoint instead of the usual ones."),
  },
);

const aws = s.object("AWS Signature Version 4, with the bot's AWS credentials.", ["region", "service"], {
  region: patternSetting("^[a-z]+(-[a-z]+)+-[0-9]+$")("The server's region.", { examples: ["eu-west-1"] }),
  service: patternSetting("^[a-z0-9-]{1,40}$")(
    "`aps` for Prometheus, `es` for OpenSearch, `aoss` for OpenSearch Serverless.",
    {
      examples: ["aps"],
    },
  ),
  roleArn: patternSetting("^arn:[a-z-]+:iam::[0-9]{12}:role/[!-~]{1,512}$")("A role to assume first.", {
    examples: ["arn:aws:iam::111122223333:role/metrics-reader"],
  }),
});

const google = s.object("An access token of the bot's Google identity.", [], {
  scopes: s.names("The token's scopes.", { default: ["https://www.googleapis.com/auth/monitoring.read"] }),
});

const azure = s.object("An access token of the bot's identity in Microsoft Entra ID.", [], {
  scope: s.text("The token's scope.", { default: "https://prometheus.monitor.azure.com/.default" }),
});

export const auth = s.object(
  "How the bot identifies itself, beyond `tokenEnv`.",
  [],
  {
    basic,
    tokenFile: s.file("A file with the token. It is read for each call, so it may rotate."),
    oauth2,
    aws,
    google,
    azure,
    clientCertificate: s.object(
      "A TLS client certificate. Its files are read for each call.",
      ["certFile", "keyFile"],
      {
        certFile: s.file("The certificate and its chain (PEM)."),
        keyFile: s.file("Its private key (PEM), without a passphrase."),
      },
    ),
    headers: s.map(
      "Header → its value, for values that are no secret.",
      patternSetting("^[!-~]([ -~]{0,498}[!-~])?$")("Its value.", { examples: ["shop"] }),
    ),
    headersEnv: s.map("Header → the environment variable with its value, which is a secret.", s.variable("Its name.")),
  },
  { minProperties: 1, check: (written) => [...checkHeaders(written), ...checkParams(written)] },
);

export type AuthConfig = s.ValueOf<typeof auth>;

type Path = s.Problem["path"];

/** The settings of `auth` that fill the Authorization header, as paths from the object that has `auth`. */
export function findAuthorizations(server: Json): readonly Path[] {
  const methods = ["basic", "tokenFile", "oauth2", "aws", "google", "azure"];
  return [
    ...methods.filter((method) => at(server, "auth", method) !== undefined).map((method) => ["auth", method]),
    ...listHeaders(mapAt(server, "auth"))
      .filter(({ name }) => name === "authorization")
      .map(({ path }) => ["auth", ...path]),
  ];
}

export interface AuthPlace {
  /** The path of `tokenEnv` in the object that has `auth`. */
  readonly tokenEnv?: Path;
  /** Whether the system rejects calls without a credential. */
  readonly needsCredential?: boolean;
}

/** Checks `auth` against its sibling keys. */
export function checkAuth(
  server: Json,
  { tokenEnv = ["tokenEnv"], needsCredential }: AuthPlace = {},
): readonly s.Problem[] {
  const [first, ...others] = [
    ...(at(server, ...tokenEnv) === undefined ? [] : [tokenEnv]),
    ...findAuthorizations(server),
  ];
  const problems = others.map((path) => ({
    path,
    message: `“${first?.join(".")}” and “${path.join(".")}” both set the Authorization header. Keep one.`,
  }));
  if (first === undefined && needsCredential === true)
    problems.push({
      path: tokenEnv.slice(0, -1),
      message: "“tokenEnv” is missing. Write it, or a credential in “auth”.",
    });
  if (textAt(server, "url").startsWith("http:") && at(server, "auth", "clientCertificate") !== undefined)
    problems.push({
      path: ["auth", "clientCertificate"],
      message: "A client certificate needs TLS. Write https in “url”.",
    });
  if (textAt(server, "auth", "oauth2", "tokenUrl").startsWith("http:") && at(server, "allowPrivateNetwork") !== true) {
    const message = "Write https, or set allowPrivateNetwork: http is for private networks only.";
    problems.push({ path: ["auth", "oauth2", "tokenUrl"], message });
  }
  for (const { name, path } of at(server, "tenant") === undefined ? [] : listHeaders(mapAt(server, "auth")))
    if (tenantHeaders.test(name))
      problems.push({ path: ["auth", ...path], message: "“tenant” and this header both name the tenant. Keep one." });
  return problems;
}

const tenantHeaders = /^(x-scope-orgid|thanos-tenant|accountid|projectid)$/;
const reservedHeaders =
  /^(host|accept(-encoding)?|content-(length|type|encoding)|transfer-encoding|connection|keep-alive|upgrade|expect|te|proxy-.*|idempotency-key)$/;

function listHeaders(written: Json): readonly { readonly name: string; readonly path: Path }[] {
  return ["headers", "headersEnv"].flatMap((key) =>
    Object.keys(mapAt(written, key)).map((name) => ({ name: name.toLowerCase(), path: [key, name] })),
  );
}

function checkHeaders(written: Json): readonly s.Problem[] {
  return listHeaders(written).flatMap(({ name, path }, index, all) => {
    if (!/^[a-z0-9][a-z0-9_.-]{0,99}$/.test(name))
      return [{ path, message: "That is no header name. Write it like X-Api-Key." }];
    if (reservedHeaders.test(name)) return [{ path, message: "The bot sets this header itself. Leave it out." }];
    if (all.findIndex((other) => other.name === name) < index)
      return [{ path, message: "This header is written twice. Keep one." }];
    const isSecret = path[0] === "headers" && (name === "authorization" || name === "cookie");
    return isSecret ? [{ path, message: "Its value is a secret. Name its variable under “headersEnv”." }] : [];
  });
}

function checkParams(written: Json): readonly s.Problem[] {
  return ["grant_type", "client_id", "client_secret", "scope"]
    .filter((name) => at(written, "oauth2", "params", name) !== undefined)
    .map((name) => ({
      path: ["oauth2", "params", name],
      message: "The other keys of “oauth2” set this. Leave it out.",
    }));
}
