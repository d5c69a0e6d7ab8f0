// Writes an exec plugin that records each run, and a kubeconfig that names it.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ExecConfig } from "../../src/core/config/config.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { kubeconfig } from "./scripted-cluster.ts";

export const v1 = "client.authentication.k8s.io/v1";

export interface PluginRun {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export interface TestPlugin {
  readonly folder: string;
  readonly command: string;
  /** It approves the plugin without arguments and variables. */
  readonly approved: ExecConfig;
  /** Forgets the runs so far. Each run prints the next status, and the last one from then on. */
  answer(statuses: readonly JsonObject[], apiVersion?: string): void;
  /** Replaces what it does after it has recorded the run. */
  script(shell: string): void;
  runs(): readonly PluginRun[];
  /** Returns the path of a kubeconfig, with these keys added to its `exec` and its cluster. */
  kubeconfig(server: string, exec?: JsonObject, cluster?: JsonObject): string;
}

export function writePlugin(t: { after(end: () => void): void }): TestPlugin {
  const folder = mkdtempSync(join(tmpdir(), "exec-plugin-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [command, log, body] = [join(folder, "sign-in"), join(folder, "runs"), join(folder, "body")];
  const record = `{ for one in "$@"; do echo "arg $one"; done; env; echo end; } >> ${log}`;
  writeFileSync(command, `#!/bin/sh\n${record}\nrun=$(grep -c '^end$' ${log})\n. ${body}\n`, { mode: 0o700 });
  const script = (shell: string): void => writeFileSync(body, shell);
  return {
    folder,
    command,
    approved: { command, args: [], env: {}, passEnv: [] },
    script,
    answer(statuses, apiVersion = v1) {
      rmSync(log, { force: true });
      const cases = statuses.map((status, index) => {
        const text = JSON.stringify({ kind: "ExecCredential", apiVersion, status });
        return `${index + 1 === statuses.length ? "*" : index + 1}) printf '%s' '${text}';;`;
      });
      script(`case $run in ${cases.join(" ")} esac`);
    },
    runs: () =>
      existsSync(log)
        ? readFileSync(log, "utf8")
            .split(/^end\n/m)
            .slice(0, -1)
            .map(runOf)
        : [],
    kubeconfig(server, exec = {}, cluster = {}) {
      const config = JSON.parse(
        kubeconfig(server, { exec: { apiVersion: v1, command, interactiveMode: "Never", ...exec } }),
      );
      Object.assign(config.clusters[0].cluster, cluster);
      writeFileSync(join(folder, "kubeconfig"), JSON.stringify(config));
      return join(folder, "kubeconfig");
    },
  };
}

function runOf(text: string): PluginRun {
  const lines = text.split("\n");
  return {
    args: lines.filter((line) => line.startsWith("arg ")).map((line) => line.slice(4)),
    env: Object.fromEntries(lines.filter((line) => /^\w+=/.test(line)).map((line) => line.split(/=(.*)/, 2))),
  };
}

/** Adds the `exec` key to the first cluster of a test's configuration. */
export const withExec = (config: string, { command }: TestPlugin): string =>
  config.replace(/^ {4}kubeconfig: .*\n/m, (line) => `${line}    exec: { command: ${command} }\n`);
