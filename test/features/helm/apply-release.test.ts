// Tests when Helm is run for an approved change, and what the stored release says about how the run ended.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Helm, ReleaseContent, RevisionHead } from "../../../src/core/ports/helm.ts";
import type { ReleaseChange } from "../../../src/core/records/helm.ts";
import { inspectRelease } from "../../../src/features/helm/apply-release.ts";
import { helmFeature } from "../../../src/features/helm/index.ts";
import { requestId } from "../../approvals/make.ts";
import { frozen } from "../../dispatch/execute/samples.ts";
import { halt, type Script, Stage, settled, summaryOf, takeOver } from "../../dispatch/execute/stage.ts";

const rollback: ReleaseChange = {
  kind: "release",
  cluster: "production",
  namespace: "shop",
  name: "cart",
  action: "rollback",
  from: { revision: 4, uid: "u4" },
  base: 3,
  set: {},
  fingerprint: "f",
  objects: [],
  hooks: [],
  unchanged: [],
  places: [],
  sameAs: [],
};
const tests: ReleaseChange = { ...rollback, action: "test" };

const head = (revision: number, request: string, status = "deployed") =>
  ({ namespace: "shop", name: "cart", revision, status, request }) as RevisionHead;

function helmWith(history: readonly RevisionHead[], phases: readonly string[] = []): Helm {
  const hooks = phases.map((phase) => ({ object: {}, events: ["test"], phase }));
  const helm: Partial<Helm> = {
    history: async () => history,
    content: async () => ({ hooks }) as unknown as ReleaseContent,
    run: async () => assert.fail("Helm was run"),
  };
  return helm as Helm;
}

const staged = (helm: Helm, script: Script = {}): Stage =>
  new Stage({
    changes: [rollback],
    cluster: { helm: async () => helm },
    ...script,
    deps: { features: [helmFeature], ...script.deps },
  });

for (const [what, history, kind] of [
  ["its own revision is deployed", [head(5, requestId)], "done"],
  ["its own revision has failed", [head(5, requestId, "failed")], "failed"],
  ["its own revision is pending", [head(5, requestId, "pending-rollback")], "unknown"],
  ["there is no new revision", [head(4, "")], "absent"],
  ["the new revision is somebody else's", [head(5, "")], "absent"],
  ["a later revision hides whose the new one was", [head(6, ""), head(5, "", "superseded")], "unknown"],
] as const)
  test(`a rollback is ${kind} if ${what}`, async () => {
    // The failed test of an earlier run says nothing about a rollback.
    assert.equal((await inspectRelease(helmWith(history, ["Failed"]), rollback, requestId)).kind, kind);
  });

for (const [phases, kind] of [
  [["Succeeded", "Succeeded"], "done"],
  [["Succeeded", "Failed"], "failed"],
  [["Running", "Failed"], "unknown"],
] as const)
  test(`tests in the phases ${phases.join(" and ")} are ${kind}`, async () => {
    assert.equal((await inspectRelease(helmWith([head(4, requestId)], phases), tests, requestId)).kind, kind);
  });

test("a hook that is no test does not count among the tests", async () => {
  const hooks = [
    { events: ["test"], phase: "Succeeded" },
    { events: ["post-upgrade"], phase: "Failed" },
  ];
  const helm = { ...helmWith([head(4, requestId)]), content: async () => ({ hooks }) as unknown as ReleaseContent };
  assert.equal((await inspectRelease(helm, tests, requestId)).kind, "done");
});

test("an interrupted run that stored its revision is not repeated", async () => {
  const at = staged(helmWith([head(5, requestId)]), { known: "intended" });
  assert.equal(summaryOf(await at.apply()), "all-written");
  assert.deepEqual(at.steps, ["found-done"]);
});

test("interrupted tests are not run again", async () => {
  const at = staged(helmWith([head(4, "")]), { changes: [tests], known: "intended" });
  assert.match(summaryOf(await at.apply()), /^unknown: Not confirmed\. The tests were interrupted\./);
});

test("an interrupted run is not repeated once it is forbidden", async () => {
  const at = staged(helmWith([head(4, "")]), { known: "intended" });
  assert.match(summaryOf(await at.apply(frozen)), /^failed: Not run again: Changes there are frozen/);
});

test("Helm is not run if the intent can't be recorded", async () => {
  const [halted, replaced] = [staged(helmWith([])), staged(helmWith([]))];
  halt(halted);
  assert.match(summaryOf(await halted.apply()), /^failed: Halted before the next change/);
  takeOver(replaced);
  assert.match(summaryOf(await replaced.apply()), /^lost: Another replica/);
});

test("a runner that is replaced during a run lets Helm send nothing more, and does not go on", async () => {
  let stoppedBy: string | null = null;
  const run: Helm["run"] = async (_change, { checkBeforeSend }) => {
    await settled();
    takeOver(at);
    stoppedBy = await checkBeforeSend();
    return stoppedBy;
  };
  const at = staged({ ...helmWith([head(5, requestId)]), run });
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
  assert.match(stoppedBy ?? "", /^Another replica/);
  assert.deepEqual(at.steps, ["intended"]);
});

const planned = (request: string, status: string): RevisionHead => ({ ...head(4, request, status), uid: "u4" });

for (const [what, history, kind] of [
  ["the release is gone", [], "done"],
  ["it has marked the planned revision as uninstalled", [planned(requestId, "uninstalled")], "done"],
  ["it stopped halfway", [planned(requestId, "uninstalling")], "failed"],
  ["the planned revision is untouched", [planned("", "deployed")], "absent"],
  ["somebody has installed the release again", [{ ...head(1, ""), uid: "u9" }], "unknown"],
] as const)
  test(`an uninstallation is ${kind} if ${what}`, async () => {
    const found = await inspectRelease(helmWith(history), { ...rollback, action: "uninstall" }, requestId);
    assert.equal(found.kind, kind);
  });

test("the record of a run quotes Helm only if Helm reported an error", async () => {
  for (const [error, says] of [
    [null, "Revision 5 is deployed."],
    ["timed out", "Revision 5 is deployed. Helm says: timed out."],
  ] as const) {
    const at = staged({ ...helmWith([head(5, requestId)]), run: async () => error });
    await at.apply();
    assert.equal(at.stored.execution?.steps[0]?.says, says);
  }
});
