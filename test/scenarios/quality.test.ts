// Tests data quality through the whole bot: results, history, quarantine, and gates in runbooks and rules.

import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { after, test } from "node:test";
import type { Output } from "../../demo/cluster/controllers/context.ts";
import { at } from "../../demo/cluster/json.ts";
import { cronJob } from "../../demo/cluster/seed/workload.ts";
import { putEndedJob } from "../../demo/quality/ended-job.ts";
import { until } from "../cluster/until.ts";
import { resultOf, rows } from "../features/quality/results.ts";
import { withVoteRetries } from "../features/quality/retry-votes.ts";
import { app, appKey, startGithub } from "../integrations/github-actions/server.ts";
import { breakGlass, breakGlassSection } from "../support/break-glass.ts";
import {
  approve,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  requestIn,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantPrinted, linkedPeople, linkOf, viewBinding, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { sharedTestEnv, withPolicy } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, chloe, dev, eve, writesOf } from "../support/test-env.ts";

const policy = `policy:
  rules:
    - { name: all, when: { actions: [read, own] }, allow: true }
    - { name: changes, when: { actions: change }, approvals: { count: 1, from: payments-leads } }
    - { name: no-logs, when: { verbs: logs, subjects: ${eve} }, deny: No logs. }
    - { name: no-jobs, when: { verbs: [run, apply], subjects: ${chloe} }, deny: Not by hand. }
    - name: good-prices
      when: { verbs: restart, quality: { dataset: "production:data/prices", account: runbooks, is: not-passed } }
      deny: The shop needs good prices.
    - { name: deploys, when: { actions: change, system: github-actions }, approvals: { count: 1, from: payments-leads } }
    - name: good-sales
      when: { verbs: workflow deploy, quality: { dataset: "production:data/sales", is: not-passed } }
      deny: Deployments need good sales.
    - name: all-of-eve
      when: { actions: change, subjects: ${eve}, quality: { dataset: "production:data/gone", is: not-passed } }
      deny: Nothing without data.
    - name: careful
      when: { verbs: scale, quality: { dataset: "production:data/gone", is: not-passed } }
      approvals: { count: 2, from: payments-leads }
`;
const runbooks = `accounts: [{ name: runbooks, title: Runbooks, user: runner, groups: ["oidc:readers"] }]
runbooks:
  - name: publish
    title: Publish
    version: 1
    account: runbooks
    namespace: data
    steps:
      - { name: ready, gate: "production:data/stock" }
      - { name: look, confirm: Go on? }
      - { name: load, command: run cronjob/stock-export, gate: "production:data/stock" }
  - name: hold
    title: Hold
    version: 1
    account: runbooks
    namespace: data
    steps: [{ name: hold, command: quarantine data/good, gate: "production:data/stock" }]
  - { name: misspelt, title: Misspelt, version: 1, account: runbooks, steps: [{ name: a, gate: "production:data/stok" }] }
`;

const github = await startGithub({ after });
const actions = {
  url: github.url,
  caFile: writeTemporaryFile({ after }, "ca.pem", github.ca),
  allowPrivateNetwork: true,
  app,
  clusters: "production",
  repositories: ["acme/shop"],
  people: { ana },
  protects: { environments: ["production"], pollEvery: "1m" },
};

/** By the name of the CronJob. */
const outputs = new Map<string, Output>();
const testEnv = await sharedTestEnv({
  config: (text) =>
    `${withMapping(withPolicy(policy)(text))}${runbooks}${breakGlassSection()}github-actions: ${JSON.stringify([actions])}\n`,
  program: (pod) => outputs.get(pod.metadata.labels?.["app.kubernetes.io/name"] ?? ""),
}).then(withVoteRetries);
const { objects } = testEnv.cluster;
await grantPrinted(testEnv.cluster, testEnv.configFile, ["--namespaces", "shop,data"]);
const apiGroup = "rbac.authorization.k8s.io";
for (const namespace of ["shop", "data"]) objects.put(viewBinding("oidc:readers", namespace));
const bind = (namespace: string, name: string, kind: string, subject: string) =>
  objects.put({
    apiVersion: `${apiGroup}/v1`,
    kind: "RoleBinding",
    metadata: { name: `to-${name}`, namespace },
    roleRef: { apiGroup, kind: "ClusterRole", name },
    subjects: [{ apiGroup, kind, name: subject }],
  });
