// Tests running `countersign init` again, to add a cluster, alerts or sign-in.
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { parseDocument } from "yaml";
import { temporaryDirectory } from "../store/samples.ts";
import { ana, finn } from "../support/test-env.ts";
import { inCluster, onMachine, startInitEnv } from "./init-env.ts";

const apiVersion = "client.authentication.k8s.io/v1beta1";
const plugin = (command: string, args: readonly string[], env: Record<string, string> = {}) => ({
  exec: { apiVersion, command, args, env: Object.entries(env).map(([name, value]) => ({ name, value })) },
});

/** Stands for the admin's own CLIs, so that no cloud is asked. */
function installPrograms(t: TestContext): (name: string) => string {
  const bin = temporaryDirectory(t);
  const answer = JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token: "token-of-admin" } });
  for (const name of ["aws", "gke-gcloud-auth-plugin", "kubelogin", "tsh"])
    writeFileSync(join(bin, name), `#!/bin/sh\necho '${answer}'\n`, { mode: 0o755 });
  return (name) => join(bin, name);
}

async function installed(t: TestContext, first = inCluster) {
  const bin = installPrograms(t);
  const users = {
    eks: plugin(
      bin("aws"),
      ["--region", "eu-west-1", "eks", "get-token", "--cluster-name", "a", "--role", "arn:aws:iam::1:role/admin"],
      { AWS_PROFILE: "admin" },
    ),
    gke: plugin(bin("gke-gcloud-auth-plugin"), []),
    aks: plugin(bin("kubelogin"), ["get-token", "--login", "azurecli", "--server-id", "6dae42f8"]),
    teleport: plugin(bin("tsh"), ["kube", "credentials"], {
      PROXY: "tele.example",
      API_TOKEN: "s3cr3t-0f-the-plugin-91",
    }),
  };
  const env = await startInitEnv(t, { users });
  const { code, out, err } = await env.init([...first, "--approvers", "ben,chloe,finn"]);
  assert.equal(code, 0, out + err);
  return {
    ...env,
    bin,
    /** Without tokens in the environment: they come from countersign.env. */
    async add(flags: readonly string[], variables = {}) {
      const { out, err } = await env.init(["--overwrite", "--add", ...flags], variables);
      return out + err;
    },
    casesSay: async () => (await env.cli(["policy", "test", env.path("countersign.test.yaml")])).out,
  };
}

