// Marks the changes that copy stored secrets, as a rollback does. Nobody typed those, so they are hidden like old values.

import type { Json } from "../../core/json/json.ts";
import type { FileChange } from "../../core/records/git.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Plan, PlannedChange } from "../../core/records/plan.ts";
import { maskSides, maskStored } from "../../core/secrets/mask-by-origin.ts";
import { redactedMask } from "../../core/secrets/secrets.ts";
import type { PlanInput } from "./plan-input.ts";

/** These say where, and not what. A weak password may well be the name of its workload. */
const places: ReadonlySet<string> = new Set(["target", "release", "namespace", "cluster"]);

export function markCopies(plan: Plan, { action, args }: Pick<PlanInput, "action" | "args">): Plan {
  // YAML can spell a value in many ways, so all that follows from a manifest counts as typed.
  const hasManifest = Object.values(action.params).some(({ place }) => place === "document");
  if (hasManifest && plan.applied?.undoes === undefined) return plan;
  const isCopy = (before: Json, after: Json): boolean => {
    const revealed = after === null ? [] : maskSides(before, after, redactedMask).revealed;
    if (revealed.length === 0) return false;
    const typed = comparable(Object.entries(args ?? {}).flatMap(([name, value]) => (places.has(name) ? [] : [value])));
    return !revealed.some((secret) => typed.includes(comparable(secret)));
  };
  const mark = <C extends PreviewedChange>(change: C): C =>
    isCopy(change.before, change.after) ? { ...change, isCopy: true } : change;
  const maskFile = (file: FileChange): FileChange => {
    const side = (sign: string) => file.diff.map((line) => (line.startsWith(sign) ? line.slice(1) : ""));
    const { before, after } = maskSides(side("-"), side("+"), redactedMask);
    const added = isCopy(side("-"), side("+")) ? maskStored(side("+"), redactedMask) : after;
    return { ...file, diff: file.diff.map((line, index) => `${line[0]}${before[index]}${added[index]}`) };
  };
  const changes = plan.changes.map((change): PlannedChange => {
    if (change.kind === "object") return mark(change);
    if (change.kind === "release")
      return { ...change, objects: change.objects.map(mark), hooks: change.hooks.map(mark) };
    if (change.kind !== "commit") return change;
    const waiting = { ...change.waiting, objects: change.waiting.objects.map(mark) };
    return { ...change, objects: change.objects.map(mark), files: change.files.map(maskFile), waiting };
  });
  return { ...plan, changes };
}

/** Only letters and digits, since quotes and line ends change on the way into an object. */
const comparable = (value: unknown): string => JSON.stringify(value).replace(/\\[nrt]|[^A-Za-z\d]/g, "");
