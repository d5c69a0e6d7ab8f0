// Reads taints, and works out a node's new list as kubectl does. Source: its pkg/cmd/taint/utils.go.

import { type Json, type JsonObject, textAt } from "../../../core/json/json.ts";
import { fullName, resourceName } from "../../../core/kube/kube.ts";
import { type Refusal, refuse, refuseValue, withCorrection } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { taintsOf } from "../../../kubernetes/taints.ts";

interface TypedTaint {
  readonly key: string;
  readonly value: string;
  /** Empty in the removal of all taints with this key. */
  readonly effect: string;
  readonly isRemoved: boolean;
}

export function readTaints(text: string): readonly TypedTaint[] | Refusal {
  const taints: TypedTaint[] = [];
  for (const word of text.split(",")) {
    const isRemoved = word.endsWith("-");
    const [, key, value = "", effect = ""] =
      /^([\w./-]+)(?:(?:=([\w.-]*))?:(NoSchedule|PreferNoSchedule|NoExecute))?$/.exec(word.replace(/-$/, "")) ?? [];
    if (key === undefined || (effect === "" && !isRemoved)) {
      const hint = "Write KEY=VALUE:EFFECT with NoSchedule, PreferNoSchedule or NoExecute. KEY- removes one.";
      return withCorrection({ placeholder: "TAINT" }, refuseValue(word, `“${word}” is not a taint.`, hint));
    }
    const taint = { key, value, effect, isRemoved };
    if (taints.some((other) => means(other, taint) || means(taint, { ...other })))
      return refuse("bad-argument", `The taint ${key} is given twice.`, "Keep one of the two.");
    taints.push(taint);
  }
  return taints;
}

export const means = ({ key, effect }: TypedTaint, taint: Json): boolean =>
  key === textAt(taint, "key") && (effect === "" || effect === textAt(taint, "effect"));

export function taintPatch(
  { object, ref }: Live,
  typed: readonly TypedTaint[],
): { readonly body: JsonObject } | Refusal {
  if (resourceName(ref) !== "nodes")
    return refuse("wrong-kind", `${fullName(ref)} is no node, so it has no taints.`, "The nodes: `/ops get nodes`");
  const old = taintsOf(object);
  const missing = typed.find((one) => one.isRemoved && !old.some((taint) => means(one, taint)));
  if (missing !== undefined) {
    const message = `${fullName(ref)} has no taint ${missing.key}${missing.effect && `:${missing.effect}`}.`;
    return refuse(
      typed.length === 1 ? "already-so" : "bad-argument",
      message,
      `See it: \`/ops describe ${fullName(ref)}\``,
    );
  }
  const added = typed.flatMap(({ key, value, effect, isRemoved }) =>
    isRemoved ? [] : { key, ...(value && { value }), effect },
  );
  return { body: { spec: { taints: [...added, ...old.filter((taint) => !typed.some((one) => means(one, taint)))] } } };
}
