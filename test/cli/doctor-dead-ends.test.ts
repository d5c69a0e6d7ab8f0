// Tests that `countersign doctor` fails where nobody could act, and that its rights agree with `countersign rbac`.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { checkPolicyCanChange } from "../../src/approvals/simulate/who-could-act.ts";
import { podParts } from "../../src/cli/doctor/all-checks.ts";
import { runDoctor } from "../../src/cli/doctor.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { sendCommand } from "../support/chat.ts";
import { printedRights, startLinkedTestEnv, withMapping } from "../support/linked.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, chloe, startTestEnv } from "../support/test-env.ts";
import { runCli } from "./capture.ts";
import { type ConfigParts, configText } from "./config.ts";
import { house } from "./doctor-house.ts";

const groups = `  - { name: engineers, slackUserGroup: "@platform" }
  - { name: leads, slackUserGroup: "@payments-leads" }`;
const reads = "  - { name: reads, when: { actions: read }, allow: true }\n";
const changes = (when: string, approvals: string) =>
  `${reads}  - { name: changes, when: { actions: change, ${when} }, approvals: { ${approvals} } }`;

/** With the checks that need only Slack. The user group of the leads has these members. */
async function examine(t: TestContext, parts: Partial<ConfigParts>, leads: readonly string[] = [ben]) {
  const { slack, directory } = await house(t, { groups, ...parts });
  slack.setUsergroup("S0PAYLEAD", { users: leads });
  const env = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const file = join(directory, "countersign.yaml");
  const lines: string[] = [];
  const counts = await runDoctor({ file, env, write: (text) => lines.push(text), skip: podParts });
  return { ...counts, out: lines.join(""), file };
}

test("the checks that need the bot's own machine can be left out, and one line says so", async (t) => {
  const clusters = "  - { name: far, environment: test, kubeconfig: /nowhere/kubeconfig }";
  const { out, ok, warnings, failed } = await examine(t, { clusters, dataDirectory: "/nowhere/data" });
  assert.deepEqual([ok, warnings, failed], [out.match(/^ok/gm)?.length, 2, 0]);
  assert.match(out, /^warn {2}protected namespaces in far: One person can use apply, delete/m);
  assert.match(out, /^warn {2}harmful changes in far: One person can make a change with outage, data-loss/m);
  assert.match(out, /^skip {2}clusters, systems, directories, store: .* where the bot runs\.$/m);
  assert.doesNotMatch(out, /cluster far|data directory|audit log/);
});

test("Guarantee (policy): Doctor fails, and policy check warns, where a cluster or the rules need a sign-in that does not exist", async (t) => {
  const cluster = (more: string) =>
    `  - { name: far, environment: test, kubeconfig: /k, impersonation: { user: { claim: email, prefix: "" }${more} } }`;
  const locked = await examine(t, { clusters: cluster("") });
  assert.match(locked.out, /^FAIL {2}people in far: Nobody can use this cluster/m);
  const checked = await runCli(["policy", "check", locked.file]);
  assert.equal(checked.code, 0);
  assert.match(checked.err, /^warning: .*:3: clusters\[0\]\.impersonation: Nobody can use cluster far/);
  assert.equal((await examine(t, { clusters: cluster(", unlinked: { user: guest }") })).failed, 0);
  const all = await examine(t, { rules: "  - { name: all, when: { assurance: linked }, allow: true }" });
  assert.match(all.out, /^FAIL {2}rules: Nobody can do anything: every rule needs a sign-in/m);
  const votes = await examine(t, { rules: changes("groups: engineers", "count: 1, assurance: linked") });
  assert.match(votes.out, /^FAIL {2}rule changes: Nobody can approve: approvers must be signed in/m);
});

test("Guarantee (policy): Doctor fails where the groups are too small for a rule's approvals", async (t) => {
  const two = { rules: changes("groups: leads", "count: 2, from: leads") };
  const small = await examine(t, two, [ana, ben]);
  assert.match(small.out, /^FAIL {2}rule changes: No request could be approved: too few people are left for .*leads/m);
  assert.match(small.out, /^FAIL {2}policy changes: Nobody could change the policy\. Whoever asks/m);
  assert.equal((await examine(t, two, [ana, ben, chloe])).failed, 0);
  const one = await examine(t, { rules: changes("groups: [engineers, leads]", "count: 1, from: leads") });
  assert.match(one.out, /^warn {2}rule changes: When one of its approvers asks/m);
  assert.equal(one.failed, 0);
  const empty = await examine(t, { rules: changes("groups: leads", "count: 1, from: engineers") }, []);
  assert.match(empty.out, /^FAIL {2}rules: Nobody can change anything: the rules for that \(changes\)/m);
});

