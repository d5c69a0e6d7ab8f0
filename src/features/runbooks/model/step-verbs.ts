// Verbs that only runbooks use: create an object from a template, and ask for an approval between steps.

import { draft, formatObjectInProse } from "../../../changes/drafts/change.ts";
import type { JsonObject } from "../../../core/json/json.ts";
import { textAt } from "../../../core/json/json.ts";
import type { Call, Kind } from "../../../core/kube/kube.ts";
import { collectionPath, fieldManager, fullName, kindTitle } from "../../../core/kube/kube.ts";
import { isRefusal, refuse, refuseValue } from "../../../core/refusal.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import { defineChange } from "../../../core/verbs/action.ts";
import { field, flag } from "../../../core/verbs/params.ts";
import { approvalStepVerb } from "../../../core/verbs/verb-names.ts";
import { canComplete } from "../../../kubernetes/completion.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";

/** An upper bound. The run stops watching at the step's own deadline. */
const createdWithinMs = 25 * hourMs;

export const createStep = defineChange({
  name: "runbook create",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Create an object from a runbook's template",
  examples: [],
  params: {
    manifest: field("the object as JSON"),
    cluster: flag({ usage: "CLUSTER", summary: "where" }),
    namespace: flag({ usage: "NAMESPACE", summary: "where, if the object does not say" }),
  },
  needs: ["clusters"],
  observe: async ({ clusters }, args) => {
    const cluster = requireCluster(clusters, args.cluster ?? "");
    if (isRefusal(cluster)) return cluster;
    const body = JSON.parse(args.manifest ?? "{}") as JsonObject;
    const kind = await cluster.kindOfManifest(textAt(body, "apiVersion"), textAt(body, "kind"));
    if (isRefusal(kind)) return kind;
    const namespace = kind.namespaced ? textAt(body, "metadata", "namespace") || (args.namespace ?? "") : null;
    const name = textAt(body, "metadata", "name");
    if (kind.kind === "Secret" && kind.group === "")
      return refuse("wrong-kind", `A runbook can't create the Secret ${name}.`, "Let a Job make it.");
    if (namespace !== null && !/^[a-z0-9][a-z0-9-]*$/.test(namespace))
      return refuseValue(
        namespace,
        `${kind.kind} ${name} needs a namespace, and “${namespace}” is none.`,
        "The runbook must name one.",
      );
    return { body, object: { cluster: cluster.info.name, kind, namespace, name, uid: "" } };
  },
  decide: ({ body, object }) => {
    const { kind, cluster, namespace } = object;
    const call: Call = {
      method: "POST",
      path: collectionPath(kind, namespace),
      query: { fieldManager, fieldValidation: "Strict" },
      contentType: "application/json",
      body,
      guard: "create",
    };
    return draft({
      title: `${isJobKind(kind) ? "Run" : "Create"} ${kindTitle(kind)} ${formatObjectInProse(object)}`,
      changes: [{ kind: "object", object, operation: "create", call, before: null }],
      goals: [{ kind: canComplete(kind) ? "complete" : "present", object }],
      undo: isJobKind(kind)
        ? { kind: "none", because: "what a Job did can't be taken back." }
        : {
            kind: "command",
            invocation: { verb: "delete", args: { target: fullName(object) } },
            says: `Delete ${fullName(object)}`,
          },
      verifyWithinMs: createdWithinMs,
      decidedAs: {
        verb: isJobKind(kind) ? "run" : "apply",
        args: { cluster, ...(namespace === null ? {} : { namespace }) },
      },
    });
  },
});

export const isJobKind = ({ kind, group }: Kind): boolean => kind === "Job" && group === "batch";

export const approvalStep = defineChange({
  name: approvalStepVerb,
  intent: "other",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Let a run go on",
  examples: [],
  params: { title: field("what people are asked") },
  needs: [],
  observe: async () => null,
  decide: (_facts, { title = "" }) =>
    draft({ title, changes: [], goals: [], undo: { kind: "none", because: "stop the run." } }),
});

export const stepVerbs = [createStep, approvalStep] as unknown as readonly AnyAction[];
