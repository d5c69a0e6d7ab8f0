// Tests DataOS resources and grants on one server, from a command pasted in Slack to a verified result.
import assert from "node:assert/strict";
import { globSync, readFileSync, statSync } from "node:fs";
import { after, test } from "node:test";
import { stringify } from "yaml";
import { fakeDataos, readSales } from "../../demo/fakes/dataos/fake.ts";
import { fakeDataosResources } from "../../demo/fakes/dataos/sample/fake.ts";
import { useCaseName } from "../../src/core/config/access-targets.ts";
import { at } from "../../src/core/json/json.ts";
import {
  approve,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { linkedPeople, linkOf } from "../support/linked.ts";
import { jumpWhenIdle, noRateLimit, waitForRunText, withRunbooks } from "../support/runbooks.ts";
import { goodToken, serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, dev, finn, slackViolationsOf } from "../support/test-env.ts";

const [world, access] = [fakeDataosResources(), fakeDataos()];
const isGrant = ({ path, body }) => path.includes("/grant/") || body?.type === "grant";
const api = await serveFake({ after }, { answer: (call) => (isGrant(call) ? access : world).answer(call) });
const reach = { caFile: writeTemporaryFile({ after }, "ca.pem", api.ca), tokenEnv: "DATAOS_TOKEN", claim: "dataos_id" };
const approvals = { count: 1, from: ["payments-leads", "platform"] };
const rules = [
  { name: "from-before", when: { system: "dataos", actions: "change", groups: "engineers" }, approvals },
  {
    name: "dataos-reads",
    when: { system: "dataos", verbs: "dataos *", actions: "read", groups: "platform" },
    allow: true,
  },
  {
    name: "dataos-changes",
    when: { system: "dataos", verbs: ["dataos *", "schedule"], actions: "change", groups: "platform" },
    approvals,
    limits: { replicas: 8 },
  },
  { name: "sandbox", when: { verbs: "dataos *", args: { workspace: "sandbox" } }, deny: "The sandbox is closed." },
];
const prices = { currency: "EUR", cpuHour: 0.04, memoryGiBHour: 0.005 };
const section = stringify({ dataos: [{ url: api.url, allowPrivateNetwork: true, ...reach }], prices });
const testEnv = await sharedTestEnv({
  config: (text) => withRunbooks({}, rules)(text).replace("runbooks: []\n", "") + section,
});

const target = { kind: "dataos", name: "dataos", title: "DataOS", base: api.url, privateAddresses: true, ...reach };
const role = {
  name: "sales",
  title: "Read sales",
  rules: null,
  scope: "cluster",
  credentials: [],
  maxForMs: 7_200_000,
  allowStreams: false,
};
const over = (config) => ({
  ...config,
  access: {
    ...config.access,
    targets: [{ ...target, roles: new Map([["sales", readSales]]) }],
    roles: [{ ...role, bound: { kind: "membership", target: "dataos", name: useCaseName(readSales) } }],
  },
});
const as = (id: string) => ({ ...linkOf(`${id}@acme.example`), claims: { dataos_id: id } });
const wrapDirectory = linkedPeople(
  new Map([
    [ana, as("anaexample")],
    [dev, as("benexample")],
  ]),
);
const [clock, hourMs, dayMs] = [new JumpClock(), 3_600_000, 86_400_000];
const until = (hour: number) => (hour * hourMs - (clock.now() % dayMs) + dayMs) % dayMs;
clock.jump(until(12));
const { slack } = testEnv;
const { botToken, appToken, apiUrl } = slack;
const named = (name: string) => (name === "DATAOS_TOKEN" ? goodToken : undefined);
const secrets = { botToken, appToken, apiUrl, signingSecret: null, identity: null, named };
await testEnv.startBot({ clock, pace: noRateLimit, over, wrapDirectory, secrets });

const kept = (name: string) => world.kept.get(`public/${name}`) ?? assert.fail(name);
const replicas = () => at(kept("cluster/minerva").resource, "cluster", "minerva", "replicas");
const flat = (text: string) => {
  if (process.env.SHOW) console.log(text);
  return text.replaceAll(/\s+/g, " ");
};

const answers: readonly (readonly [string, RegExp, string?])[] = [
  [
    "dataos-ctl get -t workflow -w public",
    /1 workflow resource of anaexample .*NAME RUNTIME STATUS VERSION TYPE WORKSPACE OWNER orders-nightly failed active v1 workflow public anaexample Others own 2 more/,
  ],
  ["dataos get -t workflow -a", /3 workflow resources in public/],
  ["dataos-ctl get -t secret -n warehouse -d", /^(?!.*sample-login-value).*login: "?\(hidden\)/],
  [
    'dataos-ctl -i "orders-nightly | v1 | workflow | public" get runtime',
    /: failed .*2 of 2 nodes ended.*NODE NAME PHASE .*CONTAINERS enrich-1-driver failed .*JOB NAME STACK/,
  ],
  ["dataos log orders-nightly --node enrich-1-driver -l 1", /^(?!.*Reading).*locked by a compaction/],
  [
    "dataos schedules",
    /\d{4}-\d\d-\d\d 0[23]:00 orders-nightly run 0 2 \* \* \* Europe\/Berlin it is paused churn-features .* minerva scale to 2 0 7/,
  ],
  ["dataos run nightly", /DataOS has no workflow nightly in public\./],
  ["dataos run clicks-stream", /is running now/],
  ["dataos get --id workflow:v1:a:sandbox", /The sandbox is closed/],
  ["dataos get -t workflow", /is not signed in, so the bot can't find them in DataOS/, finn],
  ["dataos delete workflow orders-nightly because x", /only a rule with “system: dataos, verbs: \["dataos \*"\]/, dev],
];

for (const [text, says, user = ana] of answers)
  test(`/ops ${text}`, async () => assert.match(flat(await sendCommand(testEnv, user, text)), says));

test("Guarantee (policy): A rule's replica limit applies to every way of scaling in DataOS", async () => {
  for (const text of [
    "dataos scale minerva 9",
    'dataos scaling minerva --cron "0 9 * * *" --replicas 9',
    'schedule "dataos-ctl scale -n minerva --replicas 9" daily at 13:00 UTC',
  ])
    assert.match(await sendCommand(testEnv, ana, text), /9 replicas; rule dataos-changes allows at most 8/, text);
});

test("the card of dataos scale shows what the replicas cost", async () => {
  const card = await requestChange(testEnv, ana, "dataos scale minerva 8");
  assert.match(
    flat(messageText(card)),
    /Cost per hour: 0.24 EUR → 0.96 EUR .* pods × \(2 cores × 0.04 \+ 8 GiB × 0.005\)/,
  );
  await sendCommand(testEnv, ana, `cancel ${idOf(card)}`);
});

test("a failed workflow is run again, and the run is followed to its end", async () => {
  const end = await requestAndComplete(
    testEnv,
    ana,
    "dataos-ctl runtime re-run -t workflow -n orders-nightly because the table is free",
  );
  assert.match(flat(end), /Run the DataOS workflow orders-nightly in public/);
  assert.partialDeepStrictEqual(kept("workflow/orders-nightly").run, { number: 2, status: "succeeded" });
});

test("a run that the bot follows can be stopped", async () => {
  world.next.looks = Infinity;
  const card = await requestChange(testEnv, ana, "dataos run orders-nightly because once more");
  await approve(testEnv, ben, card);
  await slack.waitUntil(() => kept("workflow/orders-nightly").run?.number === 3 || undefined, "the run", 60_000);
  await requestAndComplete(testEnv, ana, "dataos stop orders-nightly because it hangs");
  assert.match(flat(await waitForCardText(testEnv, card, /failed/)), /The run of orders-nightly was stopped/);
});

test("DataOS' own refusal ends a deletion", async () => {
  assert.match(
    flat(await requestAndComplete(testEnv, ana, "dataos delete depot lakehouse because x", /failed/)),
    /dependency of public\/workflow\/orders-nightly/,
  );
});

async function applied(manifest: string) {
  const before = new Set(slack.messages("#platform-approvals").map(({ ts }) => ts));
  await slack.as(ana).command("#general", "/ops", "dataos apply -w public because it is new");
  await slack.waitForModal(ana);
  await slack.as(ana).submit({ manifest });
  const card = await testEnv.card(
    ({ ts, text }) => !before.has(ts) && /DataOS secret .* waits to be approved/.test(text),
  );
  while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  return card;
}

const secret =
  "name: warehouse\r\nversion: v1\r\ntype: secret\r\nsecret:\r\n  type: key-value\r\n  acl: rw\r\n  data: { login: plum-tree-42 }\r\n";

test("apply shows the difference, and asks again when the resource changed before the approval", async () => {
  const card = await applied(secret);
  assert.match(
    flat(messageText(card)),
    /secret\.acl: r → rw secret\.data\.login: \(hidden\) → \(hidden, from the manifest\)/,
  );
  const theirs = { ...kept("secret/warehouse").resource, description: "theirs" };
  kept("secret/warehouse").resource = theirs;
  await approve(testEnv, ben, card);
  const again = await testEnv.card(
    (one) => /waits to be approved/.test(one.text) && /description: theirs → \(removed\)/.test(messageText(one)),
  );
  assert.equal(kept("secret/warehouse").resource, theirs);
  await approve(testEnv, ben, again);
  flat(await waitForCardText(testEnv, again, /is done and verified/));
  assert.equal(at(kept("secret/warehouse").resource, "secret", "data", "login"), "plum-tree-42");
});

test("the bot's own schedule scales a cluster and goes back, unless somebody has changed it", async () => {
  const card = await requestChange(testEnv, ana, 'schedule "dataos scale minerva 5" daily at 13:00 UTC until 15:00');
  flat(messageText(card));
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const id = idOf(card);
  await jumpWhenIdle(testEnv, clock, () => until(13));
  await waitForRunText(testEnv, `${id}-1`, /Step 2:/);
  assert.equal(replicas(), 5);
  await jumpWhenIdle(testEnv, clock, () => until(15));
  flat(await waitForRunText(testEnv, `${id}-1`, /is done/));
  assert.equal(replicas(), 2);
  await jumpWhenIdle(testEnv, clock, () => until(13));
  await waitForRunText(testEnv, `${id}-2`, /Step 2:/);
  await requestAndComplete(testEnv, ana, "dataos scale minerva 7 because of the month's end");
  await jumpWhenIdle(testEnv, clock, () => until(15));
  flat(await waitForRunText(testEnv, `${id}-2`, /has 7 replicas, not 5/));
  assert.equal(replicas(), 7);
  await sendCommand(testEnv, ana, `unschedule ${id}`);
});

test("the rule from before still gives a use case, which ends by itself", async () => {
  await requestAndComplete(testEnv, dev, "grant me sales for 1h because of a report");
  assert.partialDeepStrictEqual([...access.grants.values()], [{ grant: { subjects: ["users:id:benexample"] } }]);
  assert.match(
    await sendCommand(testEnv, ana, `dataos delete grant ${[...access.grants.keys()][0]}`),
    /can't be applied or deleted here/,
  );
  await jumpWhenIdle(testEnv, clock, () => 2 * hourMs);
  await slack.waitUntil(() => access.grants.size === 0 || undefined, "the end of the grant", 60_000);
});

test("no secret value reached Slack, a log or the data directory", async () => {
  await testEnv.stopBot();
  const files = globSync(`${testEnv.directory}/**/*`).filter((file) => statSync(file).isFile());
  const shown = JSON.stringify([slack.messages("#platform-approvals"), slack.ephemerals(ana), testEnv.faults]);
  assert.ok(files.some((file) => readFileSync(file, "latin1").includes("public/secret/warehouse")));
  for (const text of [shown, ...files.map((file) => readFileSync(file, "latin1"))])
    assert.ok(!/plum-tree-42|sample-login-value/.test(text));
  assert.deepEqual(slackViolationsOf(slack), []);
});