const noLogs = [
  { apiGroups: ["", "batch"], resources: ["namespaces", "pods", "jobs", "cronjobs"], verbs: ["get", "list"] },
];
objects.put({ apiVersion: `${apiGroup}/v1`, kind: "ClusterRole", metadata: { name: "no-logs" }, rules: noLogs });
bind("data", "no-logs", "Group", "oidc:operators");
bind("shop", "view", "Group", "oidc:operators");
bind("data", "edit", "User", "runner");
const links = [ana, ben, chloe, dev, eve].map(
  (user) => [user, linkOf(`${user}@acme.example`, [user === dev ? "operators" : "readers"])] as const,
);
const clock = new JumpClock();
const { botToken, appToken, apiUrl } = testEnv.slack;
const secrets = {
  botToken,
  appToken,
  apiUrl,
  signingSecret: null,
  named: (name: string) => ({ APP_KEY: appKey })[name],
};
const start = () =>
  testEnv.startBot({ clock, pace: noRateLimit, secrets, wrapDirectory: linkedPeople(new Map(links)) });
await start();

const where = (name: string, namespace = "data") => ({ kind: "CronJob", namespace, name });
function put(name: string, labels: Record<string, string>, namespace = "data") {
  const made = cronJob({ namespace, name, image: "check:1", labels, restartPolicy: "Never" }, "0 3 * * *");
  objects.put(made);
  return objects.edit(where(name, namespace), { spec: { jobTemplate: { spec: { backoffLimit: 0 } } } });
}
const dataset = (name: string) => put(name, { "countersign.dev/quality": "great-expectations" });

/** A validation that ended so many hours ago. */
function validated(name: string, result: string, hoursAgo: number): void {
  const cron = objects.get(where(name)) ?? dataset(name);
  const pod = putEndedJob(objects, cron, Date.now() - hoursAgo * 3_600_000, 0);
  testEnv.cluster.writeLog({ namespace: "data", name: pod, container: name }, resultOf(result));
}
const said = () =>
  ["#general", "#platform-approvals", "#countersign-audit"].flatMap((one) => testEnv.slack.messages(one));
const sees = (what: RegExp) =>
  until({ what: what.source, withinMs: 60_000 }, async () => {
    clock.jump(100);
    return said().find((one) => what.test(messageText(one)));
  });

test("the last result, its trend and its findings are shown, also once the Jobs are gone", async () => {
  validated("orders", "gx-passed", 30);
  validated("orders", "gx-failed", 6);
  const answer = await sendCommand(testEnv, ana, "quality data");
  assert.match(answer, /^Data quality: 1 failed/);
  assert.match(answer, /orders\s+failed\s+50% ↓50\s+6h/);
  assert.match(answer, /2 of 4 checks passed, 2 failed\.\n• email: expect_column_values_to_match_regex \(1 row\)/);
  assert.match(
    await sendCommand(testEnv, ana, "checks quality data"),
    /The gate of the dataset data\/orders is closed\. Score 50%/,
  );
  assert.match(
    await sendCommand(testEnv, ana, `logs data/job/${objects.list("Job", "data")[1]?.metadata.name}`),
    /A validation result is left out/,
  );
  for (const { metadata } of objects.list("Job", "data")) objects.delete({ ...where(metadata.name), kind: "Job" });
  assert.match(await sendCommand(testEnv, ana, "quality data/orders"), /6h\s+failed\s+50% ↓50\s+30h\s+passed\s+100%/);
});

test("Guarantee (data quality): A person who may not read logs sees no validation result, not even a stored one", async () => {
  for (const [user, why] of [
    [eve, /rule no-logs denies “logs”/] as const,
    [dev, /You may not read logs in data/] as const,
  ]) {
    const answer = await sendCommand(testEnv, user, "quality data/orders");
    assert.match(answer, why);
    assert.doesNotMatch(answer, /%|email/);
    assert.match(await sendCommand(testEnv, user, "validate data/orders"), why);
  }
});

test("Guarantee (policy): Rules that restrict “run” or “apply” also restrict “validate” and “quarantine”", async () => {
  for (const verb of ["validate", "quarantine"])
    assert.match(await sendCommand(testEnv, chloe, `${verb} data/orders`), /Not by hand/);
});

test("Guarantee (data quality): A validation is reported as done only if its Job succeeds and its result passes", async () => {
  const cases = [
    ["good", resultOf("gx-passed"), 0, /is done and verified[\s\S]*has passed\. Score 100%/],
    ["bad", resultOf("gx-failed"), 0, /has not passed\. Score 50%/],
    ["silent", "All done.", 0, /has not passed\. The log has no result/],
    ["broken", resultOf("gx-passed"), 1, /has not passed\. Score 100%: 4 of 4 checks passed\. The Job failed/],
  ] as const;
  for (const [name, log, exitCode, says] of cases) {
    dataset(name);
    outputs.set(name, { lines: [log], exitCode });
    assert.match(
      await requestAndComplete(testEnv, ana, `validate data/${name}`, name === "good" ? /is done/ : /failed/),
      says,
    );
  }
});

