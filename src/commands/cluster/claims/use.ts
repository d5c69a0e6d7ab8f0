// Says how full a volume is. It is a line on the card, and never part of the digest.

import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { valueText } from "../../../core/text/value-text.ts";
import { minuteMs } from "../../../core/time/duration.ts";

/** A card waits no longer for it. */
const timeoutMs = 2_500;

/** The plan never depends on the answer. `systems` has only the servers that a rule lets the person read. */
export async function readUse({ systems, clock }: Pick<Ports, "systems" | "clock">, claim: ObjectRef): Promise<string> {
  const servers = systems
    .signals()
    .filter(({ clusters }) => clusters.length === 0 || clusters.includes(claim.cluster))
    .flatMap(({ signals }) => signals.trends?.(claim.cluster) ?? []);
  if (servers.length === 0) return "Its use is unknown without a Prometheus that you may read.";
  const [now, finished] = [clock.now(), new AbortController()];
  const query = { namespace: claim.namespace, fromMs: now - minuteMs, untilMs: now, stepMs: minuteMs };
  const answers = await Promise.race([
    Promise.all(servers.map((server) => server.volumes(query))),
    clock.wait(timeoutMs, finished.signal).then(() => null),
  ]).finally(() => finished.abort());
  if (answers === null) return "Its use is unknown: Prometheus did not answer in time.";
  const volume = answers.flatMap((found) => (isRefusal(found) ? [] : found)).find(({ name }) => name === claim.name);
  const used = volume?.samples.at(-1)?.[1];
  if (volume === undefined || used === undefined || used + volume.available <= 0)
    return `Its use is unknown. ${answers.find(isRefusal)?.message ?? "Prometheus has figures only while a pod mounts it."}`;
  const percent = Math.round((100 * used) / (used + volume.available));
  return `It is ${percent} % full, with ${valueText(volume.available, "bytes")} free.`;
}
