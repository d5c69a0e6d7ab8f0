// Counts a bot's work by kind: its calls to Slack and the cluster, its statements, and the jobs that it leaves.
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import type { CallRecord } from "../../demo/slack/log.ts";
import { sql } from "../../test/postgres/fresh.ts";

/** How many there are of each kind. */
export type Tally = Readonly<Record<string, number>>;

const workParts = ["slack", "statements", "writes", "cluster", "jobs"] as const;
export type Work = Readonly<Record<(typeof workParts)[number], Tally>>;

export function tallyOf(kinds: readonly string[]): Tally {
  const tally: Record<string, number> = {};
  for (const kind of kinds) tally[kind] = (tally[kind] ?? 0) + 1;
  return tally;
}

export const totalOf = (tally: Tally, wanted = /^/): number =>
  Object.entries(tally).reduce((sum, [kind, count]) => sum + (wanted.test(kind) ? count : 0), 0);

export const totalsOf = (work: Work) => ({
  slack: totalOf(work.slack),
  statements: totalOf(work.statements),
  writes: totalOf(work.writes),
  cluster: totalOf(work.cluster),
  dryRuns: totalOf(work.cluster, / dryRun/),
  jobs: totalOf(work.jobs),
});

/** Work is subtracted, and divided among changes, as a sum with a factor for each term. */
export function sumOf(...terms: readonly (readonly [factor: number, work: Work])[]): Work {
  const partOf = (part: keyof Work): Tally => {
    const sum: Record<string, number> = {};
    for (const [factor, work] of terms)
      for (const [kind, count] of Object.entries(work[part])) sum[kind] = (sum[kind] ?? 0) + factor * count;
    return sum;
  };
  return Object.fromEntries(workParts.map((part) => [part, partOf(part)])) as Work;
}

/** The local Slack and the sample cluster keep only their last thousands of calls. Ask before so many have come. */
export function runningTally<T>(log: () => readonly T[], kindOf: (entry: T) => string): () => Tally {
  const kinds: string[] = [];
  let last: T | undefined;
  return () => {
    const entries = log();
    const from = last === undefined ? 0 : entries.lastIndexOf(last) + 1;
    if (last !== undefined && from === 0) throw new Error("more calls came than the log keeps");
    kinds.push(...entries.slice(from).map(kindOf));
    last = entries.at(-1);
    return tallyOf(kinds);
  };
}

export function slackKind({ method, args }: CallRecord): string {
  const channel = typeof args.channel === "string" ? ` ${args.channel.replace(/^(C0TEAM|D|U).*/, "$1…")}` : "";
  return `${method}${channel}${args.thread_ts === undefined ? "" : " in a thread"}`;
}

export function clusterKind({ method, path, query }: RequestEntry): string {
  const flags = ["dryRun", "watch"].filter((flag) => query.has(flag));
  return [method, path.replace(/\/(lane|app)-[^/]+/, "/NAME"), ...flags].join(" ");
}

/** Without its list of columns, and with one place for a list of values. */
export const statementKind = (text: string): string =>
  text
    .replace(/^(--.*\n)+/, "queue: ")
    .replace(/\s+/g, " ")
    .replace(/^select .{40,}? from /i, "select … from ")
    .replace(/\$\d+(, ?\$\d+)*/g, "?")
    .replace(/(SAVEPOINT|RELEASE) \w*\d+/, "$1")
    .slice(0, 150);

export async function jobsIn(databaseUrl: string): Promise<Tally> {
  return tallyOf((await sql(databaseUrl, "SELECT kind FROM jobs")).map(({ kind }) => String(kind)));
}

export function formatWork(work: Work): string {
  const line = (count: number, what: string): string => `${count.toFixed(2).padStart(8)}  ${what}`;
  const lines = workParts.flatMap((part) => [
    line(totalOf(work[part]), part.toUpperCase()),
    ...Object.entries(work[part])
      .filter(([, count]) => Math.abs(count) >= 0.005)
      .toSorted(([, one], [, other]) => other - one)
      .map(([kind, count]) => line(count, `  ${kind}`)),
  ]);
  return lines.join("\n");
}
