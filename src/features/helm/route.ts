// Decides whether the edits of an object that Helm owns patch the cluster or upgrade the release.

import { newLine } from "../../core/hint.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { DryRunDraft } from "../../core/ports/owner.ts";
import { replicasPath, startsWith } from "../../core/records/edit.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { hintOf, isRefusal, type Refusal, withHint } from "../../core/refusal.ts";
import { promotionVerb } from "../../core/verbs/verb-names.ts";
import type { Via } from "../../core/verbs/via.ts";
import { valueAt } from "../../kubernetes/edits.ts";
import { noNeighbours } from "../../kubernetes/live/neighbours.ts";
import { ownershipFacts } from "../../kubernetes/ownership.ts";
import { directWithOffer } from "./direct.ts";
import {
  choiceWithVia,
  findOwningRelease,
  type HelmEdit,
  hasViaFlag,
  type OwningRelease,
  type Planner,
  typedVia,
} from "./edit.ts";
import { planEdits } from "./plan-edits.ts";

export async function routeViaHelm(planner: Planner, edit: HelmEdit): Promise<DryRunDraft | Refusal | null> {
  const { object, ref } = edit.live;
  // An app would revert the upgrade, as it would the patch.
  if (ownershipFacts(object, fullName(ref), noNeighbours).some(({ kind }) => kind === "gitops-owns")) return null;
  const chosen = chosenVia(edit);
  const defaultRoute = findDefaultVia(planner, edit);
  if ((chosen ?? defaultRoute) === "cluster")
    return hasViaFlag(edit) ? directWithOffer(planner, edit, defaultRoute) : null;
  const found = await findOwningRelease(planner, edit);
  if (isRefusal(found)) return isRefusal(edit.direct) && chosen === undefined ? null : withDirectOption(found, edit);
  if (chosen === undefined && editsOnlyUnsetReplicas(found, edit)) return null;
  const planned = await planEdits(planner, edit, found);
  if (!isRefusal(planned)) return planned;
  // Agents read the refusal's code, and a promotion has a code of its own.
  const isUnpromotable = edit.action.name === promotionVerb && planned.code === "unsupported-strategy";
  return isUnpromotable ? { ...planned, code: "not-promotable" } : withDirectOption(planned, edit);
}

/** A request keeps the route that was approved. */
function chosenVia(edit: HelmEdit): Via | undefined {
  const { approved, owner } = edit.commandContext;
  if (approved !== undefined) return releaseIn(approved) === undefined ? "cluster" : "helm";
  return owner === "helm" ? owner : typedVia(edit);
}

/** A runbook or a schedule was approved by its text, so the setting does not change what its steps do. */
function findDefaultVia({ deps }: Planner, edit: HelmEdit): Via {
  const { defaultVia } = edit.action;
  if (!hasViaFlag(edit)) return defaultVia ?? "cluster";
  const isSwitchedOn = deps.inForce().helm.upgradeByDefault && edit.commandContext.isStep !== true;
  return isSwitchedOn ? "helm" : (defaultVia ?? "helm");
}

/** If a chart does not set the replicas, no upgrade reverts them. */
const editsOnlyUnsetReplicas = ({ declared }: OwningRelease, { edits }: HelmEdit): boolean =>
  edits.fields.every(({ path }) => startsWith(path, replicasPath) && valueAt(declared, path) === undefined);

/** Only offers the direct patch. The bot never falls back to it, since the requester must know that it will not last. */
function withDirectOption(refusal: Refusal, edit: HelmEdit): Refusal {
  const direct = isRefusal(edit.direct) ? null : choiceWithVia(edit, "cluster");
  if (direct === null) return refusal;
  const hint = [hintOf(refusal), newLine, `To change only the cluster: \`/ops ${direct.command}\``];
  return withHint(hint, { ...refusal, choices: [...(refusal.choices ?? []), direct] });
}
