// Finds the Services whose pods or entrances a plan may change. A restart or a new image can't, and so costs no call.

import { sameJson } from "../../../core/json/digest.ts";
import { exactName, type KubeObject, resourceName } from "../../../core/kube/kube.ts";
import { podOf } from "../../affected/workloads.ts";
import { containerPorts } from "../../network/ports.ts";
import { groupOfPod, groupOfTemplate, listBackends, type PodGroup } from "../../relations/backends.ts";
import { listEntrances } from "../../relations/entrances.ts";
import { routeResources } from "../../relations/route-entries.ts";
import { indexByLabels, selects } from "../../relations/service-pods.ts";
import { differs, type Finding, type Known, risk, unknown, unlisted, type Write } from "../finding.ts";
import { listPodsOf, runsPods } from "../pods.ts";
import { replicasOf } from "../replaced-pods.ts";
import type { Outlook } from "../rollouts.ts";
import { asKnown, groupByNamespace, type Surroundings } from "../surroundings.ts";
import { isBackendOf } from "./backends.ts";
import { isGoneForGood, mayGetOtherLabels } from "./replacements.ts";

export interface Candidate {
  /** The first write that concerns it. */
  readonly write: Write;
  readonly service: Known;
  readonly mayLose: boolean;
  readonly mayGain: boolean;
}

interface Candidates {
  readonly candidates: readonly Candidate[];
  readonly findings: readonly Finding[];
}

export async function listCandidates(around: Surroundings, outlooks: readonly Outlook[]): Promise<Candidates> {
  const parts = [listWritten(around), await listLosing(around, outlooks)];
  for (const writes of groupByNamespace(around.writes.filter(mayJoin))) parts.push(await listJoined(around, writes));
  for (const write of around.writes) parts.push(await listNewlyRouted(around, write));

  const byService = new Map<string, Candidate>();
  for (const candidate of parts.flatMap(({ candidates }) => candidates)) {
    const key = exactName(candidate.service.live.ref);
    const first = byService.get(key) ?? candidate;
    const [mayLose, mayGain] = [first.mayLose || candidate.mayLose, first.mayGain || candidate.mayGain];
    byService.set(key, { ...first, mayLose, mayGain });
  }
  return { candidates: [...byService.values()], findings: parts.flatMap(({ findings }) => findings) };
}

const routingFields = ["selector", "ports", "type", "externalIPs", "publishNotReadyAddresses", "internalTrafficPolicy"];

function listWritten(around: Surroundings): Candidates {
  const candidates = around.writes
    .filter((write) => resourceName(write.object) === "services")
    .filter((write) => write.after === null || routingFields.some((field) => differs(write, "spec", field)))
    .map((write) => ({
      write,
      service: asKnown(write),
      mayLose: write.before !== null,
      mayGain: write.after !== null,
    }));
  return { candidates, findings: [] };
}

async function listLosing(around: Surroundings, outlooks: readonly Outlook[]): Promise<Candidates> {
  const candidates: Candidate[] = [];
  const findings: Finding[] = [];
  const resumed = new Set(outlooks.filter(({ isResumed }) => isResumed).map(({ write }) => write));

  const losses = [...outlooks.filter(mayLoseBackends).map(({ write }) => write), ...(await listMovedPods(around))];
  for (const write of losses) {
    const { items, gaps } = await around.now(write.object, ["services"]);
    const serving = resumed.has(write) ? items : await findServing(around, write, items);
    candidates.push(...serving.map((service) => ({ write, service, mayLose: true, mayGain: resumed.has(write) })));
    findings.push(...unlisted(write, gaps));
  }
  return { candidates, findings };
}

