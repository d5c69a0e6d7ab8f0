// Plays a story through the bot's own check after a change, on a test clock, and holds the outcome to what is right.
import assert from "node:assert/strict";
import { status } from "../../../../src/commands/cluster/status.ts";
import type { Kind, KubeObject } from "../../../../src/core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../../src/core/ports/clusters.ts";
import type { ChangeVerdict } from "../../../../src/core/records/after-change.ts";
import { objectChanges, type Plan } from "../../../../src/core/records/plan.ts";
import type { Request } from "../../../../src/core/records/request.ts";
import { noteBefore } from "../../../../src/dispatch/after-change/before.ts";
import { checkChange, isBeingChecked } from "../../../../src/dispatch/after-change/check.ts";
import { checkUndoFits } from "../../../../src/dispatch/auto-undo/check.ts";
import { findWorsening } from "../../../../src/dispatch/auto-undo/job.ts";
import { ReadsOnce } from "../../../../src/dispatch/plan/reads-once.ts";
import { gauge } from "../../../../src/integrations/prometheus/gauge.ts";
import type { Prometheus } from "../../../../src/integrations/prometheus/port.ts";
import { judgeHealth } from "../../../../src/kubernetes/health/judge.ts";
import { workloadStateOf } from "../../../../src/kubernetes/workload-state.ts";
import { asker, verifying } from "../../../approvals/fixtures.ts";
import { makePlan, makePolicy, makeRule } from "../../../approvals/make.ts";
import { depsOn } from "../../on-store.ts";
import { type Autoscaling, autoscalingAt } from "./autoscaling.ts";
import { eventsOf, isReady, isRunning, podObject } from "./kubelet.ts";
import { rollOut } from "./rollout.ts";
import { prometheusOf, scrape } from "./scrapes.ts";
import type { Story } from "./story.ts";

export interface Stage {
  /** When the change is written, in ms. */
  readonly changedAt: number;
  readonly namespace?: string;
  /** Real programs in place of the played ones. */
  readonly prometheus?: Prometheus;
  readonly autoscaling?: (at: number) => Promise<Autoscaling>;
}

const allow = { kind: "allow" } as const;
const policy = makePolicy([makeRule("all", {}, allow), makeRule("metrics", { system: ["prometheus"] }, allow)]);
const groups = { pods: "", events: "", horizontalpodautoscalers: "autoscaling", scaledobjects: "keda.sh" };
const kinds = Object.entries(groups).map(([resource, group]) => ({ resource, group }) as Kind);
const uses = { envFrom: [{ configMapRef: { name: "settings" } }], env: [{ name: "DB_HOST", value: "db" }] };

/** It has the workload's history, and no other request. */
function storeInMemory() {
  const rows = new Map();
  const workloads = { get: async (id) => rows.get(id) ?? null, put: async (row) => rows.set(row.id, row) };
  return {
    workloads,
    requests: { list: async () => [], get: async () => null },
    incidents: { privateIncidentsFor: async () => new Map() },
    transact: (work) => work({ workloads }),
  };
}

function worldOf(story: Story, stage: Stage) {
  const rollout = rollOut(story);
  const time = { at: -1 };
  const stamp = (second: number): string => new Date(stage.changedAt + second * 1_000).toISOString();
  const scaled = async (): Promise<Autoscaling> => stage.autoscaling?.(time.at) ?? autoscalingAt(story, time.at, stamp);
  const there = (app?: string) =>
    rollout.pods.filter(
      (pod) => pod.bornAt <= time.at && time.at < pod.goneAt && (app ?? pod.workload) === pod.workload,
    );
  const pods = (app?: string) => there(app).map((pod) => podObject(pod, time.at, stamp));
  const events = () => there("web").flatMap((pod) => eventsOf(pod, time.at, stamp));
  const deployment = (at: number, managedFields: Autoscaling["managedFields"] = []): KubeObject => {
    const template = {
      spec: { containers: [{ image: at < 0 || story.scaleTo !== undefined ? "web:old" : "web:new", ...uses }] },
    };
    const hasFailed = rollout.end.state === "failed" && at >= rollout.end.at;
    return {
      kind: "Deployment",
      metadata: { name: "web", namespace: stage.namespace ?? "shop", uid: "u1", managedFields },
      spec: { replicas: rollout.replicasAt(at), selector: { matchLabels: { app: "web" } }, template },
      status: { conditions: hasFailed ? [{ type: "Progressing", reason: "ProgressDeadlineExceeded" }] : [] },
    };
  };
  const list: Cluster["list"] = async ({ kind: { resource }, labelSelector, fieldSelector }) => {
    const ofPods = resource === "pods" ? pods(labelSelector && "web") : fieldSelector?.includes("Warning") && events();
    return { items: ofPods || ((await scaled())[resource as "events"] ?? []), resourceVersion: "1" };
  };
  const cluster = {
    info: { name: "production", environment: "production", isDefault: true },
    kinds: async () => kinds,
    kindOf: async (word: string) =>
      kinds.find(({ resource }) => resource === word) ?? { resource: word, kind: word, singular: word, group: "" },
    changes: async ({ writes }) => ({
      unwatched: [],
      gaplessSince: story.hasWatchGap ? null : 0,
      changes: (writes ? [] : (story.writes ?? []))
        .filter(({ at }) => at <= time.at)
        .map((write) => ({ ...write, at: stage.changedAt + write.at * 1_000 }))
        .map((write) => ({
          ...write,
          firstAt: write.at,
          times: 1,
          by: "kubectl",
          namespace: stage.namespace ?? "shop",
        })),
    }),
    overview: () => null,
    read: async ({ name }) => (name === "web" ? deployment(time.at, (await scaled()).managedFields) : null),
    list,
  } as unknown as Cluster;
  const clusters: Clusters = { all: () => [cluster.info], get: () => cluster, as: () => clusters };
  const now = (): number => stage.changedAt + time.at * 1_000;
  const health = () => judgeHealth({ workload: deployment(time.at), pods: pods("web"), events: events(), now: now() });
  // The watch cache wakes the check for these.
  const isTroubled = (): boolean =>
    there("web").some((pod) => !isRunning(pod, time.at) && time.at < pod.evictedAt && !pod.fate.hasNoNode) ||
    !there("web").some((pod) => isReady(pod, time.at));
  return { rollout, time, now, clusters, deployment, health, isTroubled };
}