test("Guarantee (policy): A policy that nobody could change is found before it is needed", (t) => {
  const identity = `identity:
  baseUrl: https://ops.example.com
  provider: { title: Acme, issuer: "https://id.example.com", clientId: bot, groupsClaim: groups }
  slack: { clientId: "1.2" }`;
  const signedIn = {
    more: identity,
    clusters: `  - { name: a, environment: a, kubeconfig: /k, impersonation: { user: { claim: email, prefix: "" } } }`,
    groups: `  - { name: leads, members: [${ana}, ${chloe}], slackUserGroup: "@leads" }\n  - { name: admins, idpGroups: [admins] }`,
  };
  const why = (rules: string, leads: readonly string[], parts: Partial<ConfigParts> = {}) => {
    const text = configText({ dataDirectory: "/d", checkpoints: "/c", groups, rules, ...parts });
    const config = readConfig(writeTemporaryFile(t, "countersign.yaml", text));
    return checkPolicyCanChange(config, new Map([["leads", leads]]), Date.UTC(2027, 0, 3));
  };
  const rule = (when: string, approvals = "count: 1, from: leads") =>
    `  - { name: p, when: { verbs: policy apply, ${when} }, approvals: { ${approvals} } }`;
  assert.equal(why(rule("groups: leads"), [ana, ben]), null);
  assert.match(why(rule("groups: leads"), [ana]) ?? "", /too few people/);
  assert.match(why(reads, [ana, ben]) ?? "", /No rule lets anybody ask/);
  assert.match(why(changes("environments: test", "count: 1"), [ana, ben]) ?? "", /No rule lets anybody ask/);
  assert.match(why("  - { name: all, allow: true }", [ana, ben]) ?? "", /always needs an approval/);
  assert.equal(why(rule('hours: [{ days: [tue], from: "09:00", until: "17:00" }]'), [ana, ben]), null);
  const sure = rule("groups: leads", "count: 1, from: leads, assurance: linked");
  assert.match(why(sure, [ana, ben], signedIn) ?? "", /too few people/, "only Slack says that Ben is a lead");
  assert.equal(why(sure, [ana, chloe], signedIn), null);
  assert.equal(why(rule("groups: admins", "count: 2, from: admins"), [], signedIn), null);
});

test("the example's policy can be changed", () => {
  assert.equal(checkPolicyCanChange(readConfig("countersign.example.yaml"), new Map(), Date.now()), null);
});

test("doctor accepts what rbac prints, and names a verb that the policy has gained since", async (t) => {
  for (const mapping of ["", ', impersonation: { user: { claim: email, prefix: "" } }']) {
    const rules = `${reads}  - { name: changes, when: { verbs: [restart] }, allow: true }`;
    const { doctor, directory, cluster } = await house(t, { rights: [], rules });
    const file = join(directory, "countersign.yaml");
    const edit = (from: string, to: string) => writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
    edit("/kubeconfig }", `/kubeconfig${mapping} }`);
    const flags = ["--config", file, "--bot-user", "bot", "--users", "ana", "--no-constrained"];
    for (const object of await printedRights(flags)) cluster.objects.put(object);
    assert.doesNotMatch((await doctor()).out, /^(FAIL|warn) {2}(rights|impersonation) in/m);
    edit("[restart]", "[restart, sync]");
    assert.match((await doctor()).out, /^warn {2}\w+ in sample: The policy allows .*: sync\..*\n.*countersign rbac/m);
  }
});

/** Adds the cluster `other`. */
const second = (text: string) =>
  text.replace(
    / {2}- name: production\n(?: {4}.*\n)+/,
    (one) => one + one.replace("name: production", "name: other").replace("    default: true\n", ""),
  );

test("without sign-in, no answer sends people to it", async (t) => {
  const testEnv = await startTestEnv(t, { config: (text) => second(withMapping(text)) });
  await testEnv.startBot();
  for (const command of [
    "status",
    "status shop",
    "restart shop/checkout",
    "apps",
    "backups",
    "checks",
    "helm list",
    "changes",
    "whoami",
  ])
    assert.doesNotMatch(await sendCommand(testEnv, ana, command), /ops login/, command);
  assert.match(await sendCommand(testEnv, ana, "status"), /This bot has no sign-in/);
});

test("a rule that needs a sign-in does not send people to one that does not exist", async (t) => {
  const rule = "    - { name: all, when: { assurance: linked }, allow: true }\n";
  const testEnv = await startTestEnv(t, {
    config: (text) => text.replace(/^ {2}rules:\n(?:(?: {4}.*)?\n)+/m, `  rules:\n${rule}`),
  });
  await testEnv.startBot();
  const answer = await sendCommand(testEnv, ana, "status");
  assert.match(answer, /This bot has no sign-in/);
  assert.doesNotMatch(answer, /ops login/);
});

test("a verb without rights, because the policy never allows it in that cluster, is refused in the policy's name", async (t) => {
  const rules = `  rules:
    - { name: reads, when: { actions: read }, allow: true }
    - { name: elsewhere, when: { verbs: restart, clusters: other }, allow: true }
`;
  const testEnv = await startLinkedTestEnv(t, {
    rbac: ["--cluster", "production"],
    config: (text) => second(text).replace(/^ {2}rules:\n(?:(?: {4}.*)?\n)+/m, rules),
  });
  await testEnv.startBot();
  const answer = await sendCommand(testEnv, ana, "restart production:shop/cart");
  assert.match(answer, /The policy lets nobody run “restart” in cluster production/);
  assert.match(
    await sendCommand(testEnv, ana, /\/ops (can-i [^`\n]*)/.exec(answer)?.[1] ?? ""),
    /no policy rule allows it/,
  );
});
