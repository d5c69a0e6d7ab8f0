// Applies approved changes to DataOS resources.
// DataOS has no conditional write, so each resource is read again right before it is written.
import { canonicalJson } from "../../core/json/digest.ts";
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { Effect, EffectMethods, EffectState, SendOutcome } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import type { JsonApi, JsonRequest } from "../https/json.ts";
import { findResource, resourcePath, resourcesPath, send } from "./poros.ts";
import { formatRefPhrase, parseRefText, type Ref } from "./ref.ts";
import {
  fingerprintOf,
  hiddenValue,
  listLeaves,
  requestMark,
  resourceDefinition,
  withoutSecrets,
  withValue,
} from "./resource.ts";
import { runControlEffect } from "./run-control.ts";
import { createRunPoller, pollSettled, watchByPolling } from "./watch.ts";

export function effects(api: JsonApi): EffectMethods {
  return {
    open(change, key) {
      const ref = parseRefText(change.on);
      if (change.effect === "apply") return applyEffect(api, ref, { change, key });
      if (change.effect === "delete") return deleteEffect(api, ref, change);
      if (["scale", "schedule", "scaling"].includes(change.effect)) return editEffect(api, ref, change);
      return runControlEffect(api, ref, change);
    },
  };
}

interface WriteContext {
  readonly change: EffectChange;
  readonly isDone: (live: JsonObject | null) => boolean;
  readonly call: (live: JsonObject | null) => JsonRequest;
}

function writeEffect(api: JsonApi, ref: Ref, { change, isDone, call }: WriteContext): Effect {
  const isAsApproved = (live: JsonObject | null) =>
    (live === null ? "" : fingerprintOf(live)) === textAt(change.before, "fingerprint");
  return {
    // A delayed first call could overwrite what somebody wrote after the second.
    retry: "never",
    async readState() {
      const live = await findResource(api, ref);
      if (isRefusal(live)) return live;
      const otherwise: EffectState = isAsApproved(live) ? "undone" : "other";
      return isDone(live) ? "done" : otherwise;
    },
    async send(deadlineMs): Promise<SendOutcome> {
      // The read shares the deadline, which the executor's lease counts on.
      const signal = AbortSignal.timeout(deadlineMs);
      const live = await findResource(api, ref, signal);
      if (isRefusal(live)) return { kind: "refused", refusal: live };
      if (isAsApproved(live)) return send(api, { ...call(live), signal });
      const message = `The ${formatRefPhrase(ref)} changed after the approval.`;
      return { kind: "refused", refusal: refuse("stale-object", message, "Request it again.") };
    },
  };
}

function deleteEffect(api: JsonApi, ref: Ref, change: EffectChange): Effect {
  return writeEffect(api, ref, {
    change,
    isDone: (live) => live === null,
    call: () => ({ method: "DELETE", path: resourcePath(ref) }),
  });
}

const isSame = (a: Json | undefined, b: Json | undefined): boolean =>
  canonicalJson(a ?? null) === canonicalJson(b ?? null);
const workspaceField = ({ workspace }: Ref) => (workspace === "" ? {} : { workspace });

/** The value shown for a field that `apply` removes. */
export const removedValue = "(removed)";

function applyEffect(
  api: JsonApi,
  ref: Ref,
  { change, key }: { readonly change: EffectChange; readonly key: string },
): Effect {
  const resource = mapAt(change.unshown, "resource");
  const body = { ...resource, ...workspaceField(ref), tags: [...listAt(resource, "tags"), requestMark(key)] };
  const isDone = (live: JsonObject | null): boolean => {
    if (live === null || !listAt(live, "tags").includes(requestMark(key))) return false;
    const stored = new Map(listLeaves(withoutSecrets(resourceDefinition(live))));
    const hasAllValues = listLeaves(withoutSecrets(resource)).every(
      ([path, value]) => value === hiddenValue || isSame(stored.get(path), value),
    );
    return (
      hasAllValues && Object.entries(change.input).every(([path, value]) => value !== removedValue || !stored.has(path))
    );
  };
  const call = (live: JsonObject | null): JsonRequest =>
    live === null
      ? { method: "POST", path: resourcesPath(ref), body }
      : { method: "PUT", path: resourcePath(ref), body };
  const effect = writeEffect(api, ref, { change, isDone, call });
  // DataOS may repeat a value that it refuses.
  const hasSecrets = listLeaves(withoutSecrets(resource)).some(([, value]) => value === hiddenValue);
  const pollRun = change.before === null && runsAtOnce(resource) ? createRunPoller(api, ref, "") : null;
  return {
    ...effect,
    send: async (deadlineMs, now) => {
      const sent = await effect.send(deadlineMs, now);
      return hasSecrets ? withoutServerText(sent) : sent;
    },
    follow: watchByPolling(() => pollSettled(api, ref, { isDone, next: pollRun })),
  };
}

/** Whether it is a workflow without a schedule, which runs as soon as it is created. */
export const runsAtOnce = (resource: Json): boolean =>
  at(resource, "type") === "workflow" && at(resource, "workflow", "schedule") === undefined;

/** Drops DataOS's error text, which may hold a secret value in part or encoded. */
function withoutServerText(sent: SendOutcome): SendOutcome {
  if (sent.kind !== "refused") return sent;
  const message = sent.refusal.message.replace(
    /(it answered \d+) \(.*/s,
    "$1. Its words are left out, since they may repeat a secret.",
  );
  return { kind: "refused", refusal: { ...sent.refusal, message } };
}

function editEffect(api: JsonApi, ref: Ref, change: EffectChange): Effect {
  const path = listAt(change.unshown, "path").map(String);
  const value = at(change.unshown, "value") ?? null;
  const isDone = (live: JsonObject | null) => live !== null && isSame(at(live, ...path), value);
  const call = (live: JsonObject | null): JsonRequest => ({
    method: "PUT",
    path: resourcePath(ref),
    body: withValue({ ...resourceDefinition(live ?? {}), ...workspaceField(ref) }, path, value),
  });
  const replicas = change.effect === "scale" ? Number(value) : undefined;
  return {
    ...writeEffect(api, ref, { change, isDone, call }),
    follow: watchByPolling(() => pollSettled(api, ref, { isDone, replicas, next: null })),
  };
}
