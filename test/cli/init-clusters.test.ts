// Tests how `countersign init` tells clusters and bots apart, and how it signs in.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { clusterTls } from "../../demo/cluster-tls.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { commandsIn, inCluster, onMachine, startInitEnv } from "./init-env.ts";

const approvers = ["--approvers", "ben,chloe,finn"];
const [machine, pod] = [onMachine, inCluster].map((flags) => [...flags, ...approvers]) as [string[], string[]];
const addCluster = (context: string) => ["--overwrite", "--add", "cluster", "--context", context, "--name", "further"];
const contextsIn = (out: string) => commandsIn(out).flatMap((one) => /--(?:kube-)?context (\S+)/.exec(one)?.[1] ?? []);

function editKubeconfig(file: string, edit: (config: ReturnType<typeof parse>) => void): void {
  const config = parse(readFileSync(file, "utf8"));
  edit(config);
  writeFileSync(file, JSON.stringify(config));
}

test("Guarantee (kubernetes): of two clusters behind one address, init sends rights only to the one that answered", async (t) => {
  const { init, yaml } = await startInitEnv(t, { oneAddress: true });
  assert.deepEqual(contextsIn((await init([...machine, "--context", "other-bot"])).out), ["other-admin"]);
  assert.match((await init(addCluster("other-admin"))).err, /leads to the cluster production/);
  assert.deepEqual(contextsIn((await init(addCluster("bot"))).out), ["admin"]);
  assert.equal(yaml("countersign.yaml").clusters.length, 2);
});

test("where the answers don't tell, commands get a placeholder, and the same address counts as the same cluster", async (t) => {
  const { init } = await startInitEnv(t, { oneAddress: true, stripsHeaders: true });
  const { out } = await init(machine);
  assert.deepEqual(contextsIn(out), ["ADMIN_CONTEXT"]);
  assert.match(out, /No context of your kubeconfig answered as an admin of production/);
  assert.match((await init(addCluster("admin"))).err, /has the address of the cluster production.*kube-system/);
});

test("one cluster under two addresses is refused, also for a context without rights", async (t) => {
  const { init, kubeconfig, cluster } = await startInitEnv(t);
  await init(pod);
  editKubeconfig(kubeconfig, ({ clusters, contexts }) => {
    const [, port] = /:(\d+)$/.exec(clusters[0].cluster.server) ?? [];
    clusters.push({ name: "direct", cluster: { server: cluster.url } });
    clusters.push({ name: "alias", cluster: { server: `http://127.0.0.1:${port}/` } });
    contexts.push({ name: "direct", context: { cluster: "direct", user: "admin" } });
    contexts.push({ name: "alias", context: { cluster: "alias", user: "bot" } });
  });
  for (const context of ["direct", "alias"])
    assert.match((await init(addCluster(context))).err, /leads to the cluster production/);
});

test("a saved context that now leads to another cluster is not printed", async (t) => {
  const { init, kubeconfig } = await startInitEnv(t, { oneAddress: true });
  await init(pod);
  editKubeconfig(kubeconfig, ({ contexts }) => {
    contexts[0].context.user = "other-admin";
  });
  assert.deepEqual(contextsIn((await init(["--add", "tokens"])).out), ["ADMIN_CONTEXT", "ADMIN_CONTEXT"]);
  editKubeconfig(kubeconfig, ({ contexts }) => {
    contexts.push({ name: "renamed", context: { cluster: "sample", user: "admin" } });
  });
  assert.deepEqual(contextsIn((await init(["--add", "tokens"])).out), ["renamed", "renamed"]);
});

test("an admin's context that an earlier release guessed is checked too", async (t) => {
  const { init, read, path } = await startInitEnv(t, { oneAddress: true });
  await init(machine);
  const guessed = read("rbac-production.yaml").replace('"context":"admin"', '"context":"other-admin"');
  writeFileSync(path("rbac-production.yaml"), `# older\n${guessed.replace(/"uid":"[^"]+",/, "")}`);
  assert.deepEqual(contextsIn((await init(["--add", "rbac", "--overwrite"])).out), ["admin"]);
});

test("after a name has passed to another cluster, its rights are not sent to the former one", async (t) => {
  const { init, read, path } = await startInitEnv(t, { oneAddress: true });
  await init(machine);
  writeFileSync(path("countersign.yaml"), read("countersign.yaml").replace("context: bot", "context: other-bot"));
  writeFileSync(path("rbac-production.yaml"), `# older\n${read("rbac-production.yaml")}`);
  const { out } = await init(["--add", "rbac", "--overwrite"]);
  assert.deepEqual(contextsIn(out), ["ADMIN_CONTEXT"]);
  assert.match(out, /rbac-production\.yaml was written for another cluster/);
});

const botOf = (namespace: string): JsonObject[] => [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
  {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRoleBinding",
    metadata: { name: "countersign" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "countersign" },
    subjects: [{ kind: "ServiceAccount", namespace, name: "countersign" }],
  },
];

