// Notes on a direct patch of a Helm-owned object where the release differs, and offers the upgrade that makes it permanent.

import { mayEverUse } from "../../approvals/policy/may-ever.ts";
import type { DryRunDraft } from "../../core/ports/owner.ts";
import { helmUpgradeVerb } from "../../core/records/helm.ts";
import type { Undo } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Via } from "../../core/verbs/via.ts";
import { isApplied, valueAt } from "../../kubernetes/edits.ts";
import { differenceLines } from "./differences.ts";
import {
  findOwningRelease,
  type HelmEdit,
  type OwningRelease,
  otherWay,
  type Planner,
  typedWay,
  upgradePorts,
  withVia,
} from "./edit.ts";

/** `usual` is the route that the verb takes without `--via`. */
export async function directWithOffer(planner: Planner, edit: HelmEdit, usual: Via): Promise<DryRunDraft | Refusal> {
  const { direct } = edit;
  const found = await releaseToOffer(planner, edit);
  const lines = found === null ? [] : differenceLines(found, edit);
  const offer = found !== null && wouldTakeBack(found, edit) ? otherWay(edit, "helm") : null;
  const keep = offer && `Helm's next upgrade undoes this. To keep it: \`/ops ${offer.command}\``;
  if (isRefusal(direct))
    return offer && keep
      ? { ...direct, message: [direct.message, ...lines].join(" "), hint: keep, choices: [offer] }
      : direct;
  const { draft } = direct;
  return {
    ...direct,
    draft: {
      ...draft,
      undo: usual === "helm" || typedWay(edit) !== undefined ? directUndo(draft.undo) : draft.undo,
      ...(lines.length > 0 && { highlights: [...(draft.highlights ?? []), ...lines] }),
      ...(offer && keep && { offer, notes: [...draft.notes, keep] }),
    },
  };
}

/** A release is a Secret, so it is read only for somebody who could upgrade it. The patch never depends on it. */
async function releaseToOffer(planner: Planner, edit: HelmEdit): Promise<OwningRelease | null> {
  const { person, isStep, approved } = edit.commandContext;
  if (isStep || approved !== undefined || !mayEverUse(planner.deps.policy(), helmUpgradeVerb, "change", person))
    return null;
  const { clusters, manifests } = upgradePorts(planner, edit);
  const helm = await clusters.get(edit.live.ref.cluster)?.helm(manifests);
  if (helm?.checkProgram() !== null) return null;
  const found = await findOwningRelease(planner, edit);
  return isRefusal(found) ? null : found;
}

/** An upgrade leaves the fields alone that the chart does not set. */
const wouldTakeBack = ({ declared }: OwningRelease, { edits }: HelmEdit): boolean =>
  edits.fields.some((edit) => valueAt(declared, edit.path) !== undefined && !isApplied(declared, edit));

const directUndo = (undo: Undo): Undo =>
  undo.kind === "command" ? { ...undo, invocation: withVia(undo.invocation, "cluster") } : undo;
