// Tests runbook failures: a Job that never ends, a missing confirmation, an unavailable metric and a halt.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fakeEndpoint } from "../../demo/fakes/endpoints/fake.ts";
import {
  idOf,
  requestAndComplete,
  requestChange,
  requestIn,
  saysOf,
  sendCommand,
  sendCommandUntilSettled,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  grantAccountRights,
  jobOf,
  jumpWhenIdle,
  noRateLimit,
  replicasOf,
  startApprovedRun,
  waitForRunText,
  withRunbooks,
} from "../support/runbooks.ts";
import { withFastTime } from "../support/scenario-steps.ts";
import { serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, finn, writesOf } from "../support/test-env.ts";

let values: readonly string[] | null = ["0"];
const vector = () => ({
  resultType: "vector",
  result: values?.map((one, at) => ({ metric: { at: `${at}` }, value: [1, one] })),
});
const answer = () =>
  values === null ? { status: 503, body: {} } : { status: 200, body: { status: "success", data: vector() } };
const prometheus = await serveFake({ after }, { answer }, "nothing");
const endpoint = await serveFake({ after }, fakeEndpoint, "nothing");
const server = ({ url, ca }) =>
  `  - { name: shop, url: "${url}", allowPrivateNetwork: true, caFile: "${writeTemporaryFile({ after }, "ca.pem", ca)}" }\n`;

const grow = { name: "grow", command: "scale search 5", undo: "auto" };
const runbooks = {
  asks: { steps: [grow, { name: "look", confirm: "Well?" }] },
  endless: { steps: [grow, { name: "work", job: { spec: { ...jobOf().spec, suspend: true } }, timeout: "1h" }] },
  watch: { steps: [{ name: "errors", metric: { query: "errors", max: 1, for: "20s" }, timeout: "1h" }] },
  empty: {
    parameters: { node: { type: "string" } },
    steps: [{ name: "drain", command: "drain {{node}}", undo: "auto" }],
  },
  calls: {
    steps: [
      { name: "rest", wait: "1h" },
      { name: "purge", http: { endpoint: "shop", method: "POST", path: "/purge", body: { by: "{{run}}" } } },
    ],
  },
};
const rules = [{ name: "systems", when: { system: ["prometheus", "endpoints"] }, allow: true }];
const glass = 'breakglass: { groups: platform, notifyChannels: "#general", review: { group: engineers } }\n';
const testEnv = await sharedTestEnv({
  config: (text) =>
    `${withRunbooks(runbooks, rules)(text)}${glass}prometheus:\n${server(prometheus)}endpoints:\n${server(endpoint)}`,
});
grantAccountRights(testEnv);
const clock = new JumpClock();
await testEnv.startBot({ clock, pace: noRateLimit });
const hourMs = 3_600_000;

async function untilCalled(end) {
  while (!writesOf(testEnv.cluster).some(({ path, code }) => path.endsWith(end) && code >= 200)) await clock.wait(20);
}

test("nobody confirms: the deadline is shown beforehand, and the run undoes its steps", async () => {
  const id = await startApprovedRun(testEnv, "run asks");
  assert.match(
    await waitForRunText(testEnv, id, /Confirm/),
    /Deadline: [\s\S]* Then the step fails, and the run undoes its steps\./,
  );
  await jumpWhenIdle(testEnv, clock, () => hourMs);
  await waitForRunText(testEnv, id, /Nobody confirmed within 1h\. Nothing is left to undo/);
  assert.equal(replicasOf(testEnv, "search"), 2);
});

