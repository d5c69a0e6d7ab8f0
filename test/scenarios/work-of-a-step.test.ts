// Counts the statements and cluster calls of a runbook step on SQLite, and holds them to their bounds.
import assert from "node:assert/strict";
import { after, mock, test } from "node:test";
import { Worker } from "node:worker_threads";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import type { WorkerMessage } from "../../src/store/worker-messages.ts";
import { idleClock } from "../support/idle-clock.ts";
import {
  grantAccountRights,
  noRateLimit,
  startApprovedRun,
  waitForRunText,
  withRunbooks,
} from "../support/runbooks.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";

/** With its share of the two plannings of the whole run. The cluster's numbers have no room. */
const bounds = {
  pause: { statements: 95, calls: 12 },
  restart: { statements: 95, calls: 16 },
  scale: { statements: 95, calls: 16 },
};
/** What a run costs once is in both, and so not in their difference. */
const lengths = { short: 2, long: 8 };

const appsOf = (name: string, count: number) => Array.from({ length: count }, (_, index) => `${name}-${index}`);
const runs = Object.keys(bounds).flatMap((verb) =>
  Object.entries({ first: 1, ...lengths }).map(([size, count]) => ({ verb, name: `${verb}-${size}`, count })),
);
const runbooks = runs.map(({ verb, name, count }) => [
  name,
  {
    steps: appsOf(name, count).map((app) => ({ name: app, command: `${verb} ${app}${verb === "scale" ? " 2" : ""}` })),
  },
]);

const store = { statements: 0, unanswered: 0, threads: new WeakSet<Worker>() };
const post = Worker.prototype.postMessage;
mock.method(Worker.prototype, "postMessage", function (this: Worker, ...sent: [Partial<WorkerMessage> | null]) {
  const { statements } = sent[0] ?? {};
  if (statements !== undefined) {
    if (!store.threads.has(this)) store.threads.add(this.on("message", () => (store.unanswered -= 1)));
    store.statements += statements.length;
    store.unanswered += 1;
  }
  post.apply(this, sent);
});

const clock = idleClock();
const testEnv = await sharedTestEnv({
  config: withRunbooks(Object.fromEntries(runbooks)),
  slack: { clock: clock.ofSlack },
  podReadyMs: 1,
});
after(clock.stop);
const { cluster, slack } = testEnv;
grantAccountRights(testEnv);
for (const { name, count } of runs)
  for (const app of appsOf(name, count))
    cluster.objects.put(
      deployment({ namespace: "shop", name: app, image: "registry.acme.example/shop/web:v1", replicas: 1 }),
    );
await testEnv.startBot({ clock, pace: noRateLimit });
clock.run(() =>
  store.unanswered > 0 ? null : `${store.statements} ${slack.calls().length} ${cluster.requests().length}`,
);

/** Health checks, discovery and access reviews come with time, and not with steps. */
const callsSoFar = () => cluster.requests().filter(({ path }) => path.includes("/namespaces/shop/")).length;

async function workOf(runbook: string) {
  const before = { statements: store.statements, calls: callsSoFar() };
  await waitForRunText(testEnv, await startApprovedRun(testEnv, `run ${runbook}`), /All steps are done/);
  // Until the last message has gone out, and the job that would have recovered the last step has run.
  await clock.wait(11_000);
  return { statements: store.statements - before.statements, calls: callsSoFar() - before.calls };
}

for (const [verb, bound] of Object.entries(bounds))
  test(`a ${verb} step stays within its statements and cluster calls`, async (t) => {
    await workOf(`${verb}-first`);
    const [short, long] = [await workOf(`${verb}-short`), await workOf(`${verb}-long`)];
    for (const part of ["statements", "calls"] as const) {
      const ofStep = (long[part] - short[part]) / (lengths.long - lengths.short);
      t.diagnostic(`${part}: ${ofStep}`);
      assert.ok(ofStep <= bound[part], `${ofStep} ${part} for a step, and the bound is ${bound[part]}`);
    }
    assert.deepEqual(testEnv.faults, []);
  });