test("a log that the cluster does not hand over ends in not confirmed", async () => {
  dataset("unread");
  const card = await requestChange(testEnv, ana, "validate data/unread");
  testEnv.cluster.failNext({ path: /unread.*\/log/ }, { status: 403 });
  await approve(testEnv, ben, card);
  assert.match(
    await waitForCardText(testEnv, card, /not confirmed/i),
    /succeeded\.[\s\S]*Its result could not be read/,
  );
});

test("Guarantee (data quality): Lifting a quarantine resumes only the CronJobs that were suspended by that quarantine alone", async () => {
  const label = (name: string) => ({ [`consumes.countersign.dev/${name}`]: "data" });
  put("export", label("orders"), "shop");
  put("both", { ...label("orders"), ...label("good") });
  put("off", label("orders"));
  put("other", { "consumes.countersign.dev/orders": "staging" });
  objects.edit(where("off"), { spec: { suspend: true } });
  const all = [where("export", "shop"), where("both"), where("off"), where("other")];
  const suspended = () => all.filter((one) => at(objects.get(one), "spec", "suspend") === true).map(({ name }) => name);
  const card = await requestChange(testEnv, ana, "quarantine data/orders");
  assert.match(messageText(card), /hold 2 CronJobs.*data\/other is not held: its label says “staging”/s);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  await requestAndComplete(testEnv, ana, "quarantine data/good");
  assert.deepEqual(suspended(), ["export", "both", "off"]);
  assert.match(
    await sendCommand(testEnv, ana, "quality data/good"),
    /is closed[\s\S]*quarantined\n.*It holds data\/both\./,
  );
  assert.match(await sendCommand(testEnv, ana, "quarantine data/orders"), /already in quarantine/);
  assert.match(await sendCommand(testEnv, ana, "run data/cronjob/both"), /data\/both is held: the dataset data\/good/);
  objects.edit(where("export", "shop"), { metadata: { labels: { "consumes.countersign.dev/orders": null } } });
  await requestAndComplete(testEnv, ana, "unquarantine data/orders");
  assert.deepEqual(suspended(), ["both", "off"]);
  await requestAndComplete(testEnv, ana, "unquarantine data/good");
  assert.deepEqual(suspended(), ["off"]);
  assert.doesNotMatch(
    JSON.stringify(objects.list("CronJob").map((one) => one.metadata.annotations)),
    /held-by|holds|quarantined/,
  );
});

test("Guarantee (data quality): An approved change waits while its quality gate is closed", async () => {
  const restart = "restart shop/deployment/search";
  assert.match(
    await sendCommand(testEnv, dev, restart),
    /needs good prices\. The gate of production:data\/prices could not be read/,
  );
  validated("prices", "gx-passed", 30);
  assert.match(await sendCommand(testEnv, dev, restart), /The gate of production:data\/prices is closed/);
  validated("prices", "gx-passed", 3);
  const card = await requestChange(testEnv, dev, restart);
  validated("prices", "gx-failed", 2);
  await approve(testEnv, ben, card);
  await sees(new RegExp(`${idOf(card)}[\\s\\S]*data/prices is closed`));
  assert.equal(
    objects.get({ kind: "Deployment", namespace: "shop", name: "search" })?.metadata.annotations?.[
      "countersign.dev/request"
    ],
    undefined,
  );
  validated("prices", "gx-passed", 1);
  await sees(new RegExp(`is done and verified \\(${idOf(card)}`));
});

test("Guarantee (data quality): A runbook step waits for its quality gate, and the gate is checked again before the step's change starts", async () => {
  assert.match(await sendCommand(testEnv, ana, "run misspelt"), /Step “a”: .*stok/);
  put("stock-export", {});
  validated("stock", "gx-failed", 5);
  const card = await requestChange(testEnv, ana, "run publish");
  await approve(testEnv, ben, card);
  await sees(/The gate of data\/stock is closed\. Score 50%/);
  validated("stock", "gx-passed", 4);
  await sees(/Go on\?[\s\S]*Confirm/);
  // A CronJob that was replaced gets a card of its own, so the step's request waits after the gate was open.
  objects.delete(where("stock-export"));
  put("stock-export", {});
  await sendCommand(testEnv, ana, `confirm ${idOf(card)}`);
  const step = await testEnv.card(({ text }) => /stock-export.*waits to be approved/.test(text));
  validated("stock", "gx-empty", 3);
  await approve(testEnv, ben, step);
  await sees(/The gate of data\/stock is closed\. A suite has no expectations/);
  const job = { kind: "Job", namespace: "data", name: `stock-export-${requestIn(step.text)}` };
  assert.equal(objects.get(job), undefined);
  validated("stock", "gx-warning", 2);
  await sees(new RegExp(`is done \\(run ${idOf(card)}`));
  assert.ok(objects.get(job));
});

