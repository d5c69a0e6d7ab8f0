// Builds a workload, edits of its variables, and the record of a timed edit.

import type { Edit } from "../../../src/core/records/edit.ts";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { minute, policyDigest, requestId, start } from "../../approvals/make.ts";
import { object, refTo } from "../../commands/make.ts";

export const checkout = refTo("Deployment");
export const cart = { ...checkout, name: "cart", uid: "u2" };
export const envPath = ["spec", "template", "spec", "containers", { name: "app" }, "env"];

/** Sets the value of a variable. */
export const setting = (name: string, before: string | undefined, after: string | undefined): Edit => ({
  path: [...envPath, { name }, "value"],
  before,
  after,
});

export const level = setting("LEVEL", "info", "debug");
export const mode = setting("MODE", "safe", "fast");

/** Without `values`, it has the temporary values of `level` and `mode`. */
export function workload(values: Readonly<Record<string, string>> = {}, uid = "u1") {
  const env = Object.entries({ LEVEL: "debug", MODE: "fast", ...values }).map(([name, value]) => ({ name, value }));
  return object("Deployment", { template: { spec: { containers: [{ name: "app", env }] } } }, { uid });
}

/** LEVEL of checkout is "debug" in place of "info", until `start`. */
export const timedEdit = (more: Partial<TimedEdit> = {}): TimedEdit => ({
  id: requestId,
  what: "Set LEVEL",
  title: "Set LEVEL back",
  userId: "asker",
  object: checkout,
  owner: "cluster",
  fields: [level],
  invocation: { verb: "set-env", args: {} },
  typedArgs: {},
  isSpelled: true,
  scope: { objects: [checkout], risks: [], hooks: [] },
  approval: { policy: policyDigest, met: null },
  lengthMs: 60 * minute,
  claimedAt: start - 60 * minute,
  endsAt: start,
  ...more,
});

export const commit = { kind: "commit", delivery: "commit", objects: [], waiting: { commits: [], objects: [] } };
