// Tests with the whole bot that no answer shows what a pod wrote of the values that are hidden in its spec.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import { victorialogs } from "../../src/integrations/victorialogs/index.ts";
import { approve, idOf, messageText, requestChange, sendCommand } from "../support/chat.ts";
import { withFreeCommands } from "../support/pod-commands.ts";
import { serveFake } from "../support/serve-fake.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben } from "../support/test-env.ts";

const secrets = ["Wd4rT9kLx2PqN7vB", "Gy6mC3sZh8JwE5uA", "Pf2bK7xDq4VnY9tM", "7e3a".repeat(16)] as const;
const env = [
  { name: "DB_PASSWORD", value: secrets[0] },
  { name: "DATABASE_URL", value: `postgres://till:${secrets[1]}@db.shop/till` },
  { name: "RELAY", value: `post:${secrets[2]}@relay.example:587` },
  { name: "HOOK_MAC", value: secrets[3] },
];
const written = `error: could not sign in with ${secrets.join(" or ")}`;
const anySecret = new RegExp(secrets.map((secret) => secret.slice(0, 8)).join("|"));

const kept = await loadFake(victorialogs);
const answer: typeof kept.answer = (call) =>
  JSON.parse(JSON.stringify(kept.answer(call)).replaceAll("card network timeout", written));
const api = await serveFake({ after }, { answer }, "nothing");
const caFile = writeTemporaryFile({ after }, "ca.pem", api.ca);
const server = `{ url: "${api.url}", allowPrivateNetwork: true, caFile: "${caFile}", clusters: production }`;
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
];
const testEnv = await sharedTestEnv({
  config: (text) => `${withFreeCommands(rules)(text)}victorialogs: [${server}]\n`,
});
const { slack, cluster } = testEnv;
const { objects } = cluster;

const metadata = { namespace: "shop", name: "till" };
const spec = { containers: [{ name: "app", image: "registry.acme.example/shop/till:v1", env }] };
const pod = objects.put({ apiVersion: "v1", kind: "Pod", metadata, spec });
objects.edit(
  { kind: "Deployment", namespace: "shop", name: "payments" },
  { spec: { template: { spec: { initContainers: spec.containers } } } },
);
await testEnv.startBot();

const putEvent = (name: string, uid: string) =>
  objects.put({
    apiVersion: "v1",
    kind: "Event",
    metadata: { namespace: "shop", name: `${name}.1` },
    involvedObject: { apiVersion: "v1", kind: "Pod", namespace: "shop", name, uid },
    type: "Warning",
    reason: "Unhealthy",
    message: `Readiness probe failed: ${written}`,
    lastTimestamp: pod.metadata.creationTimestamp ?? null,
  });

function assertHidden(text: string, command: string): void {
  assert.doesNotMatch(text, anySecret, command);
  assert.match(text, /could not sign in with (?:\[redacted|\*\*\*)/, `${command}: ${text}`);
}

async function assertAnswersHidden(commands: readonly string[]): Promise<void> {
  for (const command of commands) assertHidden(await sendCommand(testEnv, ana, command), command);
}

test("Guarantee (secrets): What is hidden in a pod's spec is hidden in its log, and no search finds it", async () => {
  await slack.waitUntil(
    () => objects.get({ kind: "Pod", ...metadata })?.status?.phase === "Running",
    "the pod",
    60_000,
  );
  cluster.writeLog({ ...metadata, container: "app" }, written);
  await assertAnswersHidden(["logs pod/till -n shop", "logs pod/till -n shop | grep sign"]);
  assert.match(await sendCommand(testEnv, ana, "logs pod/till -n shop --grep Wd4r"), /no matching lines/);
});

test("Guarantee (secrets): What is hidden in a pod's spec is hidden in the output of a command", async () => {
  cluster.execs.play = () => ({ stdout: `${written}\n` });
  const card = await requestChange(testEnv, ana, "exec pod/till -n shop -- report");
  await approve(testEnv, ben, card);
  const isOutput = (text: string) => text.includes(idOf(card)) && text.includes("sign in");
  const output = await slack.waitUntil(
    () => slack.directMessages(ana).map(messageText).find(isOutput),
    "the output",
    60_000,
  );
  assertHidden(output, "exec");
});

test("it is hidden in a log system's lines and patterns, also of a pod that the bot never saw", async () => {
  await assertAnswersHidden(["search timeout payments", "logs pod/payments-5f7d8c6b9c-tz6vn -n shop --grep sign"]);
});

test("it is hidden in a termination message and in a diagnosis", async () => {
  const state = { terminated: { exitCode: 1, reason: "Error", message: written } };
  const containerStatuses = [{ name: "app", image: "till:v1", imageID: "", ready: false, restartCount: 0, state }];
  objects.editStatus({ kind: "Pod", ...metadata }, { phase: "Failed", containerStatuses });
  await assertAnswersHidden([
    "diagnose pod/till -n shop",
    "get pod till -n shop -o jsonpath={.status.containerStatuses[0].state.terminated.message}",
  ]);
  for (const command of ["status shop", "describe pod/till -n shop"])
    assert.doesNotMatch(await sendCommand(testEnv, ana, command), anySecret, command);
});

test("Guarantee (secrets): What is hidden in a pod's spec is hidden in its events, also once it is deleted", async () => {
  putEvent("till", pod.metadata.uid ?? "");
  await assertAnswersHidden(["events pod/till -n shop"]);

  objects.delete({ kind: "Pod", ...metadata }, { gracePeriodSeconds: 0 });
  await testEnv.idle();
  await assertAnswersHidden(["events shop | grep sign", "get events -n shop | grep sign"]);
});
