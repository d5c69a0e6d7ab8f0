// Checks, before a write, who would see a notice.
// Slack or a cluster may hang, and must not delay the writes of other watches.
import type { Store } from "../../../core/ports/store.ts";
import { channelOf, type Incident } from "../../../core/records/incident.ts";
import { maxOngoingIncidents, ongoingStates } from "../../../core/records/incident-status.ts";
import type { WatchScope } from "../../../core/records/watch.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { Access } from "./access.ts";
import type { NoticeDraft } from "./next.ts";

export interface Audience {
  /** Returns `unknown` for an incident that began or changed after the check. */
  accessFor(incident: Incident, draft: NoticeDraft): Access;
}

export interface Question {
  readonly draft: NoticeDraft;
  /** The incidents that the notice may move to or stay in. */
  readonly incidents: readonly Incident[];
}

/** Returns the ongoing incidents, and the ended ones in which these notices are still shown. */
export async function listNoticeIncidents(
  { incidents }: Pick<Store, "incidents">,
  notices: readonly Pick<NoticeDraft, "place">[],
): Promise<readonly Incident[]> {
  const all = [...(await incidents.list({ states: ongoingStates, limit: maxOngoingIncidents }))];
  for (const id of new Set(notices.flatMap(({ place }) => (place?.kind === "incident" ? place.incident : [])))) {
    const ended = all.some((incident) => incident.id === id) ? null : await incidents.get(id);
    if (ended !== null) all.push(ended);
  }
  return all;
}

export async function checkAudience(
  { people }: Pick<Deps, "people">,
  questions: readonly Question[],
  checkAccess: (incident: Incident, scopes: readonly WatchScope[]) => Promise<Access>,
): Promise<Audience> {
  // A notice stays in its own channel rather than move to one where it would be held.
  const channelIds = questions.flatMap(({ incidents }) => incidents.flatMap((incident) => channelOf(incident) ?? []));
  const refusedChannels = new Map<string, Access>();
  for (const id of new Set(channelIds)) {
    const channel = await people.channel(id);
    if (isRefusal(channel)) refusedChannels.set(id, channel.code === "shared-channel" ? "wrong-channel" : "unknown");
  }
  const answers = new Map<string, Access>();
  for (const { draft, incidents } of questions)
    for (const incident of incidents) {
      if (answers.has(incidentKey(incident, draft))) continue;
      const access = await checkAccess(incident, noticeScopes(draft));
      const channelAccess = access === "allowed" ? refusedChannels.get(channelOf(incident) ?? "") : undefined;
      answers.set(incidentKey(incident, draft), channelAccess ?? access);
    }
  return {
    accessFor: (incident, draft) => answers.get(incidentKey(incident, draft)) ?? "unknown",
  };
}

/**
 * An object without a namespace, such as a node, needs rights in the whole cluster. The right to read Rollouts is
 * checked only if one is named.
 */
function noticeScopes({ about, cluster }: NoticeDraft): readonly WatchScope[] {
  if (about.length === 0) return [{ cluster, namespace: null }];
  return [...Map.groupBy(about, ({ namespace }) => namespace)].map(([namespace, objects]) => {
    const workload = objects.find(({ kind }) => kind === "Rollout");
    return { cluster, namespace: namespace || null, ...(workload && { workload }) };
  });
}

const incidentKey = (incident: Incident, draft: NoticeDraft): string =>
  JSON.stringify([incident.id, incident.readAs, channelOf(incident), noticeScopes(draft)]);
