// Lists the names that a person may read, by the clusters' RBAC and by the policy.

import { type ObjectRef, resourceName, typedName } from "../../../core/kube/kube.ts";
import type { Person } from "../../../core/person.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { formatReleaseArgs, releaseSecretName } from "../../../core/records/helm.ts";
import { qualityLabel } from "../../../core/records/quality.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { mayRead, mayShow, type ObjectKind, objectKinds, type ReadContext } from "../../../dispatch/decide/may-read.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { createLister } from "../../../kubernetes/live/list.ts";
import { type AnyKind, isKindWord, type KnownName, type Named, type NameKind, nameKinds } from "./name.ts";

export { type KnownName, matchNames, type NameKind } from "./name.ts";

type Handling = { readonly deps: ReadContext & Pick<Deps, "manifests" | "inForce" | "systems"> };

/** Slack gives a picker three seconds. */
const pickerWaitMs = 2_000;
/** Who may not list Secrets everywhere needs one call for each namespace. */
const maxNamespaces = 30;

/** All at once. A cluster that is slow, down or forbids the list adds nothing. */
export async function knownNames(
  commandDeps: Handling,
  asker: Person,
  kinds: readonly NameKind[] = nameKinds,
): Promise<KnownName[]> {
  const { names } = await lookUpNames(commandDeps, asker, { kinds, prefix: "", waitMs: pickerWaitMs });
  return names.filter((name): name is KnownName => kinds.some((kind) => kind === name.kind));
}

interface Wanted {
  readonly kinds: readonly AnyKind[];
  /** For the kind `object`: as kubectl takes them. */
  readonly kindAliases?: readonly string[];
  /** In lower case. Clusters are listed whatever it is, since they have short forms. */
  readonly prefix: string;
  readonly waitMs: number;
}

type Names = readonly Named[] | Refusal;

/** `isComplete` is false if a list took too long, or failed for another reason than the person's rights. */
export async function lookUpNames(
  { deps }: Handling,
  asker: Person,
  { kinds, kindAliases = [], prefix, waitMs }: Wanted,
): Promise<{ readonly names: readonly Named[]; readonly isComplete: boolean }> {
  const clusters = deps.clusters.as({ kind: "person", person: asker, role: null });
  const all = clusters.all().flatMap(({ name }) => clusters.get(name) ?? []);
  const looking = { deps, asker, prefix, kindAliases };
  const lists = [...new Set(kinds)].flatMap((kind): readonly Promise<Names>[] => {
    if (kind === "runbook") return [Promise.resolve(runbookNames(looking))];
    return kind === "resource" ? resourceNames(looking) : all.map((cluster) => listNames(cluster, kind, looking));
  });
  const done = new AbortController();
  const late = deps.clock.wait(waitMs, done.signal).then(() => null);
  try {
    const found = await Promise.all(lists.map((list) => Promise.race([list, late])));
    return {
      names: found.flatMap((names) => (names === null || isRefusal(names) ? [] : names)),
      isComplete: found.every((names) => names !== null && (!isRefusal(names) || names.code === "cluster-forbids")),
    };
  } finally {
    done.abort();
  }
}

interface LookupContext extends Required<Pick<Wanted, "prefix" | "kindAliases">> {
  readonly deps: Handling["deps"];
  readonly asker: Person;
}

function runbookNames({ deps, asker, prefix }: LookupContext): Names {
  if (!mayRead(deps, asker, { verb: "runbooks", places: [] })) return [];
  return deps
    .inForce()
    .runbooks.filter(({ name }) => name.startsWith(prefix))
    .map(({ name }) => ({ kind: "runbook", name, cluster: null, namespace: null, typed: name }));
}

function resourceNames({ deps, asker, prefix }: LookupContext): readonly Promise<Names>[] {
  const system = deps.verbs.get("resource get")?.system ?? "";
  const servers = deps.systems.instances(system);
  return servers.map(async (server): Promise<Names> => {
    const clusters = server.clusters.length === 0 ? [null] : server.clusters;
    const places = clusters.map((cluster) => ({ kind: "system", system, cluster }) as const);
    const found = (await server.resources?.()) ?? [];
    if (isRefusal(found)) return found;
    const instance = servers.length > 1 ? { instance: server.name } : {};
    return found
      .filter((args) => args.name.startsWith(prefix) && mayRead(deps, asker, { verb: "resource get", places, args }))
      .map(({ name, workspace }) => {
        const args = { workspace, ...instance };
        return { kind: "resource", name, cluster: null, namespace: null, typed: name, args };
      });
  });
}

