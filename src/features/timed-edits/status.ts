// Adds to the answer of `status` the timed edits that reach its object or its namespace.

import { hasHarmlessOutcome, publicTitle } from "../../changes/harmless.ts";
import { expiringEditParts } from "../../changes/render/timed-edit.ts";
import { batchByTurn } from "../../core/async/batch.ts";
import { withTimeout } from "../../core/async/timeout.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Message } from "../../core/messages/message.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { Visibility } from "../../dispatch/api/incidents.ts";
import { goesToPublic, mayReadObject } from "../../dispatch/api/reads.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ResolvedCommand } from "../../dispatch/handling.ts";

const storeTimeoutMs = 1_000;

/** `status` must answer while the store is away. */
const readEdits = batchByTurn(({ clock, store }: Deps) =>
  withTimeout(clock, storeTimeoutMs, store.timedEdits.all(), () => []).catch(() => []),
);

async function withoutValues({ clock, store }: Deps, edit: TimedEdit): Promise<TimedEdit> {
  const request = await withTimeout(clock, storeTimeoutMs, store.requests.get(edit.id), () => null).catch(() => null);
  if (request !== null && hasHarmlessOutcome(request.plan)) return edit;

  const { trouble, blocked } = edit;
  const says = "its request says why";
  return {
    ...edit,
    what: request === null ? "A temporary change" : publicTitle(request.plan),
    ...(trouble && { trouble: { ...trouble, says } }),
    ...(blocked && { blocked: { ...blocked, says } }),
  };
}

export async function withTimedEdits(deps: Deps, read: ResolvedCommand, answer: Message): Promise<Message> {
  const { target } = read.invoked.targets;
  if (target?.kind !== "object" && target?.kind !== "namespace") return answer;
  const isMeant = (object: ObjectRef): boolean =>
    target.kind === "object"
      ? fullName(object) === fullName(target.object)
      : object.cluster === target.cluster && object.namespace === target.namespace;
  const found = (await readEdits(deps)).filter(
    ({ scope, object }) => scope.objects.some(isMeant) && mayReadObject(deps, read.person, "status", object),
  );
  if (found.length === 0) return answer;
  const hidden = await new Visibility(deps, read.commandContext).hidden(found.map(({ id }) => id));
  const shown = found.filter(({ id }) => !hidden.has(id));
  const isPublic = await goesToPublic(deps, read.commandContext);
  const lines = expiringEditParts(isPublic ? await Promise.all(shown.map((edit) => withoutValues(deps, edit))) : shown);
  const buttons = answer.parts.findIndex(({ kind }) => kind === "buttons");
  return { ...answer, parts: answer.parts.toSpliced(buttons === -1 ? answer.parts.length : buttons, 0, ...lines) };
}
