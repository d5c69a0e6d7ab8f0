// Plays one round of each job on an app: with kubectl, and through each way in.
import type { V1Deployment } from "@kubernetes/client-node";
import { until } from "../../test/cluster/until.ts";
import { sendCommand } from "../../test/support/chat.ts";
import { dev } from "../../test/support/test-env.ts";
import { logPath } from "../support/log-node.ts";
import { type App, logLinesOf, mostLogLines, otherWorkloads, releaseManifest } from "./app.ts";
import { type ReadJob, readJobs, type Sample } from "./figures.ts";
import type { Stage } from "./stage.ts";
import { timeChange, timeKubectl, timeRead } from "./timing.ts";
import { type Read, type WayName, type Ways, wayNames } from "./ways.ts";

/** An undo owns the fields that it has written, so kubectl must take them. */
const kubectlApply = "apply --server-side --force-conflicts -f -";

export async function read(stage: Stage, ways: Ways, app: App): Promise<readonly Sample[]> {
  const { size } = app;
  const samples: Sample[] = [];
  for (const job of readJobs) {
    const { ofBot, kubectl } = readsOf(app)[job];
    samples.push({ job, size, way: "kubectl", tookMs: await timeKubectl(stage, kubectl) });
    for (const way of wayNames) samples.push({ job, size, way, tookMs: await timeRead(ways[way], ofBot) });
  }
  return samples;
}

function readsOf(app: App): Readonly<Record<ReadJob, { readonly ofBot: Read; readonly kubectl: string }>> {
  const { namespace } = app;
  const lines = logLinesOf(app);
  const firstAndLast = [mostLogLines - lines, mostLogLines - 1].map((index) => `${logPath(index)} `);
  return {
    status: {
      ofBot: { verb: "status", target: namespace, says: ["reports", "pods ready"] },
      kubectl: `get pods -n ${namespace}`,
    },
    logs: {
      ofBot: { verb: "logs", target: `${namespace}/ledger`, flags: { tail: lines }, says: firstAndLast },
      kubectl: `logs deployment/ledger -n ${namespace} --tail=${lines}`,
    },
    diagnose: {
      ofBot: { verb: "diagnose", target: `${namespace}/reports`, says: ["exit code"] },
      kubectl: `describe deployments,pods -n ${namespace} -l app.kubernetes.io/name=reports`,
    },
  };
}

export async function installApp(stage: Stage, app: App): Promise<void> {
  await stage.admin(kubectlApply, `${otherWorkloads(app, "1.0.0")}---\n${releaseManifest(app, 0)}`);
  await untilRolledOut(stage, app);
}

/** Each gets another release, since a release that was taken back is a risk the next time. */
const releaseOf = (round: number, index: number): number => 10 * round + index + 1;

/** Each applies a release on top of the last one. They are then taken back, the newest first. */
export async function applyAndUndo(stage: Stage, ways: Ways, app: App, round: number): Promise<readonly Sample[]> {
  const { size } = app;
  const [earlier, first] = [releaseManifest(app, 0), releaseManifest(app, releaseOf(round, wayNames.length))];
  const samples: Sample[] = [
    { job: "apply", size, way: "kubectl", tookMs: await timeKubectl(stage, kubectlApply, first) },
  ];

  const applied: { readonly way: WayName; readonly id: string }[] = [];
  for (const [index, way] of wayNames.entries()) {
    await untilRolledOut(stage, app);
    const manifest = releaseManifest(app, releaseOf(round, index));
    const { id, ...times } = await timeChange(stage, ways[way], { command: "apply", manifest });
    samples.push({ job: "apply", size, way, ...times });
    applied.unshift({ way, id });
  }

  for (const { way, id } of applied) {
    await untilRolledOut(stage, app);
    samples.push({ job: "undo", size, way, ...(await timeChange(stage, ways[way], { command: `undo ${id}` })) });
  }
  await untilRolledOut(stage, app);
  samples.push({ job: "undo", size, way: "kubectl", tookMs: await timeKubectl(stage, kubectlApply, earlier) });
  await untilRolledOut(stage, app);
  return samples;
}

export async function rollBack(stage: Stage, ways: Ways, app: App, round: number): Promise<readonly Sample[]> {
  const { size, namespace } = app;
  async function release(index: number): Promise<void> {
    await stage.admin(kubectlApply, otherWorkloads(app, `1.${releaseOf(round, index)}.0`));
    await untilRolledOut(stage, app);
  }

  await release(wayNames.length);
  const tookMs = await timeKubectl(stage, `rollout undo deployment/gateway -n ${namespace}`);
  await untilRolledOut(stage, app);

  const samples: Sample[] = [{ job: "rollback", size, way: "kubectl", tookMs }];
  for (const [index, way] of wayNames.entries()) {
    await release(index);
    const times = await timeChange(stage, ways[way], { command: `rollback ${namespace}/gateway` });
    samples.push({ job: "rollback", size, way, ...times });
  }
  return samples;
}

export async function grant(stage: Stage, ways: Ways, { size, namespace }: App): Promise<readonly Sample[]> {
  const tookMs = await timeKubectl(stage, `create rolebinding dev -n ${namespace} --clusterrole=view --user=dev`);
  await stage.admin(`delete rolebinding dev -n ${namespace}`);

  const samples: Sample[] = [{ job: "grant", size, way: "kubectl", tookMs }];
  for (const way of wayNames) {
    const { id, ...times } = await timeChange(stage, ways[way], {
      command: `grant @${dev} view on ${namespace} for 1h`,
    });
    samples.push({ job: "grant", size, way, ...times });
    await sendCommand(stage, dev, `revoke ${id}`);
  }
  return samples;
}

/** The controllers must not take a core from the next measurement. */
async function untilRolledOut(stage: Stage, { namespace }: App): Promise<void> {
  await until({ what: `the Deployments in ${namespace} are rolled out`, withinMs: 180_000, everyMs: 500 }, async () => {
    const line = `get deployments -n ${namespace} -l app.kubernetes.io/name!=reports -o json`;
    const { items } = JSON.parse(await stage.admin(line));
    return items.every(isRolledOut) || undefined;
  });
}

function isRolledOut({ metadata, spec, status = {} }: V1Deployment): boolean {
  const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
  return status.observedGeneration === metadata?.generation && counts.every((count) => count === spec?.replicas);
}
