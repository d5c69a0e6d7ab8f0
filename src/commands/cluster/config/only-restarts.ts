// Drafts the return of a ConfigMap that has its original values again, while pods still run the temporary ones.

import { draft, formatObjectInProse, guardedMergePatch } from "../../../changes/drafts/change.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Edit } from "../../../core/records/edit.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { editedKey } from "./keys.ts";
import type { FoundUser } from "./users.ts";

/** The empty patch makes the executor take the lock and check the requester's right. The goal sends the restarts. */
export function draftRestarts(live: Live, fields: readonly Edit[]): Draft {
  return draft({
    title: `Restart the users of ${fields.map(editedKey).join(", ")} in ConfigMap ${formatObjectInProse(live.ref)}`,
    changes: [guardedMergePatch(live, {}, [])],
    edits: { object: live.ref, fields: fields.map((field) => ({ ...field, before: field.after })) },
    goals: [],
    undo: { kind: "none", because: "it changes no value." },
    highlights: ["The ConfigMap has the original values already, but these pods may have started before that."],
  });
}

/** A return that left one out would end as done, and be requested again at once. */
export function checkRestartsAll(users: readonly FoundUser[], names: readonly string[]): Refusal | null {
  const left = names.find((name) => !users.some(({ ref, effect }) => fullName(ref) === name && effect === "restart"));
  return left === undefined ? null : refuse("plan-drifted", `The bot can't restart ${left} as it was approved.`, "");
}
