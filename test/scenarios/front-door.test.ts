// Tests the ways in: App Home, the examples of `help`, and what a Forbidden answer offers.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import type { Obj } from "../../demo/slack/records.ts";
import { configure } from "../docs/guides/configure.ts";
import { DemoPlayer } from "../docs/guides/on-demo.ts";
import { messageText, requestIn, sendCommandUntilSettled } from "../support/chat.ts";
import { type SignedInDemo, startSignedInDemo } from "../support/signed-in-demo.ts";
import { ana, ben, dev, eve } from "../support/test-env.ts";

const noGuide = { name: "none", additions: [], settings: [], steps: [], mainSteps: [] };
const ownRules = `  rules:
    - { name: no-grants, when: { verbs: grant, groups: security }, deny: Security asks for no access. }
    - { name: not-billing, when: { actions: read, namespaces: billing, groups: security }, deny: It is private. }
`;

const demo = await startSignedInDemo((text) => text.replace(/(?<=^policy:\n) {2}rules:\n/m, ownRules));
after(() => demo.stop());
const afterInit = await startSignedInDemo((text) => configure(text, noGuide));
after(() => afterInit.stop());
const player = new DemoPlayer(demo);

const manifest = (namespace: string): string =>
  JSON.stringify({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "hello", namespace },
    spec: {
      selector: { matchLabels: { app: "hello" } },
      template: { metadata: { labels: { app: "hello" } }, spec: { containers: [{ name: "web", image: "web:v1" }] } },
    },
  });

async function homeOf({ slack }: SignedInDemo, user: string): Promise<readonly Obj[]> {
  const before = slack.homeOf(user);
  await slack.as(user).openHome();
  const isNew = (home: unknown): boolean => JSON.stringify(home) !== JSON.stringify(before);
  return (await slack.waitForHome(user, isNew, 30_000)).view.blocks as readonly Obj[];
}

const labelsOf = (blocks: readonly Obj[]): readonly string[] => pressablesOf(blocks).map(({ label }) => label);

/** Returns what Slack got back, which holds the errors under the fields. */
async function submitManifest({ slack }: SignedInDemo, namespace: string): Promise<string> {
  await slack.as(ana).command("#general", "/ops", "apply");
  await slack.waitForModal(ana, (view) => JSON.stringify(view).includes("Manifest, as a file"), 30_000);
  return JSON.stringify(await slack.as(ana).submit({ manifest: manifest(namespace) }));
}

async function requestHello(on: SignedInDemo): Promise<string> {
  await submitManifest(on, "shop");
  const findCard = () => on.slack.messages("#platform-approvals").find(({ text }) => text.includes("hello"));
  return requestIn((await on.slack.waitUntil(findCard, "The card", 30_000)).text);
}

for (const [name, on] of Object.entries({ "the demo": demo, "the defaults of init": afterInit }))
  test(`each example that help shows of a main job works on ${name}`, async () => {
    const one = new DemoPlayer(on);
    const pages: string[] = [];
    for (const page of ["status", "apply", "rollback", "grant", "undo"]) pages.push(await one.say(`ana: help ${page}`));
    const [mainJobs = ""] = /Main jobs.*?Fix it/s.exec(await one.say("ana: help")) ?? [];

    const examples = pages.flatMap(
      (page) => page.split("For example")[1]?.match(/(?<=\/ops )(?!undo REQUEST).*/g) ?? [],
    );
    assert.ok(examples.length >= 13, examples.join("\n"));
    for (const job of ["status", "apply", "rollback", "grant"])
      assert.ok(mainJobs.includes(`/ops ${examples.find((example) => example.startsWith(job))} `), mainJobs);

    for (const example of examples) {
      const answer = await one.say(`ana: ${example.replace("@PERSON", `<@${ben}>`)}`);
      // The news that the last example was cancelled can come with this answer.
      assert.doesNotMatch(answer, /⛔(?!.*\n?Cancelled by ana)|Did you mean/, example);
      if (/^(?:status|apply)/.test(example)) continue;
      assert.match(await one.say(`ana: cancel ${requestIn(answer)}`), /cancelled/i, example);
    }
  });

test("help tells how an apply is undone, also where no rule allows the undo of a Rollout", async () => {
  const one = new DemoPlayer(afterInit);
  assert.match(await one.say("ana: help apply"), /Plan the undo.*\/ops undo REQUEST/s);

  const id = await requestHello(afterInit);
  await one.say(`ben: approve ${id}`);
  await sendCommandUntilSettled(afterInit, ana, "help undo", /^(?!.*Your last changes)/s);
  const page = await one.say("ana: help undo");
  assert.match(page, new RegExp(`Undo a request.*/ops undo REQUEST.*Your last changes.*${id}`, "s"));
  assert.doesNotMatch(page, /Rollout/);
  assert.match(await one.say("ana: press Plan the undo"), /delete production:shop\/deployment\/hello/i);
  assert.doesNotMatch(await one.say("eve: help undo"), /Your last changes/);
});

