// Clones this repository as committed and installs it as the README says.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { plainEnv } from "../support/installed.ts";

const run = promisify(execFile);
const repository = fileURLToPath(new URL("../..", import.meta.url));
const installWithinMs = 240_000;

export interface FreshClone {
  readonly directory: string;
  remove(): void;
}

/** Throws with what git or npm printed. */
export async function freshClone(): Promise<FreshClone> {
  const parent = mkdtempSync(join(tmpdir(), "countersign-clone-"));
  const directory = join(parent, "countersign");
  const env = plainEnv(process.env);
  try {
    await run("git", ["clone", "--quiet", "--no-hardlinks", repository, directory], { env });
    await run("npm", ["ci", "--no-audit", "--no-fund"], { cwd: directory, env, timeout: installWithinMs });
  } catch (error) {
    rmSync(parent, { recursive: true, force: true });
    throw new Error(`The fresh clone could not be installed: ${lastLines(error)}`);
  }
  return { directory, remove: () => rmSync(parent, { recursive: true, force: true }) };
}

/** npm prints its whole usage after an error: the lines that say why come before it. */
function lastLines(error: unknown): string {
  const printed = error instanceof Error && "stderr" in error ? String(error.stderr) : String(error);
  return printed
    .split("\n")
    .filter((line) => !line.includes("EBADENGINE"))
    .slice(0, 25)
    .join("\n");
}
