// Tests running `countersign init` again, to add a cluster, alerts or sign-in.
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { parseDocument, stringify } from "yaml";
import { temporaryDirectory } from "../store/samples.ts";
import { ana, finn } from "../support/test-env.ts";
import { inCluster, onMachine, startInitEnv } from "./init-env.ts";

const apiVersion = "client.authentication.k8s.io/v1beta1";
const aksServer = "6dae42f8-4368-4678-94ff-3960e28e3630";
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
    aks: plugin(bin("kubelogin"), ["get-token", "--login", "azurecli", "--server-id", aksServer]),
    teleport: plugin(bin("tsh"), ["kube", "credentials"], {
      PROXY: "tele.example",
      OS_APPLICATION_CREDENTIAL_SECRET: "s3cr3t-0f-the-plugin-91",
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
  const said = await add(["cluster", "--context", "other-admin", "--name", "staging", "--environment", "staging"]);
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
    ["get-token", "--server-id", aksServer, "--login", "workloadidentity"],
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

test("an admin's token or plugin is not copied to the pod", async (t) => {
  const { add, path } = await installed(t);
  assert.match(await add(["cluster", "--context", "other-admin", "--name", "other"]), /holds an admin's credentials/);
  assert.match(await add(["cluster", "--context", "teleport"]), /holds an admin's credentials/);
  assert.ok(!existsSync(path("countersign.kubeconfig")));
});

test("the configuration names an exec plugin, and of a secret variable only its name", async (t) => {
  const { add, yaml, bin } = await installed(t, onMachine);
  await add(["cluster", "--context", "teleport"]);
  assert.deepEqual(yaml("countersign.yaml").clusters[1].exec, {
    command: bin("tsh"),
    args: ["kube", "credentials"],
    env: { PROXY: "tele.example" },
    passEnv: ["OS_APPLICATION_CREDENTIAL_SECRET"],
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
  const { add, path, read, yaml, casesSay } = await installed(t);
  const said = await add([...signIn, "--idp-engineers", "Dev Team", "--idp-approvers", "sre"], clientSecrets);
  assert.match(said, /https:\/\/ops\.example\/login\/provider\/callback/);
  assert.match(said, /0 warnings, 0 failed/);
  assert.match(read("countersign.yaml"), /name: production, .*from: approvers, assurance: linked/);
  assert.match(said, /helm (?!.*rbac.objects).*\n[\s\S]*policy apply[\s\S]*right after the approval:\n.*rbac.objects/);
  assert.match(said, /--context admin create clusterrolebinding/);
  assert.match(said, /\/ops login\n$/);
  assert.match(said, /--group 'oidc:Dev Team' --group oidc:sre/);
  const { groups, clusters, identity } = yaml("countersign.yaml");
  assert.equal(identity.slack.clientId, "12345.67890");
  assert.deepEqual(groups[0].idpGroups, ["Dev Team"]);
  assert.deepEqual(clusters[0].impersonation.groups.only, ["Dev Team", "sre"]);
  assert.match(read("rbac-production.yaml"), /countersign:approved:rollback/);
  assert.match(read("countersign.env"), /^OIDC_CLIENT_SECRET=a#b\$c~d$/m);
  assert.deepEqual(yaml("values.yaml").ingress.hosts, [{ host: "ops.example" }]);
  assert.equal(await casesSay(), "All 5 cases are as expected.\n");

  await t.test("recorded shells need agents too, and get a role with its rule and its group", async () => {
    assert.match(await add(["shells"]), /need the section “agents”/);
    appendFileSync(path("countersign.yaml"), "agents: { approvers: approvers }\n");
    assert.match(await add(["shells"]), /any command in any pod/);

    const { access, policy } = yaml("countersign.yaml");
    assert.deepEqual(
      access.roles.map(({ name }: { name: string }) => name),
      ["recorded-shell"],
    );
    const rule = policy.rules.find(({ name }: { name: string }) => name === "production-grant");
    assert.equal(rule.approvals.assurance, "linked");
    assert.match(read("rbac-production.yaml"), /countersign:approved:recorded:recorded-shell/);
    assert.match(await casesSay(), /^All \d+ cases are as expected/);
  });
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
  assert.match(out, /are your own, so none was added[\s\S]*Write the RBAC of staging again/);
});

test("Guarantee (policy): init does not add a cluster a second time, under an environment without approvals", async (t) => {
  const { add, yaml } = await installed(t);
  const staging = ["cluster", "--name", "staging", "--environment", "staging"];
  assert.match(await add(staging), /--context is missing/);
  assert.match(
    await add([...staging, "--context", "bot"]),
    /leads to the cluster production, which is configured already/,
  );
  assert.equal(yaml("countersign.yaml").clusters.length, 1);
});

test("doctor warns of one cluster under two environments, and names the bot's user in its advice", async (t) => {
  const { path, read, yaml, cli } = await installed(t, onMachine);
  assert.match((await cli(["doctor"])).out, /countersign rbac --cluster production --bot-user bot\n/);
  const config = yaml("countersign.yaml");
  const [first] = config.clusters;
  config.clusters = [first, { ...first, name: "test", environment: "staging" }].map((one) => ({
    ...one,
    context: "admin",
  }));
  writeFileSync(path("countersign.yaml"), stringify(config));
  assert.match(
    (await cli(["doctor"])).out,
    /warn {2}cluster test: It is the same cluster as production/,
    read("countersign.yaml"),
  );
});

test("a tool of one cluster gives no right in another", async (t) => {
  const { add, read } = await installed(t, onMachine);
  const before = read("rbac-production.yaml");
  await add(["cluster", "--context", "other-bot", "--name", "tools", "--with", "helm,argo-cd"]);
  assert.match(read("rbac-tools.yaml"), /Secrets: the bot reads them/);
  assert.equal(read("rbac-production.yaml"), before);
});

test("a rule that was renamed and narrowed does not come back", async (t) => {
  const { add, read, path, yaml } = await installed(t, onMachine);
  writeFileSync(
    path("countersign.yaml"),
    read("countersign.yaml").replace("name: production, when", "name: ours, when").replace(" scale,", ""),
  );
  const { policy } = yaml("countersign.yaml");
  assert.match(await add(["cluster", "--context", "other-bot", "--name", "eu"]), /are your own/);
  assert.deepEqual(yaml("countersign.yaml").policy, policy);
});

test("--add rbac follows a policy that was changed by hand", async (t) => {
  const { add, read, path } = await installed(t, onMachine);
  assert.match(await add(["rbac"]), /All files are up to date/);
  writeFileSync(path("countersign.yaml"), read("countersign.yaml").replace(" scale,", " scale, cordon,"));
  assert.match(await add(["rbac"]), /--kubeconfig \S+ --context admin apply -f/);
  assert.match(read("rbac-production.yaml"), /# Who: the user bot[\s\S]*cordon/);
});

test("without the files that Git does not have, no Secret is replaced", async (t) => {
  const { add, path, slack } = await installed(t);
  await add(["cluster", "--context", "gke", "--cloud-identity", "bot@acme.example"]);
  rmSync(path("countersign.kubeconfig"));
  writeFileSync(path("rbac-gke.yaml"), "");
  assert.match(await add(["cluster", "--context", "eks", "--cloud-identity", "none"]), /lacks the cluster gke/);
  rmSync(path("countersign.env"));
  assert.match(
    await add(["alerts", "--on-call", "ana"], { SLACK_BOT_TOKEN: slack.botToken }),
    /lacks SLACK_BOT_TOKEN, SLACK_APP_TOKEN/,
  );
});

test("on this machine the bot listens on the port that Alertmanager is given", async (t) => {
  const { add, yaml, path } = await installed(t, onMachine);
  await add(["alerts", "--on-call", "ana", "--url", "http://127.0.0.1:18780"]);
  assert.equal(yaml("countersign.yaml").http.port, 18780);
  const [{ http_config }] = yaml("alertmanager-receiver.yaml").receivers[0].webhook_configs;
  assert.equal(http_config.authorization.credentials_file, path("countersign-alerts.token"));
});
