// Finds the service that an incident is about, with the person's rights and a timeout, as the cluster may be down.

import type { Service } from "../../core/records/incident-status.ts";
import { isRefusal, type Refusal, refuse, withWrongValue, wrongValueOf } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import {
  channelDefaults,
  type DefaultScope,
  isBuiltInKind,
  readTarget,
  resolveTarget,
} from "../../dispatch/api/arguments.ts";
import { checkEverAllowed } from "../../dispatch/api/policy.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { candidateNames } from "./model/open.ts";

const timeoutMs = 1_500;
/** Only this many words of a title are looked up. */
const maxTitleWords = 12;

function defaultCluster({ clusters }: Pick<Deps, "clusters">): string | null {
  const all = clusters.all();
  return (all.length === 1 ? all[0] : all.find(({ isDefault }) => isDefault))?.name ?? null;
}

/** Returns the first workload that the title names, else a namespace or cluster, else the channel's default. */
export async function serviceInTitle(
  deps: Deps,
  title: string,
  commandContext: CommandContext,
): Promise<Service | null> {
  const words = candidateNames(title).slice(0, maxTitleWords);
  const defaults = await defaultScope(deps, commandContext);
  const namedCluster = words.find((word) => deps.clusters.get(word) !== null);
  const place =
    namedCluster === undefined || namedCluster === defaults.cluster
      ? defaults
      : { cluster: namedCluster, namespace: null };
  const answers = await Promise.all(words.map((word) => lookUpService(deps, word, { commandContext, place })));
  const found = answers.flatMap((answer) => (answer === null || isRefusal(answer) ? [] : [answer]));
  const { cluster, namespace } = place;
  return (
    found.find(({ name }) => name !== null) ??
    found.find((service) => service.namespace !== null) ??
    (cluster === null ? null : { cluster, namespace, name: null })
  );
}

/** A full name is accepted without a lookup, because not every service is a workload, and a workload may be gone. */
export async function namedService(
  deps: Deps,
  text: string,
  commandContext: CommandContext,
): Promise<Service | Refusal> {
  const place = await defaultScope(deps, commandContext);
  const found = await lookUpService(deps, text, { commandContext, place });
  if (found !== null && !isRefusal(found)) return found;
  const parts = readTarget(text, isBuiltInKind);
  if (isRefusal(parts)) return parts;
  const isUnknown = found === null || found.code === "cluster-unreachable";
  const cluster = parts.cluster ?? place.cluster;
  if (cluster !== null && (isUnknown || parts.namespace !== null || commandContext.isPressed === true))
    return { cluster, namespace: parts.namespace ?? place.namespace, name: parts.name };
  const refusal = refuse(
    found?.code ?? "cluster-unreachable",
    found?.message ?? `No cluster said what “${text}” is.`,
    "Write it as CLUSTER:NAMESPACE/NAME.",
  );
  return withWrongValue(found === null ? text : wrongValueOf(found), refusal);
}

type DefaultPlace = Pick<DefaultScope, "cluster" | "namespace">;

async function defaultScope(deps: Deps, { channelId }: CommandContext): Promise<DefaultPlace> {
  const channel = await deps.people.channel(channelId);
  const { cluster, namespace } = channelDefaults(deps, channelId, isRefusal(channel) ? "" : channel.name);
  return { cluster: cluster ?? defaultCluster(deps), namespace };
}

/** Returns null if no cluster answered in time, or the person may not read it. */
async function lookUpService(
  deps: Deps,
  text: string,
  { commandContext: { person }, place }: { readonly commandContext: CommandContext; readonly place: DefaultPlace },
): Promise<Service | Refusal | null> {
  if (checkEverAllowed(deps, { name: "status", kind: "read" }, person) !== null) return null;
  const cancelTimeout = new AbortController();
  const target = await Promise.race([
    resolveTarget(deps.clusters.as({ kind: "person", person, role: null }), {
      verb: "incident",
      text,
      cluster: null,
      namespace: null,
      spec: { kinds: [], scope: "object-or-scope" },
      context: { objects: [], ...place },
      commandWith: (other) => `incident service ${other}`,
    }),
    deps.clock.wait(timeoutMs, cancelTimeout.signal).then(() => null),
  ]).finally(() => cancelTimeout.abort());
  if (target === null || isRefusal(target)) return target;
  if (target.kind === "everything") return null;
  const {
    cluster,
    namespace = null,
    name = null,
  }: Pick<Service, "cluster"> & Partial<Service> = target.kind === "object" ? target.object : target;
  return { cluster, namespace, name };
}
