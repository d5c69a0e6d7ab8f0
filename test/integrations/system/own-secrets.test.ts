// Tests that no setting sends one of the bot's own secrets to another system, even an approved one.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { kubeconfig, writeKubeconfig } from "../../../demo/cluster/kubeconfig.ts";
import { checkOpenable } from "../../../src/app/openable.ts";
import type { Config } from "../../../src/core/config/config.ts";
import { createOwnSecrets } from "../../../src/core/secrets/own-secrets.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { systems } from "../../../src/integrations/index.ts";
import { connect } from "../../../src/integrations/kubernetes/connect.ts";
import { openSystems } from "../../../src/integrations/system/open.ts";
import { silent } from "../../store/samples.ts";
import { configWith } from "./open-server.ts";

const heard: string[] = [];
const server = createServer((request, response) => {
  heard.push(JSON.stringify([request.url, request.headers]));
  response.end("{}");
}).listen(0, "127.0.0.1");
await once(server, "listening");
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

const directory = mkdtempSync(join(tmpdir(), "countersign-"));
after(() => {
  server.close().closeAllConnections();
  rmSync(directory, { recursive: true });
});
const path = (name: string): string => join(directory, name);
const fileWith = (name: string, text: string): string => {
  writeFileSync(path(name), `${text}\n`);
  return path(name);
};

const [key, clusterToken] = ["a2V5LW9mLXRoZS1yZXF1ZXN0cy0xMjM0NTY3ODkwMTI=", "token-of-the-bot-in-a"];
mkdirSync(path("keys"));
symlinkSync(fileWith("keys/requests.key", key), path("link"));
writeKubeconfig(path("kubeconfig"), kubeconfig({ name: "a", url, user: "bot", token: clusterToken, ca: undefined }));

const own = {
  SLACK_BOT_TOKEN: "bot-token-of-this-test",
  SLACK_APP_TOKEN: "app-token-of-this-test",
  SLACK_SIGNING_SECRET: "5f0c1d2e3a4b5c6d7e8f90a1",
  DATABASE_URL: "postgres://bot:pass%2Fword@db.example/bot",
  QUEUE: "redis://:queue-password@redis.example",
  IDP_SECRET: "secret-of-the-sign-in",
  ALERTS: "token-of-the-alert-webhook",
};
const env: Readonly<Record<string, string>> = {
  ...own,
  COPY: own.SLACK_SIGNING_SECRET,
  WITHIN: `Authorization=${own.SLACK_BOT_TOKEN}`,
  PASSWORD: "pass/word",
  KEY: key,
  OF_CLUSTER: clusterToken,
  COUNTERSIGN_METRICS: "a-token-of-its-own",
};
const named = (name: string) => env[name];

const base = `jobs: { redisUrlEnv: QUEUE }
accounts: [{ name: alerts, title: Alerts, user: alerts }]
incidents: { alerts: { account: alerts, tokenEnv: ALERTS } }
identity: { baseUrl: "https://ops.example", provider: { title: IdP, issuer: "https://id.example", clientId: c, clientSecretEnv: IDP_SECRET }, slack: { clientId: "1.2" } }
`;

function configOf(text: string): Config {
  const config = configWith(text);
  const access = { kind: "kubeconfig", file: path("kubeconfig"), context: null } as const;
  return { ...config, dataDirectory: directory, clusters: config.clusters.map((one) => ({ ...one, access })) };
}

const section = (name: string, more: object) =>
  `${name}: ${JSON.stringify([{ url, allowPrivateNetwork: true, ...more }])}`;

function open(text: string) {
  const [opened] = openSystems(systems, configOf(`${base}${text}`), named).all;
  assert.ok(opened);
  return opened;
}

const whyNotOffered = (text: string) =>
  checkOpenable(configOf(text), {
    secrets: { botToken: own.SLACK_BOT_TOKEN, appToken: null, signingSecret: null, apiUrl: null, named },
    clock: systemClock,
    log: silent,
    fakes: { providers: true },
  });

