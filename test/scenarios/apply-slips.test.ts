// Tests the answers to slips around `apply` and `undo REQUEST`, under a policy that allows no undo of a Rollout.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { applySteps } from "../support/applied.ts";
import { idOf, oneApproval, sendCommand } from "../support/chat.ts";
import { configMap } from "../support/config-maps.ts";
import { ana, dev, startTestEnv } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";

const config = (text: string): string =>
  oneApproval(text)
    .replace(`${dev}, `, "")
    .replace("actions: change\n", "actions: change\n        groups: engineers\n")
    .replaceAll("actions: change", "verbs: [apply, delete]");
const testEnv = await startTestEnv({ after }, { config });
await testEnv.startBot();
const { send, start, apply } = applySteps(testEnv);
const type = (text: string): Promise<string> => sendCommand(testEnv, ana, text);

test("an undo with an unknown id says that the request is not found", async () => {
  const answer = await type("undo r-bv6vv1q");
  assert.match(answer, /finds no request r-bv6vv1q.*\/ops help undo/s);
  assert.doesNotMatch(answer, /policy/);
});

test("an undo without an id in its place says how it is typed", async () => {
  const card = await start([configMap("menu", { HOST: "db" })]);
  await cardSaying(testEnv, card, /Done and verified/);
  await testEnv.idle();
  const id = idOf(card);
  for (const rest of ["", id.slice(2), "bookinfo", "checkout", "r-newest", `--dry-run ${id}`])
    assert.match(await type(`undo ${rest}`), /put its id right after “undo”.*Ids look like r-.*help undo/s, rest);
  assert.match(await type(`undo ${id} --dry-run`), /Undo of r-.*Request it/s);
});

test("who may undo nothing gets the policy's answer", async () => {
  assert.match(await sendCommand(testEnv, dev, "undo r-bv6vv1q"), /You may not use “undo”/);
});

test("can-i says that its no is about Rollouts", async () => {
  assert.match(await type("can-i undo"), /No: .*about Argo Rollouts.*undo REQUEST/s);
});

test("only an apply is told how to create a missing namespace", async () => {
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "books" } };
  assert.match(
    await send([settings], "--namespace bookinfo"),
    /There is no namespace “bookinfo”.*add a Namespace object to the file/s,
  );
  assert.doesNotMatch(await type("get pods -n bookinfo"), /Namespace object/);

  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "bookinfo" } };
  assert.match(await apply([namespace, settings], "--namespace bookinfo"), /Done and verified/);
});
