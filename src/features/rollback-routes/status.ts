// Adds to the answer of `status` the apps that stay suspended after a rollback.

import { withTimeout } from "../../core/async/timeout.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Message, Piece } from "../../core/messages/message.ts";
import { changedObjects } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import type { TemporaryChange } from "../../core/records/temporary-change.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import type { Target } from "../../core/verbs/params.ts";
import { Visibility } from "../../dispatch/api/incidents.ts";
import { mayReadObject } from "../../dispatch/api/reads.ts";
import { formatHold, isUnsuspended, readRequests } from "../../dispatch/api/temporary-changes.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ResolvedCommand } from "../../dispatch/handling.ts";

const storeTimeoutMs = 1_000;
const maxAgeMs = 1_000;
const maxLines = 5;

interface Held {
  readonly suspension: TemporaryChange;
  readonly rollbacks: readonly Request[];
}

async function listHeld({ store }: Deps): Promise<readonly Held[]> {
  const held = (await store.temporaryChanges.all()).filter(
    (one) => typeof one.hold?.why === "string" && one.write === "made" && one.outcome === null && !isUnsuspended(one),
  );
  return Promise.all(
    held.map(async (suspension) => ({
      suspension,
      rollbacks: await readRequests(store.requests, suspension.hold?.rollbacks ?? []),
    })),
  );
}

const cache = new WeakMap<Deps["store"], { readonly at: number; readonly held: Promise<readonly Held[]> }>();

/** Many people type `status` at once, and it must answer while the store is away. */
function readHeld(deps: Deps): Promise<readonly Held[]> {
  const { store, clock } = deps;
  const cached = cache.get(store);
  if (cached !== undefined && Math.abs(clock.now() - cached.at) < maxAgeMs) return cached.held;

  const held = withTimeout(clock, storeTimeoutMs, listHeld(deps), () => []).catch(() => []);
  cache.set(store, { at: clock.now(), held });
  return held;
}

export async function withSuspensions(deps: Deps, read: ResolvedCommand, answer: Message): Promise<Message> {
  const held = await readHeld(deps);
  if (held.length === 0) return answer;

  const ids = held.flatMap(({ rollbacks }) => rollbacks.map(({ id }) => id));
  const hidden = await new Visibility(deps, read.commandContext).hidden(ids);
  const isShown = (object: ObjectRef): boolean =>
    isWithin(read.invoked.targets.target, object) && mayReadObject(deps, read.person, "status", object);
  const lines = held.flatMap(({ suspension, rollbacks }): readonly Piece[] => {
    const objects = rollbacks
      .filter(({ id }) => !hidden.has(id))
      .flatMap(({ plan }) => [plan.restored?.object ?? [], changedObjects(plan.changes)].flat());
    if (suspension.hold === undefined || !objects.some(isShown)) return [];
    return [{ kind: "text", icon: "warn", text: sentence(formatHold(suspension, suspension.hold)) }];
  });

  const more: Piece = { kind: "small", text: sentence("More apps stay suspended. See all: `/ops temporary`") };
  const shown = lines.length > maxLines ? [...lines.slice(0, maxLines), more] : lines;
  const buttons = answer.parts.findIndex(({ kind }) => kind === "buttons");
  return { ...answer, parts: answer.parts.toSpliced(buttons === -1 ? answer.parts.length : buttons, 0, ...shown) };
}

function isWithin(target: Target | undefined, { cluster, namespace, uid }: ObjectRef): boolean {
  if (target === undefined || target.kind === "everything") return true;
  if (target.kind === "object") return target.object.uid === uid;
  return target.cluster === cluster && (target.kind !== "namespace" || target.namespace === namespace);
}
