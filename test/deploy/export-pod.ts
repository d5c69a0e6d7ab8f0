// Finds the audit export among the chart's objects, and runs its pod as a process.
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { type Json, type JsonObject, mapAt } from "../../src/core/json/json.ts";
import { nodeArgs } from "../support/from-sources.ts";
import { type KubeDocument, named, release } from "./chart.ts";
import { type Machine, prepareProcess } from "./pod-process.ts";

export const exportName = `${release.name}-audit-export`;

export const exportObject = (objects: readonly KubeDocument[], kind: string, name = exportName): Json =>
  JSON.parse(JSON.stringify(named(objects, kind, name)));

export const exportPod = (objects: readonly KubeDocument[]): JsonObject =>
  mapAt(exportObject(objects, "CronJob"), "spec", "jobTemplate", "spec", "template");

export interface ExportRun {
  readonly hasSucceeded: boolean;
  readonly log: string;
}

/** Each run is a new pod, which shares only the claims below `root` with earlier ones. `secret` is the data of every Secret. */
export function runExportPod(
  objects: readonly KubeDocument[],
  root: string,
  secret: Readonly<Record<string, string>>,
): Promise<ExportRun> {
  const data = Object.fromEntries(Object.entries(secret).map(([key, value]) => [key, btoa(value)]));
  const machine: Machine = {
    root,
    find: (kind, name) => (kind === "Secret" ? { data } : exportObject(objects, kind, name)),
    programIn: () => resolve("src/cli.ts"),
  };
  const pod = { ...exportPod(objects), metadata: { name: randomUUID().slice(0, 8) } };
  const { command, env } = prepareProcess(machine, pod);

  const options = { env: { ...env, NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE } };
  return new Promise((done) => {
    execFile(process.execPath, nodeArgs(...command.slice(1)), options, (error, stdout, stderr) =>
      done({ hasSucceeded: error === null, log: stdout + stderr }),
    );
  });
}
