// Turns the arguments of `.ci/run` into the tiers to run, what they need, and what is left out.
import { parseArgs } from "node:util";
import type { ComponentName } from "../cluster/components.ts";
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
  readonly usesPackage: boolean;
  readonly runsBeside: boolean;
  /** The files that a tier which runs leaves to `--all`. */
  readonly leftOut: readonly string[];
}

export interface CiPlan {
  readonly isAll: boolean;
  readonly tiers: readonly PlannedTier[];
}

export const tierNames = (isAll: boolean): readonly string[] =>
  ciTiers.map(({ name }) => name).filter((name) => isAll || name === "default" || name in shortRun);

export const usage = `.ci/run [TIER...]         the short run: ${tierNames(false).join(", ")}
.ci/run --all [TIER...]   every file of ${tierNames(true).join(", ")}
docs/develop/ci.md says what each has.`;

/** Throws a sentence for the user on a wrong argument. */
export function planCi(args: readonly string[]): CiPlan {
  const options = { all: { type: "boolean", default: false } } as const;
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const known = tierNames(values.all);
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`${values.all ? "There is" : "The short run has"} no tier "${unknown}".`);
  const chosen = positionals.length === 0 ? known : positionals;
  const tiers = ciTiers.map((tier) => (chosen.includes(tier.name) ? planTier(tier, values) : leaveOut(tier)));
  return { isAll: values.all, tiers };
}

function planTier(tier: CiTier, { all }: { readonly all: boolean }): PlannedTier {
  const { name, commandsForAll = [], needs, needsForAll, usesPackage, runsBeside } = tier;
  const commands = all ? [...tier.commands, ...commandsForAll] : tier.commands;
  const files = all ? undefined : shortRun[name];
  const needed = all ? [needs, needsForAll] : [needs];
  return {
    name,
    commands: commands.map((command) => ["npm", ...command, ...(files ?? [])]),
    packages: needed.flatMap((one) => one?.packages ?? []),
    programs: needed.flatMap((one) => one?.programs ?? []),
    usesPackage: usesPackage === true,
    runsBeside: runsBeside === true,
    leftOut: files === undefined ? [] : findTierFiles(name).filter((file) => !files.includes(file)),
  };
}

function leaveOut({ name }: CiTier): PlannedTier {
  return { name, commands: [], packages: [], programs: [], usesPackage: false, runsBeside: false, leftOut: [] };
}
