// Watches Certificates or TLS Secrets, once the cluster has the kind and the bot has the right.
import { collectionPath } from "../../core/kube/kube.ts";
import { isRefusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { tlsSecrets } from "../../kubernetes/cert-manager.ts";
import { mayWatch } from "./access.ts";
import { BackOff } from "./back-off.ts";
import type { ClusterParts, OpenCluster } from "./cluster.ts";
import { reflect } from "./reflector.ts";

const recheckMs = 10 * minuteMs;

/** `resource` is the plural and the group, joined by a dot. */
export async function watchExpiries(
  { parts, discovery, expiries }: OpenCluster & { readonly parts: ClusterParts },
  resource: string,
  signal: AbortSignal,
): Promise<void> {
  const { api, clock, log, random } = parts;
  while (!signal.aborted) {
    const kinds = await discovery.kinds();
    const kind = isRefusal(kinds)
      ? undefined
      : kinds.find((candidate) => `${candidate.resource}.${candidate.group}` === resource);
    if (kind !== undefined && (await mayWatch(api, kind)) === true) {
      const source = { path: collectionPath(kind, null), sink: expiries.sink(kind), mayBeForbidden: true };
      const options = kind.kind === "Secret" ? { fieldSelector: tlsSecrets } : { mayBeGone: true };
      await reflect({ api, clock, log, backOff: new BackOff(api.timing, random), ...source, ...options }, signal);
    } else await clock.wait(recheckMs, signal);
  }
}
