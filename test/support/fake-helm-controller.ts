// A fake of Flux's helm-controller, after `Reconcile`, `AtomicRelease` and `ShouldHandleResetRequest` in its source.
// Its releases have no retries, which is the default. The test makes their HelmCharts.
import { type GitOpsContext, openGitOpsContext } from "../../demo/gitops/context.ts";
import { artifactOf, condition, handledIn, isRequested, itemsAt } from "../../demo/gitops/flux.ts";
import { type JsonObject, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import type { Teardown } from "./test-env.ts";

/** `error`: why an upgrade would fail now, or null. */
export async function helmRound(world: GitOpsContext, namespace: string, error: string | null): Promise<void> {
  const path = `/apis/helm.toolkit.fluxcd.io/v2/namespaces/${namespace}/helmreleases`;
  for (const release of await itemsAt(world, path)) {
    const name = textAt(release, "metadata", "name");
    const source = mapAt(release, "spec", "chart", "spec", "sourceRef");
    const version = await artifactOf(world, namespace, { ...source, kind: "HelmChart", name: `${namespace}-${name}` });
    const isNew = version !== textAt(release, "status", "lastAttemptedRevision");
    if (version === "" || !(isNew || isRequested(release))) continue;
    await world.update(`${path}/${name}/status`, release, { status: reconcile(release, { version, isNew, error }) });
  }
}

function reconcile(
  release: JsonObject,
  { version, isNew, error }: { readonly version: string; readonly isNew: boolean; readonly error: string | null },
): JsonObject {
  const resetAt = textAt(release, "metadata", "annotations", "reconcile.fluxcd.io/resetAt");
  const handled = { ...handledIn(release), lastHandledResetAt: resetAt, lastAttemptedRevision: version };
  const isReset =
    resetAt === handled.lastHandledReconcileAt && resetAt !== textAt(release, "status", "lastHandledResetAt");
  if (!isNew && !isReset && numberAt(release, 0, "status", "upgradeFailures") > 0) return handled;
  const name = `${textAt(release, "metadata", "namespace")}/${textAt(release, "metadata", "name")}`;
  const chart = `${textAt(release, "spec", "chart", "spec", "chart")}@${version}`;
  if (error !== null)
    return {
      ...handled,
      upgradeFailures: 1,
      conditions: [
        condition("Stalled", "True", "RetriesExceeded", "Failed to upgrade after 1 attempt(s)"),
        ...["Ready", "Released"].map((type) =>
          condition(
            type,
            "False",
            "UpgradeFailed",
            `Helm upgrade failed for release ${name} with chart ${chart}: ${error}`,
          ),
        ),
      ],
    };
  return {
    ...handled,
    upgradeFailures: 0,
    history: [{ chartVersion: version, status: "deployed" }],
    conditions: ["Ready", "Released"].map((type) =>
      condition(type, "True", "UpgradeSucceeded", "Helm upgrade succeeded"),
    ),
  };
}

/** Runs a fake controller until the test ends, or the returned function is called. A round that throws fails the test. */
export async function repeatRounds(
  t: Teardown,
  kubeconfig: string,
  round: (world: GitOpsContext) => Promise<unknown>,
): Promise<() => Promise<void>> {
  const world = await openGitOpsContext(kubeconfig, {});
  const stopping = new AbortController();
  const running = (async () => {
    for (; !stopping.signal.aborted; await systemClock.wait(100, stopping.signal)) await round(world);
  })().finally(() => world.close());
  const stop = (): Promise<void> => {
    stopping.abort();
    return running;
  };
  t.after(stop);
  return stop;
}
