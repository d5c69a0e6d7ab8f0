// Benchmark process that runs the verb `apps` on the real Kubernetes adapter, from arguments to message.

import { randomBytes } from "node:crypto";
import { apps } from "../../src/commands/gitops/apps.ts";
import { noPastChanges } from "../../src/core/ports/past-changes.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import type { CommandContext } from "../../src/core/verbs/context.ts";
import { openClusters } from "../../src/integrations/kubernetes/clusters.ts";
import { configIn, silent } from "./dispatch.ts";
import { detailOf, servePart } from "./serve-part.ts";

await servePart(async () => {
  const { directory, kubeconfig } = detailOf<{ directory: string; kubeconfig: string }>();
  const clusters = await openClusters({
    clusters: configIn(directory, kubeconfig).clusters,
    clock: systemClock,
    random: randomBytes,
    log: silent,
    version: "bench",
    secretTagKey: randomBytes(32),
  });
  await clusters.get("production")?.kinds();
  const [args, commandContext] = [{ target: { kind: "everything" } } as const, {} as CommandContext];
  return {
    facts: {},
    answers: {
      async apps() {
        const facts = await apps.observe(
          { clusters, clock: systemClock, pastChanges: noPastChanges },
          args,
          commandContext,
        );
        return JSON.stringify(isRefusal(facts) ? facts : apps.answer(facts, args, commandContext));
      },
    },
    stop: () => clusters.close(),
  };
});