test("Guarantee (secrets): The bot's own secrets reach no outside system, by variable, placeholder, file or copy", async () => {
  const byToken = [...Object.keys(own), "COPY", "WITHIN", "PASSWORD", "KEY", "OF_CLUSTER"].map((tokenEnv) => ({
    tokenEnv,
  }));
  const files = [path("keys/requests.key"), path("link"), fileWith("one.env", `A=${own.SLACK_APP_TOKEN}`)];
  const texts = [
    ...[...byToken, ...files.map((tokenFile) => ({ auth: { tokenFile } }))].map((one) => section("prometheus", one)),
    section("loki", { auth: { basic: { user: "u", passwordEnv: "COPY" } } }),
    section("jaeger", { auth: { headersEnv: { "X-Key": "SLACK_BOT_TOKEN" } } }),
    section("grafana", { auth: { oauth2: { tokenUrl: url, clientId: "c", clientSecretEnv: "IDP_SECRET" } } }),
    section("endpoints", { checkPath: "/", url: `${url}/\${COPY}` }),
    `onCall: { schedules: [{ name: web, ical: { url: "${url.replace("http", "https")}/\${COPY}", people: {}, allowPrivateNetwork: true } }] }`,
  ];
  for (const text of texts) {
    const opened = open(text);
    const said = `${opened.withheld} ${(await opened.examine())?.message}`;
    assert.match(said, /is not asked: .* holds .*own secrets.* holds /, text);
    assert.doesNotMatch((await opened.examine())?.hint ?? "", /Try again/, text);
    for (const secret of [...Object.values(own), key]) assert.ok(!said.includes(secret), text);
  }
  assert.deepEqual(heard, []);
});

test("the secret of GitHub's webhook and each kind of cloud credential are own secrets too", () => {
  const github = [{ url, allowPrivateNetwork: true, protects: { environments: ["live"], webhookSecretEnv: "HOOK" } }];
  const config = { ...configOf(base), file: { "github-actions": github } };
  for (const variable of [
    "HOOK",
    "AAD_SERVICE_PRINCIPAL_CLIENT_SECRET",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
    "AZURE_CLIENT_CERTIFICATE_PATH",
  ]) {
    const value = `the-value-of-${variable}`;
    const set = /_(FILE|PATH)$/.test(variable) ? fileWith(variable, value) : value;
    assert.notEqual(
      createOwnSecrets(config, (name) => (name === variable ? set : undefined))({ value }),
      null,
      variable,
    );
  }
});

test("a broker gets none either", () => {
  const text = `${base}operators: [{ url: "nats://127.0.0.1:1", allowPrivateNetwork: true, tokenEnv: COPY }]`;
  const addresses: object[] = [];
  const stop = new Error("opened");
  const openBroker = (address: object): never => {
    addresses.push(address);
    throw stop;
  };
  assert.throws(() => openSystems(systems, configOf(text), named, openBroker), stop);
  assert.deepEqual(addresses, [{ url: "nats://127.0.0.1:1", privateAddresses: true }]);
});

test("a token of its own is sent, until its file turns into one of the bot's", async () => {
  await open(section("prometheus", { tokenEnv: "COUNTERSIGN_METRICS" })).examine();
  assert.match(heard.splice(0).join(), /Bearer a-token-of-its-own/);
  const opened = open(section("prometheus", { auth: { tokenFile: fileWith("rotating", "first-token") } }));
  await opened.examine();
  assert.match(heard.splice(0).join(), /Bearer first-token/);
  fileWith("rotating", key);
  assert.match((await opened.examine())?.message ?? "", /holds one of the bot's keys/);
  assert.deepEqual(heard, []);
});

test("Guarantee (secrets): A file that names an own secret for a system, the sign-in or the traces can't be approved", async () => {
  assert.equal(await whyNotOffered(base), null);
  for (const text of [
    `${base}${section("tempo", { tokenEnv: "COPY" })}`,
    base.replace("IDP_SECRET", "COPY"),
    base.replace('clientId: "1.2"', 'clientId: "1.2", clientSecretEnv: QUEUE'),
    `${base}operations: { traces: { endpoint: "${url}", headersEnv: WITHIN } }`,
  ])
    assert.match((await whyNotOffered(text)) ?? "", /holds .*own secrets/, text);
});

test("Guarantee (secrets): No kubeconfig, exec plugin or public CA file passes on one of the bot's own secrets", async () => {
  const secrets = createOwnSecrets(configOf(base), named);
  const access = { kind: "kubeconfig", file: path("kubeconfig"), context: null } as const;
  const exec = { command: "/bin/true", args: [], env: {}, passEnv: ["QUEUE"] };
  await assert.rejects(connect({ ...access, exec }, systemClock, undefined, secrets), /QUEUE, of exec.passEnv, holds/);
  const publicServer = { url: "https://a.example", certificateAuthority: path("link") };
  await assert.rejects(connect(access, systemClock, publicServer, secrets), /holds one of the bot's keys/);
  const other = kubeconfig({ name: "a", url, user: "bot", token: "", ca: undefined });
  writeKubeconfig(path("other"), { ...other, users: [{ name: "bot", user: { tokenFile: path("link") } }] });
  const connection = await connect({ ...access, file: path("other") }, systemClock, undefined, secrets);
  await assert.rejects(connection.authorize().finally(connection.close), /is one of the bot's keys/);
});
