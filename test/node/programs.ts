// Gets the programs of a real node into the test bed's cache. Debian's are only unpacked, so no daemon starts.
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { cacheRoot, programsFor } from "../cluster/build.ts";
import { clusterComponents } from "../cluster/components.ts";
import { withLock } from "../cluster/lock.ts";
import { condaProgram } from "../support/conda.ts";

const debianPrograms = {
  containerd: ["usr/bin/containerd", "usr/bin/containerd-shim-runc-v2"],
  "containernetworking-plugins": ["usr/lib/cni"],
  "docker-registry": ["usr/bin/docker-registry"],
  tini: ["usr/bin/tini-static"],
};

/** Images are made of these. */
const imagePackages = [
  ...["busybox-static", "nginx", "redis-tools", "libatomic1", "libjemalloc2", "liblzf1"],
  ...["python3.11-minimal", "libpython3.11-minimal", "libpython3.11-stdlib", "libexpat1"],
];

export const cacheFolder = (name: string): string => join(cacheRoot(process.env), "node", name);
export const unpacked = (debianPackage: string): string => cacheFolder(`debian-${debianPackage}`);

/** `fill` runs unless the folder exists, which it does only when it is whole. */
export async function cached(folder: string, fill: (partial: string) => unknown): Promise<string> {
  mkdirSync(dirname(folder), { recursive: true });
  await withLock(`${folder}.lock`, console.error, async () => {
    if (existsSync(folder)) return;
    const partial = mkdtempSync(`${folder}.partial-`);
    try {
      chmodSync(partial, 0o755);
      await fill(partial);
      renameSync(partial, folder);
    } finally {
      rmSync(partial, { recursive: true, force: true });
    }
  });
  return folder;
}

function unpack(name: string, cwd: string): void {
  try {
    execFileSync("apt-get", ["download", name], { cwd, stdio: "pipe" });
  } catch (cause) {
    throw new Error(`Debian's ${name} can't be downloaded. This needs Debian, after apt-get update.`, { cause });
  }
  const [file] = readdirSync(cwd);
  execFileSync("dpkg-deb", ["-x", file, "."], { cwd });
  rmSync(join(cwd, file));
}

/** The path of each program. */
export async function installPrograms(): Promise<readonly string[]> {
  for (const name of [...Object.keys(debianPrograms), ...imagePackages])
    await cached(unpacked(name), (partial) => unpack(name, partial));
  const built = await programsFor({ environment: process.env, say: console.error }, [
    ...clusterComponents,
    "kubelet",
    "helm",
  ]);
  const debian = Object.entries(debianPrograms).flatMap(([name, paths]) =>
    paths.map((path) => join(unpacked(name), path)),
  );
  return [...built.values(), ...debian, await condaProgram("runc", "1.4.1"), process.execPath];
}

export function linkPrograms(programs: readonly string[], bin: string): void {
  mkdirSync(bin);
  for (const path of programs) symlinkSync(path, join(bin, path.split("/").at(-1)));
}
