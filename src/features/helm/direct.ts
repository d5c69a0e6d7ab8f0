// Notes on a direct patch of a Helm-owned object where the release differs, and offers the upgrade that makes it permanent.

import { mayEverUse } from "../../approvals/policy/may-ever.ts";
import type { DryRunDraft } from "../../core/ports/owner.ts";
import { helmUpgradeVerb } from "../../core/records/helm.ts";
import type { Undo } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, withHint } from "../../core/refusal.ts";
import type { Via } from "../../core/verbs/via.ts";
import { isApplied, valueAt } from "../../kubernetes/edits.ts";
import { differenceLines } from "./differences.ts";
import {
  choiceWithVia,
  findOwningRelease,
  type HelmEdit,
  type OwningRelease,
  type Planner,
  typedVia,
  upgradePorts,
  withVia,
} from "./edit.ts";

/** `defaultRoute` is the route that the verb takes without `--via`. */
export async function directWithOffer(
  planner: Planner,
  edit: HelmEdit,
  defaultRoute: Via,
): Promise<DryRunDraft | Refusal> {
  const { direct } = edit;
  const release = await releaseToOffer(planner, edit);
  const lines = release === null ? [] : differenceLines(release, edit);
  const offer = release !== null && upgradeWouldRevert(release, edit) ? choiceWithVia(edit, "helm") : null;
  const keepHint = offer && `Helm's next upgrade undoes this. To keep it: \`/ops ${offer.command}\``;
  if (isRefusal(direct))
    return offer && keepHint
      ? withHint(keepHint, { ...direct, message: [direct.message, ...lines].join(" "), choices: [offer] })
      : direct;
  const { draft } = direct;
  return {
    ...direct,
    draft: {
      ...draft,
      undo: defaultRoute === "helm" || typedVia(edit) !== undefined ? directUndo(draft.undo) : draft.undo,
      ...(lines.length > 0 && { highlights: [...(draft.highlights ?? []), ...lines] }),
      ...(offer && keepHint && { offer: draft.offer ?? offer, notes: [...draft.notes, keepHint] }),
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
  const release = await findOwningRelease(planner, edit);
  return isRefusal(release) ? null : release;
}

/** An upgrade leaves the fields alone that the chart does not set. */
const upgradeWouldRevert = ({ declared }: OwningRelease, { edits }: HelmEdit): boolean =>
  edits.fields.some((edit) => valueAt(declared, edit.path) !== undefined && !isApplied(declared, edit));

const directUndo = (undo: Undo): Undo =>
  undo.kind === "command" ? { ...undo, invocation: withVia(undo.invocation, "cluster") } : undo;
