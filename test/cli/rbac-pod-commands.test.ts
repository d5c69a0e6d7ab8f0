// Tests that `countersign rbac` asks for the right to run commands only where the configuration opens them.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { listAt, textAt } from "../../src/core/json/json.ts";
import { asPeople, installationConfig } from "../support/installations.ts";
import { printedRights } from "../support/linked.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";

/** Each role with a right on pods/exec, and its verbs. */
async function execRights(t: TestContext, options: { mapping: string; verbs: string }, ...flags: string[]) {
  const file = writeTemporaryFile(t, "countersign.yaml", installationConfig(undefined, options));
  const objects = await printedRights(["--config", file, "--no-constrained", ...flags]);
  return objects.flatMap((role) =>
    listAt(role, "rules")
      .filter((rule) => listAt(rule, "resources").includes("pods/exec"))
      .map((rule) => `${textAt(role, "metadata", "name")}: ${listAt(rule, "verbs").join()}`),
  );
}

test("Guarantee (kubernetes): The RBAC gives pods/exec only where the cluster is open and a rule names exec", async (t) => {
  const open = ", podCommands: {}";
  assert.deepEqual(await execRights(t, { mapping: asPeople, verbs: "exec" }, "--all-verbs"), []);
  assert.deepEqual(await execRights(t, { mapping: open, verbs: '"*"' }), []);
  assert.deepEqual(await execRights(t, { mapping: asPeople + open, verbs: "exec" }), [
    "countersign:approved:exec: create,get",
  ]);
  assert.deepEqual(await execRights(t, { mapping: open, verbs: "exec" }), ["countersign: create,get"]);
});

test("a bot without sign-in may read what --job and --image need, even if no rule allows logs or get", async (t) => {
  const config = installationConfig(undefined, { mapping: ", podCommands: {}", verbs: "exec" });
  const file = writeTemporaryFile(t, "countersign.yaml", config.replace("actions: read", "verbs: status"));
  const readable = (await printedRights(["--config", file, "--no-constrained"]))
    .filter((role) => textAt(role, "metadata", "name") === "countersign")
    .flatMap((role) => listAt(role, "rules"))
    .flatMap((rule) => (listAt(rule, "verbs").includes("get") ? listAt(rule, "resources") : []));
  const needed = ["pods/log", "services", "persistentvolumeclaims", "cronjobs"];
  assert.deepEqual(
    needed.filter((resource) => !readable.includes(resource)),
    [],
  );
});
