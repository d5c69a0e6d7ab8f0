// Finds the finalizers that a manifest leaves out of its list and that stay, because an apply removes only its own.

import { at, listAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { finalizersCommand } from "../deletion/objects.ts";
import type { PreparedDocument } from "./apply-object.ts";

export function checkNoKeptFinalizers({ ref, body, live, after }: PreparedDocument): Refusal | null {
  const keptIn = (part: string): string => {
    const wanted = at(body, part, "finalizers");
    const stored = wanted === undefined || live === null ? [] : listAt(after, part, "finalizers");
    return stored.filter((finalizer) => !listAt(wanted).includes(finalizer)).join(", ");
  };
  const kept = keptIn("metadata");
  if (kept !== "")
    return refuse(
      "bad-argument",
      `${fullName(ref)} keeps the finalizer ${kept}: apply can't remove one that others have set.`,
      `To remove it: \`/ops ${finalizersCommand(ref, listAt(body, "metadata", "finalizers"))}\``,
    );
  if (ref.kind.kind !== "Namespace" || keptIn("spec") === "") return null;
  return refuse(
    "bad-argument",
    `${fullName(ref)} keeps the finalizer ${keptIn("spec")}: the cluster removes it once the namespace is empty.`,
    `What is left in it: \`/ops describe ${fullName(ref)}\``,
  );
}
