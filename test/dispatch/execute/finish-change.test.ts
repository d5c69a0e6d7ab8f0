// Tests after which writes the cluster adapter is asked to remove what they left on the object.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lastAppliedAnnotation } from "../../../src/kubernetes/normalise.ts";
import { numbered, release } from "./large-release.ts";
import { after, live, unapproved, update, written } from "./samples.ts";

const applied = { ...update, call: { ...update.call, contentType: "application/apply-patch+yaml" } };
const annotated = { annotations: { [lastAppliedAnnotation]: "{}" } };

for (const [what, change, stored, isFinished] of [
  ["a server-side apply that left a last-applied annotation", applied, live(after, annotated), true],
  ["a server-side apply that left none", applied, live(after), false],
  ["a server-side apply with other values than the approved ones", applied, live(unapproved, annotated), false],
  ["a merge patch", update, live(after, annotated), false],
] as const)
  test(`${what} is ${isFinished ? "" : "not "}cleaned up after, alone or in a batch`, async () => {
    for (const size of [1, 10]) {
      let finished = 0;
      const finish = async () => {
        finished += 1;
      };
      const write = () => ({ ...written, stored });
      const { at, sent } = release({ changes: numbered(change, size), write, cluster: { finish } });
      await at.apply();
      assert.deepEqual([sent.length, finished], [size, isFinished ? size : 0]);
    }
  });
