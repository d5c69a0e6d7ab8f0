// Tests a first `countersign init` by flags. test/scenarios/init.real.ts answers its questions in a terminal.
import assert from "node:assert/strict";
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { test } from "node:test";
import { channel, defaultChannels } from "../../demo/slack/seed.ts";
import { ben, chloe, finn, writesOf } from "../support/test-env.ts";
import { runCli } from "./capture.ts";
import { inCluster, onMachine, startInitEnv } from "./init-env.ts";

const approvers = ["--approvers", "ben,Chloe Martin,@finn"];

for (const policy of ["read-only", "one-approval", "two-approvals"])
  test(`the starting policy ${policy} loads without warnings, and its cases pass`, async (t) => {
    const { init, cli, path, read } = await startInitEnv(t);
    const { code, out, err } = await init([...inCluster, ...approvers, "--policy", policy]);
    assert.equal(code, 0, out + err);
    assert.match(out, /\d+ ok, 0 warnings, 0 failed/);
    assert.match(out, /In Slack, type: \/ops status\n$/);
    assert.equal((await cli(["policy", "test", path("countersign.test.yaml")])).out, "All 5 cases are as expected.\n");
    assert.equal(/\bpatch\b/.test(read("rbac-production.yaml")), policy !== "read-only");
    const schema = /^# yaml-language-server: \$schema=(.*)/.exec(read("countersign.yaml"))?.[1] ?? "";
    assert.equal(resolve(path("."), schema), resolve("countersign.schema.json"));
  });

test("Guarantee (secrets): init writes tokens only into a file that its owner alone can read", async (t) => {
  const { init, slack, directory, path, read, cli } = await startInitEnv(t);
  const { out, err } = await init([...inCluster, ...approvers]);
  const holding = readdirSync(directory).filter((name) =>
    [slack.botToken, slack.appToken].some((one) => read(name).includes(one)),
  );
  assert.deepEqual(holding, ["countersign.env"]);
  assert.equal(statSync(path("countersign.env")).mode & 0o777, 0o600);
  assert.doesNotMatch(out + err, /xoxb-\w|xapp-\w/);
  assert.match(read(".gitignore"), /^countersign\.env$/m);
  assert.match((await cli(["doctor"])).out, /ok {4}bot token/, "doctor finds the file by itself");
});

test("Guarantee (kubernetes): init changes nothing in a cluster", async (t) => {
  const { init, cluster } = await startInitEnv(t);
  assert.equal((await init([...inCluster, ...approvers])).code, 0);
  assert.ok(cluster.requests().length > 0);
  assert.deepEqual(writesOf(cluster), []);
});