test("the namespace is in the RBAC, in every command and in the address for Alertmanager", async (t) => {
  const { init, read, cli } = await startInitEnv(t);
  const first = await init([...pod, "--namespace", "platform-tools"]);
  const second = await init(["--add", "alerts", "--on-call", "ana", "--overwrite"]);
  const namespaces = commandsIn(first.out)
    .concat(commandsIn(second.out))
    .join("\n")
    .match(/ -n [\w-]+/g);
  assert.deepEqual([...new Set(namespaces)], [" -n platform-tools", " -n monitoring"]);
  assert.match(read("rbac-production.yaml"), /namespace: platform-tools/);
  assert.doesNotMatch(read("rbac-production.yaml"), /namespace: countersign$/m);
  assert.match(read("alertmanager-receiver.yaml"), /http:\/\/countersign\.platform-tools\.svc/);
  assert.match((await cli(["doctor"])).out, /Run it there: kubectl -n platform-tools exec/);
});

test("Guarantee (kubernetes): init writes no RBAC that would take the rights of another bot that it can see", async (t) => {
  const { init, directory, read } = await startInitEnv(t, { seed: botOf("team-a") });
  for (const flags of [pod, machine])
    assert.match((await init(flags)).err, /Another bot, system:serviceaccount:team-a:countersign, .*--installation/);
  assert.deepEqual(readdirSync(directory), []);
  const sameAccount = await init([...pod, "--namespace", "team-a", "--issuer", "stops-the-run"]);
  assert.match(sameAccount.out, /this account has a bot's roles already/);
  const { code, out, err } = await init([...pod, "--installation", "team-b"]);
  assert.equal(code, 0, out + err);
  assert.match(out, /install --create-namespace -n countersign-team-b /);
  const alerts = await init(["--add", "alerts", "--on-call", "ana", "--overwrite"]);
  assert.match(alerts.out, /-n monitoring create secret generic countersign-alerts-team-b /);
  for (const object of parseAllDocuments(read("rbac-production.yaml")))
    assert.match(object.toJS().metadata.name, /team-b/);
});

test("Guarantee (kubernetes): rbac prints no RBAC for a new account that would take the rights of another bot that it can see", async (t) => {
  const { init, cli, cluster, read } = await startInitEnv(t);
  await init(pod);
  const rbac = (...flags: string[]) => cli(["rbac", ...flags]);
  assert.doesNotMatch((await rbac("--bot", "team-b/countersign")).err, /another bot/i);
  for (const object of botOf("team-a")) cluster.objects.put(object);
  const saved = read("rbac-production.yaml");
  for (const flags of ["--bot team-b/countersign", "--bot-user robot --write"]) {
    const { code, out, err } = await rbac(...flags.split(" "));
    assert.deepEqual([code, out, read("rbac-production.yaml")], [2, "", saved]);
    assert.match(err, /Another bot, system:serviceaccount:team-a:countersign, .*--replace-bot/);
  }
  assert.equal((await rbac("--bot", "team-a/countersign")).code, 0);
  assert.equal((await rbac("--bot", "team-b/countersign", "--replace-bot")).code, 0);
});

test("rbac moves a bot from its saved account to a new one, and says which loses its rights", async (t) => {
  const { init, cli, cluster, read } = await startInitEnv(t);
  await init([...pod, "--namespace", "team-a"]);
  for (const object of botOf("team-a")) cluster.objects.put(object);
  const { code, err } = await cli(["rbac", "--bot", "tools/countersign", "--write"]);
  assert.equal(code, 0, err);
  assert.match(err, /takes the rights of system:serviceaccount:team-a:countersign.*“installation”/);
  assert.match(read("rbac-production.yaml"), /namespace: tools/);
});

test("a further cluster with another bot of the same names is refused, and a later one stops the commands", async (t) => {
  const { init, other, cluster } = await startInitEnv(t);
  await init(pod);
  for (const object of botOf("team-a")) for (const one of [cluster, other]) one.objects.put(object);
  assert.match((await init(addCluster("other-bot"))).err, /Another bot, .* in further.*another “installation”/);
  const { out } = await init(["--add", "alerts", "--on-call", "ana", "--overwrite"]);
  assert.match(out, /bound to system:serviceaccount:team-a:countersign, who would lose them/);
  assert.deepEqual([...new Set(contextsIn(out))], ["ADMIN_CONTEXT"]);
});

/** It signs in as an admin unless the shell names a profile, and fails without its configuration file. */
function pluginUser(t: TestContext, more: object = {}) {
  const folder = temporaryDirectory(t);
  const apiVersion = "client.authentication.k8s.io/v1";
  const token = `token-of-other-'"\${OCI_CLI_PROFILE:-admin}"'`;
  const answer = JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token: "TOKEN" } }).replace(
    "TOKEN",
    token,
  );
  const script = `#!/bin/sh\n/usr/bin/env >>${folder}/env\n[ -n "$OCI_CLI_CONFIG_FILE" ] || exit 1\necho '${answer}'\n`;
  writeFileSync(join(folder, "oci"), script, { mode: 0o755 });
  return {
    users: { oci: { exec: { apiVersion, command: join(folder, "oci"), interactiveMode: "Never", ...more } } },
    seen: () => readFileSync(join(folder, "env"), "utf8"),
  };
}