test("a Job that never ends has the step's deadline, and nothing is undone beside it", async () => {
  const id = await startApprovedRun(testEnv, "run endless");
  await untilCalled("/jobs");
  const [job] = testEnv.cluster.objects.list("Job", "shop");
  assert.equal(job.spec.activeDeadlineSeconds, 3_600);
  const step = job.metadata.annotations["countersign.dev/request"];
  assert.match(
    await sendCommandUntilSettled(testEnv, ana, `cancel ${step}`, /being written/),
    new RegExp(`stop run ${id}`),
  );
  await testEnv.stopBot();
  clock.jump(hourMs);
  await testEnv.startBot({ clock, pace: noRateLimit });
  await withFastTime(clock, waitForRunText(testEnv, id, /not end within 1h\. Its Job or command may still be/));
  await waitForRunText(testEnv, id, /Not undone: “grow”, “work”/);
  assert.equal(replicasOf(testEnv, "search"), 5);
});

for (const [what, given, says] of [
  ["is away", null, /Prometheus/],
  ["has no data", [], /no data/],
  ["is not a number", ["NaN"], /It is NaN/],
  ["is too high in one series", ["0", "2"], /It is 2, and must be at most 1/],
] as const)
  test(`a metric that ${what} does not hold`, async () => {
    values = given;
    const id = await startApprovedRun(testEnv, `run watch because it ${what}`);
    await waitForRunText(testEnv, id, says);
    await jumpWhenIdle(testEnv, clock, () => 2 * hourMs);
    await waitForRunText(testEnv, id, /did not hold in time/);
  });

test("a metric holds for its time, and an outage does not count as that", async () => {
  values = ["0.5"];
  const unseen = await startApprovedRun(testEnv, "run watch because unseen");
  await waitForRunText(testEnv, unseen, /It is 0\.5/);
  await jumpWhenIdle(testEnv, clock, () => 2 * hourMs);
  await waitForRunText(testEnv, unseen, /did not hold in time/);
  const id = await startApprovedRun(testEnv, "run watch because seen");
  await waitForRunText(testEnv, id, /It is 0\.5/);
  await jumpWhenIdle(testEnv, clock, () => 20_000);
  await waitForRunText(testEnv, id, /is done/);
});

test("a halt holds the next step, which is then sent once", async () => {
  const id = await startApprovedRun(testEnv, "run calls");
  await waitForRunText(testEnv, id, /Step 1:/);
  const halt = requestIn(await sendCommand(testEnv, ana, "halt because trouble"));
  await testEnv.slack.waitForMessage(saysOf(halt, "is done and verified"), 60_000);
  await jumpWhenIdle(testEnv, clock, () => hourMs);
  await waitForRunText(testEnv, id, /All changes are halted/);
  assert.equal(endpoint.calls.length, 0);
  await requestAndComplete(testEnv, ana, "unhalt because it is over");
  await jumpWhenIdle(testEnv, clock, () => 5_000);
  await waitForRunText(testEnv, id, /✓ purge: .*20\d/);
  assert.deepEqual(
    endpoint.calls.map(({ body }) => body),
    [{ by: id }],
  );
});

test("a drain that waits for a disruption budget ends when its run is stopped", async () => {
  const { objects } = testEnv.cluster;
  objects.edit(
    { kind: "PodDisruptionBudget", namespace: "shop", name: "payments" },
    { spec: { minAvailable: "100%" } },
  );
  const { metadata, spec } = objects.list("Pod", "shop").find((one) => one.metadata.name.startsWith("payments-"));
  const id = await startApprovedRun(testEnv, `run empty node=${spec.nodeName}`);
  await untilCalled(`${metadata.name}/eviction`);
  await sendCommand(testEnv, ana, `stop run ${id}`);
  await withFastTime(clock, waitForRunText(testEnv, id, /was stopped \(run/));
  assert.ok(objects.get({ kind: "Pod", namespace: "shop", name: metadata.name }));
  assert.ok(!objects.get({ kind: "Node", name: spec.nodeName }).spec.unschedulable);
});

test("break-glass starts no runbook", async () => {
  const card = await requestChange(testEnv, ana, "run asks because it is urgent");
  assert.match(
    await sendCommand(testEnv, finn, `breakglass ${idOf(card)} because nobody is awake at this hour`),
    /can't start a runbook/,
  );
});
