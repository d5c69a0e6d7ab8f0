// Measures peak memory and CPU of `backup` and `restore` with a million audit entries, against a tenth of them.
import { execFile } from "node:child_process";
import { rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { configText } from "../test/cli/config.ts";
import type { BenchOptions } from "./benchmark.ts";
import { builtProgram } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { writeLongLog } from "./support/long-log.ts";
import { inTemporaryDirectory } from "./temporary.ts";

const tenth = 100_000;

/** A tenth of the entries would stay below the bound even if all were held at once. They don't fit into this heap. */
const guardHeap = "--max-old-space-size=64";

interface Usage {
  readonly cpuMs: number;
  readonly peakMb: number;
}

const commands = ["backup", "restore"] as const;

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  const program = [...(guards ? [guardHeap] : []), await builtProgram()];
  const short = await withEntries(tenth, program);
  const long = quick ? short : await withEntries(10 * tenth, program);
  const peakMb = Math.max(long.backup.peakMb, long.restore.peakMb);
  const peak = { name: "backup.peak-memory", value: peakMb, unit: "MB", bound: atMost(300), decides: true };
  if (quick) return [peak];
  const ratio = { unit: "ratio", bound: atMost(12), decides: true };
  const each = commands.flatMap((name): readonly Figure[] => [
    { name: `backup.${name}.memory`, value: long[name].peakMb, unit: "MB" },
    { name: `backup.${name}.cpu`, value: long[name].cpuMs / 1_000, unit: "s" },
    { name: `backup.${name}.cpu-against-tenth`, value: long[name].cpuMs / short[name].cpuMs, ...ratio },
  ]);
  return [...each, { name: "backup.file", value: long.bytes / 1e6, unit: "MB" }, peak];
}

/** The restore finds no checkpoints, which is the most that it has to write. */
function withEntries(entries: number, program: readonly string[]) {
  return inTemporaryDirectory(async (directory) => {
    const at = (name: string): string => join(directory, name);
    const [dataDirectory, checkpoints, file] = [at("data"), at("checkpoints"), at("one.backup")];
    writeFileSync(at("countersign.yaml"), configText({ dataDirectory, checkpoints }));
    await writeLongLog({ dataDirectory, checkpoints }, entries);
    const says = `${entries} entries and ${entries / 100} checkpoints, verified`;
    const backup = await usageOf([...program, "backup", file], directory, says);
    for (const lost of [join(dataDirectory, "store.db"), checkpoints]) rmSync(lost, { recursive: true });
    const restore = await usageOf([...program, "restore", file], directory, says);
    return { backup, restore, bytes: statSync(file).size };
  });
}

const reporter = pathToFileURL(join(import.meta.dirname, "support", "usage-at-exit.ts")).href;

async function usageOf(args: readonly string[], cwd: string, says: string): Promise<Usage> {
  const run = promisify(execFile);
  const { stdout, stderr } = await run(process.execPath, ["--import", reporter, ...args], { cwd, env: {} });
  if (!stdout.includes(says)) throw new Error(`it did not verify every entry and checkpoint: ${stdout}`);
  return JSON.parse(stderr.trim().split("\n").at(-1) ?? "") as Usage;
}
