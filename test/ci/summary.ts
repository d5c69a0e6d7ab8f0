// The end of a CI run's output: what was left out, each tier with its seconds, and the files that needed a second try.
import { basename } from "node:path";
import { formatShard } from "../runner/shard.ts";
import { hasPassed, type Row } from "./execute.ts";
import type { CiPlan } from "./plan.ts";

export interface CiResult {
  readonly rows: readonly Row[];
  /** Less than the rows' sum, since some ran side by side. */
  readonly seconds: number;
  /** The lines that the runners wrote. */
  readonly flaky: string;
}

export function formatSummary({ isAll, shard, tiers }: CiPlan, { rows, seconds, flaky }: CiResult): string {
  const leftOut = tiers
    .filter((tier) => tier.leftOut.length > 0)
    .map(
      ({ name, leftOut }) => `Left out of ${name}: ${leftOut.map((file) => basename(file, `.${name}.ts`)).join(" ")}`,
    );
  const run = isAll ? "the whole run" : "the short run";
  const total: Row = {
    name: shard.count === 1 ? run : `shard ${formatShard(shard)}`,
    seconds,
    result: hasPassed(rows) ? "passed" : "FAILED",
    note: isAll ? "" : ".ci/run --all runs what was left out",
  };
  const table = [
    formatLine("tier", "seconds", "result", ""),
    ...[...rows, total].map(({ name, seconds, result, note }) => formatLine(name, seconds.toFixed(0), result, note)),
  ];
  return ["", ...leftOut, "", ...table, "", flaky.trim() || "No file needed a second try."].join("\n");
}

const formatLine = (name: string, seconds: string, result: string, note: string): string =>
  `${name.padEnd(16)}${seconds.padStart(8)}  ${result.padEnd(10)}${note}`.trimEnd();