/** Pods that a held or stuck rollout has left may have other labels than the template. */
async function findServing(around: Surroundings, write: Write, services: readonly Known[]): Promise<readonly Known[]> {
  const isByTemplate = ({ live }: Known): boolean => isBackendOf(live.object, write);
  if (resourceName(write.object) === "pods" || services.every(isByTemplate)) return services.filter(isByTemplate);

  const { items: pods } = await listPodsOf(around, asKnown(write));
  const selectsPod = ({ live }: Known): boolean => pods.some((pod) => selects(live.object, pod.live.object));
  return services.filter((service) => isByTemplate(service) || selectsPod(service));
}

function mayLoseBackends({ write, keepsOldPods, newPod, isResumed }: Outlook): boolean {
  if (write.before === null) return false;
  if (resourceName(write.object) === "statefulsets.apps" && differs(write, "spec", "ordinals")) return true;
  if (keepsOldPods) return false;
  return isResumed || newPod === null || routesOtherwise(podOf(write.before), newPod);
}

const routesOtherwise = (before: KubeObject, after: KubeObject): boolean =>
  differs({ before, after }, "metadata", "labels") || !sameJson(containerPorts(before), containerPorts(after));

/** A workload replaces a deleted pod by one like it, unless a node goes too or its template has changed. */
async function listMovedPods(around: Surroundings): Promise<readonly Write[]> {
  const losesNode = around.writes.some(({ object }) => resourceName(object) === "nodes");
  const isMoved = async (write: Write): Promise<boolean> => {
    if (write.before === null) return false;
    if (write.after !== null) return differs(write, "metadata", "labels");
    return losesNode || isGoneForGood(around, write) || mayGetOtherLabels(around, write);
  };

  const moved: Write[] = [];
  for (const write of around.writes.filter(({ object }) => resourceName(object) === "pods"))
    if (await isMoved(write)) moved.push(write);
  return moved;
}

const startsFromZero = ({ before, after }: Write): boolean =>
  before !== null && after !== null && replicasOf(before) === 0 && replicasOf(after) > 0;

function mayJoin(write: Write): boolean {
  const { before, after } = write;
  if (after === null || !runsPods(write) || write.cause.isOneOff) return false;
  return before === null || startsFromZero(write) || routesOtherwise(podOf(before), podOf(after));
}

const toGroup = (object: KubeObject): PodGroup =>
  object.kind === "Pod" ? groupOfPod(object) : groupOfTemplate(object);

/** `writes` are of one namespace. */
async function listJoined(around: Surroundings, writes: readonly [Write, ...Write[]]): Promise<Candidates> {
  const [first] = writes;
  const { items, gaps } = await around.next(first.object, ["services"]);
  const findSelected = indexByLabels(writes, ({ after }) => podOf(after ?? {}));

  const candidates = items.flatMap((service) => {
    const isBehind = (state: KubeObject | null): boolean =>
      state !== null && listBackends(service.live.object, [toGroup(state)]).length > 0;
    const joins = (write: Write): boolean =>
      isBehind(write.after) && (startsFromZero(write) || !isBehind(write.before));
    const write = findSelected(service.live.object).find(joins);
    return write === undefined ? [] : { write, service, mayLose: false, mayGain: true };
  });
  if (gaps.length === 0) return { candidates, findings: [] };

  const says = `The Services can't be listed, so the bot can't tell which of them ${around.titles(writes.map(asKnown))} would join.`;
  const fact = writes.every(startsFromZero)
    ? unknown(first, says)
    : risk(first, { kind: "traffic-shift", level: "medium", says });
  return { candidates, findings: [fact, ...unlisted(first, gaps)] };
}

async function listNewlyRouted(around: Surroundings, write: Write): Promise<Candidates> {
  const { object, before, after } = write;
  if (after === null || !routeResources.includes(resourceName(object))) return { candidates: [], findings: [] };

  const names = new Set(listEntrances(after).map(({ service }) => service));
  for (const { service } of listEntrances(before ?? {})) names.delete(service);

  const services = names.size === 0 ? [] : (await around.next(object, ["services"])).items;
  const routed = services.filter(({ name }) => names.has(name));
  return { candidates: routed.map((service) => ({ write, service, mayLose: false, mayGain: true })), findings: [] };
}