test("a deployment in GitHub has waited all this time, and becomes a request once its gate is open", async () => {
  await sees(/Deployments need good sales/);
  assert.doesNotMatch(JSON.stringify(testEnv.slack.messages("#platform-approvals")), /run 104/);
  validated("sales", "gx-passed", 1);
  clock.jump(60_000);
  await sees(/run 104 .*waits to be approved/);
});

test("Guarantee (data quality): Break-glass replaces the extra approvals that a closed quality gate requires, but never overrides a gate that denies the change", async () => {
  const restart = await requestChange(testEnv, ana, "restart shop/deployment/search");
  validated("prices", "gx-failed", 0.9);
  assert.match(
    await sendCommand(testEnv, ana, `breakglass ${idOf(restart)} because the shop is down`),
    /data\/prices is closed.*Break-glass only replaces missing approvals/s,
  );
  const scale = await requestChange(testEnv, ana, "scale shop/deployment/search 3");
  assert.match(await breakGlass(testEnv, ana, { id: idOf(scale), target: "search" }), /starts without 2/);
  await waitForCardText(testEnv, scale, /is done and verified/);
});

test("in an outage a rule with verbs lets a rollback pass, one without does not, and neither stops a halt", async () => {
  assert.match(await sendCommand(testEnv, ana, "rollback shop/deployment/checkout --dry-run"), /Roll back checkout/);
  assert.match(await sendCommand(testEnv, eve, "rollback shop/deployment/checkout"), /Nothing without data/);
  assert.match(messageText(await requestChange(testEnv, eve, "halt because the shop is down")), /waits to be approved/);
});

/** The bot goes down after it has read the gate and before its write has arrived. Meanwhile the dataset fails. */
async function interrupted(text: string, path: RegExp, name: string): Promise<void> {
  validated(name, "gx-passed", 0.5);
  const card = await requestChange(testEnv, ana, text);
  testEnv.cluster.forgetRequests();
  testEnv.cluster.failNext({ path, method: "PATCH", isDryRun: false }, { status: 429, retryAfter: 1, times: 100 });
  await approve(testEnv, ben, card);
  await until({ what: "the write", withinMs: 60_000 }, async () => writesOf(testEnv.cluster)[0]);
  const stopped = testEnv.stopBot();
  // Over the seconds in which it would still finish.
  const hurry = setInterval(() => clock.jump(1_000), 100);
  await stopped.finally(() => clearInterval(hurry));
  testEnv.cluster.clearFaults();
  validated(name, "gx-failed", 0.4);
  await start();
  await sees(new RegExp(`Stopped: .*data/${name} is closed`));
}

test("Guarantee (data quality): An interrupted change is retried only if its quality gate is still open", async () => {
  const written = () => [
    at(objects.get({ kind: "Deployment", namespace: "shop", name: "search" }), "spec", "template"),
    objects.get(where("good"))?.metadata.annotations?.["countersign.dev/quarantined"],
  ];
  const before = written();
  await interrupted("restart shop/deployment/search", /deployments\/search$/, "prices");
  await interrupted("run hold", /cronjobs\/good$/, "stock");
  assert.deepEqual(written(), before);
});

test("no row has reached Slack or the database", async () => {
  await testEnv.stopBot();
  const refusals = (await testEnv.records()).filter(({ details }) => /good sales/.test(String(details.says)));
  assert.equal(refusals.length, 1, "a deployment that waits is in the audit log once, not at each poll");
  assert.doesNotMatch(JSON.stringify([said(), testEnv.slack.ephemerals(ana)]), rows);
  const stored = globSync(`${testEnv.directory}/data/store.db*`)
    .map((file) => readFileSync(file, "latin1"))
    .join();
  assert.ok(stored.includes("expect_column_values_to_match_regex") && !stored.includes("ROW-"));
  assert.deepEqual(
    testEnv.faults.filter((one) => one.startsWith("error")),
    [],
  );
});
