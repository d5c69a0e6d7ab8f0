// Tests when a backup, a restore or a new database counts as finished.
import assert from "node:assert/strict";
import { test } from "node:test";
import { canComplete, completionStatus } from "../../src/kubernetes/completion.ts";
import { cnpg, velero } from "../support/backup-tools.ts";

test("only a completed backup or restore has succeeded, and a phase that is not known is no end", () => {
  for (const [group, kind, phase, end] of [
    [velero, "Backup", "Completed", "succeeded"],
    [velero, "Backup", "FailedValidation", "failed"],
    [velero, "Backup", "FinalizingPartiallyFailed", "running"],
    [velero, "Restore", "Completed", "succeeded"],
    [velero, "Restore", "PartiallyFailed", "failed"],
    [cnpg, "Backup", "failed", "failed"],
    [cnpg, "Backup", "walArchivingFailing", "failed"],
    [cnpg, "Backup", "something new", "running"],
    [cnpg, "Cluster", "Cluster is unrecoverable and needs manual intervention", "failed"],
  ] as const)
    assert.equal(completionStatus({ group, kind }, { status: { phase } }).kind, end, `${kind} ${phase}`);
});

test("a database is ready when it says so and all its instances are", () => {
  const end = (status: string, readyInstances: number) =>
    completionStatus(
      { group: cnpg, kind: "Cluster" },
      { spec: { instances: 2 }, status: { readyInstances, conditions: [{ type: "Ready", status }] } },
    ).kind;
  assert.deepEqual([end("True", 2), end("True", 1), end("False", 2)], ["succeeded", "running", "running"]);
});

test("a kind of the same name in another group has no end", () => {
  const rest = {
    version: "v1",
    resource: "",
    singular: "",
    namespaced: true,
    shortNames: [],
    verbs: [],
    subresources: [],
  };
  const has = (group: string, kind: string) => canComplete({ ...rest, group, kind });
  assert.deepEqual(
    [has("batch", "Job"), has(cnpg, "Cluster"), has("cluster.x-k8s.io", "Cluster")],
    [true, true, false],
  );
});
