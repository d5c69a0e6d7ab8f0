// Runs the demo's fake Argo CD and Flux on a sample cluster, with a round only when there may be something to do.
import type { SampleCluster } from "../../demo/cluster/cluster.ts";
import { openGitOpsContext } from "../../demo/gitops/context.ts";
import { repository } from "../../demo/gitops/seed.ts";
import { controllersRound, startRounds } from "../../demo/gitops/start.ts";
import { whenChanged } from "./when-changed.ts";

export async function startSampleControllers(
  cluster: SampleCluster,
  kubeconfig: string,
  failed: (error: unknown) => void,
): Promise<{ stop(): Promise<void> }> {
  const context = await openGitOpsContext(kubeconfig, repository);
  const round = whenChanged(
    () => controllersRound(context),
    () => cluster.revision,
  );
  return startRounds(context, () => round().catch(failed), 100);
}
