// Tests that bots with another `installation` share no name in a cluster.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { isReservedName } from "../../src/core/account.ts";
import { type JsonObject, listAt, textAt } from "../../src/core/json/json.ts";
import { asPeople, installationConfig } from "../support/installations.ts";
import { printedRights } from "../support/linked.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { runCli } from "./capture.ts";

const print = (t: TestContext, text: string, ...flags: string[]) =>
  printedRights(["--config", writeTemporaryFile(t, "countersign.yaml", text), ...flags]);

/** Of objects, of subjects, and in rules. */
const namesIn = (objects: readonly JsonObject[]): readonly string[] =>
  objects.flatMap((one) => [
    textAt(one, "metadata", "name"),
    ...listAt(one, "subjects").map((subject) => `${textAt(subject, "namespace")}/${textAt(subject, "name")}`),
    ...listAt(one, "rules").flatMap((rule) => listAt(rule, "resourceNames").map(String)),
  ]);

test("Guarantee (kubernetes): Bots with different installations share no role, binding, approved group, account or admission rule", async (t) => {
  for (const [mapping, ...flags] of [
    [asPeople, "--constrained"],
    [asPeople, "--enforce", "shop"],
    ["", "--no-constrained", "--namespaces", "shop"],
  ] as const) {
    const names = [];
    for (const name of [undefined, "team", "team-b"])
      names.push(...new Set(namesIn(await print(t, installationConfig(name, { mapping }), ...flags))));
    const own = names.filter((name) => name.includes("countersign"));
    assert.ok(own.length >= 3);
    assert.deepEqual(own, [...new Set(own)]);
  }
});

test("nobody's sign-in can name an approved group of any bot", () => {
  assert.ok(["countersign:approved:scale", "countersign.team-b:approved:scale"].every(isReservedName));
});

test("a further bot is refused the first bot's accounts and namespace, and a name that would collide", async (t) => {
  const said = async (text: string) => (await runCli(["rbac", "--config", writeTemporaryFile(t, "c.yaml", text)])).err;
  const copied = `installation: team-b${installationConfig(undefined)}`;
  const errors = await said(copied.replace("access: {", "access: { namespace: countersign-grants,"));
  for (const own of ["watches.team-b", "alerts.team-b", "grants-team-b"])
    assert.ok(errors.includes(`belongs to the bot without “installation”. Write countersign-${own}.`), errors);
  assert.match(await said(installationConfig("grants")), /does not begin with “grants”/);
  assert.match(await said(installationConfig("Team_B")), /installation/);
});
