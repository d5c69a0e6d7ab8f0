// Runs SQL through the whole bot on one database and through psql on its twin, and compares the results.
import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { parse, stringify } from "yaml";
import { createDatabase, startDatabaseServer, type TestDatabase } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withMaintenance } from "../support/sql-maintenance.ts";
import { startTestEnv, type Teardown } from "../support/test-env.ts";
import { request } from "./request.ts";

/** `differs` is a fault: the bot said that it was done, or changed something, and psql's result is another. */
export type Verdict = "same" | "varies" | "both-fail" | "refused" | "failed" | "differs";

export interface Played {
  readonly verdict: Verdict;
  /** The bot's last card or its refusal, and psql's output. */
  readonly bot: string;
  readonly psql: string;
  /** The lines that only one side's dump or rows have. */
  readonly differences: readonly string[];
}

const nullMark = "<null>";
const psqlFlags = ["-Xqt", "--csv", "-P", `null=${nullMark}`, "-v", "ON_ERROR_STOP=1"];

/** Each has a server of its own, so that its roles have the same names. The logins get only what `init` prints. */
async function createTwin(t: Teardown): Promise<TestDatabase> {
  const grants = { owner: "shop_app", allowAsOwner: true };
  const server = await startDatabaseServer(t, ["timezone=America/New_York"]);
  const database = await createDatabase(server, "shop", "", grants);
  await sql(database.adminUrl, "CREATE ROLE web");
  return { ...database, entry: { ...database.entry, ...grants, settings: ["app.tenant"] } };
}

function withAllSql(database: TestDatabase): (text: string) => string {
  return (text) => {
    const config = parse(withMaintenance(database)(text));
    config.policy.rules.push({ name: "backfills", when: { sql: ["write", "ddl"], risks: "batches" }, allow: true });
    return stringify(config);
  };
}

function runProgram({ server }: TestDatabase, name: string, args: readonly string[], input = "") {
  const program = join(dirname(server.place.programs.postgres), name);
  const running = promisify(execFile)(program, args, { env: { PGCLIENTENCODING: "UTF8" }, maxBuffer: 2 ** 28 });
  running.child.stdin?.on("error", () => undefined).end(input);
  return running;
}

/** As the application's owner, whose password the bot replaces. */
function psql(database: TestDatabase, text: string) {
  return runProgram(database, "psql", [...psqlFlags, database.appUrl], text).then(
    ({ stdout, stderr }) => ({ isDone: true, stdout, stderr }),
    ({ stdout, stderr }) => ({ isDone: false, stdout, stderr }),
  );
}

/** With owners and grants. A row is one line with its table's name, since rows have no order. */
async function dump(database: TestDatabase): Promise<readonly string[]> {
  const { stdout } = await runProgram(database, "pg_dump", ["--inserts", database.adminUrl]);
  return stdout.split(";\n").map((statement) => statement.replaceAll(/^(--|\\(un)?restrict ).*$/gm, "").trim());
}

function compare(bot: readonly string[], other: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const line of bot) counts.set(line, (counts.get(line) ?? 0) + 1);
  for (const line of other) counts.set(line, (counts.get(line) ?? 0) - 1);
  return [...counts].flatMap(([line, count]) => (count === 0 ? [] : `${count > 0 ? "bot" : "psql"}: ${line}`));
}

function csvField(value: string | null): string {
  if (value === null) return nullMark;
  return /[",\r\n]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value;
}

function compareRows(jsonLines: string, csv: string): readonly string[] {
  const rows = jsonLines.split("\n").filter((line) => line !== "");
  const ours = rows.map((row) => `${Object.values<string | null>(JSON.parse(row)).map(csvField).join(",")}\n`).join("");
  if (ours === csv) return [];
  const differences = compare(ours.split("\n"), csv.split("\n"));
  return differences.length > 0 ? differences : ["the same rows in another order"];
}

export async function startTwins(t: Teardown) {
  const [ours, theirs] = await Promise.all([createTwin(t), createTwin(t)]);
  const config = withAllSql(ours);
  const testEnv = await startTestEnv(t, { config, slack: { limits: "off" } });
  await testEnv.startBot({ pace: noRateLimit });
  let known: readonly string[] = [];

  /** Only the new ones, so that one difference does not count for all later scripts. */
  async function findDifferences(): Promise<readonly string[]> {
    const before = new Set(known);
    known = compare(...(await Promise.all([dump(ours), dump(theirs)])));
    return known.filter((line) => !before.has(line));
  }

  return {
    /** Runs in psql on both. */
    async setUp(text: string): Promise<void> {
      for (const { isDone, stderr } of await Promise.all([psql(ours, text), psql(theirs, text)]))
        if (!isDone) throw new Error(stderr);
      await findDifferences();
    },
    async play(text: string, flags = "--json"): Promise<Played> {
      const bot = await request(testEnv, text, flags);
      const untouched = bot.end === "done" ? [] : await findDifferences();
      const other = await psql(theirs, text);
      // Later migrations build on this one.
      if (bot.end !== "done") await psql(ours, text);
      const after = await findDifferences();
      const differences = bot.end === "done" ? after : untouched;
      const verdict = differences.length > 0 ? "differs" : judge(bot.end, other.isDone);
      const played = { verdict, bot: bot.text, psql: other.stdout + other.stderr, differences };
      if (verdict !== "same" || bot.rows === undefined) return played;
      const rows = compareRows(bot.rows, other.stdout);
      if (rows.length === 0) return played;
      const isDeterministic = (await psql(ours, text)).stdout === other.stdout;
      return { ...played, verdict: isDeterministic ? "differs" : "varies", differences: rows };
    },
  };
}

function judge(end: string, isDoneInPsql: boolean): Verdict {
  if (end === "done") return isDoneInPsql ? "same" : "differs";
  return isDoneInPsql ? (end as Verdict) : "both-fail";
}
