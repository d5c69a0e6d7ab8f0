// Selects and maps the changes of a plan.

import type { ObjectRef } from "../kube/kube.ts";
import { committedObjects } from "./git.ts";
import type { PreviewedChange, RedactedChange } from "./object-change.ts";
import type { RunbookChange } from "./planned-runbook.ts";
import type { Change, EffectChange, Plan, PlannedChange, SettingChange } from "./types/plan.ts";

export type * from "./types/plan.ts";

/** Returns the `before` and `after` that people may see. */
export function displayedChange(change: PreviewedChange): RedactedChange {
  return change.isHidden === true ? { before: {}, after: null } : (change.shown ?? change);
}

type OfKind<C extends Change | PlannedChange, K extends C["kind"]> = Extract<C, { readonly kind: K }>;

/** Returns only the changes of Kubernetes objects. */
export function objectChanges<C extends Change | PlannedChange>(changes: readonly C[]): readonly OfKind<C, "object">[] {
  return changes.filter((change): change is OfKind<C, "object"> => change.kind === "object");
}

/** Returns the changes of all objects, including those that Helm or a GitOps app makes without a call from the bot. */
export function allObjectChanges(changes: readonly PlannedChange[]): readonly PreviewedChange[] {
  return changes.flatMap((change) => {
    if (change.kind === "commit") return committedObjects(change);
    return change.kind === "release" ? change.objects : objectChanges([change]);
  });
}

/** Returns the changes that the bot makes by a call or by a commit. */
export const ownObjectChanges = (changes: readonly PlannedChange[]): readonly PreviewedChange[] =>
  changes.flatMap((change) => (change.kind === "commit" ? change.objects : objectChanges([change])));

export const changedObjects = (changes: readonly PlannedChange[]): readonly ObjectRef[] =>
  allObjectChanges(changes).map(({ object }) => object);

/** Returns the changed objects, and those that an effect is about, such as the workload in which a command runs. */
export const touchedObjects = (changes: readonly PlannedChange[]): readonly ObjectRef[] => [
  ...changedObjects(changes),
  ...effectChanges(changes).flatMap(({ objects }) => objects?.[0]?.object ?? []),
];

export function settingChanges(changes: readonly Change[]): readonly SettingChange[] {
  return changes.filter((change) => change.kind === "setting");
}

export function effectChanges(changes: readonly Change[]): readonly EffectChange[] {
  return changes.filter((change) => change.kind === "effect");
}

export function findRunbookChange({ changes }: { readonly changes: readonly Change[] }): RunbookChange | undefined {
  return changes.find((change) => change.kind === "procedure");
}

/** Maps the object changes and leaves all other changes as they are. */
export function withObjects(
  changes: readonly PlannedChange[],
  mapChange: (change: PreviewedChange, index: number) => PreviewedChange,
): readonly PlannedChange[] {
  return changes.map((change, index) => (change.kind === "object" ? mapChange(change, index) : change));
}

/** Whether nothing but the bot's own settings changes. */
export function changesOnlySettings({ changes }: { readonly changes: readonly Change[] }): boolean {
  return settingChanges(changes).length === changes.length;
}

/** Returns a plan's notes and highlights as one list, without its changes and risks. */
export const planRemarks = ({ warning, notRestored = [], highlights = [], notes }: Plan): readonly string[] => [
  ...(warning === undefined ? [] : [warning]),
  ...notRestored,
  ...highlights,
  ...notes,
];

/** Copies the typed command, and the revision that it meant, to a plan that was prepared again and lacks them. */
export function withTypedAs(first: Pick<Plan, "typedAs" | "typedWord" | "restored">, replanned: Plan): Plan {
  const { typedAs, typedWord, restored } = first;
  const withWord = typedWord === undefined ? replanned : { ...replanned, typedWord };
  return typedAs === undefined ? withWord : { ...(restored && { restored }), typedAs, ...withWord };
}

/**
 * Marks the title, which reaches every card, call and audit line. Approvers must know that the change itself is real.
 */
export function markedAsInDrill(plan: Plan): Plan {
  return { ...plan, isInDrill: true, title: `Drill, real change: ${plan.title}` };
}