export async function play(story: Story, stage: Stage): Promise<void> {
  const world = worldOf(story, stage);
  const { rollout, time, clusters, deployment } = world;
  const { changedAt, namespace = "shop" } = stage;
  const port =
    story.metrics && (stage.prometheus ?? prometheusOf(scrape(story.metrics, rollout, namespace), changedAt));
  const servers = port
    ? [{ key: "p", title: "Prometheus", system: "prometheus", clusters: [], gauge: gauge(port) }]
    : [];
  const deps = depsOn(
    storeInMemory() as never,
    {
      clusters,
      policy: () => policy,
      clock: { now: world.now, wait: () => new Promise(() => undefined) },
      config: {
        afterChange: { enabled: true, windowMs: 600_000 },
        clusters: [{ name: "production", unstablePaths: [] }],
      },
      incidentChannels: { members: async () => null },
      verbs: new Map([["status", status]]),
      systems: { gauges: () => servers },
    } as never,
  );
  const planOf = (before: KubeObject, after: KubeObject): Plan => {
    const plan = makePlan("Change web");
    const changes = objectChanges(plan.changes).map((one) => ({
      ...one,
      before,
      after,
      object: { ...one.object, namespace, name: "web", uid: "u1" },
    }));
    return { ...plan, verb: story.scaleTo === undefined ? "set image" : "scale", changes, undoIfWorse: {} as never };
  };
  const [plan, left] = [planOf(deployment(-1), deployment(0)), workloadStateOf(deployment(0))];
  const sample = verifying();
  const afterChange =
    (await noteBefore(deps, sample, plan, { person: asker, reads: new ReadsOnce() })) ??
    assert.fail("it is not checked");
  const execution = sample.execution && { ...sample.execution, startedAt: changedAt };
  let request: Request = { ...sample, plan, afterChange, execution, autoUndo: { state: "armed", left }, directTo: [] };
  const shown: (ChangeVerdict & { readonly second: number })[] = [];
  const over = rollout.end.at + 600;
  let undone: { readonly why: string; readonly second: number } | null = null;
  for (let tick = 5; undone === null && isBeingChecked(request); tick += 5) {
    time.at = Math.min(tick, over);
    const hasJustEnded = time.at >= rollout.end.at && request.endedAt === null;
    if (hasJustEnded) request = { ...request, state: rollout.end.state, endedAt: changedAt + rollout.end.at * 1_000 };
    if (tick % 30 !== 0 && tick < over && !hasJustEnded && !world.isTroubled()) continue;
    const found = await checkChange(deps, request as Parameters<typeof checkChange>[1]);
    request = { ...request, afterChange: { ...afterChange, ...request.afterChange, ...found } };
    if (found.verdict !== undefined) shown.push({ ...found.verdict, second: time.at });
    if (isReassuring(found.verdict))
      assert.notEqual(world.health().state, "failing", `at ${time.at}: ${found.verdict?.says}`);
    const worse = request.afterChange?.verdict?.isChangedSince ? null : findWorsening(request);
    if (worse !== null && (await checkUndoFits({ deps, clusters }, request, { ...left, since: changedAt })) === null)
      undone = { why: `${worse.why} ${shown.at(-1)?.says}`, second: time.at };
  }
  const log = shown.map(({ second, says }) => `${second} s: ${says}`).join("\n");
  const told = shown.find(({ kind }) => kind === "mixed" || kind === "worse");
  const ends = undone ? "undone" : told ? "told" : "kept";
  assert.equal(ends, story.ends, `it is ${ends}, not ${story.ends}:\n${log}`);
  assert.match(undone?.why ?? shown.at(-1)?.says ?? "", story.says);
  assert.ok(((undone ?? told)?.second ?? 0) <= (story.by ?? over), `too late:\n${log}`);
  if (story.outageToldBy !== undefined)
    assert.ok(
      shown.some(({ isOutage, second }) => isOutage && second <= (story.outageToldBy ?? 0)),
      `no word of the outage:\n${log}`,
    );
  if (story.isBad) assert.deepEqual(shown.filter(isReassuring), [], log);
}

const isReassuring = (verdict: ChangeVerdict | undefined): boolean =>
  verdict?.kind === "better" || /^(No change|As before)/.test(verdict?.says ?? "");
