// Installs a program from conda-forge with micromamba, once for a machine, into the test bed's cache.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { cacheRoot } from "../cluster/build.ts";
import { withLock } from "../cluster/lock.ts";

/** The path of the program that the package `name` has in `bin`. `TEST_NAME`, such as `TEST_GITEA`, names one to use instead. */
export async function condaProgram(name: string, version: string): Promise<string> {
  const variable = `TEST_${name.toUpperCase().replaceAll("-", "_")}`;
  const given = process.env[variable];
  if (given) return given;
  return join(await condaPackage(name, version, { variable, cache: cacheRoot(process.env) }), name);
}

/** The package's folder of programs. `variable` is named as the way out if it can't be installed. */
export async function condaPackage(
  name: string,
  version: string,
  { variable, cache }: { readonly variable: string; readonly cache: string },
): Promise<string> {
  // Packages have their folder's path written into them, so the folder can't be prepared elsewhere and moved.
  const folder = join(cache, "conda", `${name}-${version}`);
  const finished = join(folder, "finished");
  const install = async (): Promise<void> => {
    if (existsSync(finished)) return;
    await rm(folder, { recursive: true, force: true });
    const args = ["create", "--yes", "--quiet", "--prefix", folder, "--override-channels", "--channel", "conda-forge"];
    await promisify(execFile)("micromamba", [...args, `${name}=${version}`]).catch((cause: NodeJS.ErrnoException) => {
      const why = cause.code === "ENOENT" ? "micromamba is missing" : "micromamba failed";
      const remedy = `Install micromamba, or name the program in ${variable}.`;
      throw new Error(`${name} ${version} can't be installed from conda-forge: ${why}. ${remedy}`, { cause });
    });
    await writeFile(finished, "");
  };
  if (!existsSync(finished)) {
    await mkdir(dirname(folder), { recursive: true });
    await withLock(`${folder}.installing`, console.error, install);
  }
  return join(folder, "bin");
}
