// Describes the changes that may have done a harm, and decides who may see each of them.

import { judgeHistory } from "../../changes/history/judge.ts";
import type { Person } from "../../core/person.ts";
import type { Suspect } from "../../core/records/after-change.ts";
import { isApprovedWithRun, type Request } from "../../core/records/request.ts";
import type { Write } from "../../core/records/workload-history.ts";
import { isRefusal } from "../../core/refusal.ts";
import { visible } from "../../core/text/visible.ts";
import type { Deps } from "../deps.ts";
import { locate } from "../history/related.ts";
import { changesRights } from "../lookups/changed-by.ts";
import { cardReaders, createAudience } from "../lookups/readers.ts";
import { undoCommand } from "../request/messages.ts";
import type { WorkloadCheck } from "./check-workload.ts";

type Blamed = Pick<WorkloadCheck, "object" | "suspects" | "history" | "cause">;

/** An object that is written again and again from outside is named once. */
export const suspectKey = ({ request, object }: Write): string =>
  request?.id ?? `${object.kind} ${object.namespace}/${object.name}`;

/** For the card of `request`, and for the channel in which it was made. */
export async function describeSuspects(deps: Deps, request: Request, blamed: Blamed): Promise<readonly Suspect[]> {
  const channels = [...new Set([request.card.channelId, request.askedIn.channelId])];
  const readers = await Promise.all(
    channels.map((channelId) => cardReaders(deps, { ...request, card: { ...request.card, channelId } })),
  );
  const described = (await listSuspects(deps, blamed)).map(async (suspect): Promise<Suspect> => {
    const allowed = await Promise.all(readers.map((people) => people !== null && maySee(deps, suspect, people)));
    const shownIn = channels.filter((channel, index) => allowed[index] || suspect.shownIn.includes(channel));
    const isHidden = suspect.object === undefined && shownIn.length === 0;
    return isHidden ? { at: suspect.at, key: suspect.key, shownIn } : { ...suspect, shownIn };
  });
  return Promise.all(described);
}

export const maySee = async (deps: Deps, { object }: Suspect, readers: readonly Person[]): Promise<boolean> =>
  object !== undefined && createAudience(deps, readers)(changesRights(object)).catch(() => false);

/** `shownIn` has the channels that know each change by its own messages. */
export async function listSuspects(
  deps: Deps,
  { object: workload, suspects, history, cause }: Blamed,
): Promise<readonly Suspect[]> {
  const writes = suspects.filter(
    (write) => suspects.findLast((other) => suspectKey(other) === suspectKey(write)) === write,
  );
  const hidden = await deps.store.incidents.privateIncidentsFor(writes.flatMap(({ request }) => request?.id ?? []));
  const cluster = deps.clusters.get(workload.cluster);
  const described = writes.map(async (write): Promise<Suspect> => {
    const key = suspectKey(write);
    const object =
      cluster === null || (write.request && hidden.has(write.request.id)) ? null : await locate(cluster, write.object);
    const base = { at: write.at, key, ...(object !== null && !isRefusal(object) && { object }) };
    const request = write.request && (await deps.store.requests.get(write.request.id));
    if (!request) return { ...base, title: outsideTitle(write), shownIn: [] };
    const holds = history !== undefined && judgeHistory(history).standing(request.id).kind === "holds";
    const isUndone = history?.writes.some((later) => later.request?.reverts === request.id && later.request.isDone);
    return {
      ...base,
      title: request.plan.title,
      ...(write === cause && { isCause: true }),
      userId: request.requester.userId,
      ...(holds && !isUndone && findUndo(deps, request)),
      shownIn: isApprovedWithRun(request) ? [] : [request.card.channelId, request.askedIn.channelId],
    };
  });
  return Promise.all(described);
}

export function findUndo(deps: Deps, request: Request): Pick<Suspect, "undoCommand"> {
  const command = undoCommand(deps, request)?.replace(/ --dry-run$/, "");
  return command === undefined ? {} : { undoCommand: command };
}

const outsideTitle = ({ object, manager }: Write): string =>
  `${object.kind} ${object.name} in ${object.namespace} was changed${manager ? ` by ${visible(manager)}` : ""}`;
