// Holds every kind of change, and finds the kind of a change or of a plan.

import { memoizeWeak } from "../../core/async/memoize.ts";
import type { EffectChange, Plan, PlannedChange } from "../../core/records/plan.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import { isSql } from "../../core/records/sql.ts";
import { commitKind } from "./commit.ts";
import { effectKind } from "./effect.ts";
import type { ChangeKind } from "./kind.ts";
import { objectKind } from "./object.ts";
import { podCommandKind } from "./pod-command.ts";
import { releaseKind } from "./release.ts";
import { runbookKind } from "./runbook.ts";
import { settingKind } from "./setting.ts";
import { sqlKind } from "./sql.ts";

/** SQL and commands in pods are stored and digested as effects. Only here are they kinds of their own. */
type KindName = PlannedChange["kind"] | "sql" | "pod-command";

type ChangeOf<K extends KindName> = K extends PlannedChange["kind"]
  ? Extract<PlannedChange, { kind: K }>
  : EffectChange;

const kinds: { readonly [K in KindName]: ChangeKind<ChangeOf<K>> } = {
  object: objectKind,
  setting: settingKind,
  release: releaseKind,
  commit: commitKind,
  procedure: runbookKind,
  effect: effectKind,
  sql: sqlKind,
  "pod-command": podCommandKind,
};

export function kindOfChange(change: PlannedChange): ChangeKind {
  if (isSql(change)) return kinds.sql;
  if (isPodCommand(change)) return kinds["pod-command"];
  // A later version may have stored a kind that this one lacks. It never runs here, but must end like any other.
  return Object.hasOwn(kinds, change.kind) ? kinds[change.kind] : kinds.effect;
}

/**
 * Objects beside a change of another kind only serve that change, as a Job serves the command that runs in it.
 * A plan can have thousands of objects, so the answer is cached.
 */
export const kindOfPlan = memoizeWeak(({ changes }: Pick<Plan, "changes">): ChangeKind => {
  const main = changes.find(({ kind }) => kind !== "object");
  return main === undefined ? kinds.object : kindOfChange(main);
});