const shell = { EDITOR: "vi", OCI_CLI_CONFIG_FILE: "/home/ana/oci", PAGER: "less", TERM: "xterm" };

test("Guarantee (secrets): a plugin that init runs gets the admin's shell, but none of the bot's secrets", async (t) => {
  const { users, seen } = pluginUser(t);
  const { init, slackTokens, path, read } = await startInitEnv(t, { users });
  const own = { DATABASE_URL: "postgres://bot:hunter2@db/bot", COPY: `Bearer ${slackTokens.SLACK_BOT_TOKEN}` };
  const { code, out, err } = await init([...pod, "--context", "oci"], { ...slackTokens, ...shell, ...own });
  assert.equal(code, 0, out + err);
  writeFileSync(
    path("countersign.env"),
    `${read("countersign.env")}GRAFANA=of-the-file-only\nNODE_EXTRA_CA_CERTS=/etc/ssl/ours.pem\n`,
  );
  const prometheus = 'prometheus: [{ url: "https://127.0.0.1:1", tokenEnv: METRICS }]\n';
  writeFileSync(path("countersign.yaml"), read("countersign.yaml") + prometheus);
  const later = await init(["--add", "tokens"], {
    ...shell,
    METRICS: "of-the-configuration",
    AWS_CA_BUNDLE: "/etc/ssl/ours.pem",
    AGAIN: "of-the-configuration",
  });
  assert.deepEqual(contextsIn(later.out), ["oci", "oci"]);
  assert.match(seen(), /^EDITOR=vi$/m);
  assert.match(seen(), /^AWS_CA_BUNDLE=/m, "a path in the file is no secret");
  assert.doesNotMatch(seen(), /SLACK_|xoxb-|xapp-|hunter2|of-the-/);
});

test("a plugin that fails is reported with the names of the variables that it did not get", async (t) => {
  const { init, slackTokens } = await startInitEnv(t, pluginUser(t));
  const { err } = await init([...pod, "--context", "oci"], { ...slackTokens, DATABASE_URL: "postgres://db" });
  assert.match(err, /oci ended with exit code 1.*except the bot's own: DATABASE_URL, SLACK_API_URL, /);
});

test("the bot's plugin is passed the variables without which it fails or signs in as somebody else", async (t) => {
  const { init, slackTokens, yaml, read } = await startInitEnv(t, pluginUser(t));
  const { out } = await init([...machine, "--context", "oci"], { ...slackTokens, ...shell, OCI_CLI_PROFILE: "bot" });
  assert.deepEqual(yaml("countersign.yaml").clusters[0].exec.passEnv, ["OCI_CLI_CONFIG_FILE", "OCI_CLI_PROFILE"]);
  assert.match(out, /plugin needs OCI_CLI_CONFIG_FILE, OCI_CLI_PROFILE\. Set each wherever the bot starts/);
  assert.match(read("rbac-production.yaml"), /kind: User\n\s+name: bot\n/);
});

test("a plugin that needs a terminal is refused without one, as kubectl does", async (t) => {
  const { init, slackTokens } = await startInitEnv(t, pluginUser(t, { interactiveMode: "Always" }));
  assert.match((await init([...pod, "--context", "oci"], { ...slackTokens, ...shell })).err, /needs a terminal/);
});

test("a tokenFile is kept on this machine, and its copy for the pod is warned about, with its end", async (t) => {
  const token = `e30.${Buffer.from('{"exp":1800000000}').toString("base64url")}.x`;
  const tokenFile = join(temporaryDirectory(t), "token");
  writeFileSync(tokenFile, `${token}\n`);
  const users = { known: { token }, file: { tokenFile, token: "stale" } };
  const [here, there] = [await startInitEnv(t, { users }), await startInitEnv(t, { users })];
  assert.match((await here.init([...machine, "--context", "file"])).out, /ends at 2027-01-15.*something must renew it/);
  assert.ok(!existsSync(here.path("countersign.kubeconfig")));
  await there.init(pod);
  const { out } = await there.init(addCluster("file"));
  assert.match(
    out,
    /gets the token that is in \S+ now, and none that replaces it[\s\S]*ends at 2027-01-15.*loses the cluster/,
  );
  assert.deepEqual(there.yaml("countersign.kubeconfig").users[0].user, { token });
});

test("a client certificate is named with its end", async (t) => {
  const { cert, key } = clusterTls(Date.now());
  const user = { token: "plain", "client-certificate-data": btoa(cert), "client-key-data": btoa(key) };
  const { init } = await startInitEnv(t, { users: { user } });
  assert.match((await init([...machine, "--context", "user"])).out, /certificate of this context ends at 20/);
});
