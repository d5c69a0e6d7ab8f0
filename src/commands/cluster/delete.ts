// `delete`: deletes one object, with its uid as a precondition.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { listAt, textAt } from "../../core/json/json.ts";
import { fullName, type KubeObject, kindTitle, pathOf, resourceName } from "../../core/kube/kube.ts";
import { refuse } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { target } from "../../core/verbs/params.ts";
import { deployingResources } from "../../kubernetes/affected/apps.ts";
import { deletesDeployed } from "../../kubernetes/gitops/cascade.ts";
import { controllerReference } from "../../kubernetes/gitops/claimed-owners.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { noNeighbours } from "../../kubernetes/live/neighbours.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import { ownershipFacts } from "../../kubernetes/ownership.ts";

const containerKinds = ["Namespace", "CustomResourceDefinition"];
const deletionWithinMs = 10 * minuteMs;

export const deleteObject = defineChange({
  name: "delete",
  intent: "delete",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  // Recovery needs `patch` to bump the object's version.
  access: [{ listed: true, verbs: ["delete", "patch"] }],
  summary: "Delete one object",
  examples: ["delete job/report-2026-11-20", "delete production:shop/configmap/old-flags because nothing reads it"],
  params: { target: target({ kinds: [], scope: "object", summary: "the object, with its kind" }) },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readLive(clusters, args.target),
  decide: (live) => {
    const name = fullName(live.ref);
    if (!live.ref.kind.verbs.includes("delete"))
      return refuse("wrong-kind", `${name} can't be deleted: the API server does not support it for this kind.`, "");
    const since = textAt(live.object, "metadata", "deletionTimestamp");
    if (since !== "") {
      return refuse(
        "already-so",
        `${name} is already being deleted, since ${since}${formatFinalizers(live.object)}.`,
        `Details: \`/ops describe ${name}\``,
      );
    }
    const isApp = deployingResources.includes(resourceName(live.ref));
    const takesOthers = isApp ? deletesDeployed(live.object) : containerKinds.includes(live.ref.kind.kind);
    const finalizers = listAt(live.object, "metadata", "finalizers");
    return draft({
      title: `Delete ${kindTitle(live.ref.kind)} ${formatObjectInProse(live.ref)}`,
      changes: [
        {
          kind: "object",
          object: live.ref,
          operation: "delete",
          call: {
            method: "DELETE",
            path: pathOf(live.ref),
            query: {},
            contentType: "application/json",
            body: { apiVersion: "v1", kind: "DeleteOptions", propagationPolicy: "Background" },
            guard: "delete-preconditions",
          },
          before: normalizeObject(live.object),
        },
      ],
      goals: [{ kind: "gone", object: live.ref }],
      undo: { kind: "none", because: formatWayBack(live.object, takesOthers) },
      risks: ownershipFacts(live.object, name, noNeighbours),
      notes: [
        ...(isApp || takesOthers ? [] : ["Objects that it owns are deleted too."]),
        ...(finalizers.length === 0 ? [] : [`The deletion waits for its finalizers: ${finalizers.join(", ")}.`]),
      ],
      ...(isApp && !takesOthers && { highlights: ["What it deploys is not deleted, and stops following its source."] }),
      verifyWithinMs: deletionWithinMs,
    });
  },
});

function formatWayBack(object: KubeObject, takesOthers: boolean): string {
  const owner = textAt(controllerReference(object), "kind");
  if (object.kind === "Pod" && owner.endsWith("Set"))
    return `not needed. Its ${owner} replaces the pods that it lacks.`;
  if (containerKinds.includes(String(object.kind)))
    return "create it, and each object that was deleted with it, again. That restores no data.";
  return `apply the object's manifest again.${takesOthers ? " That restores no data." : ""}`;
}

function formatFinalizers(object: KubeObject): string {
  const finalizers = listAt(object, "metadata", "finalizers");
  return finalizers.length === 0 ? "" : `, waiting for ${finalizers.join(", ")}`;
}
