// Turns the arguments of `.ci/run` into the tiers to run, what they need, and what is left out.
import { parseArgs } from "node:util";
import type { ComponentName } from "../cluster/components.ts";
import { formatCount } from "../runner/format.ts";
import { emptyShardError, formatShard, parseShard, type Shard, shardUsage, takeShard } from "../runner/shard.ts";
import { findTierFiles } from "../runner/tiers.ts";
import type { DebianPackage } from "./debian.ts";
import { shortRun } from "./short-run.ts";
import { type CiTier, ciTiers } from "./tiers.ts";

export interface PlannedTier {
  readonly name: string;
  /** None if the tier is left out. */
  readonly commands: readonly (readonly string[])[];
  readonly packages: readonly DebianPackage[];
  readonly programs: readonly ComponentName[];
  readonly usesReleases: boolean;
  readonly usesPackage: boolean;
  readonly runsBeside: boolean;
  /** The files that a tier which runs leaves to `--all`. */
  readonly leftOut: readonly string[];
}

interface Scope {
  readonly isAll: boolean;
  readonly shard: Shard;
}

export interface CiPlan extends Scope {
  readonly tiers: readonly PlannedTier[];
}

export const tierNames = (isAll: boolean): readonly string[] =>
  ciTiers.map(({ name }) => name).filter((name) => isAll || name === "default" || name in shortRun);

export const usage = `.ci/run [TIER...]         the short run: ${tierNames(false).join(", ")}
.ci/run --all [TIER...]   every file of ${tierNames(true).join(", ")}
${shardUsage}
docs/develop/ci.md says what each has.`;

/** What one shard runs whole: a command, or one file of it. */
interface Part {
  readonly command: readonly string[];
  readonly file?: string;
}

/** Throws a sentence for the user on a wrong argument. */
export function planCi(args: readonly string[]): CiPlan {
  const options = { all: { type: "boolean", default: false }, shard: { type: "string" } } as const;
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const scope: Scope = { isAll: values.all, shard: parseShard(values.shard) };

  const known = tierNames(values.all);
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`${values.all ? "There is" : "The short run has"} no tier "${unknown}".`);
  const names = positionals.length === 0 ? known : positionals;
  const chosen = ciTiers.filter(({ name }) => names.includes(name));

  const parts = takeParts(chosen, scope);
  return { ...scope, tiers: ciTiers.map((tier) => planTier(tier, parts, scope)) };
}

/** The parts of all tiers are dealt in one round, so that tiers of one file do not all go to the first shard. */
function takeParts(tiers: readonly CiTier[], scope: Scope): readonly Part[] {
  const dealt = tiers.filter(({ split }) => split !== "flag").flatMap((tier) => partsOf(tier, scope));
  const inEveryShard = tiers.filter(({ split }) => split === "flag").map(({ command }) => ({ command }));

  const parts = [...inEveryShard, ...takeShard(dealt, scope.shard)];
  if (parts.length === 0) throw emptyShardError(scope.shard, formatCount(dealt.length, "part"));
  return parts;
}

function partsOf({ name, command, commandForAll, split }: CiTier, { isAll, shard }: Scope): readonly Part[] {
  const parts: Part[] = [];
  const runsWhole = split === "none" || (isAll && shard.count === 1);
  if (runsWhole) {
    parts.push({ command });
  } else {
    const files = isAll ? findTierFiles(name) : (shortRun[name] ?? []);
    parts.push(...files.map((file) => ({ command, file })));
  }

  if (isAll && commandForAll !== undefined) parts.push({ command: commandForAll });
  return parts;
}

function planTier(tier: CiTier, parts: readonly Part[], { isAll, shard }: Scope): PlannedTier {
  const { name, needs, needsForAll, usesPackage, runsBeside } = tier;
  const passesShard = tier.split === "flag" && shard.count > 1;
  const flags = passesShard ? ["--shard", formatShard(shard)] : [];

  const own = parts.filter(({ command }) => command === tier.command || command === tier.commandForAll);
  if (own.length === 0) return leaveOut(tier);
  const commands = [...Map.groupBy(own, ({ command }) => command)].map(([command, itsParts]) => {
    return ["npm", ...command, ...flags, ...itsParts.flatMap(({ file }) => file ?? [])];
  });

  const shortFiles = isAll ? undefined : shortRun[name];
  const needed = isAll ? [needs, needsForAll] : [needs];
  return {
    name,
    commands,
    packages: needed.flatMap((one) => one?.packages ?? []),
    programs: needed.flatMap((one) => one?.programs ?? []),
    usesReleases: needed.some((one) => one?.releases),
    usesPackage: usesPackage === true,
    runsBeside: runsBeside === true,
    leftOut: shortFiles === undefined ? [] : findTierFiles(name).filter((file) => !shortFiles.includes(file)),
  };
}

function leaveOut({ name }: CiTier): PlannedTier {
  const needs = { packages: [], programs: [], usesReleases: false, usesPackage: false };
  return { name, commands: [], ...needs, runsBeside: false, leftOut: [] };
}
