// The plan parts that `renew` and `refresh` share, because both make a controller overwrite a Secret.
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";

/** The risk makes policy rules on Secret changes apply, although the bot writes another object. */
export function secretOverwriteParts(
  target: string,
  source: ObjectRef,
): Pick<Draft, "risks" | "notes" | "undo" | "alsoDecidedAs"> {
  const message = `The ${target} is overwritten.`;
  return {
    risks: [{ kind: "secret-change", level: "medium", says: message, object: fullName(source) }],
    alsoDecidedAs: { verb: "apply", args: { cluster: source.cluster, namespace: source.namespace ?? "" } },
    notes: ["No pod is restarted. Pods that read it only at their start keep the old value."],
    undo: { kind: "none", because: "not possible. The bot keeps no old values." },
  };
}
