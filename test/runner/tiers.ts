// The test tiers that need real programs. The files of a tier end in its name, as in `rollback.real.ts`.
import { globSync } from "node:fs";

export interface Tier {
  readonly timeoutMs: number;
  /** Starts what all files of a run share. */
  readonly globalSetup?: string;
  /** How many files run at once. Absent: as many as there are cores, less one. */
  readonly concurrency?: number;
  /** Splits the files among this many runs at once, each with its own global set-up. For files that mostly wait. */
  readonly shards?: number;
}

export const tiers: Readonly<Record<string, Tier>> = {
  // A story mostly waits for the page, and keeps less than one core busy.
  browser: { timeoutMs: 600_000, globalSetup: "test/browser/global.ts", concurrency: 2 },
  postgres: { timeoutMs: 300_000, globalSetup: "test/postgres/global.ts", concurrency: 1 },
  queues: { timeoutMs: 300_000, globalSetup: "test/queues/global.ts", concurrency: 1 },
  real: { timeoutMs: 1_800_000, globalSetup: "test/cluster/global.ts", concurrency: 1, shards: 2 },
  systems: { timeoutMs: 300_000 },
};

export const findTierFiles = (name: string): readonly string[] => globSync(`test/**/*.${name}.ts`).toSorted();

export function tierFlags({ timeoutMs, globalSetup, concurrency }: Tier): readonly string[] {
  return [
    `--test-timeout=${timeoutMs}`,
    ...(globalSetup === undefined ? [] : [`--test-global-setup=${globalSetup}`]),
    ...(concurrency === undefined ? [] : [`--test-concurrency=${concurrency}`]),
  ];
}
