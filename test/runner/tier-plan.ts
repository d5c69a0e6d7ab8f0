// Turns the arguments of `npm run test:real` and the other tiers into the files to run.
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { isAboutSql } from "../postgres/newest.ts";
import { filesOfShard, parseShard, shardUsage } from "./shard.ts";
import { findTierFiles, type Tier, tiers } from "./tiers.ts";

export interface TierPlan {
  readonly tier: Tier;
  readonly files: readonly string[];
  /** Whether the tier `postgres` runs on the newest server. */
  readonly isNewest: boolean;
}

export function tierUsage(name: string): string {
  return `npm run test:${name} [-- FILE...]   every file test/**/*.${name}.ts, or only the given ones\n${shardUsage}`;
}

/** Throws a sentence for the user on a wrong argument. */
export function planTierRun([name = "", ...args]: readonly string[]): TierPlan {
  const tier = tiers[name];
  if (tier === undefined)
    throw new Error(`There is no tier "${name}". The tiers are ${Object.keys(tiers).join(", ")}.`);

  const options = { newest: { type: "boolean", default: false }, shard: { type: "string" } } as const;
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const shard = parseShard(values.shard);
  const isNewest = values.newest;
  if (isNewest && name !== "postgres") throw new Error("Only test:postgres takes --newest.");

  const all = findTierFiles(name);
  const byDefault = isNewest ? all.filter(isAboutSql) : all;
  const files = positionals.length === 0 ? byDefault : positionals.map((file) => relative(".", file));
  if (files.length === 0) throw new Error(`There is no file test/**/*.${name}.ts.`);

  const stranger = files.find((file) => !all.includes(file));
  if (stranger !== undefined) throw new Error(`${stranger} is not among the files test/**/*.${name}.ts.`);
  return { tier, files: filesOfShard(files, shard), isNewest };
}
