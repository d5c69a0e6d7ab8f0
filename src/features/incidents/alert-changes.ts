// Works out which stored alerts an Alertmanager webhook delivery starts, ends or updates.

import type { IncidentReads, KnownAlert } from "../../core/ports/incidents.ts";
import { type FiredAlert, fingerprintOf, type SentAlert, startTimeOf } from "../../core/records/alert.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { type AlertListing, hasAlertEnded } from "./record/alert-sources.ts";

/** A second Alertmanager sends its copy after the peer timeout of 15 s, and retries for a while. */
const lateCopyMs = 2 * minuteMs;

export interface BegunAlert extends SentAlert {
  /** The incident in which it has fired before. */
  readonly firedIn?: string | undefined;
  /** That incident has counted this start already. */
  readonly isCounted?: boolean;
  /** The alert may be a late copy, so it relaxes no rules. */
  readonly isUnconfirmed?: boolean;
  readonly listedBy?: string | undefined;
}

/** `object` is set if a delivery ended the alert. */
export type EndedAlert = KnownAlert & Pick<FiredAlert, "object">;

export interface AlertChanges {
  readonly begun: readonly BegunAlert[];
  readonly ended: readonly EndedAlert[];
  /** The alerts whose state did not change. */
  readonly updated: readonly KnownAlert[];
}

/** Whether the delivery contradicts what is stored, so that Alertmanager should be asked. */
export async function contradictsStore(incidents: IncidentReads, delivered: readonly SentAlert[]): Promise<boolean> {
  const sent = new Map(delivered.map(({ key, isFiring }) => [key, isFiring]));
  return (await incidents.alerts([...sent.keys()])).some(({ key, isFiring }) => sent.get(key) !== isFiring);
}

interface DeliveryFacts {
  readonly now: number;
  /** null if Alertmanager was not asked. */
  readonly listing: AlertListing | null;
  readonly trusted: Readonly<Record<string, unknown>>;
}

export async function findAlertChanges(
  incidents: IncidentReads,
  delivered: readonly SentAlert[],
  facts: DeliveryFacts,
): Promise<AlertChanges> {
  const sent = new Map(delivered.map((alert) => [alert.key, alert]));
  const newest = new Map(
    delivered.toSorted((a, b) => startTimeOf(a) - startTimeOf(b)).map((alert) => [fingerprintOf(alert), alert]),
  );
  const stored = new Map((await incidents.alerts([...sent.keys()])).map((alert) => [alert.key, alert]));
  const firing = await incidents.firing([...newest.keys()]);
  const newAlerts = [...sent.values()].filter(({ key, isFiring }) => isFiring && !stored.has(key));
  const earlier = (await incidents.inOngoing(newAlerts.map(fingerprintOf))).toSorted(
    (a, b) => startTimeOf(a) - startTimeOf(b),
  );
  const firedIn = new Map(earlier.map((alert) => [fingerprintOf(alert), alert.incident]));
  const stillFiring = new Set(firing.map(fingerprintOf));
  const begun = [...sent.values()].flatMap((alert): BegunAlert[] => {
    const before = stored.get(alert.key);
    if (!alert.isFiring) return [];
    if (before === undefined) return [{ ...alert, firedIn: firedIn.get(fingerprintOf(alert)) }];
    return stillFiring.has(fingerprintOf(alert)) ? [] : findRefired(alert, before, facts);
  });
  const ended: EndedAlert[] = [];
  const updated: KnownAlert[] = [];
  for (const before of firing) {
    const latest = newest.get(fingerprintOf(before));
    if (latest === undefined) continue;
    const refreshed = { ...before, name: latest.alert.name, heardAt: facts.now };
    if (isEndedByDelivery(before, latest, facts)) ended.push({ ...refreshed, object: latest.alert.object ?? null });
    else if (latest.key === before.key && latest.isFiring && Object.hasOwn(facts.trusted, refreshed.name))
      updated.push(refreshed);
  }
  return { begun, ended, updated };
}

/** When an alert starts again between two notifications, Alertmanager never sends the end of its earlier start. */
function isEndedByDelivery(before: KnownAlert, sent: SentAlert, { listing }: DeliveryFacts): boolean {
  if (sent.key !== before.key) return startTimeOf(sent) > startTimeOf(before);
  return !sent.isFiring && listing?.firing.has(fingerprintOf(before)) !== true;
}

/** After a gap in Prometheus's sending, an alert is resolved and then fires with the same start. A late copy looks the same. */
function findRefired(sent: SentAlert, before: KnownAlert, { now, listing }: DeliveryFacts): BegunAlert[] {
  const refired = { ...sent, firedIn: before.incident, isCounted: true };
  const listed = listing?.firing.get(fingerprintOf(sent));
  if (listed !== undefined) return [{ ...refired, listedBy: listed.listedBy }];
  if (listing !== null && hasAlertEnded(before, listing)) return [];
  const isLateCopy = listing?.isComplete !== false && now - before.heardAt < lateCopyMs;
  return isLateCopy ? [] : [{ ...refired, isUnconfirmed: true, listedBy: before.listedBy }];
}
