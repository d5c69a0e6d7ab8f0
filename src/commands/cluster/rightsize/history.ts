// Finds a container's past use, and judges whether there is enough of it.

import { textAt } from "../../../core/json/json.ts";
import type { ContainerUse, UseFigures, UsePeriod, WorkloadContainer } from "../../../core/ports/container-use.ts";
import { counted } from "../../../core/text/plural.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { SizedWorkload } from "./workloads.ts";

export interface History {
  readonly use: UseFigures;
  readonly mayRaise: boolean;
  /** A value is lowered only by a history that would have shown the weekly peak. */
  readonly mayLower: boolean;
  /** Such as “120 of 336 hours”. */
  readonly coverage: string;
}

const minHours = 4;
const minRuns = 5;

const key = ({ ownerKind, workload, container }: WorkloadContainer): string => `${ownerKind} ${workload} ${container}`;

/** `all` is the use in one namespace. */
export function indexHistory(
  all: readonly ContainerUse[],
  { fromMs, untilMs }: UsePeriod,
): (workload: SizedWorkload, container: string) => History {
  const byKey = new Map(all.map((use) => [key(use), use]));
  const periodHours = Math.floor((untilMs - fromMs) / hourMs);
  return ({ object, ownerKind, runners }, container) => {
    const use = highest(
      runners.flatMap(({ ref }) => byKey.get(key({ ownerKind, workload: ref.name, container })) ?? []),
    );
    const { hours = 0, runs = 0 } = use;
    if (ownerKind !== "Job") {
      const coverage = `${Math.min(hours, periodHours)} of ${periodHours} hours`;
      return { use, mayRaise: hours >= minHours, mayLower: hours >= periodHours / 2, coverage };
    }
    // Many runs in one day say nothing about the rest of the week.
    const ageMs = untilMs - Date.parse(textAt(object, "metadata", "creationTimestamp"));
    const mayLower = runs >= minRuns && ageMs >= (untilMs - fromMs) / 2;
    return { use, mayRaise: runs > 0, mayLower, coverage: counted(runs, "run") };
  };
}

const figures = ["memoryPeak", "killedAt", "cpu", "throttled", "hours", "runs"] as const;

function highest(uses: readonly UseFigures[]): UseFigures {
  return Object.fromEntries(
    figures.flatMap((figure) => {
      const values = uses.flatMap((use) => use[figure] ?? []);
      return values.length === 0 ? [] : [[figure, Math.max(...values)]];
    }),
  );
}
