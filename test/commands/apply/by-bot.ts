// Runs the apply cases with Countersign: plans, sends each call once, and compares the result with the plan.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { verbs } from "../../../src/commands/index.ts";
import { asClusterName } from "../../../src/core/ids.ts";
import { noAppliedReleases } from "../../../src/core/ports/applied-releases.ts";
import type { Ports } from "../../../src/core/ports/index.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { writeChange } from "../../../src/dispatch/execute/write-change.ts";
import { preparePlan } from "../../../src/dispatch/plan/prepare.ts";
import { openClusters } from "../../../src/integrations/kubernetes/clusters.ts";
import { openManifests } from "../../../src/integrations/yaml/manifests.ts";
import { commandContext } from "../make.ts";
import { named } from "./by-kubectl.ts";
import type { ApplyCase } from "./cases.ts";

export interface ByBot {
  /** `written`, or why it was not. `beforeSent` runs when all is planned, and right before the first call that writes. */
  apply(one: ApplyCase, namespace: string, beforeSent?: () => void): Promise<string>;
  close(): Promise<void>;
}

export async function openByBot(kubeconfig: string): Promise<ByBot> {
  const manifests = openManifests();
  const clusters = await openClusters({
    clusters: [
      {
        name: asClusterName("one"),
        environment: "test",
        isDefault: true,
        unstablePaths: [],
        access: { kind: "kubeconfig", file: kubeconfig, context: null },
      },
    ],
    clock: systemClock,
    random: randomBytes,
    version: "0.0.0",
    secretTagKey: Buffer.alloc(32, 3),
    log: { debug() {}, info() {}, warn() {}, error() {} },
  });
  const action = verbs.get("apply");
  const cluster = clusters.get("one");
  assert.ok(action !== undefined && cluster !== null);
  const deps = { config: { clusters: [] } } as unknown as Parameters<typeof preparePlan>[0];
  const ofReleases = { appliedReleases: noAppliedReleases, nameCheck: () => () => true };
  const ports = { ...ofReleases, clusters, manifests, withAffected: async (plan) => plan } as unknown as Ports;
  return {
    async apply({ name, applied, force }, namespace, beforeSent) {
      const args = { manifest: JSON.stringify(named(applied, name, namespace)), forceConflicts: force === true };
      const plan = await preparePlan(deps, ports, { action, args, commandContext: commandContext, digestKey: "key" });
      if (isRefusal(plan)) return `${plan.code}: ${plan.message}`;
      for (const change of plan.changes) {
        assert.ok(change.kind === "object");
        const written = await writeChange({
          cluster,
          change,
          requestId: "r-4k7m2qx",
          deadlineMs: 10_000,
          unstablePaths: [],
          checkBeforeSend: async () => {
            beforeSent?.();
            return null;
          },
        });
        if (written.kind !== "written") return JSON.stringify(written);
        await cluster.finish(change.call, { requestId: "r-4k7m2qx", deadlineMs: 10_000 });
      }
      return "written";
    },
    async close() {
      await clusters.close();
      await manifests.close();
    },
  };
}
