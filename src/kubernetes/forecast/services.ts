// Finds the Services that stop answering: they go, or lose their pods or a port.

import type { V1Service, V1ServicePort } from "@kubernetes/client-node";
import { at, type Kube, type KubeValue, listAt, numberAt, textAt } from "../../core/kube/fields.ts";
import { exactName, type KubeObject, resourceName } from "../../core/kube/kube.ts";
import { distinctBy } from "../../core/lists.ts";
import { counted } from "../../core/text/plural.ts";
import { podOf } from "../affected/workloads.ts";
import { containerPorts, portProtocol, targetPort } from "../network/ports.ts";
import { podWorkloadKey } from "../pod-workload.ts";
import { selectorOf } from "../relations/service-pods.ts";
import { isBackendOf, listNextBackends, listSelected } from "./backends.ts";
import { differs, type Finding, type Known, outage, touched, unknown, unlisted, type Write } from "./finding.ts";
import { findKeeper } from "./pods.ts";
import type { Outlook } from "./rollouts.ts";
import { sayCutRoutes } from "./routes.ts";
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

  const losses = [
    ...outlooks.filter(mayLoseBackends).map(({ write }) => write),
    ...around.writes.filter(movesPod(around)),
  ];
  for (const write of losses) {
    const { items, gaps } = await around.now(write.object, ["services"]);
    const serving = items.filter(({ live }) => isBackendOf(live.object, write));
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

function changesService(write: Write): boolean {
  if (resourceName(write.object) !== "services" || write.before === null) return false;
  return write.after === null || ["selector", "ports", "type"].some((field) => differs(write, "spec", field));
}

/** A restart or a new image can't, and so costs no call. */
function mayLoseBackends({ write, keepsOldPods, newPod }: Outlook): boolean {
  if (write.before === null) return false;
  if (resourceName(write.object) === "statefulsets.apps" && differs(write, "spec", "ordinals")) return true;
  if (keepsOldPods) return false;

  const ports = (pod: KubeObject): string => JSON.stringify(containerPorts(pod));
  const pods = { before: podOf(write.before), after: newPod };
  return newPod === null || differs(pods, "metadata", "labels") || ports(pods.before) !== ports(newPod);
}

/** A workload replaces a deleted pod, unless a node goes too. */
function movesPod(around: Surroundings): (write: Write) => boolean {
  const losesNode = around.writes.some(({ object }) => resourceName(object) === "nodes");
  return (write) => {
    if (resourceName(write.object) !== "pods" || write.before === null) return false;
    if (write.after !== null) return differs(write, "metadata", "labels");
    return losesNode || /^(?:$|Job\/)/.test(podWorkloadKey(write.before));
  };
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
  const findings = [
    ...harms.map(({ says }) => outage(write, capitalize(says), isEmptied ? service : undefined)),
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

interface States {
  readonly service: Known;
  readonly before: Kube<V1Service>;
  readonly after: Kube<V1Service> | null;
  /** Those that it selects now. */
  readonly pods: readonly Known[];
}

interface Harm {
  readonly says: string;
  /** Absent if the whole Service stops answering. */
  readonly port?: KubeValue<V1ServicePort>;
}

async function findHarms(around: Surroundings, states: States, outlooks: readonly Outlook[]): Promise<readonly Harm[]> {
  const { service, before, after, pods } = states;
  const title = around.title(service);
  const hasSelector = Object.keys(selectorOf(before)).length > 0;
  // A Service without pods is down already. One without a selector may lead anywhere.
  if (hasSelector && pods.length === 0) return [];

  const next =
    after && (await listNextBackends(around, { ...service, live: { ...service.live, object: after } }, outlooks));
  if (after === null || next === null) {
    const staying = await listNextBackends(around, { ...service, live: { ...service.live, object: before } }, outlooks);
    // It goes together with its pods, whose deletion the card shows.
    if (hasSelector && staying.length === 0) return [];
    return [
      {
        says: hasSelector
          ? `${title} no longer leads to its ${counted(pods.length, "pod")}.`
          : `${title} stops answering.`,
      },
    ];
  }
  if (hasSelector && next.length === 0) return [{ says: `${title} would select 0 pods, now ${pods.length}.` }];

  return listAt(before, "spec", "ports").flatMap((port) => checkPort({ ...states, title, next }, port));
}

function checkPort(
  { title, after, pods, next }: States & { readonly title: string; readonly next: readonly KubeObject[] },
  port: KubeValue<V1ServicePort>,
): readonly Harm[] {
  const number = numberAt(port, 0, "port");
  const kept = listAt(after, "spec", "ports").find(
    (other) => at(other, "port") === number && portProtocol(other) === portProtocol(port),
  );
  if (kept === undefined) return [{ says: `${title} no longer answers on port ${number}.`, port }];

  const target = at(kept, "targetPort") ?? number;
  const isNamed = typeof target === "string";
  // A program may listen on a port that its pod does not declare, so a number counts only when it changes.
  if (next.length === 0 || (!isNamed && target === (at(port, "targetPort") ?? number))) return [];

  const wasServed = pods.some(({ live }) => targetPort(live.object, port).number !== 0);
  if (!wasServed || next.some((pod) => mayListen(pod, kept))) return [];

  const says = `Port ${number} of ${title} would lead to port ${textAt(kept, "targetPort") || String(target)}, which none of its pods declares.`;
  return [{ says, port }];
}

function mayListen(pod: KubeObject, port: KubeValue<V1ServicePort>): boolean {
  const { number } = targetPort(pod, port);
  const declared = containerPorts(pod);
  return number !== 0 && (declared.length === 0 || declared.some((one) => at(one, "containerPort") === number));
}
