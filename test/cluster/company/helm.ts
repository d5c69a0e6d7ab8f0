// Runs the real `helm` as a company's pipeline does: it packages charts, publishes them, and installs them.

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import type { Teardown } from "../../support/test-env.ts";
import { programsFor } from "../build.ts";
import type { TestCluster } from "../test-cluster.ts";

/** Path → text. */
export type ChartSource = Readonly<Record<string, string | Buffer>>;

export interface RealHelm {
  readonly program: string;
  /** Helm's working directory. */
  readonly directory: string;
  /** As the cluster's admin. Gives the output. */
  run(...args: readonly string[]): Promise<string>;
  /** Gives the archive's path. */
  pack(chart: ChartSource): Promise<string>;
}

/** Also puts the program on this process's PATH, where a bot finds it. TEST_HELM names another one, such as Helm 3. */
export async function openRealHelm(t: Teardown, cluster?: Pick<TestCluster, "kubeconfig">): Promise<RealHelm> {
  const program =
    process.env.TEST_HELM ??
    (await programsFor({ environment: process.env, say: () => undefined }, ["helm"])).get("helm") ??
    "";
  const entry = `${dirname(program)}${delimiter}`;
  process.env.PATH = `${entry}${process.env.PATH}`;
  const directory = mkdtempSync(join(tmpdir(), "countersign-charts-"));
  t.after(async () => {
    process.env.PATH = process.env.PATH?.replace(entry, "");
    rmSync(directory, { recursive: true, force: true });
  });
  const env = { HOME: directory, KUBECONFIG: cluster?.kubeconfig("admin") ?? join(directory, "no-cluster") };
  const run: RealHelm["run"] = async (...args) =>
    (await promisify(execFile)(program, args, { env, cwd: directory, maxBuffer: 50_000_000 })).stdout;
  return {
    program,
    directory,
    run,
    async pack(chart) {
      const folder = mkdtempSync(join(directory, "chart-"));
      for (const [name, text] of Object.entries(chart)) {
        mkdirSync(dirname(join(folder, "source", name)), { recursive: true });
        writeFileSync(join(folder, "source", name), text);
      }
      const said = await run("package", join(folder, "source"), "--destination", folder);
      return said.slice(said.indexOf(folder)).trim();
    },
  };
}
