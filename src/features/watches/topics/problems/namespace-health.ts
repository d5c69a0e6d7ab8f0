// Tracks since when each workload of a namespace is unhealthy or healthy again, and when its signs of trouble last changed.
import type { Overview } from "../../../../core/ports/clusters.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import {
  podSigns,
  type RolloutRow,
  repetitionSigns,
  type Sign,
  workloadSigns,
} from "../../../../kubernetes/health/signs.ts";
import { lastingMs } from "../../topic.ts";

export interface Trouble {
  /** When it began. */
  readonly since: number;
  /** null while the workload has any sign of trouble, even a very recent one. */
  readonly wellSince: number | null;
  /** Since when it has had a sign that is worth a diagnosis, without a break; null if it has none now. */
  readonly failingSince: number | null;
  /** When the newest such sign appeared; null if it never had one. */
  readonly changedAt: number | null;
  readonly hasError: boolean;
  /** Until this time, the trouble counts as intermittent and not as continuous. */
  readonly intermittentUntil: number;
}

interface SignHistory extends Trouble {
  /** When it last had a sign of any kind. */
  readonly unwellAt: number;
  /** When its last episode ended; null during one. */
  readonly quietSince: number | null;
  /** When each sign that was worth a diagnosis was last seen. */
  readonly known: ReadonlyMap<string, number>;
  /** When each present sign was first seen. */
  readonly present: ReadonlyMap<string, number>;
}

/** Longer than the kubelet's longest back-off, so that a crash loop stays one sign. */
const rememberMs = 10 * minuteMs;

/** A container without a readiness probe is ready for a moment at each start of a crash loop. That is no break. */
const minBreakMs = minuteMs;

export class NamespaceHealth {
  /** null until the Rollouts have been listed. */
  rollouts: readonly RolloutRow[] | null = null;
  #troubles = new Map<string, SignHistory>();
  #lastOverview: Overview | null = null;
  /** Since when the caches have been current. */
  #liveSince: number | null = null;

  /** Keyed like `Deployment/checkout`. It includes recently recovered workloads. */
  get troubles(): ReadonlyMap<string, Trouble> {
    return this.#troubles;
  }

  get hasUnwell(): boolean {
    return [...this.#troubles.values()].some(({ wellSince }) => wellSince === null);
  }

  /** null if it is unhealthy, or if its health is unknown. A deleted workload does not count as unhealthy. */
  wellSince(workload: string): number | null {
    if (this.#liveSince === null || !this.#isVisible(workload)) return null;
    const trouble = this.#troubles.get(workload);
    if (trouble === undefined) return this.#liveSince;
    return trouble.wellSince === null ? null : Math.max(trouble.wellSince, this.#liveSince);
  }

  /** Call this when the caches are out of date or can't be read. */
  lose(): void {
    this.#liveSince = null;
  }

  /** Returns the next time at which a sign becomes worth a diagnosis or expires. */
  update(overview: Overview, now: number): number {
    this.#lastOverview = overview;
    this.#liveSince ??= now;
    const signs = [
      ...overview.troubled.flatMap(podSigns),
      ...overview.workloads.flatMap(workloadSigns),
      ...repetitionSigns(overview, now),
      ...(this.rollouts ?? []).flatMap((rollout) => rollout.signs),
    ].filter(({ ageMs, untilMs }) => untilMs === undefined || (ageMs ?? 0) < untilMs);
    const byWorkload = Map.groupBy(signs, ({ workload }) => workload);
    const troubles = new Map<string, SignHistory>();
    for (const workload of new Set([...this.#troubles.keys(), ...byWorkload.keys()])) {
      const trouble = nextTrouble(this.#troubles.get(workload), byWorkload.get(workload) ?? [], now);
      if (now - trouble.unwellAt < rememberMs) troubles.set(workload, trouble);
    }
    this.#troubles = troubles;
    return signs
      .flatMap((sign) => {
        const began = signStart(sign, troubles.get(sign.workload)?.present, now);
        return [
          began + sign.fromMs,
          began + (sign.untilMs ?? Number.POSITIVE_INFINITY),
          sign.repeats?.until ?? 0,
          troubles.get(sign.workload)?.intermittentUntil ?? 0,
        ];
      })
      .reduce((next, at) => (at > now ? Math.min(next, at) : next), overview.graceEndsAt ?? Number.POSITIVE_INFINITY);
  }

  /** An account that may list only some kinds learns nothing from the absence of others. */
  #isVisible(workload: string): boolean {
    if (this.#lastOverview?.isPartial !== true) return true;
    const { pods, workloads } = this.#lastOverview;
    const hasRow = workloads.some(({ object }) => `${object.kind.kind}/${object.name}` === workload);
    return hasRow || pods.total > 0;
  }
}

const signStart = ({ id, ageMs }: Sign, present: SignHistory["present"] | undefined, now: number): number =>
  ageMs === null ? (present?.get(id) ?? now) : now - ageMs;

function nextTrouble(before: SignHistory | undefined, signs: readonly Sign[], now: number): SignHistory {
  const dueSigns = signs.filter((sign) => now - signStart(sign, before?.present, now) >= sign.fromMs);
  const known = [...(before?.known ?? [])].filter(([, at]) => now - at < rememberMs);
  const isNew = dueSigns.some(({ id }) => before?.known.has(id) !== true);
  const isUnhealthy = dueSigns.length > 0 || signs.some(({ untilMs }) => untilMs === undefined);
  const isInEpisode = [...dueSigns, ...signs.filter(({ untilMs }) => untilMs === undefined)].some(
    (sign) => !sign.repeats,
  );
  const lastEpisodeAt = Math.min(now, Math.max(0, ...signs.map(({ repeats }) => repeats?.lastAt ?? 0)));
  const quietBefore = before === undefined ? lastEpisodeAt || now : (before.quietSince ?? now);
  const quietSince = isInEpisode ? null : Math.max(quietBefore, lastEpisodeAt);
  return {
    quietSince,
    unwellAt: isUnhealthy || before?.wellSince === null ? now : (before?.unwellAt ?? now),
    intermittentUntil: now - quietBefore >= minBreakMs ? now + lastingMs : (before?.intermittentUntil ?? 0),
    since: before === undefined || (before.wellSince !== null && isUnhealthy) ? now : before.since,
    wellSince: isUnhealthy ? null : (before?.wellSince ?? quietSince ?? now),
    failingSince: dueSigns.length === 0 ? null : (before?.failingSince ?? now),
    changedAt: isNew ? now : (before?.changedAt ?? null),
    hasError: dueSigns.some(({ isError }) => isError),
    known: new Map([...known, ...dueSigns.map(({ id }) => [id, now] as const)]),
    present: new Map(signs.map(({ id }) => [id, before?.present.get(id) ?? now])),
  };
}
