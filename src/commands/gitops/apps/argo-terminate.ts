// Plans the end of the sync that an Argo CD application is running, as `argocd app terminate-op` does.

import { draft } from "../../../changes/drafts/change.ts";
import { objectPlace } from "../../../changes/object-places.ts";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { exactName, fullName } from "../../../core/kube/kube.ts";
import type { SameAs } from "../../../core/records/helm.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { appTitle, formatRevision, isArgo, safeLine, shortRevision } from "../../../kubernetes/gitops/app.ts";
import { destinationKey } from "../../../kubernetes/gitops/deployed.ts";
import { isRemote } from "../../../kubernetes/gitops/inventory.ts";
import { terminatePatch } from "../../../kubernetes/gitops/operation.ts";
import { isRunning, nextStopStep } from "../../../kubernetes/gitops/stop-operation.ts";
import { argoTermination } from "../../../kubernetes/judges/argo-termination.ts";
import { type App, appPatch, destinationLines, equivalentApplies, formatApp } from "./app-change.ts";

export function checkTerminable({ object, ref }: App, args: { to: unknown; for: unknown }): Refusal | null {
  const name = fullName(ref);
  if (!isArgo(object))
    return refuse(
      "bad-argument",
      `A sync of ${appTitle(object)} can't be terminated.`,
      `Its state: \`/ops apps ${name}\``,
    );
  if (args.to === undefined && args.for === undefined) return null;
  const message = "--terminate only ends the running sync, so it takes no revision or duration.";
  return refuse("bad-argument", message, `First type \`/ops sync ${name} --terminate\``);
}

export function terminationDraft(
  app: App,
  environment: string,
  { requestedAt, isAhead }: CommandContext,
): Draft | Refusal {
  const { object, ref } = app;
  const step = nextStopStep(object, null, requestedAt);
  if (!("patch" in step) && isAhead !== true)
    return refuse(
      "already-so",
      `${appTitle(object)} ${step.kind === "over" ? "is not syncing" : "is already ending its sync"}.`,
      `Its state: \`/ops apps ${fullName(ref)}\``,
    );
  const state = isRunning(object) ? mapAt(object, "status", "operationState") : {};
  const startedAt = textAt(state, "startedAt");
  const operation = mapAt(object.operation ?? state.operation);
  const revision = safeLine(shortRevision(formatRevision(operation.sync)));
  const hooks = listAt(state, "syncResult", "resources").filter(isRunningHook);
  const hookNames = safeLine(hooks.map((hook) => `${textAt(hook, "kind")} ${textAt(hook, "name")}`).join(", "));
  return draft({
    title: `Terminate the sync of ${formatApp(app)}${revision && ` to ${revision}`}`,
    // The approval is for this sync, and not for one that starts while the request waits.
    changes: [
      {
        ...appPatch(app, "patch" in step ? step.patch : terminatePatch),
        bound: { fields: ["operation"], facts: { "start of the sync": startedAt || "not started" } },
      },
    ],
    goals: [{ kind: "status", object: ref, judge: argoTermination.name, expected: { startedAt } }],
    undo: { kind: "none", because: "sync it again." },
    highlights: [
      ...destinationLines(app),
      formatStart(operation, state),
      `Its running hooks are deleted${hookNames && `: ${hookNames}`}. What it has applied stays, and the rest is not applied.`,
    ],
    alsoDecidedAs: [...equivalentApplies(app), ...hooks.map((hook) => asDelete(hook, app, environment))],
  });
}

/** Argo CD also gives a `hookPhase` to objects that are not hooks. */
const isRunningHook = (result: Json): boolean =>
  textAt(result, "hookType") !== "" && textAt(result, "hookPhase") === "Running";

/** Deleting a hook is decided as `delete`, since it may be somebody's migration. Job, Pod and Workflow have regular plurals. */
function asDelete(hook: Json, { object, ref, children }: App, environment: string): SameAs {
  const singular = textAt(hook, "kind").toLowerCase();
  const kind = { ...ref.kind, group: textAt(hook, "group"), singular, resource: `${singular}s` };
  const mapped = children.destinations?.get(destinationKey(object));
  const cluster = mapped?.cluster ?? ref.cluster;
  const deleted = { ...ref, cluster, kind, namespace: textAt(hook, "namespace") || null, name: textAt(hook, "name") };
  const placeOverrides = mapped ?? (isRemote(object) ? { cluster: "", environment: "" } : { environment });
  return {
    verb: "delete",
    args: { target: exactName(deleted) },
    places: [{ ...objectPlace(deleted), ...placeOverrides, operation: "delete", labels: {}, labelsKnown: false }],
  };
}

function formatStart(operation: JsonObject, state: JsonObject): string {
  const author = safeLine(textAt(operation, "initiatedBy", "username")) || "Argo CD";
  if (state.startedAt === undefined) return `${author} asked for it, and it has not started.`;
  return `${author} started it at ${textAt(state, "startedAt")}. ${safeLine(textAt(state, "message"))}`.trim();
}
