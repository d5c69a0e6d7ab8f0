// `npm test`: files share a process, which spares each the loading of the program; six lanes fill two cores.
import { spawn } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { makeScratch } from "./support/scratch.ts";

/** Whole bots, also as programs. They wait about as long as they work, so they have four of the processes. */
const bots = [
  "test/scenarios/",
  "test/guarantees/",
  "test/cli/",
  "test/cluster/",
  "test/demo/demo.test.ts",
  "test/released/",
];
/** Servers of ours and the verbs on them. */
const servers = ["test/commands/", "test/contracts/", "test/demo/cluster/", "test/demo/slack/", "test/integrations/"];

const files = globSync("test/**/*.test.ts").toSorted();
const among = (prefixes: readonly string[]) => (file: string) => prefixes.some((prefix) => file.startsWith(prefix));
const wholeBots = files.filter(among(bots));

const lanes: Readonly<Record<string, readonly string[]>> = {
  "sample cluster and local slack": files.filter(among(servers)),
  parts: files.filter((file) => !among([...bots, ...servers])(file)),
  // Each file is run by the first of them that comes to it, so that they end together.
  ...Object.fromEntries([1, 2, 3, 4].map((number) => [`whole bots ${number}`, wholeBots])),
};

/** A collector that marks a heap of many whole bots again and again takes a quarter of a lane's time; memory is there. */
const memory = ["--initial-heap-size=1000", "--min-semi-space-size=16", "--max-semi-space-size=64"];

const scratch = makeScratch();
// Also after a signal: it may be in memory.
process.on("exit", () => rmSync(scratch, { recursive: true, force: true, maxRetries: 3 }));
process.on("SIGINT", () => process.exit(130)).on("SIGTERM", () => process.exit(143));
const cache = process.env.NODE_COMPILE_CACHE;
const env = {
  ...process.env,
  TMPDIR: scratch,
  TAKEN_FILES: mkdtempSync(join(scratch, "taken-")),
  // Absolute, so that programs started in other directories find it.
  ...(cache === undefined ? {} : { NODE_COMPILE_CACHE: resolve(cache) }),
};

/** CPU seconds of all processes that have ended, with what they started; null where the system keeps no such file. */
function cpuOfEnded(): number | null {
  if (!existsSync("/proc/self/stat")) return null;
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

let counted = 0;

/** Asked as a lane ends: what has been added since the last one did is its own. */
function cpuOfLane(): string {
  const all = cpuOfEnded();
  if (all === null) return "";
  const own = all - counted;
  counted = all;
  return `, ${own.toFixed(0)} s of CPU`;
}

/** All lanes at once; each one's output whole, the shortest first. What failed is the answer: it is said once more at the end. */
async function run([name, chosen]: [string, readonly string[]]): Promise<string> {
  const started = performance.now();
  // In a file: tests of the command line read what their process prints.
  const report = join(scratch, name);
  const reporter = ["--test-reporter=spec", `--test-reporter-destination=${report}`];
  const args = [...memory, ...reporter, "test/support/lane.ts", ...chosen];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"], env });
  const ended = new Promise<{ code: number; cpu: string }>((resolved) =>
    child.once("exit", (code) => resolved({ code: code ?? 1, cpu: cpuOfLane() })),
  );
  const printed = await text(child.stdout);
  const { code, cpu } = await ended;
  const said = printed + (existsSync(report) ? readFileSync(report, "utf8") : "");
  const seconds = ((performance.now() - started) / 1000).toFixed(0);
  process.stdout.write(`${said}\n${name}: ${seconds} s${cpu}, ${code === 0 ? "passed" : "FAILED"}\n\n`);
  if (code === 0) return "";
  const failed = said.lastIndexOf("✖ failing tests:");
  return `${name}, exit code ${code}: ${failed === -1 ? "no test is named" : said.slice(failed)}\n`;
}

const failures = (await Promise.all(Object.entries(lanes).map(run))).join("");
process.stdout.write(failures);
process.exitCode = failures === "" ? 0 : 1;
