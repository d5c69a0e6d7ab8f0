// A temporary change that has suspended an object.
import type { RequestId } from "../../../src/core/ids.ts";
import { objectChanges } from "../../../src/core/records/plan.ts";
import type { TemporaryChange } from "../../../src/core/records/temporary-change.ts";
import { asker } from "../../approvals/fixtures.ts";
import { makePlan, minute, start } from "../../approvals/make.ts";

export function sampleTemporaryChange(id: RequestId, over: Partial<TemporaryChange> = {}): TemporaryChange {
  const [change] = objectChanges(makePlan("one").changes);
  if (change === undefined) throw new Error("the sample plan changes no object");
  return {
    id,
    title: "Suspend checkout",
    object: change.object,
    call: change.call,
    as: { person: asker, role: "suspend" },
    channelId: "C1",
    afterMs: 60 * minute,
    field: ["spec", "suspend"],
    before: false,
    during: true,
    write: "made",
    endsAt: start + 60 * minute,
    ending: null,
    isUndoing: false,
    trouble: null,
    outcome: null,
    ...over,
  };
}