test("a staging cluster gets its rule and cases, the first stays the default, and comments stay", async (t) => {
  const { add, path, read, yaml, casesSay } = await installed(t, onMachine);
  appendFileSync(path("countersign.yaml"), "# ask the platform team\n");
  const said = await add(["cluster", "--context", "admin", "--name", "staging", "--environment", "staging"]);
  assert.match(said, /In Slack, type: \/ops policy apply/);
  assert.deepEqual(
    yaml("countersign.yaml").clusters.map((one: { default?: true }) => one.default),
    [true, undefined],
  );
  assert.match(read("countersign.yaml"), /# ask the platform team/);
  assert.equal(await casesSay(), "All 9 cases are as expected.\n");
  assert.match(read("countersign.test.yaml"), /a rollback in staging runs at once/);
  assert.match(read("rbac-production.yaml"), /name: bot\n/);
});

const clouds = [
  [
    "eks",
    ["--cloud-identity", "arn:aws:iam::1:role/bot"],
    "countersign",
    /eks.amazonaws.com\/role-arn: arn:aws:iam::1:role\/bot/,
    ["--region", "eu-west-1", "eks", "get-token", "--cluster-name", "a"],
  ],
  [
    "gke",
    ["--cloud-identity", "bot@acme.iam.gserviceaccount.com"],
    "bot@acme.iam.gserviceaccount.com",
    /cloudIdentity:\n\s+- gke/,
    [],
  ],
  [
    "aks",
    ["--cloud-identity", "c-1", "--bot-user", "o-1"],
    "o-1",
    /azure.workload.identity\/use: "true"/,
    ["get-token", "--server-id", "6dae42f8", "--login", "workloadidentity"],
  ],
] as const;

for (const [context, flags, user, inValues, args] of clouds)
  test(`a further ${context} cluster is reached by the pod's own identity, never the admin's`, async (t) => {
    const { add, read, yaml, path } = await installed(t);
    const said = await add(["cluster", "--context", context, ...flags]);
    assert.match(said, /create secret generic countersign-kubeconfig/);
    assert.deepEqual(yaml("countersign.yaml").clusters[1], {
      name: context,
      environment: "production",
      kubeconfig: "/etc/countersign/files/kubeconfig/countersign.kubeconfig",
      context,
    });
    const { exec } = yaml("countersign.kubeconfig").users[0].user;
    assert.deepEqual([exec.args, exec.env], [args, []]);
    assert.equal(statSync(path("countersign.kubeconfig")).mode & 0o777, 0o600);
    assert.match(read("values.yaml"), inValues);
    assert.ok(read(`rbac-${context}.yaml`).includes(`name: ${user}\n`));
  });

test("an admin's token is not copied to the pod", async (t) => {
  const { add, path } = await installed(t);
  assert.match(await add(["cluster", "--context", "admin", "--name", "other"]), /holds an admin's credentials/);
  assert.ok(!existsSync(path("countersign.kubeconfig")));
});

test("the configuration names an exec plugin, and of a secret variable only its name", async (t) => {
  const { add, yaml, bin } = await installed(t, onMachine);
  await add(["cluster", "--context", "teleport"]);
  assert.deepEqual(yaml("countersign.yaml").clusters[1].exec, {
    command: bin("tsh"),
    args: ["kube", "credentials"],
    env: { PROXY: "tele.example" },
    passEnv: ["API_TOKEN"],
  });
});

test("alerts get a token, an account with its rights, people to call, and a receiver", async (t) => {
  const { add, read, yaml, casesSay } = await installed(t);
  const said = await add(["alerts", "--on-call", "@platform", "--time-zone", "Europe/Berlin"]);
  assert.match(said, /0 warnings, 0 failed/);
  const [, token = "?"] = /^ALERT_WEBHOOK_TOKEN=(.{43})$/m.exec(read("countersign.env")) ?? [];
  assert.ok(token !== "?" && !said.includes(token));
  assert.match(read("countersign.env"), /^SLACK_BOT_TOKEN=xoxb-/);
  assert.deepEqual(yaml("countersign.yaml").onCall.schedules[0].static.members, [finn, ana]);
  assert.equal(yaml("values.yaml").http.enabled, true);
  assert.match(read("rbac-production.yaml"), /countersign:accounts[\s\S]*countersign:alerts-view/);
  assert.equal(
    yaml("alertmanager-receiver.yaml").receivers[0].webhook_configs[0].url,
    "http://countersign.countersign.svc/alertmanager",
  );
  assert.equal(await casesSay(), "All 5 cases are as expected.\n");
  assert.match(await add(["alerts"]), /has incidents.alerts already/);
});

const signIn = [
  ...["sign-in", "--url", "https://ops.example/", "--issuer", "https://127.0.0.1:1", "--client-id", "countersign"],
  ...["--slack-client-id", "12345.67890"],
];
const clientSecrets = { OIDC_CLIENT_SECRET: "a#b$c~d", SLACK_CLIENT_SECRET: "0123abcd" };

test("sign-in names each group at the provider, so that people keep their rights", async (t) => {
  const { add, read, yaml, casesSay } = await installed(t);
  const said = await add([...signIn, "--idp-engineers", "Dev Team", "--idp-approvers", "sre"], clientSecrets);
  assert.match(said, /https:\/\/ops\.example\/login\/provider\/callback/);
  assert.match(said, /0 warnings, 0 failed/);
  assert.match(read("countersign.yaml"), /name: production, .*from: approvers, assurance: linked/);
  assert.match(said, /--group 'oidc:Dev Team' --group oidc:sre/);
  const { groups, clusters, identity } = yaml("countersign.yaml");
  assert.equal(identity.slack.clientId, "12345.67890");
  assert.deepEqual(groups[0].idpGroups, ["Dev Team"]);
  assert.deepEqual(clusters[0].impersonation.groups.only, ["Dev Team", "sre"]);
  assert.match(read("rbac-production.yaml"), /countersign:approved:rollback/);
  assert.match(read("countersign.env"), /^OIDC_CLIENT_SECRET=a#b\$c~d$/m);
  assert.deepEqual(yaml("values.yaml").ingress.hosts, [{ host: "ops.example" }]);
  assert.equal(await casesSay(), "All 5 cases are as expected.\n");
});

test("a configuration written by hand keeps its rules, and its RBAC is left to the admin", async (t) => {
  const { init, path, yaml } = await startInitEnv(t);
  // Without its outside systems and its provider, which doctor would call.
  const text = readFileSync("countersign.example.yaml", "utf8");
  const example = parseDocument(text.replace("https://id.example.com", "https://127.0.0.1:1"));
  example.delete("access");
  example.set("dataDirectory", path("data"));
  writeFileSync(path("countersign.yaml"), example.toString());
  const before = yaml("countersign.yaml");
  const { out } = await init([
    "--overwrite",
    "--add",
    "cluster",
    "--context",
    "bot",
    "--name",
    "lab",
    "--allow-lockout",
  ]);
  const { clusters, ...rest } = yaml("countersign.yaml");
  assert.deepEqual({ ...rest, clusters: clusters.slice(0, 2) }, before);
  assert.deepEqual(clusters[2].impersonation, before.clusters[0].impersonation);
  assert.match(out, /are your own, so none was added[\s\S]*Print and apply the RBAC of staging again/);
});
