// Looks up who changed an object in the last hour, from what the watches saw and the bot's own requests.

import { fieldManager, fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { RecentChange } from "../../core/ports/recent-changes.ts";
import { formatRequester } from "../../core/records/agent-names.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import { changeStartedAt } from "../../core/records/request.ts";
import type { LookupLine, ReadRights } from "../../core/records/request-context.ts";
import { isRefusal } from "../../core/refusal.ts";
import { visible } from "../../core/text/visible.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";
import { listAccess } from "./readers.ts";

export const changesRights = (object: ObjectRef): ReadRights => ({
  verb: "changes",
  target: { kind: "object", object },
  access: [listAccess(object.kind, object.namespace)],
});

const maxNamed = 3;

/** The caller checks `changesRights`. Throws if the watches don't have the information. */
export async function changedByLine(deps: Deps, object: ObjectRef): Promise<LookupLine> {
  const now = deps.clock.now();
  const since = now - hourMs;
  const about = [{ kind: object.kind.kind, namespace: object.namespace ?? "", name: object.name }];
  const result = await deps.clusters.get(object.cluster)?.changes({ since, namespace: object.namespace, about });
  if (result === undefined || isRefusal(result)) throw new Error(`the changes of ${object.cluster} are not known`);
  const { gaplessSince, asOf, droppedUntil, unwatched } = result;
  if (gaplessSince === null || now - (asOf ?? 0) > minuteMs || unwatched.includes(object.kind.resource))
    throw new Error(`the watches of ${object.cluster} are not current`);
  const changes = result.changes.filter(({ what }) => what !== "ready" && what !== "not-ready");
  const seenSince = Math.max(gaplessSince, droppedUntil ?? 0);
  // In small print, Slack separates a time from the words around it, so a phone would break the line twice.
  const minutesSince = (at: number): string => `${Math.max(1, Math.round((now - at) / minuteMs))} min`;
  if (changes.length === 0) {
    const text =
      seenSince > since ? [`No change seen for ${minutesSince(seenSince)}; earlier ones may be missing.`] : null;
    return { text: text ?? ["Nobody changed it in the last hour."], isWarning: false };
  }
  const writers = await writerLookup(deps, object, changes);
  const names = [...Map.groupBy(changes, writers)].map(
    ([name, [newest]]): string => `${minutesSince(newest?.at ?? now)} ago by ${name}`,
  );
  const shown = names.slice(0, maxNamed).join(", ");
  const more = names.length > maxNamed ? `, and by ${names.length - maxNamed} more` : "";
  return { text: [`Changed ${shown}${more}.`], isWarning: false };
}

/** A write begins a moment after its request does, and clocks differ. */
const marginMs = 5_000;

/** The store is read only if the bot made one of the changes. A private request and its requester are not named. */
async function writerLookup(
  { store }: Deps,
  object: ObjectRef,
  changes: readonly RecentChange[],
): Promise<(change: RecentChange) => string> {
  const isOurs = ({ request, by }: RecentChange): boolean => request !== null || by === fieldManager;
  const listed = changes.some(isOurs) ? await store.requests.list({ object: fullName(object), limit: 10 }) : [];
  const requests = listed.filter(({ plan }) => !plan.changes.some(isPodCommand));
  const inIncidents = requests.filter(({ incident }) => incident !== undefined).map(({ id }) => id);
  const hidden = inIncidents.length === 0 ? null : await store.incidents.privateIncidentsFor(inIncidents);
  return (change) => {
    if (!isOurs(change)) return change.by === null ? "an unknown writer" : visible(change.by);
    const request = requests.find((row) =>
      change.request === null
        ? change.at > (changeStartedAt(row) ?? Infinity) - marginMs && change.at < (row.endedAt ?? change.at) + marginMs
        : change.request === row.id,
    );
    if (request === undefined || hidden?.has(request.id) === true) return "the bot";
    return `${visible(formatRequester(request.requester))} with ${request.id}`;
  };
}
