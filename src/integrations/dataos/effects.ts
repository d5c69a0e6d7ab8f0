// Applies approved changes to DataOS resources.
// DataOS has no conditional write, so each resource is read again right before it is written.
import { canonicalJson } from "../../core/json/digest.ts";
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { Effect, EffectState, EffectsOf, SendOutcome } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import type { JsonApi, JsonRequest } from "../https/json.ts";
import { findResource, pathOf, resourcesPath, send } from "./poros.ts";
import { formatRefPhrase, type Ref, refIn } from "./ref.ts";
import { definitionOf, fingerprintOf, hidden, leavesOf, markOf, withoutSecrets, withValue } from "./resource.ts";
import { runControlEffect } from "./run-control.ts";
import { runEnd, settled, watchByPolling } from "./watch.ts";

export function effects(api: JsonApi): EffectsOf {
  return {
    open(change, key) {
      const ref = refIn(change.on);
      if (change.effect === "apply") return applying(api, ref, { change, key });
      if (change.effect === "delete") return deleting(api, ref, change);
      if (["scale", "schedule", "scaling"].includes(change.effect)) return editing(api, ref, change);
      return runControlEffect(api, ref, change);
    },
  };
}

interface Writing {
  readonly change: EffectChange;
  readonly isDone: (live: JsonObject | null) => boolean;
  readonly call: (live: JsonObject | null) => JsonRequest;
}

function written(api: JsonApi, ref: Ref, { change, isDone, call }: Writing): Effect {
  const isAsApproved = (live: JsonObject | null) =>
    (live === null ? "" : fingerprintOf(live)) === textAt(change.before, "fingerprint");
  return {
    // A delayed first call could overwrite what somebody wrote after the second.
    again: "never",
    async look() {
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
      const says = `The ${formatRefPhrase(ref)} changed after the approval.`;
      return { kind: "refused", refusal: refuse("stale-object", says, "Request it again.") };
    },
  };
}

function deleting(api: JsonApi, ref: Ref, change: EffectChange): Effect {
  return written(api, ref, {
    change,
    isDone: (live) => live === null,
    call: () => ({ method: "DELETE", path: pathOf(ref) }),
  });
}

const same = (one: Json | undefined, other: Json | undefined): boolean =>
  canonicalJson(one ?? null) === canonicalJson(other ?? null);
const inPlace = ({ workspace }: Ref) => (workspace === "" ? {} : { workspace });

/** The value shown for a field that `apply` removes. */
export const removed = "(removed)";

function applying(
  api: JsonApi,
  ref: Ref,
  { change, key }: { readonly change: EffectChange; readonly key: string },
): Effect {
  const resource = mapAt(change.unshown, "resource");
  const body = { ...resource, ...inPlace(ref), tags: [...listAt(resource, "tags"), markOf(key)] };
  const isDone = (live: JsonObject | null): boolean => {
    if (live === null || !listAt(live, "tags").includes(markOf(key))) return false;
    const stored = new Map(leavesOf(withoutSecrets(definitionOf(live))));
    const isThere = leavesOf(withoutSecrets(resource)).every(
      ([path, one]) => one === hidden || same(stored.get(path), one),
    );
    return isThere && Object.entries(change.input).every(([path, one]) => one !== removed || !stored.has(path));
  };
  const call = (live: JsonObject | null): JsonRequest =>
    live === null ? { method: "POST", path: resourcesPath(ref), body } : { method: "PUT", path: pathOf(ref), body };
  const effect = written(api, ref, { change, isDone, call });
  // DataOS may repeat a value that it refuses.
  const hasSecrets = leavesOf(withoutSecrets(resource)).some(([, one]) => one === hidden);
  const next = change.before === null && runsAtOnce(resource) ? runEnd(api, ref, "") : null;
  return {
    ...effect,
    send: async (deadlineMs, now) => {
      const sent = await effect.send(deadlineMs, now);
      return hasSecrets ? withoutServerText(sent) : sent;
    },
    follow: watchByPolling(() => settled(api, ref, { isDone, next })),
  };
}

/** A new workflow without a schedule. */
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

function editing(api: JsonApi, ref: Ref, change: EffectChange): Effect {
  const path = listAt(change.unshown, "path").map(String);
  const value = at(change.unshown, "value") ?? null;
  const isDone = (live: JsonObject | null) => live !== null && same(at(live, ...path), value);
  const call = (live: JsonObject | null): JsonRequest => ({
    method: "PUT",
    path: pathOf(ref),
    body: withValue({ ...definitionOf(live ?? {}), ...inPlace(ref) }, path, value),
  });
  const replicas = change.effect === "scale" ? Number(value) : undefined;
  return {
    ...written(api, ref, { change, isDone, call }),
    follow: watchByPolling(() => settled(api, ref, { isDone, replicas, next: null })),
  };
}
