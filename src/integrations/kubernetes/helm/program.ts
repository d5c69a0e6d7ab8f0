// Runs the `helm` program in a private directory, with nothing of the bot's environment.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, isAbsolute, join } from "node:path";
import type { JsonObject } from "../../../core/json/json.ts";
import { maxReleaseBytes } from "../helm-manifest.ts";
import type { ChartFiles } from "./chart.ts";

export function findHelm(searchPath: string): string | null {
  const files = searchPath.split(delimiter).map((directory) => join(directory, "helm"));
  return files.find((file) => isAbsolute(file) && existsSync(file)) ?? null;
}

export interface HelmCall {
  readonly args: readonly string[];
  /** The chart's files, which are written to Helm's directory. */
  readonly chart?: ChartFiles;
  /** Given on standard input, so that they are neither in the process list nor on disk. */
  readonly values?: JsonObject;
  readonly withinMs: number;
}

export interface HelmResult {
  readonly output: string;
  /** The error text may quote secrets. */
  readonly error: string | null;
}

export async function runProgram(program: string, server: string, call: HelmCall): Promise<HelmResult> {
  const home = await mkdtemp(join(tmpdir(), "countersign-helm-"));
  try {
    await writeFile(join(home, "kubeconfig"), kubeconfigFor(server), { mode: 0o600 });
    for (const [name, data] of call.chart ?? []) {
      const file = join(home, name);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, data);
    }
    const { output, error } = await execute(program, home, call);
    return { output, error: error?.replaceAll(server, "") ?? null };
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

function execute(program: string, home: string, { args, values, withinMs }: HelmCall): Promise<HelmResult> {
  const env = { HOME: home, TMPDIR: home, KUBECONFIG: join(home, "kubeconfig"), HELM_NO_PLUGINS: "1" };
  const options = { cwd: home, env, timeout: withinMs, killSignal: "SIGKILL", maxBuffer: maxReleaseBytes } as const;
  return new Promise((resolve) => {
    const child = execFile(program, args, options, (failure, output, errors) => {
      const errorText = /^Error: (.*)/ms.exec(errors)?.[1]?.trim();
      const ended = failure?.killed === true ? "Helm timed out" : `Helm ended with ${failure?.signal ?? failure?.code}`;
      resolve({ output, error: failure === null ? null : (errorText ?? ended) });
    });
    // Helm may end before it reads its input.
    child.stdin?.on("error", () => undefined).end(JSON.stringify(values ?? {}));
  });
}

function kubeconfigFor(server: string): string {
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": "bot",
    clusters: [{ name: "bot", cluster: { server } }],
    contexts: [{ name: "bot", context: { cluster: "bot" } }],
  });
}
