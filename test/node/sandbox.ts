// Runs a command beside a real node, in namespaces and cgroups that end with it.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot } from "../cluster/build.ts";
import { isAlive } from "../cluster/lock.ts";
import { cacheFolder, linkPrograms } from "./programs.ts";

const supervisor = join(import.meta.dirname, "supervise.sh");
const systemPath = "/usr/sbin:/usr/bin:/sbin:/bin";

/** Why this machine can't run a node, or null. */
export function checkMachine(): string | null {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return "A real node needs root on Linux.";
  if (!/^\d+:memory:/m.test(readFileSync("/proc/self/cgroup", "utf8")))
    return "This machine has cgroup v2. The node's isolation is written for cgroup v1.";
  const probe =
    "setpriv --version && unshare --net --mount --pid --cgroup --fork --mount-proc ip link add cni0 type bridge";
  const { status, stderr } = spawnSync("sh", ["-c", probe], { env: { PATH: systemPath }, encoding: "utf8" });
  return status === 0
    ? null
    : `A real node needs util-linux, iproute2 and the right to make namespaces: ${stderr.trim()}`;
}

/** A supervisor that was killed itself leaves a folder and empty cgroups. */
function newFolder(): string {
  const runs = cacheFolder("runs");
  mkdirSync(runs, { recursive: true });
  for (const name of readdirSync(runs))
    if (!isAlive(Number(name.split("-")[1]))) execFileSync("bash", [supervisor, join(runs, name)]);
  return mkdtempSync(join(runs, `countersign-${process.pid}-`));
}

/** `folders` are variables that name folders for the command to read. It gets nothing else of this environment. */
export function startSandbox(
  programs: readonly string[],
  command: readonly string[],
  folders: Record<string, string> = {},
  output: "inherit" | "pipe" = "inherit",
) {
  const folder = newFolder();
  const [bin, cache] = [join(folder, "bin"), cacheRoot(process.env)];
  linkPrograms(programs, bin);
  const env = {
    ...folders,
    PATH: `${bin}:${systemPath}`,
    HOME: "/tmp",
    KUBEBUILDER_ASSETS: bin,
    COUNTERSIGN_TEST_BED_CACHE: cache,
    TEST_NODE: folder,
    TEST_NODE_READS: [process.cwd(), cache, ...Object.values(folders)].join(":"),
  };
  const args = [supervisor, folder, "node", join(import.meta.dirname, "inside.ts"), ...command];
  // In a session of its own it outlives a signal to this process's group, and can clean up.
  return { folder, child: spawn("bash", args, { env, stdio: ["pipe", output, "inherit"], detached: true }) };
}
