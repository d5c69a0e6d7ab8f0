// Starts a real VictoriaLogs, built from the pinned module, on loopback with the sample shop's last hour of logs.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { sampleLines } from "../../../demo/fakes/system/sample-logs.ts";
import { rowOf } from "../../../demo/fakes/victorialogs/fake.ts";
import { programsFor } from "../../cluster/build.ts";
import { startProcess, tailsOf } from "../../cluster/component-process.ts";
import { freePorts } from "../../cluster/ports.ts";

const readyWithinMs = 30_000;

export interface Server {
  readonly url: string;
  /** Resolves once they can be found. */
  readonly add: (rows: readonly Readonly<Record<string, string>>[]) => Promise<void>;
}

export async function startVictoriaLogs(t: { after(work: () => Promise<void>): void }): Promise<Server> {
  const say = (line: string) => void process.stderr.write(`test bed: ${line}\n`);
  const programs = await programsFor({ environment: process.env, say }, ["victoria-logs"]);
  const directory = mkdtempSync(join(tmpdir(), "countersign-victoria-logs-"));
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const started = await startProcess({
    name: "victoria-logs",
    program: programs.get("victoria-logs") ?? "",
    logFile: join(directory, "victoria-logs.log"),
    environment: { PATH: "/usr/bin:/bin" },
    args: [`-httpListenAddr=127.0.0.1:${port}`, `-storageDataPath=${join(directory, "data")}`],
  });
  t.after(async () => {
    await started.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  const until = async (isSo: () => Promise<boolean>): Promise<void> => {
    const readyBy = Date.now() + readyWithinMs;
    while (!(await isSo().catch(() => false))) {
      if (started.ended() !== undefined || Date.now() > readyBy)
        throw new Error(`VictoriaLogs is not ready:\n${await tailsOf([started])}`);
      await pause(50);
    }
  };
  await until(async () => (await fetch(`${url}/health`)).ok);
  let kept = 0;
  const add: Server["add"] = async (rows) => {
    kept += rows.length;
    const body = rows.map((row) => `${JSON.stringify(row)}\n`).join("");
    const fields = "_stream_fields=kubernetes.pod_namespace,kubernetes.pod_name";
    // Any other type, and the lines are read as a form.
    const headers = { "content-type": "application/stream+json" };
    await fetch(`${url}/insert/jsonline?${fields}`, { method: "POST", headers, body });
    const count = `${url}/select/logsql/query?query=${encodeURIComponent("* | stats count() n")}`;
    await until(async () => (await (await fetch(count)).text()).includes(`"${kept}"`));
  };
  return { url, add };
}

export const sampleRows = (untilMs: number) => sampleLines(untilMs).map(rowOf);
