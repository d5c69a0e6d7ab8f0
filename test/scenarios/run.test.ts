// Tests running a CronJob by hand: the Job is created as kubectl would, exactly once, and watched until it ends.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asObjects, at } from "../../demo/cluster/json.ts";
import { DEMO_BROKEN_IMAGES } from "../../demo/cluster/seed/demo.ts";
import { approve, idOf, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { fastClock } from "../support/fast-clock.ts";
import { faultOnce } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const cronJob = { kind: "CronJob", namespace: "data", name: "nightly-load" };

test("a CronJob is run once, though the answer is lost, and its end is told", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot({ clock: fastClock(4) });
  const { objects } = testEnv.cluster;
  const made = () => objects.list("Job", "data").filter(({ metadata }) => metadata.name.startsWith("nightly-load-r-"));
  const card = await requestChange(testEnv, ana, "run cronjob/nightly-load because last night's run failed");
  const isCreation = ({ method, path, query }: { method: string; path: string; query: URLSearchParams }) =>
    method === "POST" && path.endsWith("/jobs") && !query.has("dryRun");
  faultOnce(testEnv.cluster, isCreation, { dropReplyAfterEffect: true });
  await approve(testEnv, ben, card);
  const name = `nightly-load-${idOf(card)}`;
  assert.match(await waitForCardText(testEnv, card, /is done and verified/), new RegExp(`Job ${name} succeeded\\.`));
  const [job, ...others] = made();
  assert.deepEqual([job?.metadata.name, others.length], [name, 0]);
  assert.equal(job?.metadata.annotations?.["cronjob.kubernetes.io/instantiate"], "manual");
  const { uid = "" } = objects.get(cronJob)?.metadata ?? {};
  assert.deepEqual(job?.metadata.ownerReferences, [
    { apiVersion: "batch/v1", kind: "CronJob", name: "nightly-load", uid, controller: true },
  ]);
  assert.match(await sendCommand(testEnv, ana, `logs data/job/${name}`), /Log of nightly-load-/);
});

test("a job that fails is a failure, with the reason", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot({ clock: fastClock(4) });
  const { objects } = testEnv.cluster;
  const template = at(objects.get(cronJob), "spec", "jobTemplate", "spec", "template", "spec");
  const containers = asObjects(at(template, "containers")).map((one) => ({ ...one, image: DEMO_BROKEN_IMAGES[0] }));
  const spec = { template: { spec: { containers, restartPolicy: "Never" } }, backoffLimit: 0 };
  objects.edit(cronJob, { spec: { jobTemplate: { spec } } });
  const card = await requestChange(testEnv, ana, "run cronjob/nightly-load");
  await approve(testEnv, ben, card);
  const said = await waitForCardText(testEnv, card, /failed/);
  assert.match(said, /Job nightly-load-r-\w+ failed: Job has reached the specified backoff limit\. Its log:/);
});
