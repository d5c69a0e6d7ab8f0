// Merges what the diagnoses of all namespaces found into one cause for each root.
import type { BlamedRelease, DiagnosedProblem } from "../../../../core/messages/message.ts";
import type { DiagnosisResult } from "./diagnoses.ts";
import type { WatchedWorkload } from "./inspect.ts";
import { workloadKey } from "./workload-key.ts";

export interface Cause {
  readonly root: string;
  /** Sorted with the likeliest problem first. */
  readonly problems: readonly [DiagnosedProblem, ...DiagnosedProblem[]];
  /** The watched workloads that are currently failing because of this cause. */
  readonly failing: readonly string[];
  /** The cause is proven or has lasted, and was found after the newest symptom of a workload that is still failing. */
  readonly isConfirmed: boolean;
  readonly since: number | null;
  /** Also null if several workloads share a cause that lies outside of them, such as a Secret. */
  readonly release: BlamedRelease | null;
  /** The target to pass to `diagnose` for more detail. */
  readonly target: string;
}

/** A cause that harms no watched workload is left out, such as an ingress without a class. */
export function mergeCauses(watched: ReadonlyMap<string, WatchedWorkload>): readonly Cause[] {
  const diagnoses = new Map<string, DiagnosisResult>();
  for (const { target, diagnosed } of watched.values()) if (diagnosed !== null) diagnoses.set(target, diagnosed);
  const found = [...diagnoses].flatMap(([target, { at, problems }]) =>
    (problems ?? []).flatMap((problem) => {
      const watchedKeys = problem.workloads.map(workloadKey).filter((key) => watched.has(key));
      const failing = watchedKeys.filter((key) => (watched.get(key)?.trouble?.failingSince ?? null) !== null);
      const isConfirmed = failing.some((key) => {
        const { changedAt, since } = watched.get(key)?.trouble ?? { changedAt: null, since: at };
        const hasLasted = problem.waitMs === 0 || at - (problem.since ?? since) >= problem.waitMs;
        return at >= (changedAt ?? at) && hasLasted;
      });
      return watchedKeys.length === 0 ? [] : [{ problem, failing, isConfirmed, target }];
    }),
  );
  return [...Map.groupBy(found, ({ problem }) => problem.root)].flatMap(([root, all]): readonly Cause[] => {
    // The pods of an earlier release may still fail beside those of the newest.
    const [first, ...others] = all.toSorted(
      ({ problem: a }, { problem: b }) => a.waitMs - b.waitMs || (b.release?.at ?? 0) - (a.release?.at ?? 0),
    );
    if (first === undefined) return [];
    const startTimes = all.flatMap(({ problem }) => problem.since ?? []);
    const failing = [...new Set(all.flatMap((entry) => entry.failing))];
    const { release } = first.problem;
    const isReleaseToBlame =
      release !== undefined && (release.workload === root || release.workload === failing.join());
    return [
      {
        root,
        problems: [first.problem, ...others.map(({ problem }) => problem)],
        failing,
        release: isReleaseToBlame ? release : null,
        isConfirmed: all.some(({ isConfirmed }) => isConfirmed),
        since: startTimes.length === 0 ? null : Math.min(...startTimes),
        target: first.target,
      },
    ];
  });
}
