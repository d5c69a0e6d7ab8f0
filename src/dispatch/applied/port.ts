// Gives verbs the members of applied releases, and what one of their requests has written.

import type { RequestId } from "../../core/ids.ts";
import type { Person } from "../../core/person.ts";
import type { AppliedReleases, PastApply } from "../../core/ports/applied-releases.ts";
import { hasLanded } from "../../core/records/applied-progress.ts";
import { keptApplies, type ReleaseId, type SavedApply, type SavedWrite } from "../../core/records/applied-release.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Deps } from "../deps.ts";
import { mayApply, type PolicyDeps } from "./may-apply.ts";
import { hasStopped, type Landed, listUnusedConfig } from "./unrestarted.ts";

type Store = Deps["store"];

export function appliedReleasesPort(deps: Pick<Deps, "store"> & PolicyDeps, person: Person): AppliedReleases {
  const { store } = deps;
  return {
    find: (clusterUid, keys) => store.appliedReleases.find(clusterUid, keys),
    members: (release) => store.appliedReleases.members(release),
    past: (id, context) => findPastApply(store, id, context),
    unusedConfig: async (release, context) => listUnusedConfig(await listStopped(store, release, context)),
    mayApply: (ref, object) => mayApply(deps, person, ref, object),
  };
}

/** Newest first. */
async function listStopped(store: Store, release: ReleaseId, context: CommandContext): Promise<readonly Landed[]> {
  const ids = (await store.appliedReleases.requests(release)).filter((id) => id !== context.requestId);
  const stopped: Landed[] = [];
  for (const id of ids.toReversed()) {
    const request = await store.requests.get(id);
    if (request === null || !hasStopped(request)) break;

    const saved = (await isVisible(store, id, context)) ? await store.appliedReleases.saved(id) : null;
    if (saved !== null) stopped.push({ request, writes: landedWrites(request, saved) });
  }
  return stopped;
}

async function findPastApply(store: Store, id: RequestId, context: CommandContext): Promise<PastApply | Refusal> {
  const request = await store.requests.get(id);
  if (request === null || !(await isVisible(store, id, context)))
    return refuse("no-such-request", `There is no request ${id}.`, "Recent changes: `/ops changes`");

  const details = `Details: \`/ops request ${id}\``;
  if (request.execution === null) return refuse("already-so", `${id} has changed nothing.`, details);
  if (request.state === "executing")
    return refuse("execution-started", `${id} is still being written.`, `To stop it first: \`/ops cancel ${id}\``);

  const saved = await store.appliedReleases.saved(id);
  const cluster = saved?.writes[0]?.object.cluster;
  if (saved === null || cluster === undefined) {
    const message = `The bot has no copy of what ${id} replaced. It keeps one for the last ${keptApplies} applies of each release.`;
    return refuse("no-saved-copy", message, `Apply the manifest that you want instead. ${details}`);
  }

  const all = await store.appliedReleases.requests(saved.release);
  const later = all.slice(all.indexOf(id) + 1).filter((other) => other !== context.requestId);
  const hidden = await store.incidents.privateIncidentsFor(later);
  const earlier = await listContinued(store, request);
  return {
    ...saved,
    cluster,
    writes: [...earlier.flatMap(({ writes }) => writes), ...landedWrites(request, saved)],
    later: later.map((other) => (hidden.has(other) ? null : other)),
    first: earlier[0]?.request ?? id,
  };
}

async function isVisible(store: Store, id: RequestId, { channelId }: CommandContext): Promise<boolean> {
  const privateTo = (await store.incidents.privateIncidentsFor([id])).get(id);
  return privateTo === undefined || privateTo === (await store.incidents.inChannel(channelId))?.id;
}

/** A file that took several requests is still one release, so the undo of the last one covers them all. Oldest first. */
async function listContinued(store: Store, { plan }: Request): Promise<readonly SavedApply[]> {
  const id = plan.applied?.continues;
  const [request, saved] = id ? await Promise.all([store.requests.get(id), store.appliedReleases.saved(id)]) : [];
  if (!request || !saved) return [];
  return [...(await listContinued(store, request)), { ...saved, writes: landedWrites(request, saved) }];
}

function landedWrites({ execution }: Request, { writes }: SavedApply): readonly SavedWrite[] {
  return (execution?.steps ?? []).filter(hasLanded).flatMap(({ index, createdId }) => {
    const write = writes[index];
    if (write === undefined) return [];
    return [{ ...write, object: { ...write.object, uid: createdId ?? write.object.uid } }];
  });
}
