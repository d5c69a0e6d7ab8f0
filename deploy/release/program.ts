// Runs the programs that a release needs, in the repository, without their update checks and telemetry.
import { type SpawnSyncOptions, spawnSync } from "node:child_process";
import { join } from "node:path";

export const repository = join(import.meta.dirname, "../..");

export interface Ran {
  readonly isOk: boolean;
  readonly stdout: string;
  /** Or why the program did not start. */
  readonly stderr: string;
}

type Options = Pick<SpawnSyncOptions, "input" | "stdio">;

const quiet = { SYFT_CHECK_FOR_APP_UPDATE: "false", GH_NO_UPDATE_NOTIFIER: "1", GH_TELEMETRY: "false" };

export function attempt(program: string, args: readonly string[], options: Options = {}): Ran {
  const env = { ...process.env, ...quiet };
  const { status, stdout, stderr, error } = spawnSync(program, args, { ...options, cwd: repository, env });
  return { isOk: status === 0, stdout: String(stdout ?? ""), stderr: error?.message ?? String(stderr ?? "") };
}

/** Prints the command, and throws with the program's own words if it fails. */
export function run(program: string, args: readonly string[], options: Options = {}): Ran {
  process.stderr.write(`+ ${program} ${args.join(" ")}\n`);
  const ran = attempt(program, args, options);
  if (!ran.isOk) throw new Error(`${program} ${args[0]} failed. ${ran.stderr.trim()}`);
  return ran;
}
