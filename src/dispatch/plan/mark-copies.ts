// Marks the changes that copy stored secrets, as a rollback does. Nobody typed those, so they are hidden like old values.

import { isDeepStrictEqual } from "node:util";
import type { Json } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { FileChange } from "../../core/records/git.ts";
import type { ReleaseChange } from "../../core/records/helm.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Plan, PlannedChange } from "../../core/records/plan.ts";
import { leafMask, maskSides, maskStored } from "../../core/secrets/mask-by-origin.ts";
import { redactedMask } from "../../core/secrets/secrets.ts";
import { diffMask } from "../../kubernetes/redact-diff.ts";
import type { PlanInput } from "./plan-input.ts";

/** These say where, and not what. A weak password may well be the name of its workload. */
const places: ReadonlySet<string> = new Set(["target", "release", "namespace", "cluster"]);

export function markCopies(plan: Plan, { action, args }: Pick<PlanInput, "action" | "args">): Plan {
  // YAML can spell a value in many ways, so all that follows from a manifest counts as typed.
  if (Object.values(action.params).some(({ place }) => place === "document")) return plan;
  let typed: string | undefined;
  const isTyped = (secret: string): boolean => {
    typed ??= comparable(Object.entries(args ?? {}).flatMap(([name, value]) => (places.has(name) ? [] : [value])));
    return typed.includes(comparable(secret));
  };
  const isCopy = (before: Json, after: Json): boolean => {
    const revealed = after === null ? [] : maskSides(before, after, redactedMask).revealed;
    return revealed.length > 0 && !revealed.some(isTyped);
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
      return {
        ...withShownAssignments(change, isTyped),
        objects: change.objects.map(mark),
        hooks: change.hooks.map(mark),
      };
    if (change.kind !== "commit") return change;
    const waiting = { ...change.waiting, objects: change.waiting.objects.map(mark) };
    return { ...change, objects: change.objects.map(mark), files: change.files.map(maskFile), waiting };
  });
  return { ...plan, changes };
}

/** An upgrade may set values that nobody typed: an old one for an undo, or the other items of a list. */
function withShownAssignments(change: ReleaseChange, isTyped: (secret: string) => boolean): ReleaseChange {
  const { assignments = [], objects } = change;
  let kept: { readonly before: string; readonly revealed: ReadonlySet<string> } | undefined;
  // As in the diff, a secret that an attached file leaves in its place counts as stored.
  const isKept = (secret: string): boolean => {
    kept ??= {
      before: comparable(objects.map(({ before }) => before)),
      revealed: new Set(objects.flatMap(({ before, after }) => maskSides(before, after, redactedMask).revealed)),
    };
    return kept.before.includes(comparable(secret)) && !kept.revealed.has(secret);
  };
  const mask = diffMask(objects[0] === undefined ? change.name : fullName(objects[0].object));
  const shownAssignments = assignments.map((assignment) => {
    const { path, value } = assignment;
    if (typeof value !== "string") return assignment;
    const maskLeaf = leafMask(mask, (secret) => !isTyped(secret) || (value.includes("\n") && isKept(secret)));
    // A value under a secret's name was refused.
    return { ...assignment, value: maskLeaf(value, { name: String(path.at(-1)), hasSecretName: false }) };
  });
  return isDeepStrictEqual(shownAssignments, assignments) ? change : { ...change, shownAssignments };
}

/** Only letters and digits, since quotes and line ends change on the way into an object. */
const comparable = (value: unknown): string => JSON.stringify(value).replace(/\\[nrt]|[^A-Za-z\d]/g, "");
