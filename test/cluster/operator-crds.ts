// The real CRDs of operators, from their Go modules at the versions and checksums that test/cluster/go/ pins.
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

export function operatorCrds(kinds: readonly ("servicemonitors" | "prometheusrules")[]): Promise<string> {
  const paths = kinds.map((kind) => `example/prometheus-operator-crd/monitoring.coreos.com_${kind}.yaml`);
  return filesOfModule("prometheus-operator", "github.com/prometheus-operator/prometheus-operator", paths);
}

/** As YAML. Throws when Go is missing, or when what comes is not what go.sum says. */
export async function filesOfModule(folder: string, module: string, paths: readonly string[]): Promise<string> {
  const directory = await directoryOfModule(folder, module);
  return (await Promise.all(paths.map((path) => readFile(join(directory, path), "utf8")))).join("---\n");
}

/** In Go's cache, which is read-only. */
export async function directoryOfModule(folder: string, module: string): Promise<string> {
  const pins = join(import.meta.dirname, "go", folder);
  const version = new RegExp(`${module} (v\\S+)`).exec(await readFile(join(pins, "go.mod"), "utf8"))?.[1] ?? "";
  const { stdout } = await run("go", ["mod", "download", "-json", `${module}@${version}`], {
    cwd: pins,
    env: { ...process.env, GOTOOLCHAIN: "local", GOWORK: "off" },
  });
  const { Dir, Sum } = JSON.parse(stdout) as { readonly Dir: string; readonly Sum: string };
  if (!(await readFile(join(pins, "go.sum"), "utf8")).split("\n").includes(`${module} ${version} ${Sum}`))
    throw new Error(`${module}@${version} is not what go.sum says`);
  return Dir;
}