test("Home leads to the main jobs that the person may use, and to help", async () => {
  const home = await homeOf(demo, ana);
  const opens: Readonly<Record<string, RegExp>> = {
    Status: /billing\/invoices/,
    "Apply…": /Manifest/,
    "Roll back…": /Workload or Rollout/,
    "Undo…": /Undo a request/,
    "Request access…": /For how long/,
    Help: /Main jobs/,
  };
  assert.deepEqual(labelsOf(home).slice(0, 6), Object.keys(opens));

  for (const [label, shows] of Object.entries(opens)) {
    const button = pressablesOf(home).find((one) => one.label === label);
    assert.ok(button !== undefined);
    await demo.slack.as(ana).click("home", button.id);
    await demo.slack.waitForModal(ana, (view) => shows.test(JSON.stringify(view)), 30_000);
    await demo.slack.as(ana).closeModal();
  }

  assert.ok(!labelsOf(await homeOf(demo, eve)).includes("Request access…"));
  assert.deepEqual(
    labelsOf(await homeOf(afterInit, dev)).filter((label) => label in opens && label !== "Help"),
    [],
  );
});

test("“Broken now” has the problems of status in the same words, as far as the policy shows them", async () => {
  const status = await player.say("dev: status");
  const problems = [...status.matchAll(/^\s*(?:🔴|⚠️) (\S+\/\S+ .*)$/gm)].map(([, line = ""]) => line);
  assert.ok(problems.includes("data/nightly-load CronJob failed"), status);

  const home = messageText({ text: "", blocks: await homeOf(demo, dev) }).replaceAll(/\s+/g, " ");
  for (const line of problems) assert.ok(home.includes(line), `${line} is not in: ${home}`);
  assert.doesNotMatch(home, /recommender/, "a rollout that waits by design is not broken");
  assert.doesNotMatch(JSON.stringify(await homeOf(demo, eve)), /invoices/);
});

test("a workload that was never created is no recent target", async () => {
  const id = await requestHello(demo);
  await player.say(`ben: deny ${id} because it is not needed`);

  const labels = labelsOf(await homeOf(demo, ana));
  assert.ok(labels.includes("shop/checkout") && !labels.includes("shop/hello"), labels.join());
});

test("a Forbidden read offers the narrowest role that covers it, and works with that grant", async () => {
  const offered = {
    "get pods -n data": "grant me read-logs on production:data/ for 30m",
    "logs etl -n data": "grant me read-logs on production:data/ for 30m",
    "kubectl get pods -n data | grep etl": "grant me read-logs on production:data/ for 30m",
    "get configmaps -n data": "grant me view on production:data/ for 30m --as binding",
  };
  for (const [read, grant] of Object.entries(offered)) {
    const answer = await player.say(`chloe: ${read}`);
    assert.ok(answer.includes(`/ops ${grant}\n`), `${read}: ${answer}`);
    assert.doesNotMatch(answer, /cluster's admin/);
  }

  const id = requestIn(await player.say("chloe: press Request view for 30m"));
  for (const voter of ["ben", "finn"]) await player.say(`${voter}: approve ${id}`);
  const answer = await sendCommandUntilSettled(demo, "U0CHLOE01", "get configmaps -n data", /Forbidden/);
  assert.doesNotMatch(answer, /Forbidden|no permission/);
});

test("no grant is offered that the policy denies, that no role covers, or for a change", async () => {
  for (const line of [
    "eve: get pods -n data",
    "ana: get pods -A -o yaml --field-selector a=b",
    "ana: get componentstatuses",
  ])
    assert.doesNotMatch(await player.say(line), /\/ops grant/, line);
  assert.match(await player.say("eve: get pods -n data"), /Forbidden.*Ask the cluster's admin/s);
  assert.doesNotMatch(await player.say("ana: delete pods -l app=etl -n data"), /\/ops grant/);
});

test("a mistyped namespace gets the one that exists, if the person may see that name", async () => {
  assert.match(await player.say("ana: get pods -n shpo"), /no namespace “shpo”.*Did you mean the namespace shop\?/s);
  const submitted = await submitManifest(demo, "shpo");
  const shown = () => submitted + JSON.stringify(demo.slack.openModalOf(ana));
  await demo.slack.waitUntil(() => shown().includes("shpo”") || undefined, "The form's error", 30_000);
  assert.match(shown(), /no namespace “shpo”.*Did you mean the namespace shop\?/s);

  for (const line of ["get pods -n biling", "status biling"]) {
    assert.match(await player.say(`ana: ${line}`), /billing/);
    assert.doesNotMatch(await player.say(`eve: ${line}`), /billing/);
  }
});

test("a person who may not list namespaces is not told which exist", async () => {
  demo.objects.edit({ kind: "ClusterRoleBinding", name: "acme:overview" }, { subjects: [] });

  // The bot has cached no review of Finn's rights, since he has read nothing so far.
  assert.match(await player.say("finn: get pods -n shpo"), /Forbidden.*Did you mean the namespace shop\?/s);
  assert.doesNotMatch(await player.say("finn: get pods -n dtaa"), /no namespace|\bdata\b|\/ops grant/);
});
