// `expand`: gives a PersistentVolumeClaim a larger size.

import { formatObjectInProse } from "../../changes/drafts/change.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { parsedWord, target } from "../../core/verbs/params.ts";
import { claimedHelmRelease, isAppliedByArgo } from "../../kubernetes/gitops/claimed-owners.ts";
import { claimCapacity, expanded, readResize, requestedSize } from "../../kubernetes/judges/expanded.ts";
import { expansionRisks } from "../../kubernetes/large-expansion.ts";
import { managedWrites } from "../../kubernetes/writers.ts";
import { statefulSetParts } from "./claims/card.ts";
import { presentSize } from "./claims/present.ts";
import { type Claim, claimResource, readClaim } from "./claims/read.ts";
import { readSize, sizePath } from "./claims/size.ts";
import { checkExpansion, isResizing } from "./claims/slips.ts";
import { readUse } from "./claims/use.ts";
import { editDraft } from "./edits/draft.ts";
import { viaFlag } from "./edits/edit-flags.ts";
import { checkOtherOwner } from "./edits/other-owner.ts";

export const expand = defineChange({
  name: "expand",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [{ group: "", resource: claimResource, verbs: ["patch"] }],
  edits: sizePath,
  sets: ({ size }) => (size === undefined ? null : [{ key: "size", value: size, isQuantity: true }]),
  summary: "Give a volume a larger size",
  examples: ["expand data-cart-0 20Gi", "expand shop/pvc/data-cart-1 15Gi because it is filling up"],
  params: {
    target: target({
      kinds: [claimResource],
      scope: "object",
      label: "PersistentVolumeClaim",
      summary: "the PersistentVolumeClaim",
    }),
    size: parsedWord({ usage: "SIZE", summary: "the whole new size, such as 50Gi", hasExample: true }, readSize),
    via: viaFlag,
  },
  present: presentSize,
  needs: ["clusters", "checks", "systems", "clock"],
  observe: async (ports, args, { approved }): Promise<(Claim & { readonly use: string }) | Refusal> => {
    const claim = await readClaim(ports, args.target);
    if (isRefusal(claim)) return claim;
    return { ...claim, use: approved === undefined ? await readUse(ports, claim.ref) : "" };
  },
  decide: (claim, { size, via }, context) => {
    const { object, ref } = claim;
    const refusal = checkOtherOwner(claim, [sizePath]) ?? checkExpansion(claim, size, context.declared?.object);
    if (refusal !== null) return refusal;
    const isDirect = claim.statefulSet !== undefined && !isDeclared(object);
    if (isDirect && via === "helm") {
      const message = `StatefulSet ${claim.statefulSet?.name} has made ${fullName(ref)}, so no Helm upgrade changes it.`;
      return refuse("unsupported-strategy", message, "Type it without --via.");
    }
    const from = requestedSize(context.declared?.object ?? object);
    const step =
      isResizing(object) && from === requestedSize(object)
        ? `${claimCapacity(object)} to ${size}, in place of ${from}`
        : `${from} to ${size}`;
    const planned = editDraft(
      {
        live: claim,
        wanted: [{ path: sizePath, after: size }],
        title: () => `Expand ${formatObjectInProse(ref)} from ${step}`,
        undo: () => ({ kind: "none", because: "not possible, a volume can't shrink." }),
        alreadySo: `${fullName(ref)} has ${requestedSize(object)} already.`,
      },
      context,
    );
    if (isRefusal(planned)) return planned.code === "already-so" ? withState(planned, object) : planned;
    const { edits: _edits, ...direct } = planned;
    const { highlights = [], ...offer } = statefulSetParts(claim, size);
    return {
      ...(isDirect ? direct : planned),
      ...offer,
      goals: [{ kind: "status", object: ref, judge: expanded.name, expected: { size } }],
      risks: [...expansionRisks(claim.ref, claimCapacity(claim.object), size), ...(isDirect ? [] : planned.risks)],
      highlights: [`${claim.use} There is no undo: a volume can't shrink.`.trim(), ...highlights],
    };
  },
});

/** A StatefulSet copies its labels to its claims, so those prove nothing. But a claim may be declared beside it. */
const isDeclared = (claim: JsonObject): boolean =>
  claimedHelmRelease(claim) !== null ||
  isAppliedByArgo(claim) ||
  managedWrites(claim).some((entry) => textAt(entry, "manager") === "kustomize-controller");

/** With the code `already-so`, a runbook would go on although the volume has not grown. */
const withState = (refusal: Refusal, claim: JsonObject): Refusal =>
  isResizing(claim)
    ? { ...refusal, code: "not-confirmed", message: `That size is requested already. ${readResize(claim).message}` }
    : refusal;
