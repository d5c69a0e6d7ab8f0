// Builds and packs this working tree, and installs the package with npm in an empty folder.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { withLock } from "../cluster/lock.ts";

const run = promisify(execFile);
const repository = join(import.meta.dirname, "../..");

export interface Installed {
  /** Where `npm install` ran. */
  readonly folder: string;
  /** The package's own folder. */
  readonly root: string;
  readonly cli: string;
  /** The file with all that npm printed, at its default log level. */
  readonly installLog: string;
}

const logName = "install.log";

let installing: Promise<string> | undefined;

/** Installs once, and removes it when this process ends. Processes started afterwards find it by `TEST_INSTALLED`. */
export async function installedPackage(): Promise<Installed> {
  installing ??= process.env.TEST_INSTALLED ? Promise.resolve(process.env.TEST_INSTALLED) : install();
  const folder = await installing;
  process.env.TEST_INSTALLED = folder;
  const root = join(folder, "node_modules", "countersign");
  return { folder, root, cli: join(root, "dist", "src", "cli.js"), installLog: join(folder, logName) };
}

async function install(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "countersign-installed-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  // A run that is stopped takes the packing with it.
  const stopped = new AbortController();
  process.on("exit", () => stopped.abort());
  const options = { env: plainEnv(process.env), signal: stopped.signal };
  const packing = [join(repository, "deploy", "package.ts"), "--pack-destination", folder];
  let stdout = "";
  // Each packing builds into the same dist/.
  await withLock(join(tmpdir(), "countersign-packing"), console.log, async () => {
    ({ stdout } = await run(process.execPath, packing, options));
  });
  const flags = ["--no-audit", "--no-fund", "--no-update-notifier", "--loglevel=notice", "--prefix", folder];
  const printed = await run("npm", ["install", ...flags, `./${stdout.trim()}`], { ...options, cwd: folder });
  writeFileSync(join(folder, logName), printed.stdout + printed.stderr);
  return folder;
}

/** As a terminal of its own has it: nothing of the npm that runs the tests. */
export function plainEnv(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(
    ([name]) => !/^(npm_(?!config_(cache|registry|userconfig))|INIT_CWD$|NODE_TEST_CONTEXT$|NODE_OPTIONS$)/i.test(name),
  );
  const path = (env.PATH ?? "").split(delimiter).filter((part) => !part.endsWith(join("node_modules", ".bin")));
  return { ...Object.fromEntries(kept), PATH: path.join(delimiter) };
}
