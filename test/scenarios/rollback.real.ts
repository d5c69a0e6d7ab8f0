// Tests a rollback by the installed package on a real control plane, and that both audit logs agree.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { approve, idOf, oneApproval, requestChange, sendCommand } from "../support/chat.ts";
import { installedPackage } from "../support/installed.ts";
import { startProgram } from "../support/program.ts";
import { ana, ben, finn, startBotEnv } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

const namespace = "story";

async function releaseTwice(): Promise<void> {
  await createNamespace(cluster, namespace);
  await output(
    cluster.kubectl(
      "admin",
      "-n",
      namespace,
      "create",
      "deployment",
      "checkout",
      "--image=registry.test/checkout:v41",
      "--replicas=2",
    ),
  );
  await output(cluster.kubectl("admin", "-n", namespace, "rollout", "status", "deployment/checkout", "--timeout=60s"));
  await output(
    cluster.kubectl(
      "admin",
      "-n",
      namespace,
      "set",
      "image",
      "deployment/checkout",
      "checkout=registry.test/checkout:v42-broken",
    ),
  );
  await until({ what: "the second revision", withinMs: 30_000 }, async () => {
    const sets = await output(cluster.kubectl("admin", "-n", namespace, "get", "rs", "-o", "name"));
    return sets.trim().split("\n").length === 2 ? true : undefined;
  });
}

function imageOfCheckout(): Promise<string> {
  const path = "jsonpath={.spec.template.spec.containers[0].image}";
  return output(cluster.kubectl("admin", "-n", namespace, "get", "deployment", "checkout", "-o", path));
}

test("the installed package rolls back on a real cluster after two approvals, once, and both records agree", async (t) => {
  const [{ cli }] = await Promise.all([installedPackage(), releaseTwice()]);
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = cluster.kubeconfig("countersign");
  const place = await startBotEnv(t, { directory, kubeconfig, context: cluster.name });
  const { slack } = place;
  const bot = await startProgram(t, place, cli);
  await slack.as(ana).command("#payments", "/ops", `rollback ${namespace}/checkout because v42 is broken`);
  const asked = place.card((message) => message.text.includes("Roll back checkout") && message.text.includes("waits"));
  const card = await asked.catch((error: unknown) => {
    throw new Error(`no card came: ${JSON.stringify(slack.ephemerals(ana).map(({ text }) => text))}`, { cause: error });
  });
  await place.vote(ben, card, "approve");
  await slack.waitForMessage(
    (message) => message.ts === card.ts && JSON.stringify(message.blocks).includes("approved"),
    60_000,
  );
  assert.equal(await imageOfCheckout(), "registry.test/checkout:v42-broken", "one approval is not enough");
  await place.vote(finn, card, "approve");
  await slack.waitForMessage(
    (message) => message.ts === card.ts && message.text.includes("is done and verified"),
    60_000,
  );
  assert.equal(await imageOfCheckout(), "registry.test/checkout:v41");
  // A proper stop signs the log, which otherwise takes up to a minute. The next start must not write again.
  assert.equal(await bot.stop(), 0);
  const restarted = await startProgram(t, place, cli);
  assert.match(await sendCommand(place, ana, "audit verify"), /entries are intact/);
  const verify = [cli, "audit", "verify", "--config", place.configFile];
  assert.match((await promisify(execFile)(process.execPath, verify)).stdout, /intact/);
  assert.equal(await restarted.stop(), 0);
  const written = (await place.records()).filter((record) => record.code === "write.done");
  assert.equal(written.length, 1);
  const auditId = written[0]?.details.auditId;
  const event = await until({ what: "the write in the cluster's audit log", withinMs: 10_000 }, async () =>
    (await cluster.auditEvents()).find((one) => one.auditID === auditId),
  );
  assert.equal(event.verb, "patch");
  assert.equal(event.objectRef?.name, "checkout");
  assert.ok(event.userAgent?.includes(written[0]?.request ?? "?"), `user agent ${event.userAgent} names the request`);
  const writes = (await cluster.auditEvents()).filter(
    ({ verb, userAgent, requestURI }) =>
      verb === "patch" && userAgent?.includes(idOf(card)) && !requestURI.includes("dryRun"),
  );
  assert.deepEqual([...new Set(writes.map(({ auditID }) => auditID))], [auditId]);
  assert.deepEqual([...bot.errors, ...restarted.errors], []);
});

test("a bad image with --undo-if-worse is undone on a real cluster, long before its progress deadline", async (t) => {
  const kubectl = (...words: readonly string[]) => output(cluster.kubectl("admin", "-n", "undone", ...words));
  await createNamespace(cluster, "undone");
  await kubectl("create", "deployment", "cart", "--image=registry.test/cart:v1", "--replicas=2");
  await kubectl("rollout", "status", "deployment/cart", "--timeout=60s");
  const place = await startBotEnv(t, {
    directory: mkdtempSync(join(tmpdir(), "countersign-real-")),
    kubeconfig: cluster.kubeconfig("countersign"),
    context: cluster.name,
    config: (text) => `${oneApproval(text)}afterChange: { window: 2m }\n`,
  });
  await place.startBot();
  const card = await requestChange(
    place,
    ana,
    "set image undone/cart cart=registry.test/cart:v2-broken --undo-if-worse",
  );
  await approve(place, ben, card);
  await cardSaying(place, card, /pods restart.*Undone and verified/);
  const path = "jsonpath={.spec.template.spec.containers[0].image}";
  assert.equal(await kubectl("get", "deployment", "cart", "-o", path), "registry.test/cart:v1");
  await place.stopBot();
  assert.equal((await place.records()).filter(({ code }) => code === "write.done").length, 2);
});
