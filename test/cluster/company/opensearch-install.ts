// Fetches conda-forge's build of OpenSearch, once for a machine, and finds a Java that runs it.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { cacheRoot } from "../build.ts";

const run = promisify(execFile);
const build = "opensearch-3.5.0-hd8ed1ab_0";
const sha256 = "e53a821b1dde61e93effdc9db32baa3e9d567d8523c31ef9ec74740aef85f740";
const oldestJava = 21;
/** The others are not needed. Some of them can call other hosts, and each makes the start slower. */
const modules = ["transport-netty4", "mapper-extras"];

/** The folder with OpenSearch's `lib`, `agent`, `modules` and `config`. */
export async function installOpenSearch(): Promise<string> {
  const directory = join(cacheRoot(process.env), "opensearch");
  const installed = join(directory, build);
  if (existsSync(installed)) return installed;
  mkdirSync(directory, { recursive: true });
  // Two test files may be here at once: each prepares a folder of its own, and the first to finish wins.
  const scratch = mkdtempSync(join(directory, "preparing-"));
  try {
    const home = await unpack(scratch);
    for (const name of readdirSync(join(home, "modules")).filter((one) => !modules.includes(one)))
      rmSync(join(home, "modules", name), { recursive: true });
    try {
      renameSync(home, installed);
    } catch (error) {
      if (!existsSync(installed)) throw error;
    }
    return installed;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function unpack(cwd: string): Promise<string> {
  const step = (program: string, ...args: readonly string[]) =>
    run(program, args, { cwd }).catch((cause: unknown) => {
      const remedy = "On Debian: apt-get install -y --no-install-recommends curl unzip zstd.";
      throw new Error(`${build} can't be fetched from conda-forge: ${program} failed. ${remedy}`, { cause });
    });
  const file = `${build}.conda`;
  await step("curl", "-fsSL", "--retry", "2", "-o", file, `https://conda.anaconda.org/conda-forge/noarch/${file}`);
  const found = createHash("sha256")
    .update(readFileSync(join(cwd, file)))
    .digest("hex");
  if (found !== sha256) throw new Error(`${file} has the SHA-256 ${found}, not ${sha256}.`);
  await step("unzip", "-q", file);
  await step("tar", "--zstd", "-xf", `pkg-${build}.tar.zst`);
  return join(cwd, "libexec", "opensearch");
}

/** The program `java` of `OPENSEARCH_JAVA_HOME`, `JAVA_HOME` or /usr/lib/jvm, whichever is new enough first. */
export function findJava(): string {
  const system = "/usr/lib/jvm";
  const installed = existsSync(system) ? readdirSync(system).map((name) => join(system, name)) : [];
  const homes = [process.env.OPENSEARCH_JAVA_HOME, process.env.JAVA_HOME, ...installed];
  const home = homes.find((one) => one !== undefined && versionOf(one) >= oldestJava);
  if (home === undefined)
    throw new Error(`OpenSearch needs Java ${oldestJava} or newer. Install one, and name it in OPENSEARCH_JAVA_HOME.`);
  return join(home, "bin", "java");
}

function versionOf(home: string): number {
  const file = join(home, "release");
  return existsSync(file) ? Number(/^JAVA_VERSION="(\d+)/m.exec(readFileSync(file, "utf8"))?.[1] ?? 0) : 0;
}
