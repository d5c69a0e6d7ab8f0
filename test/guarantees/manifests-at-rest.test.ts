// Tests that manifest content is stored only encrypted in the data directory, and is erased at the end.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { approve, oneApproval, waitForCardText } from "../support/chat.ts";
import { ana, ben, startTestEnv, type TestEnv } from "../support/test-env.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");
const secret = (name: string, namespace: string, canary: string) =>
  `apiVersion: v1\nkind: Secret\ntype: Opaque\nmetadata: {name: ${name}, namespace: ${namespace}}\ndata: {p: ${base64(canary)}}\n`;
const settings = (name: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: {a: b}\n`;
const space = (name: string) => `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${name}}\n`;

async function asked(testEnv: TestEnv, words: string, ...documents: readonly string[]) {
  const text = `apply --cluster production because of x\n\`\`\`\n${documents.join("---\n")}\`\`\``;
  await testEnv.slack.as(ana).say("@countersign", text);
  return testEnv.card((message) => message.text.includes(words) && message.text.includes("waits"));
}

function inTheClear(testEnv: TestEnv, canaries: readonly string[]): readonly string[] {
  const data = join(testEnv.directory, "data");
  return readdirSync(data, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .flatMap((entry) => {
      const text = readFileSync(join(entry.parentPath, entry.name), "latin1");
      return canaries.filter((one) => text.includes(one) || text.includes(base64(one)));
    });
}

test("Guarantee (secrets): Secrets in a requested manifest are stored only in encrypted form", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const canaries = ["canary-unchanged-1", "canary-staged-2", "canary-normal-3", "canary-staged-4"];
  const [unchanged = "", staged = "", normal = "", mixed = ""] = canaries;
  testEnv.cluster.objects.put({
    apiVersion: "v1",
    kind: "Secret",
    type: "Opaque",
    metadata: { name: "same", namespace: "shop" },
    data: { p: base64(unchanged) },
  });
  await testEnv.startBot();
  await asked(testEnv, "ConfigMap one", secret("same", "shop", unchanged), settings("one"));
  await asked(testEnv, "Namespace lab", space("lab"), secret("later", "lab", staged));
  await asked(testEnv, "Namespace den", secret("now", "shop", normal), space("den"), secret("later", "den", mixed));
  assert.deepEqual(inTheClear(testEnv, canaries), []);
});

test("Guarantee (secrets): Secrets in a requested manifest are erased when the request ends", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot();
  const canary = "canary-in-a-new-namespace";
  const first = await asked(testEnv, "Namespace lab", space("lab"), secret("later", "lab", canary));
  await approve(testEnv, ben, first);
  await waitForCardText(testEnv, first, /is done and verified/);
  assert.deepEqual(testEnv.cluster.objects.get({ kind: "Secret", namespace: "lab", name: "later" })?.data, {
    p: base64(canary),
  });
  await testEnv.stopBot();
  assert.deepEqual(inTheClear(testEnv, [canary]), []);
  assert.deepEqual(secretColumns(testEnv), [null]);
});

function secretColumns(testEnv: TestEnv): readonly unknown[] {
  const db = new DatabaseSync(join(testEnv.directory, "data", "store.db"));
  const rows = db.prepare("SELECT secret FROM requests").all();
  db.close();
  return rows.map((row) => row.secret);
}
