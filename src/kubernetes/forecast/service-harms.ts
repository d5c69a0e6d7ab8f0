// Says what one Service loses by a plan: all its pods, or a port.

import type { V1Service, V1ServicePort } from "@kubernetes/client-node";
import { at, type Kube, type KubeValue, listAt, numberAt, textAt } from "../../core/kube/fields.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { counted } from "../../core/text/plural.ts";
import { isTrue } from "../find-condition.ts";
import { mayListen, portProtocol, targetPort } from "../network/ports.ts";
import { selectorOf } from "../relations/service-pods.ts";
import { listNextBackends } from "./backends.ts";
import type { Known } from "./finding.ts";
import { isReady } from "./pods.ts";
import type { Outlook } from "./rollouts.ts";
import type { Surroundings } from "./surroundings.ts";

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
  /** Each of the Service's ports leads to a name that no pod declares. */
  readonly leavesNoEndpoint?: boolean;
}

export async function findHarms(
  around: Surroundings,
  states: States,
  outlooks: readonly Outlook[],
): Promise<readonly Harm[]> {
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

  const none = describeNoPods(states, next);
  if (none !== null) return [{ says: `${title} would select ${none}.` }];

  const ports = listAt(after, "spec", "ports");
  const isUnresolved = (port: KubeValue<V1ServicePort>): boolean =>
    next.every((pod) => targetPort(pod, port).number === 0);
  const leavesNoEndpoint = next.length > 0 && ports.length > 0 && ports.every(isUnresolved);
  const harms = listAt(before, "spec", "ports").flatMap((port) => checkPort({ ...states, title, next }, port));
  return harms.map((harm) => ({ ...harm, leavesNoEndpoint }));
}

/** null if a pod is left that answers. A Service that loses its selector keeps its endpoints. */
function describeNoPods({ after, pods }: States, next: readonly KubeObject[]): string | null {
  const isExternal = textAt(after, "spec", "type") === "ExternalName";
  const keepsEndpoints = !isExternal && Object.keys(selectorOf(after)).length === 0;
  if (pods.length === 0 || keepsEndpoints) return null;
  if (next.length === 0) return `0 pods, now ${pods.length}`;

  const ready = pods.filter(isReady).length;
  const needsReady = at(after, "spec", "publishNotReadyAddresses") !== true;
  return needsReady && ready > 0 && next.every(isKnownUnready) ? `0 ready pods, now ${ready}` : null;
}

/** A pod that the plan writes or starts has no status. */
const isKnownUnready = (pod: KubeObject): boolean => pod.status !== undefined && !isTrue(pod, "Ready");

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
