// Finds a Java that is new enough for a server, and fetches servers from Maven Central.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { cacheRoot } from "../cluster/build.ts";

/** The program `java` of `TEST_JAVA_HOME`, `JAVA_HOME` or /usr/lib/jvm, whichever is new enough first. */
export function findJava(server: string, oldest: number): string {
  const system = "/usr/lib/jvm";
  const installed = existsSync(system) ? readdirSync(system).map((name) => join(system, name)) : [];
  const homes = [process.env.TEST_JAVA_HOME, process.env.JAVA_HOME, ...installed];
  const home = homes.find((one) => one !== undefined && versionOf(one) >= oldest);
  if (home === undefined)
    throw new Error(
      `${server} needs Java ${oldest} or newer. Install one, such as conda-forge's openjdk, and name it in TEST_JAVA_HOME.`,
    );
  return join(home, "bin", "java");
}

function versionOf(home: string): number {
  const file = join(home, "release");
  return existsSync(file) ? Number(/^JAVA_VERSION="(\d+)/m.exec(readFileSync(file, "utf8"))?.[1] ?? 0) : 0;
}

/** The folder `name` of the test bed's cache. If it is missing, `prepare` makes it somewhere in an empty folder. */
export async function installOnce(name: string, prepare: (scratch: string) => Promise<string>): Promise<string> {
  const installed = join(cacheRoot(process.env), name);
  if (existsSync(installed)) return installed;
  mkdirSync(dirname(installed), { recursive: true });
  // Two test files may be here at once: each prepares a folder of its own, and the first to finish wins.
  const scratch = mkdtempSync(join(dirname(installed), "preparing-"));
  try {
    const home = await prepare(scratch);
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

/** Unpacks `GROUP:NAME:VERSION` into a new folder in `scratch`, and returns that. */
export async function unpackFromMaven(scratch: string, artifact: string, sha256: string): Promise<string> {
  const run = promisify(execFile);
  const args = ["-q", "-B", "dependency:copy", `-Dartifact=${artifact}:tar.gz`, `-DoutputDirectory=${scratch}`];
  await run("mvn", args).catch((cause: unknown) => {
    const remedy = "On Debian: apt-get install -y --no-install-recommends maven openjdk-17-jre-headless.";
    throw new Error(`${artifact} can't be fetched. It takes Maven and Java 17 or newer. ${remedy}`, { cause });
  });
  const file = join(scratch, `${artifact.split(":").slice(1).join("-")}.tar.gz`);
  const found = createHash("sha256").update(readFileSync(file)).digest("hex");
  if (found !== sha256) throw new Error(`${artifact} has the SHA-256 ${found}, not ${sha256}.`);
  const home = join(scratch, "home");
  mkdirSync(home);
  await run("tar", ["-xzf", file, "-C", home, "--strip-components=1"]);
  return home;
}
