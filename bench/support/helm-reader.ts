// Benchmark process that runs only the verbs that read Helm releases, to measure their peak memory.

import { randomBytes } from "node:crypto";
import { helmHistory } from "../../src/commands/helm/history.ts";
import { helmList } from "../../src/commands/helm/list.ts";
import { asClusterName } from "../../src/core/ids.ts";
import { noPastChanges } from "../../src/core/ports/past-changes.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openClusters } from "../../src/integrations/kubernetes/clusters.ts";
import { openManifests } from "../../src/integrations/yaml/manifests.ts";
import { commandContext, plainTextOf } from "../../test/commands/make.ts";
import { detailOf, servePart } from "./serve-part.ts";

await servePart(async () => {
  const access = { kind: "kubeconfig", file: detailOf<string>(), context: null } as const;
  const clusters = await openClusters({
    clusters: [
      { name: asClusterName("production"), environment: "production", access, isDefault: true, unstablePaths: [] },
    ],
    clock: systemClock,
    random: randomBytes,
    version: "0.0.0",
    secretTagKey: randomBytes(32),
    log: { debug() {}, info() {}, warn() {}, error() {} },
  });
  const checks = { denies: () => null, risksOf: () => [], memory: async () => null };
  const ports = { clusters, manifests: openManifests(), checks, pastChanges: noPastChanges };
  const args = { cluster: undefined, namespace: "web", release: "large", allNamespaces: false };
  const answers = {
    async list() {
      const facts = await helmList.observe(ports, args, commandContext);
      return plainTextOf(isRefusal(facts) ? facts : helmList.answer(facts, args, commandContext));
    },
    async history() {
      const facts = await helmHistory.observe(ports, args, commandContext);
      return plainTextOf(isRefusal(facts) ? facts : helmHistory.answer(facts, args, commandContext));
    },
  };
  let peakBytes = 0;
  setInterval(() => {
    peakBytes = Math.max(peakBytes, process.memoryUsage.rss());
  }, 5);
  return { facts: {}, answers: { ...answers, peakMb: () => peakBytes / 1e6 } };
});
