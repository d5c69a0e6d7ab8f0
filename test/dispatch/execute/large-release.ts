// Stages a release that is large enough to be written in batches.
import assert from "node:assert/strict";
import { pathOf } from "../../../src/core/kube/kube.ts";
import type { PreviewedChange } from "../../../src/core/records/object-change.ts";
import { before, live, update, written } from "./samples.ts";
import { Stage } from "./stage.ts";

export function numbered(sample: PreviewedChange, count = 20): readonly PreviewedChange[] {
  return Array.from({ length: count }, (_, index) => {
    const own = { ...sample.object, name: `map-${index}` };
    return { ...sample, object: own, call: { ...sample.call, path: pathOf(own) } };
  });
}

const indexIn = (name: string): number => Number(name.split("-").at(-1));

/** `read` and `write` get the index of the change. `sent` has the indexes of the approved calls. */
export function release({
  changes = numbered(update),
  steps = [],
  read = () => live(before),
  write = () => written,
  ...script
} = {}) {
  const sent: number[] = [];
  const cluster = {
    readToWrite: async ({ name }) => read(indexIn(name), at),
    write: async ({ path }, { requestId }) => {
      if (requestId.startsWith("fence-")) return written;
      assert.equal(at.stored.execution.steps.find(({ index }) => index === indexIn(path)).state, "intended");
      sent.push(indexIn(path));
      return write(indexIn(path), at);
    },
    ...script.cluster,
  };
  const at = new Stage({ ...script, changes, cluster, plan: { applied: { members: [] } } });
  const recorded = steps.map((state, index) => ({ index, state, object: `map-${index}`, says: "As recorded." }));
  at.stored = { ...at.stored, execution: { ...at.stored.execution, steps: recorded } };
  return { at, sent };
}

export const count = ({ steps }: Stage, state: string): number => steps.filter((one) => one === state).length;
