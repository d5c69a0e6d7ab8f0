// Notes a Service whose endpoints a plan may change, so that they are read back before the request counts as done.

import type { V1Deployment } from "@kubernetes/client-node";
import { type Kube, numberAt } from "../../core/kube/fields.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { findServing, routingDigest } from "../network/serving.ts";
import { selectorOf } from "../relations/service-pods.ts";
import { isBackendOf, listNextBackends, listSelected } from "./backends.ts";
import type { Finding, Known, Write } from "./finding.ts";
import type { Outlook } from "./rollouts.ts";
import type { Surroundings } from "./surroundings.ts";

interface Checked {
  readonly write: Write;
  readonly service: Known;
  /** Those of the Service's namespace. */
  readonly outlooks: readonly Outlook[];
  /** What the forecast found about the Service. */
  readonly found: readonly Finding[];
}

const hasSelector = (service: KubeObject): boolean => Object.keys(selectorOf(service)).length > 0;

/** It makes no call that the forecast has not made. */
export async function noteService(around: Surroundings, checked: Checked): Promise<readonly Finding[]> {
  const { write, service, found } = checked;
  const own = around.writeOf(service);
  const before = own?.before ?? service.live.object;
  const after = own === undefined ? before : own.after;
  if (write.after === null || stopsPods(write) || after === null || !hasSelector(after)) return [];
  if (await isEmptiedOnPurpose(around, checked, after)) return [];

  const { pods, gaps } = await listSelected(around, service.live.ref, before);
  const serving = findServing(
    before,
    pods.map(({ live }) => live.object),
  );
  // Endpoints that no selector decides, or whose pods can't be listed, may be ready.
  const wasServing = serving.pods.length > 0 || gaps.length > 0 || !hasSelector(before);
  if (!wasServing && own === undefined) return [];

  const planned = {
    object: service.live.ref,
    title: around.title(service),
    wasServing,
    ports: serving.served,
    isOutageExpected: found.some((finding) => finding.kind === "risk" && finding.risk.kind === "outage"),
    by: { object: write.object, routing: routingDigest(write.object, write.after) },
  };
  return [{ kind: "service", cause: write.cause, service: planned }];
}

/** A deletion, or a scale to zero. */
function stopsPods({ after }: Write): boolean {
  const workload: Kube<V1Deployment> | null = after;
  return workload === null || numberAt(workload, 1, "spec", "replicas") === 0;
}

async function isEmptiedOnPurpose(around: Surroundings, checked: Checked, after: KubeObject): Promise<boolean> {
  const { service, outlooks } = checked;
  const stopsBackend = outlooks.some(({ write }) => stopsPods(write) && isBackendOf(after, write));
  if (!stopsBackend) return false;

  const next = await listNextBackends(around, { ...service, live: { ...service.live, object: after } }, outlooks);
  return next.length === 0;
}
