// The test tiers that need real programs. The files of a tier end in its name, as in `rollback.real.ts`.
import { globSync } from "node:fs";

export interface Tier {
  readonly timeoutMs: number;
  /** Starts what all files of a run share. */
  readonly globalSetup?: string;
  /** Otherwise Node runs as many files at once as there are cores, less one. */
  readonly isSerial?: boolean;
  /** Splits the files among this many runs at once, each with its own global set-up. For files that mostly wait. */
  readonly shards?: number;
}

export const tiers: Readonly<Record<string, Tier>> = {
  browser: { timeoutMs: 300_000, globalSetup: "test/browser/global.ts" },
  postgres: { timeoutMs: 300_000, globalSetup: "test/postgres/global.ts", isSerial: true },
  queues: { timeoutMs: 300_000, globalSetup: "test/queues/global.ts", isSerial: true },
  real: { timeoutMs: 1_800_000, globalSetup: "test/cluster/global.ts", isSerial: true, shards: 2 },
  systems: { timeoutMs: 300_000 },
};

export const findTierFiles = (name: string): readonly string[] => globSync(`test/**/*.${name}.ts`).toSorted();

export function tierFlags({ timeoutMs, globalSetup, isSerial }: Tier): readonly string[] {
  return [
    `--test-timeout=${timeoutMs}`,
    ...(globalSetup === undefined ? [] : [`--test-global-setup=${globalSetup}`]),
    ...(isSerial === true ? ["--test-concurrency=1"] : []),
  ];
}
