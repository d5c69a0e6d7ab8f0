// Finds the Services that stop answering: they go, or lose their pods or a port.

import { sameJson } from "../../core/json/digest.ts";
import { exactName, type KubeObject, resourceName } from "../../core/kube/kube.ts";
import { distinctBy } from "../../core/lists.ts";
import { podOf } from "../affected/workloads.ts";
import { containerPorts } from "../network/ports.ts";
import { podWorkloadKey } from "../pod-workload.ts";
import { selectorOf, selects } from "../relations/service-pods.ts";
import { isBackendOf, listSelected } from "./backends.ts";
import { differs, type Finding, type Known, outage, touched, unknown, unlisted, type Write } from "./finding.ts";
import { findKeeper, listPodsOf } from "./pods.ts";
import { mayGetOtherLabels } from "./replacements.ts";
import type { Outlook } from "./rollouts.ts";
import { sayCutRoutes } from "./routes.ts";
import { findHarms } from "./service-harms.ts";
import { noteService } from "./services-to-verify.ts";
import { asKnown, capitalize, type Surroundings } from "./surroundings.ts";

/** A Service that a write may cut off. */
interface Candidate {
  readonly write: Write;
  readonly service: Known;
}

export async function checkServices(around: Surroundings, outlooks: readonly Outlook[]): Promise<readonly Finding[]> {
  const candidates: Candidate[] = around.writes
    .filter(changesService)
    .map((write) => ({ write, service: asKnown(write) }));
  const findings: Finding[] = [];

  const losses = [...outlooks.filter(mayLoseBackends).map(({ write }) => write), ...(await listMovedPods(around))];
  for (const write of losses) {
    const { items, gaps } = await around.now(write.object, ["services"]);
    const isResumed = outlooks.some((outlook) => outlook.write === write && outlook.isResumed);
    const serving = isResumed ? items : await findServing(around, write, items);
    candidates.push(...serving.map((service) => ({ write, service })));
    findings.push(...unlisted(write, gaps));
  }

  for (const candidate of distinctBy(candidates, ({ service }) => exactName(service.live.ref))) {
    const { cluster, namespace } = candidate.service;
    const near = outlooks.filter(
      ({ write: { object } }) => object.cluster === cluster && object.namespace === namespace,
    );
    const found = await checkService(around, candidate, near);
    findings.push(...found, ...(await noteService(around, { ...candidate, outlooks: near, found })));
  }
  return findings;
}

/** Pods that a held or stuck rollout has left may have other labels than the template. */
async function findServing(around: Surroundings, write: Write, services: readonly Known[]): Promise<readonly Known[]> {
  const isByTemplate = ({ live }: Known): boolean => isBackendOf(live.object, write);
  if (resourceName(write.object) === "pods" || services.every(isByTemplate)) return services.filter(isByTemplate);

  const { items: pods } = await listPodsOf(around, asKnown(write));
  const selectsPod = ({ live }: Known): boolean => pods.some((pod) => selects(live.object, pod.live.object));
  return services.filter((service) => isByTemplate(service) || selectsPod(service));
}

function changesService(write: Write): boolean {
  if (resourceName(write.object) !== "services" || write.before === null) return false;
  return write.after === null || ["selector", "ports", "type"].some((field) => differs(write, "spec", field));
}

/** A restart or a new image can't, and so costs no call. */
function mayLoseBackends({ write, keepsOldPods, newPod, isResumed }: Outlook): boolean {
  if (write.before === null) return false;
  if (resourceName(write.object) === "statefulsets.apps" && differs(write, "spec", "ordinals")) return true;
  if (keepsOldPods) return false;
  if (isResumed) return true;
  if (newPod === null) return true;

  const pods = { before: podOf(write.before), after: newPod };
  return differs(pods, "metadata", "labels") || !sameJson(containerPorts(pods.before), containerPorts(newPod));
}

/** A workload replaces a deleted pod by one like it, unless a node goes too or its template has changed. */
async function listMovedPods(around: Surroundings): Promise<readonly Write[]> {
  const losesNode = around.writes.some(({ object }) => resourceName(object) === "nodes");
  const isMoved = async (write: Write): Promise<boolean> => {
    if (write.before === null) return false;
    if (write.after !== null) return differs(write, "metadata", "labels");
    return losesNode || /^(?:$|Job\/)/.test(podWorkloadKey(write.before)) || mayGetOtherLabels(around, write);
  };

  const moved: Write[] = [];
  for (const write of around.writes.filter(({ object }) => resourceName(object) === "pods"))
    if (await isMoved(write)) moved.push(write);
  return moved;
}

async function checkService(
  around: Surroundings,
  candidate: Candidate,
  outlooks: readonly Outlook[],
): Promise<readonly Finding[]> {
  const { write, service } = candidate;
  const own = around.writeOf(service);
  const before = own?.before ?? service.live.object;
  const after = own === undefined ? before : own.after;

  const { pods, gaps } = await listSelected(around, service.live.ref, before);
  if (gaps.length > 0) return unlisted(write, gaps);

  const harms = await findHarms(around, { service, before, after, pods }, outlooks);
  if (harms.length === 0) return sayUnselected(around, candidate, { before, after });

  const isEmptied = harms.some(({ port }) => port === undefined);
  const lostPorts = isEmptied ? null : harms.flatMap(({ port }) => port ?? []);
  const subject = isEmptied || harms.some(({ leavesNoEndpoint }) => leavesNoEndpoint) ? service : undefined;
  const findings = [
    ...harms.map(({ says }) => outage(write, capitalize(says), subject)),
    ...(await sayCutRoutes(around, write, { service, lostPorts })),
  ];
  if (own === undefined) return [...findings, touched(write, service, { sharesRules: true })];

  const keepers = await Promise.all(pods.map((pod) => findKeeper(around, pod)));
  return [...findings, ...keepers.flatMap(({ items }) => items).map((workload) => touched(write, workload))];
}

/** The cluster keeps the endpoints of a Service that loses its selector, and no longer updates them. */
function sayUnselected(
  around: Surroundings,
  { write, service }: Candidate,
  states: Pick<Write, "before" | "after">,
): readonly Finding[] {
  const hasSelector = (state: KubeObject | null): boolean => Object.keys(selectorOf(state)).length > 0;
  if (states.after === null || !hasSelector(states.before) || hasSelector(states.after)) return [];
  return [unknown(write, `${capitalize(around.title(service))} no longer follows any pods.`)];
}
