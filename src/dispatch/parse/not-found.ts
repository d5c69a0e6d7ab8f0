// Builds the refusals for a target that matches nothing or several objects. They offer choices and never guess.

import { fullName, type ObjectRef, typedName } from "../../core/kube/kube.ts";
import type { ClusterInfo, Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import { orCommands } from "../../core/verbs/command-text.ts";
import { rolloutResource, takesRollouts } from "../../kubernetes/argo-rollout.ts";
import { findRollouts } from "../../kubernetes/live/find-rollouts.ts";
import { isGenerated } from "../../kubernetes/pod-names.ts";
import { isPodKind } from "./kind-names.ts";
import type { TargetParts } from "./target.ts";
import { shownNamespaces, shownObjects, type TargetQuery } from "./target-query.ts";

/** This many choices fit a readable menu. */
const maxChoices = 20;
const maxSuggestions = 5;

export function noSuchCluster(name: string, all: readonly ClusterInfo[]): Refusal {
  const names = all.map((info) => info.name);
  const [near] = nearest(name, names, 1);
  const list = `Clusters are ${names.join(", ")}.`;
  return refuse(
    "no-such-cluster",
    `There is no cluster “${name}”.`,
    near === undefined ? list : `Did you mean ${near}? ${list}`,
  );
}

export function noSuchNamespace(
  wanted: TargetQuery,
  name: string,
  known: ReadonlyMap<string, readonly string[]>,
): Refusal {
  const clusters = [...known.keys()];
  const scopes = clusters.flatMap((cluster) =>
    nearest(name, shownNamespaces(wanted, cluster, known.get(cluster) ?? []), 3).map(
      (namespace) => `${cluster}:${namespace}/`,
    ),
  );
  const isScope = wanted.spec.scope === "object-or-scope";
  const rest = isScope ? "" : (wanted.text ?? "").replace(/^[^:/]+:/, "").replace(`${name}/`, "");
  const commands = scopes.map((scope) => wanted.commandWith(`${scope}${rest}`));
  return refuse(
    "no-such-namespace",
    `There is no namespace “${name}” in ${clusters.join(", ")}.`,
    scopes.length > 0 ? `Did you mean ${orCommands(commands)}?` : "List them: `/ops get namespaces`",
    isScope ? scopes.map((scope) => ({ label: scope, command: wanted.commandWith(scope) })) : [],
  );
}

export function wrongKind(wanted: TargetQuery, resource: string): Refusal {
  return refuse("wrong-kind", `${wanted.verb} does not support ${resource}.`, `It supports ${formatKinds(wanted)}.`);
}

/** `what` says what they have in common. */
export function ambiguous(wanted: TargetQuery, what: string, all: readonly ObjectRef[]): Refusal {
  const found = shownObjects(wanted, all);
  const more = found.length > maxChoices ? ` The first ${maxChoices} are listed.` : "";
  return refuse(
    "ambiguous-target",
    found.length === all.length ? what : "The name alone is not enough.",
    found.length === 0 ? "Write it as CLUSTER:NAMESPACE/KIND/NAME." : `Choose one, or type its full name.${more}`,
    choices(wanted, found.slice(0, maxChoices)),
  );
}

/** Formats kinds as people type them: `cronjobs`, not `cronjobs.batch`. */
const formatKinds = ({ spec }: TargetQuery): string =>
  [...new Set([...spec.kinds, ...(takesRollouts(spec) ? [rolloutResource] : [])])].map(withoutGroup).join(", ");

const withoutGroup = (resource: string): string => resource.split(".")[0] ?? resource;

/** Refuses an object that has the right name, but a kind that the verb does not work on. */
function notOfKind(wanted: TargetQuery, object: ObjectRef): Refusal {
  return refuse(
    "wrong-kind",
    `${wanted.verb} does not support ${object.kind.kind} objects such as ${fullName(object)}.`,
    wanted.verb === "promote"
      ? `For the images of the environment before, type \`/ops promote ${fullName(object)} to ENVIRONMENT\``
      : `It supports ${formatKinds(wanted)}.`,
  );
}

export async function notFound(
  clusters: Clusters,
  wanted: TargetQuery,
  parts: TargetParts,
  seen: { readonly near: readonly ObjectRef[]; readonly candidates: readonly ClusterInfo[] },
): Promise<Refusal> {
  const { candidates } = seen;
  const namespace = await missingNamespace(clusters, wanted, parts, candidates);
  if (namespace !== null) return namespace;
  const namesakes = (await listWorkloads(clusters, parts, candidates)).filter((object) => object.name === parts.name);
  const [other] = shownObjects(wanted, namesakes);
  if (other !== undefined && parts.kind === null) return notOfKind(wanted, other);
  const known = wanted.spec.scope === "object-or-scope" && parts.namespace === null && parts.kind === null;
  const begun = shownObjects(wanted, seen.near);
  const near = begun.length > 0 ? begun : await findSimilar(clusters, wanted, parts, candidates);
  const names = near.slice(0, maxSuggestions);
  const where = candidates.map((info) => info.name + (parts.namespace === null ? "" : `:${parts.namespace}/`));
  const [onlyKind, ...otherKinds] = wanted.spec.kinds.map(withoutGroup);
  const kind = parts.kind ?? (otherKinds.length === 0 ? onlyKind?.replace(/s$/, "") : undefined);
  const message = `There is no ${known ? "namespace or workload" : (kind ?? "workload")} named “${parts.name}” in ${where.join(", ")}.`;
  return refuse(
    "no-such-target",
    message,
    names.length > 0
      ? `Did you mean ${orCommands(choices(wanted, names.slice(0, 2)).map(({ command }) => command))}?`
      : whatToType(wanted, parts, kind),
    choices(wanted, names),
  );
}

function whatToType({ spec, commandWith }: TargetQuery, { namespace, name }: TargetParts, kind?: string): string {
  if (spec.mayBeGone === true && namespace === null && (kind === undefined ? isGenerated(name ?? "") : isPodKind(kind)))
    return `If the pod was deleted, add its namespace: \`/ops ${commandWith(`NAMESPACE/pod/${name}`)}\``;
  if (kind !== undefined) return `List them: \`/ops get ${kind}${namespace === null ? "" : ` -n ${namespace}`}\``;
  const isAnyKind = spec.kinds.length === 0 && spec.otherwise === undefined;
  return isAnyKind
    ? `For another kind, name it: \`/ops ${commandWith(`configmap/${name}`)}\``
    : "What runs: `/ops status`";
}

function choices(wanted: TargetQuery, objects: readonly ObjectRef[]) {
  return objects.map((object) => ({ label: typedName(object), command: wanted.commandWith(typedName(object)) }));
}

async function missingNamespace(
  clusters: Clusters,
  wanted: TargetQuery,
  { namespace }: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<Refusal | null> {
  if (namespace === null) return null;
  const known = new Map<string, readonly string[]>();
  for (const { name } of candidates) {
    const there = await clusters.get(name)?.namespaces();
    if (there === undefined || isRefusal(there) || there.includes(namespace)) return null;
    known.set(name, there);
  }
  return noSuchNamespace(wanted, namespace, known);
}

/** Workloads of similar names, of those that the asker may see. */
async function findSimilar(
  clusters: Clusters,
  wanted: TargetQuery,
  parts: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<readonly ObjectRef[]> {
  const { kinds } = wanted.spec;
  const workloads = (await listWorkloads(clusters, parts, candidates)).filter(
    (object) => kinds.length === 0 || kinds.includes(`${object.kind.resource}.${object.kind.group}`),
  );
  const searched = takesRollouts(wanted.spec) || kinds.includes(rolloutResource) ? candidates : [];
  const words = parts.namespace === null ? {} : { namespace: parts.namespace };
  const rollouts = await Promise.all(searched.map(({ name }) => findRollouts(clusters.get(name), words)));
  const objects = [...new Map([...workloads, ...rollouts.flat()].map((one) => [fullName(one), one])).values()];
  const names = nearest(parts.name ?? "", [...new Set(objects.map((object) => object.name))], maxSuggestions);
  return shownObjects(
    wanted,
    names.flatMap((name) => objects.filter((object) => object.name === name)),
  );
}

async function listWorkloads(
  clusters: Clusters,
  { namespace }: TargetParts,
  candidates: readonly ClusterInfo[],
): Promise<readonly ObjectRef[]> {
  const seen = await Promise.all(candidates.map(({ name }) => clusters.get(name)?.loadOverview({ kind: "cluster" })));
  return seen
    .flatMap((one) => (one === undefined || one === null || isRefusal(one) ? [] : one.workloads))
    .map((row) => row.object)
    .filter((object) => namespace === null || object.namespace === namespace);
}