async function listNames(on: Cluster, kind: AnyKind, context: LookupContext): Promise<Names> {
  const { deps, asker, prefix } = context;
  const { name: cluster, environment } = on.info;
  const here = { kind, cluster, environment, namespace: null };
  // The clusters' names are the bot's configuration: refusals show them to everybody.
  if (kind === "cluster") return [{ ...here, name: cluster, typed: `${cluster}:` }];
  if (kind === "release") return releaseNames(on, context);
  if (kind === "namespace") {
    const all = await on.namespaces();
    if (isRefusal(all)) return all;
    return all
      .filter((name) => name.startsWith(prefix) && mayShow(deps, asker, { kind, cluster, namespace: name }))
      .map((name) => ({ ...here, name, typed: `${cluster}:${name}/` }));
  }
  if (kind !== "object" && !isObjectKind(kind)) return [];
  const found = await objects(on, kind, context);
  if (isRefusal(found)) return found;
  const isShown = (object: ObjectRef): boolean =>
    kind === "dataset"
      ? mayRead(deps, asker, { verb: objectKinds.dataset.shownBy, places: [{ kind: "object", object }] })
      : mayShow(deps, asker, { kind: "object", object });
  return found
    .filter((object) => object.name.startsWith(prefix) && isShown(object))
    .map((object) => ({ ...here, name: object.name, namespace: object.namespace, typed: typedName(object), object }));
}

const isObjectKind = (kind: AnyKind): kind is ObjectKind => Object.hasOwn(objectKinds, kind);

async function objects(
  on: Cluster,
  kind: ObjectKind | "object",
  { prefix, kindAliases }: LookupContext,
): Promise<readonly ObjectRef[] | Refusal> {
  const cached = kind === "workload" ? await on.loadOverview({ kind: "cluster" }) : null;
  if (cached !== null) return isRefusal(cached) ? cached : cached.workloads.map(({ object }) => object);
  const served = await on.kinds();
  if (isRefusal(served)) return served;
  const words: readonly string[] = kind === "object" ? kindAliases : objectKinds[kind].resources;
  const kinds = words.flatMap((word) => {
    // `nodes` is also a resource of the metrics API.
    const exact = served.filter((one) => resourceName({ kind: one }) === word);
    return exact.length > 0 ? exact : served.filter((one) => isKindWord(one, word));
  });
  if (kinds.length === 0) return [];
  // `find` asks for names only, but knows no labels and stops at fifty.
  if (prefix !== "" && kind !== "dataset")
    return on.find({ name: prefix }, [...new Set(kinds.map((one) => resourceName({ kind: one })))]);
  const list = await createLister({ ...on, list: on.shared.list }, null);
  if (isRefusal(list)) return list;
  const only = { keep: () => ({}), ...(kind === "dataset" ? { labelSelector: qualityLabel } : {}) };
  const wanted = new Set(kinds.map(({ resource, group }) => `${resource}.${group}`));
  const lists = await Promise.all([...wanted].map((resource) => list(resource, only)));
  return lists.flatMap(({ items }) => items.map(({ ref }) => ref));
}

/** Releases are read from Secrets, so the rules on Secrets apply as they do to `helm list`. */
async function releaseNames(on: Cluster, { deps, asker, prefix }: LookupContext): Promise<Names> {
  const { name: cluster, environment } = on.info;
  const [helm, secrets] = await Promise.all([on.helm(deps.manifests), on.kindOfManifest("v1", "Secret")]);
  if (isRefusal(secrets)) return secrets;
  const mayList = (namespace: string): boolean => {
    const places = [{ kind: "namespace", cluster, namespace }] as const;
    return (
      mayRead(deps, asker, { verb: "helm list", places }) &&
      mayRead(deps, asker, { verb: "get", places, args: { kind: "secrets" } })
    );
  };
  // A forbidden list of Secrets raises alarms in many clusters, so the right is asked for first.
  const list = async (namespace: string | null) =>
    (await on.mayRead({ verb: "list", group: "", resource: "secrets", namespace })) === false
      ? null
      : helm.releases(namespace);
  const everywhere = await list(null);
  if (isRefusal(everywhere) && everywhere.code !== "cluster-forbids") return everywhere;
  const namespaces = everywhere === null || isRefusal(everywhere) ? await on.namespaces() : [];
  const each = (isRefusal(namespaces) ? [] : namespaces).filter(mayList).slice(0, maxNamespaces);
  return [everywhere, ...(await Promise.all(each.map(list)))]
    .flatMap((heads) => (heads === null || isRefusal(heads) ? [] : heads))
    .filter(({ name, namespace, revision }) => {
      if (!name.startsWith(prefix) || !mayList(namespace)) return false;
      const object = { cluster, kind: secrets, namespace, name: releaseSecretName(name, revision), uid: "" };
      return mayRead(deps, asker, { verb: "helm status", places: [{ kind: "object", object }] });
    })
    .map(({ name, namespace }) => {
      const typed = formatReleaseArgs({ name, namespace, cluster });
      return { kind: "release", name, cluster, environment, namespace, typed };
    });
}
