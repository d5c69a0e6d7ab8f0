// Installs the MCP conformance suite and inspector (150 MB that nothing else needs) into the test cache.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cacheRoot } from "../../../cluster/build.ts";

const pinned = join(import.meta.dirname, "suites");

/** The scripts to run with Node. Rejects with npm's words where the registry does not have them. */
export async function installSuites(): Promise<{ readonly conformance: string; readonly inspector: string }> {
  const pins = createHash("sha256").update(await readFile(join(pinned, "package-lock.json")));
  const cache = cacheRoot(process.env);
  const folder = join(cache, `mcp-suites-${pins.digest("hex").slice(0, 12)}`);
  if (!existsSync(folder)) {
    await mkdir(cache, { recursive: true });
    // Renamed when it is whole, so that an interrupted installation is never taken for one.
    const unfinished = await mkdtemp(`${folder}-`);
    try {
      await cp(pinned, unfinished, { recursive: true });
      await promisify(execFile)("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: unfinished });
      if (!existsSync(folder)) await rename(unfinished, folder);
    } finally {
      await rm(unfinished, { recursive: true, force: true });
    }
  }
  const bin = (name: string): string => join(folder, "node_modules", ".bin", name);
  return { conformance: bin("conformance"), inspector: bin("mcp-inspector") };
}
