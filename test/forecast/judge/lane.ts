// Plays one seeded series of changes, each on a healthy application. Many series run side by side.
import { createHash } from "node:crypto";
import { at, listAt } from "../../../src/core/json/json.ts";
import type { Clusters } from "../../../src/core/ports/clusters.ts";
import type { PreviewedChange } from "../../../src/core/records/object-change.ts";
import type { Finding } from "../../../src/kubernetes/forecast/finding.ts";
import { type SeededRandom, seededRandom } from "../../faults/history/random.ts";
import type { Api } from "./api.ts";
import { buildApplication, removeApplication } from "./application.ts";
import { type Aim, type Change, createDraw } from "./draw.ts";
import { hasEnded, isRunning, isTerminating, nameOf, nodeOf, ofKind, type State, titleOf, uidOf } from "./objects.ts";
import { type Forecast, preview, takeForecast, toForecast } from "./plan.ts";
import type { Schemas } from "./schema.ts";
import type { Waits } from "./settle.ts";
import { isWaiting } from "./unfinished.ts";
import { judge, type Verdict } from "./verdict.ts";

export interface Bed {
  readonly api: Api;
  readonly waits: Waits;
  readonly schemas: Schemas;
  readonly clusters: Clusters;
}

export interface Result extends Verdict {
  /** The namespace, which has the seed, the series and the step in its name. */
  readonly application: string;
  readonly aim: Aim;
  readonly change: Change;
  readonly forecast: Forecast;
  readonly before: State;
  readonly after: State;
}

/** Each step has a generator of its own, so that a mended forecast changes as few later draws as possible. */
function randomFor(...parts: readonly (string | number)[]): SeededRandom {
  return seededRandom(createHash("sha256").update(parts.join()).digest().readUInt32BE());
}

export async function playLane(bed: Bed, lane: string, count: number, report: (result: Result) => void): Promise<void> {
  let harmful = 0;
  for (let step = 0; step < count;) {
    const application = `${lane}-${step}`;
    let state = await buildApplication(bed.api, bed.waits, randomFor(application), application);
    if (!isHealthy(state)) throw new Error(`${application} did not come up healthy: ${describePods(state)}`);

    for (let isUsable = true; isUsable && step < count; step += 1) {
      const aim = harmful < (step + 1) / 3 - 0.1 ? "aimed" : "blind";
      const draw = createDraw(randomFor(lane, step), bed.schemas, state, aim);
      const { findings, ...played } = await playChange(bed, application, state, draw);
      report({ ...played, application, aim });

      if (played.isHarmful) harmful += 1;
      state = played.after;
      isUsable = isHealthy(state) && !findings.some(warnsOfLater);
    }
    if (step < count) await removeApplication(bed.api, application, state);
  }
}

async function playChange({ api, waits, clusters }: Bed, application: string, before: State, draw: () => Change) {
  const { change, planned } = await drawAccepted(clusters, draw);
  const { target } = change;
  const findings = await takeForecast(clusters, planned);

  const { method, path, body, contentType } = planned.call;
  await api.send(method, path, body, contentType);
  const version = at(target, "metadata", "resourceVersion");
  await waits.reach(application, "the change", (state) =>
    state.every((object) => uidOf(object) !== uidOf(target) || at(object, "metadata", "resourceVersion") !== version),
  );
  const after = await waits.settle(application, before).catch((cause: unknown) => {
    throw new Error(`${describeChange(change)}: ${cause}`, { cause });
  });

  const forecast = toForecast(findings);
  const verdict = judge({ before, after, target, isDeletion: change.kind === "delete", forecast });
  return { ...verdict, change, findings, forecast, before, after };
}

async function drawAccepted(
  clusters: Clusters,
  draw: () => Change,
): Promise<{ change: Change; planned: PreviewedChange }> {
  for (let tries = 0; tries < 1000; tries += 1) {
    const change = draw();
    const planned = await preview(clusters, change);
    if (planned !== null) return { change, planned };
  }
  throw new Error("The server accepts no change.");
}

export function describeChange(change: Change): string {
  if (change.kind === "delete") return `delete ${titleOf(change.target)} (${change.propagation})`;

  const { path, value } = change.edit;
  const old = JSON.stringify(at(change.target, ...path));
  return `${titleOf(change.target)} ${path.join(".")}: ${old} → ${JSON.stringify(value)}`;
}

function describePods(state: State): string {
  return JSON.stringify(ofKind(state, "Pod").map((pod) => [nameOf(pod), at(pod, "status", "conditions")]));
}

/** Nothing hangs, something is left to lose, and no pod has gone to a node that others use. */
function isHealthy(state: State): boolean {
  const pods = ofKind(state, "Pod");
  const nodes = ofKind(state, "Node").map(nameOf);
  const arePodsWell = pods.every(
    (pod) => nodes.includes(nodeOf(pod)) && (isRunning(pod) || hasEnded(pod) || isWaiting(pod)),
  );
  const isRetrying = ofKind(state, "Job").some((job) => at(job, "status", "failed") !== undefined);
  const isRefused = state.some((object) => JSON.stringify(object.status ?? {}).includes("FailedCreate"));
  const isStuck = isRetrying || isRefused || state.some(isTerminating);
  return pods.some(isRunning) && arePodsWell && !isStuck && !mayEvictForever(state);
}

/** A workload's pod that tolerates a taint for a while is evicted, made again on the same node, and so on. */
function mayEvictForever(state: State): boolean {
  const taints = ofKind(state, "Node").flatMap((node) => listAt(node, "spec", "taints"));
  const tolerations = state.flatMap((object) => listAt(object, "spec", "template", "spec", "tolerations"));
  return (
    taints.some((one) => at(one, "effect") === "NoExecute") ||
    tolerations.some((one) => at(one, "tolerationSeconds") !== undefined)
  );
}

/** What a later change then breaks was on this change's card. */
function warnsOfLater(finding: Finding): boolean {
  return finding.kind === "risk" && ["cannot-start", "unknown-effect"].includes(finding.risk.kind);
}
