// What routine checks ask of the bot itself, on behalf of one reader.

import type { KubeObject, ObjectRef } from "../kube/kube.ts";
import type { RiskFact } from "../policy/risk.ts";
import type { CheckMemory } from "../records/check-memory.ts";
import type { SystemPlace, Typed } from "../verbs/context.ts";
import type { Target } from "../verbs/params.ts";

export interface Checks {
  /** Null where the policy would let the reader type this read about these places. Else a sentence that names no object. */
  denies(verb: string, places: readonly (Target | SystemPlace)[], args?: Typed): string | null;
  /** The facts about pods and rights that a plan would show if it created the object. */
  risksOf(ref: ObjectRef, object: KubeObject): readonly RiskFact[];
  /** Null for a digest that never ran. It is written by `Message.remember`. */
  memory(id: string): Promise<CheckMemory | null>;
}
