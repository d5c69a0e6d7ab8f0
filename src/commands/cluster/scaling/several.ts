// Joins the drafts of several workloads into that of one request.

import { draft, formatObjectInProse } from "../../../changes/drafts/change.ts";
import { numberAt } from "../../../core/json/json.ts";
import { type ObjectRef, resourceName, typedName } from "../../../core/kube/kube.ts";
import type { Draft, Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { Via } from "../../../core/verbs/via.ts";
import { draftScale, type Scalable } from "./one.ts";

interface Scaled {
  readonly ref: ObjectRef;
  readonly from: number;
  readonly to: number;
  readonly own: Draft;
}

interface Wanted {
  /** One for all workloads, or one for each. */
  readonly replicas: readonly number[];
  readonly via: Via | undefined;
}

/** The draft has no edits, so no owner takes it. Dispatch has checked that none would take a part of it. */
export function draftSeveral(all: readonly Scalable[], wanted: Wanted, context: CommandContext): Draft | Refusal {
  const scaled: Scaled[] = [];
  const leftOut: string[] = [];
  for (const [index, one] of all.entries()) {
    const { ref } = one.live;
    const to = wanted.replicas[index] ?? wanted.replicas[0] ?? 0;
    const own = draftScale(one, to, context);
    if (!isRefusal(own)) scaled.push({ ref, from: numberAt(one.scale, 0, "spec", "replicas"), to, own });
    else if (own.code === "already-so") leftOut.push(ref.name);
    else return own;
  }

  const [first] = scaled;
  if (first === undefined)
    return refuse(
      "already-so",
      `All ${all.length} workloads already have these replicas.`,
      "To see them: `/ops status`",
    );

  const drafts = scaled.map(({ own }) => own);
  const unchanged = leftOut.length === 0 ? [] : [`Left out, with these replicas already: ${leftOut.join(", ")}.`];
  return draft({
    title: scaled.length === 1 ? first.own.title : formatTitle(first, scaled),
    changes: drafts.flatMap(({ changes }) => changes),
    goals: drafts.flatMap(({ goals }) => goals),
    undo: joinUndos(scaled, wanted),
    risks: drafts.flatMap(({ risks }) => risks),
    observations: drafts.flatMap(({ observations }) => observations),
    highlights: unchanged,
  });
}

function formatTitle(first: Scaled, all: readonly Scaled[]): string {
  const isOneKind = all.every(({ ref }) => resourceName(ref) === resourceName(first.ref));
  const name = `${all.length} ${isOneKind ? first.ref.kind.resource : "workloads"}`;
  const namespace = all.every(({ ref }) => ref.namespace === first.ref.namespace) ? first.ref.namespace : null;

  const start = `Scale ${formatObjectInProse({ ...first.ref, namespace, name })}`;
  return all.every(({ to }) => to === first.to) ? `${start} to ${counted(first.to, "replica")}` : start;
}

function joinUndos(scaled: readonly Scaled[], { via }: Wanted): Undo {
  const lasting = scaled.find(({ own }) => own.undo.kind === "none");
  if (lasting !== undefined)
    return { kind: "none", because: `scale each back, but for ${lasting.ref.name} apply its old replicas.` };

  const [target = "", ...others] = scaled.map(({ ref }) => typedName(ref));
  const counts = scaled.map(({ from }) => from);
  const isSame = new Set(counts).size === 1;

  const args: Record<string, string> = { target, replicas: isSame ? String(counts[0]) : counts.join(",") };
  if (others.length > 0) args.others = others.join(" ");
  if (via !== undefined) args.via = via;

  const says = isSame ? `Scale back to ${counts[0]}` : "Scale each back to its former replicas";
  return { kind: "command", invocation: { verb: "scale", args }, says };
}
