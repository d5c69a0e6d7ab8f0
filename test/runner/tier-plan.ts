// Turns the arguments of `npm run test:real` and the other tiers into the files to run.
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { filesOnOldest } from "../cluster/oldest.ts";
import { isAboutSql } from "../postgres/newest.ts";
import { filesOfShard, parseShard, shardUsage } from "./shard.ts";
import { findTierFiles, type Tier, tiers } from "./tiers.ts";

export interface TierPlan {
  readonly tier: Tier;
  readonly files: readonly string[];
  /** Whether the tier `postgres` runs on the newest server. */
  readonly isNewest: boolean;
  /** Whether the tier `real` runs on the oldest Kubernetes. */
  readonly isOldest: boolean;
}

export function tierUsage(name: string): string {
  return `npm run test:${name} [-- FILE...]   every file test/**/*.${name}.ts, or only the given ones\n${shardUsage}`;
}

/** Throws a sentence for the user on a wrong argument. */
export function planTierRun([name = "", ...args]: readonly string[]): TierPlan {
  const tier = tiers[name];
  if (tier === undefined)
    throw new Error(`There is no tier "${name}". The tiers are ${Object.keys(tiers).join(", ")}.`);

  const options = {
    newest: { type: "boolean", default: false },
    oldest: { type: "boolean", default: false },
    shard: { type: "string" },
  } as const;
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const shard = parseShard(values.shard);
  const { newest: isNewest, oldest: isOldest } = values;
  if (isNewest && name !== "postgres") throw new Error("Only test:postgres takes --newest.");
  if (isOldest && name !== "real") throw new Error("Only test:real takes --oldest.");

  const all = findTierFiles(name);
  let byDefault = all;
  if (isNewest) byDefault = all.filter(isAboutSql);
  if (isOldest) byDefault = filesOnOldest;
  const files = positionals.length === 0 ? byDefault : positionals.map((file) => relative(".", file));
  if (files.length === 0) throw new Error(`There is no file test/**/*.${name}.ts.`);

  const stranger = files.find((file) => !all.includes(file));
  if (stranger !== undefined) throw new Error(`${stranger} is not among the files test/**/*.${name}.ts.`);
  return { tier, files: filesOfShard(files, shard), isNewest, isOldest };
}
