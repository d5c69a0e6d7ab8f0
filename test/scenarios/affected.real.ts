// Tests that the plan for a namespace's deletion lists what kubectl finds in it, with the installed package on a real cluster.
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { approve, idOf, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { installedPackage } from "../support/installed.ts";
import { startProgram } from "../support/program.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const rules = `  rules:
    - { name: vital, when: { actions: change, labels: { vital: "yes" } }, deny: It is vital. }
`;

test("the deletion of a namespace is decided by its contents, and a rollout in it voids no vote", async (t) => {
  const [cluster, { cli }] = await Promise.all([startTestCluster(), installedPackage()]);
  const there = (line) => output(cluster.kubectl("admin", "-n", "doomed", ...line.split(" ")));
  await createNamespace(cluster, "doomed");
  await there("create deployment web --image=registry.test/web:1 --replicas=2");
  await there("create secret generic key --from-literal=a=b");
  await there("create rolebinding look --clusterrole=view --group=nobody");
  await there("expose deployment web --port=80");
  await there("label deployment web vital=yes");
  await there("rollout status deployment/web --timeout=60s");
  const place = await startBotEnv(t, {
    directory: mkdtempSync(join(tmpdir(), "countersign-real-")),
    kubeconfig: cluster.kubeconfig("admin"),
    context: cluster.name,
    config: (text) => oneApproval(text).replace("kinds: namespace", "kinds: node").replace("  rules:\n", rules),
  });
  const bot = await startProgram(t, place, cli);
  t.after(() => cluster.stop());
  for (const target of ["namespace/doomed", "serviceaccount/default -n doomed"])
    assert.match(await sendCommand(place, ana, `delete ${target}`), /It is vital.*deployment\/web in doomed/);
  await there("label deployment web vital-");
  const kinds = (await there("api-resources --namespaced --verbs=delete -o name")).trim().split("\n");
  const contents = await there(`get ${kinds.filter((kind) => !kind.startsWith("events"))} -o name`);
  const card = await requestChange(place, ana, "delete namespace/doomed because it is unused");
  await there("rollout restart deployment/web");
  await there("rollout status deployment/web --timeout=60s");
  await approve(place, ben, card);
  await waitForCardText(place, card, /is done and verified/);
  await bot.stop();
  const { details } = (await place.records()).find((one) => one.request === idOf(card) && one.details.question);
  const listed = Object.values(details.question.affects).flat();
  assert.deepEqual(listed.map(({ kind, name }) => `${kind}/${name}`).sort(), contents.trim().split("\n").sort());
});