test("it finds the Services that answer queries, and gives no right on Secrets unless Helm is picked", async (t) => {
  const { init, yaml, read } = await startInitEnv(t);
  assert.match((await init([...inCluster, ...approvers])).out, /with Prometheus, Alertmanager, Loki, .*Helm/);
  const { prometheus, alertmanager, loki } = yaml("countersign.yaml");
  assert.deepEqual(
    [prometheus, alertmanager, loki].map(([{ url }]) => url),
    [
      "http://kps-prometheus.monitoring.svc:9090",
      "http://kps-alertmanager.monitoring.svc:9093",
      "http://loki-gateway.monitoring.svc",
    ],
  );
  assert.doesNotMatch(read("rbac-production.yaml"), /^[^#]*[ []secrets\b/m);
});

test("each picked tool brings its verbs and its rights", async (t) => {
  const { init, read } = await startInitEnv(t);
  await init([...inCluster, ...approvers, "--with", "helm,argo-cd,rollouts"]);
  assert.match(
    read("countersign.yaml"),
    /name: production-tools, when: . clusters: production, .*(sync.*helm rollback|helm rollback.*sync)/,
  );
  assert.doesNotMatch(read("countersign.yaml"), /prometheus/);
  for (const resource of [/[ []secrets\b/, /applications/, /rollouts\/status/])
    assert.match(read("rbac-production.yaml"), resource);
});

test("on this machine the RBAC is for the context's user, and doctor leaves out what is not applied yet", async (t) => {
  const { init, read, path } = await startInitEnv(t);
  const { code, out } = await init([...onMachine, ...approvers]);
  assert.equal(code, 0, out);
  assert.match(out, /may not list Services/);
  assert.match(out, /--context admin apply -f .*rbac-production\.yaml\n2\. Start the bot/);
  assert.match(read("rbac-production.yaml"), /kind: User\n\s+name: bot\n/);
  assert.ok(!existsSync(path("values.yaml")));
});

test("an admin's context for the bot is named as such", async (t) => {
  const { init } = await startInitEnv(t);
  assert.match(
    (await init([...onMachine, ...approvers, "--context", "admin"])).out,
    /Warning: This context is an admin's/,
  );
});

test("people are picked by name, a missing channel is created with them, and an existing one is joined", async (t) => {
  const channels = [...defaultChannels, channel({ id: "C0LOG0001", name: "ops-log", members: [finn] })];
  const { init, yaml, read, slack } = await startInitEnv(t, { slack: { channels } });
  await init([...inCluster, ...approvers, "--audit-channel", "#Ops-Log"]);
  assert.deepEqual(yaml("countersign.yaml").groups, [
    { name: "engineers", slackUserGroup: "@platform" },
    { name: "approvers", members: [ben, chloe, finn] },
  ]);
  assert.match(read("countersign.yaml"), /# Ben Adeyemi, Chloe Martin, Finn Keller\n/);
  assert.ok(slack.channel("#approvals")?.members.includes(chloe));
  assert.ok(slack.channel("#ops-log")?.members.includes(slack.botUser));
});

test("both channels are created private with their people, and public ones of the usual names are passed over", async (t) => {
  const taken = [channel({ id: "C0TAKEN01", name: "approvals", members: [finn] })];
  const channels = [...defaultChannels.filter(({ name }) => name !== "countersign-audit"), ...taken];
  const { init, yaml, slack } = await startInitEnv(t, { slack: { channels } });
  await init([...inCluster, ...approvers]);

  const names = { approvals: "#countersign-approvals", audit: "#countersign-audit" };
  assert.deepEqual(yaml("countersign.yaml").channels, names);
  for (const name of Object.values(names)) {
    assert.equal(slack.channel(name)?.kind, "private");
    assert.deepEqual(slack.channel(name)?.members.toSorted(), ["U0ANA0001", ben, chloe, slack.botUser, finn]);
  }
  assert.deepEqual(slack.channel("#approvals")?.members, [finn]);
});

test("a name that a private channel without the bot has taken is reported as such", async (t) => {
  const hidden = channel({ id: "C0HIDDEN1", name: "approvals", kind: "private", members: [finn] });
  const { init } = await startInitEnv(t, { slack: { channels: [...defaultChannels, hidden] } });
  const { out } = await init([...inCluster, ...approvers]);
  assert.match(out, /#approvals \(name_taken\)\. It exists as a private or archived channel/);
});

const refusals: readonly (readonly [string, readonly string[], RegExp, Record<string, string>?])[] = [
  ["a guest as approver", ["--approvers", "gus"], /no full member, called “gus”/],
  [
    "a channel that other organisations read",
    ["--audit-channel", "ext-partner"],
    /other organisations can read #ext-partner/,
  ],
  ["a misspelt channel", ["--approvals-channel", "aprovals"], /sees no channel #aprovals/],
  ["an unknown context", ["--context", "prod"], /--context can't be “prod”. The choices are: admin, bot/],
  ["a flag that answers nothing", ["--issuer", "https://id.example"], /--issuer has no effect/],
  ["an image with a tag", ["--image", "registry.example/countersign:1"], /without a tag/],
  [
    "a policy that nobody could change",
    ["--engineers", "eve", "--approvers", "@security"],
    /Pick at least 2 approvers/,
  ],
  ["a missing token", [], /api\.slack\.com\/apps\?new_app=1&manifest_json=[\s\S]*SLACK_BOT_TOKEN is not set/, {}],
  ["a rotating token", [], /expires after 12 hours.*create a new app/, { SLACK_BOT_TOKEN: "xoxe.xoxb-1-abc" }],
  ["a token that slack.com does not know", [], /invalid_auth.*GovSlack/, { SLACK_BOT_TOKEN: "xoxb-1-abc" }],
  ["swapped tokens", [], /SLACK_BOT_TOKEN must begin with xoxb-/, { SLACK_BOT_TOKEN: "xapp-1-abc" }],
  [
    "a revoked token",
    [],
    /SLACK_BOT_TOKEN does not work \(auth.test: invalid_auth\)/,
    { SLACK_BOT_TOKEN: "xoxb-1-abc" },
  ],
];

for (const [what, flags, says, env] of refusals)
  test(`${what} is refused, and leaves nothing behind`, async (t) => {
    const { init, directory, slack } = await startInitEnv(t);
    const { code, out, err } = await init([...inCluster, ...approvers, ...flags], env);
    assert.notEqual(code, 0);
    assert.match(out + err, says);
    assert.deepEqual(readdirSync(directory), []);
    assert.equal(slack.channel("#approvals"), undefined);
  });

test("--allow-lockout writes such a policy, and doctor fails it", async (t) => {
  const { init } = await startInitEnv(t);
  const { code, out } = await init([...inCluster, "--engineers", "eve", "--approvers", "@security", "--allow-lockout"]);
  assert.equal(code, 1);
  assert.match(out, /Warning: Once this policy is in force[\s\S]*FAIL {2}policy changes/);
  const { err } = await init(["--add", "alerts", "--on-call", "eve", "--overwrite"]);
  assert.match(err, /nobody can approve a change of it[\s\S]*No file was written/);
});

test("a file that exists is changed only with --overwrite, and keeps its own lines", async (t) => {
  const { init, path, read, directory } = await startInitEnv(t);
  writeFileSync(path("values.yaml"), "# ours\r\nreplicas: 1\r\n");
  const { out, err } = await init([...inCluster, ...approvers]);
  assert.match(out, /^\+.*registry.example\/countersign/m);
  assert.match(err, /This would change .*values\.yaml\. To allow it, add --overwrite/);
  assert.deepEqual(readdirSync(directory), ["values.yaml"]);
  await init([...inCluster, ...approvers, "--overwrite"]);
  assert.match(read("values.yaml"), /^# ours\r\nreplicas: 1\r\nimage:/);
});

test("starting over prints every step again, and keeps no old case", async (t) => {
  const { init, path, cli } = await startInitEnv(t);
  await init([...inCluster, ...approvers]);
  rmSync(path("countersign.yaml"));
  const { out } = await init([...inCluster, ...approvers, "--policy", "read-only", "--overwrite"]);
  assert.match(out, /create secret generic countersign --from-env-file/);
  assert.equal((await cli(["policy", "test", path("countersign.test.yaml")])).code, 0);
});

test("a countersign.env in another format is left out with a warning, and only init refuses it", async (t) => {
  const { init, path, cli } = await startInitEnv(t);
  await init([...onMachine, ...approvers]);
  writeFileSync(path("countersign.env"), 'SLACK_BOT_TOKEN="quoted"\n');
  const { out, err } = await cli(["doctor"]);
  assert.match(err, /line 1: SLACK_BOT_TOKEN has quotes/);
  assert.match(out, /ok {4}configuration/);
  assert.equal((await init(["--add", "rbac"])).code, 1);
});

test("outside the pod, doctor says how to run it there, and calls none of the cluster's systems", async (t) => {
  const { init, cli } = await startInitEnv(t);
  await init([...inCluster, ...approvers]);
  const { out } = await cli(["doctor"]);
  assert.match(out, /FAIL {2}clusters: .*not a pod\.\n.*kubectl -n countersign exec[\s\S]* 1 failed/);
  assert.doesNotMatch(out, /Prometheus/);
});

test("a token that ends is named with its end", async (t) => {
  const token = `e30.${Buffer.from('{"exp":1800000000}').toString("base64url")}.x`;
  const { init } = await startInitEnv(t, { users: { short: { token } } });
  assert.match(
    (await init([...onMachine, ...approvers, "--context", "short"])).out,
    /token of this context ends at 2027-01-15T08:00/,
  );
});

test("--link holds the shipped manifest", async () => {
  const link = new URL((await runCli(["init", "--link"])).out);
  const { default: manifest } = await import("../../manifest.json", { with: { type: "json" } });
  assert.deepEqual(JSON.parse(link.searchParams.get("manifest_json") ?? ""), manifest);
});
