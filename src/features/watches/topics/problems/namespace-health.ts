// Remembers since when each workload of a namespace is unwell or well again, and when its symptoms last changed.
import type { Overview } from "../../../../core/ports/clusters.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import { podSymptoms, type RolloutRow, type Symptom, workloadSymptoms } from "./symptoms.ts";

export interface Trouble {
  /** When it began. */
  readonly since: number;
  /** null while it has a symptom, however young. */
  readonly wellSince: number | null;
  /** Since when it has had a symptom that is worth a diagnosis, without a break; null if it has none now. */
  readonly failingSince: number | null;
  /** When the newest such symptom appeared; null if it never had one. */
  readonly changedAt: number | null;
  readonly hasError: boolean;
}

interface Remembered extends Trouble {
  /** When each symptom that was worth a diagnosis was last seen. */
  readonly known: ReadonlyMap<string, number>;
  /** When each present symptom was first seen. */
  readonly present: ReadonlyMap<string, number>;
}

/** Longer than the kubelet's longest back-off, so that a crash loop stays one symptom. */
const rememberMs = 10 * minuteMs;

export class NamespaceHealth {
  /** null: not listed yet. */
  rollouts: readonly RolloutRow[] | null = null;
  #troubles = new Map<string, Remembered>();
  #seen: Overview | null = null;
  /** Since when the caches have been current. */
  #liveSince: number | null = null;

  /** By `Deployment/checkout`. Has those that recovered lately too. */
  get troubles(): ReadonlyMap<string, Trouble> {
    return this.#troubles;
  }

  get hasUnwell(): boolean {
    return [...this.#troubles.values()].some(({ wellSince }) => wellSince === null);
  }

  /** null if it is unwell, or if that can't be seen. A workload that was deleted counts as well. */
  wellSince(workload: string): number | null {
    if (this.#liveSince === null || !this.#isVisible(workload)) return null;
    const trouble = this.#troubles.get(workload);
    if (trouble === undefined) return this.#liveSince;
    return trouble.wellSince === null ? null : Math.max(trouble.wellSince, this.#liveSince);
  }

  /** The caches are out of date, or can't be read. */
  lose(): void {
    this.#liveSince = null;
  }

  /** Returns when a symptom next becomes worth a diagnosis, or history. */
  update(seen: Overview, now: number): number {
    this.#seen = seen;
    this.#liveSince ??= now;
    const symptoms = [
      ...seen.troubled.flatMap(podSymptoms),
      ...seen.workloads.flatMap(workloadSymptoms),
      ...(this.rollouts ?? []).flatMap((one) => one.symptoms),
    ].filter(({ ageMs, untilMs }) => untilMs === undefined || (ageMs ?? 0) < untilMs);
    const byWorkload = Map.groupBy(symptoms, ({ workload }) => workload);
    const troubles = new Map<string, Remembered>();
    for (const workload of new Set([...this.#troubles.keys(), ...byWorkload.keys()])) {
      const trouble = nextTrouble(this.#troubles.get(workload), byWorkload.get(workload) ?? [], now);
      if (now - (trouble.wellSince ?? now) < rememberMs) troubles.set(workload, trouble);
    }
    this.#troubles = troubles;
    return symptoms
      .flatMap((one) => {
        const began = beginOf(one, troubles.get(one.workload)?.present, now);
        return [began + one.fromMs, began + (one.untilMs ?? Number.POSITIVE_INFINITY)];
      })
      .reduce((next, at) => (at > now ? Math.min(next, at) : next), seen.graceEndsAt ?? Number.POSITIVE_INFINITY);
  }

  /** An account that may list only some kinds learns nothing from the absence of others. */
  #isVisible(workload: string): boolean {
    if (this.#seen?.isPartial !== true) return true;
    const { pods, workloads } = this.#seen;
    const hasRow = workloads.some(({ object }) => `${object.kind.kind}/${object.name}` === workload);
    return hasRow || pods.total > 0;
  }
}

const beginOf = ({ id, ageMs }: Symptom, present: Remembered["present"] | undefined, now: number): number =>
  ageMs === null ? (present?.get(id) ?? now) : now - ageMs;

function nextTrouble(before: Remembered | undefined, symptoms: readonly Symptom[], now: number): Remembered {
  const ripe = symptoms.filter((one) => now - beginOf(one, before?.present, now) >= one.fromMs);
  const known = [...(before?.known ?? [])].filter(([, at]) => now - at < rememberMs);
  const isNew = ripe.some(({ id }) => before?.known.has(id) !== true);
  const isUnwell = ripe.length > 0 || symptoms.some(({ untilMs }) => untilMs === undefined);
  return {
    since: before === undefined || (before.wellSince !== null && isUnwell) ? now : before.since,
    wellSince: isUnwell ? null : (before?.wellSince ?? now),
    failingSince: ripe.length === 0 ? null : (before?.failingSince ?? now),
    changedAt: isNew ? now : (before?.changedAt ?? null),
    hasError: ripe.some(({ isError }) => isError),
    known: new Map([...known, ...ripe.map(({ id }) => [id, now] as const)]),
    present: new Map(symptoms.map(({ id }) => [id, before?.present.get(id) ?? now])),
  };
}
