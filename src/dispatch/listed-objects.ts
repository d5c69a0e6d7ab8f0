// Takes the targets of `delete -f` from a manifest. Only their names are kept.

import { textAt } from "../core/json/json.ts";
import { exactName } from "../core/kube/kube.ts";
import type { Cluster } from "../core/ports/clusters.ts";
import type { Ports } from "../core/ports/index.ts";
import type { ManifestDocument } from "../core/ports/manifests.ts";
import { isRefusal, type Refusal, refuse } from "../core/refusal.ts";
import { clusterFor } from "../kubernetes/live/cluster-scope.ts";
import type { Parsed } from "./resolve/parsed.ts";
import type { DefaultScope } from "./resolve/target-query.ts";

interface Source {
  readonly ports: Pick<Ports, "clusters" | "manifests">;
  readonly text: string;
  readonly context: DefaultScope;
}

interface Namespaces {
  /** From `-n`. */
  readonly typed: string | null;
  readonly fallback: string;
}

export function checkOnlyManifest({ action, typed }: Parsed): Refusal | null {
  const other = typed.target ?? typed.selector ?? typed.fieldSelector ?? typed.all ?? typed.allNamespaces;
  if (other === undefined) return null;
  const message = `With a manifest, ${action.name} takes no names and no selector.`;
  const hint = `Use either of them. To try the manifest alone: \`/ops ${action.name} -f - --dry-run\``;
  return refuse("bad-argument", message, hint);
}

export async function withListedObjects(parsed: Parsed, { ports, text, context }: Source): Promise<Parsed | Refusal> {
  const cluster = clusterFor(ports.clusters, parsed.cluster ?? context.cluster ?? undefined);
  if (isRefusal(cluster)) return cluster;

  const documents = await ports.manifests.read(text);
  if (isRefusal(documents)) return documents;

  const max = parsed.action.params.others?.maxTargets ?? 1;
  if (documents.length > max) {
    const message = `The manifest has ${documents.length} objects, and ${parsed.action.name} takes at most ${max} at once.`;
    return refuse("bad-argument", message, "Split the manifest.");
  }

  // The channel's namespace applies only in the channel's cluster.
  const isHere = (context.cluster ?? cluster.info.name) === cluster.info.name;
  const fallback = parsed.defaultNamespace ?? (isHere ? context.namespace : null) ?? "default";
  const namespaces = { typed: parsed.namespace, fallback };
  const names: string[] = [];
  for (const document of documents) {
    const name = await nameObject(cluster, document, namespaces);
    if (isRefusal(name)) return name;
    names.push(name);
  }

  const [target, ...others] = names;
  if (target === undefined) return refuse("empty-manifest", "The manifest has no object.", "");
  return { ...parsed, typed: { ...parsed.typed, filename: "-", target, others: others.join(" ") } };
}

async function nameObject(
  cluster: Cluster,
  { content, index, line }: ManifestDocument,
  { typed, fallback }: Namespaces,
): Promise<string | Refusal> {
  const kind = await cluster.kindOfManifest(textAt(content, "apiVersion"), textAt(content, "kind"));
  if (isRefusal(kind)) return kind;

  const name = textAt(content, "metadata", "name");
  const namespace = textAt(content, "metadata", "namespace") || (typed ?? fallback);
  const where = `Document ${index} (line ${line})`;
  // A space or a slash would make another target of it.
  if (!/^[^\s/]+$/.test(name) || !/^[a-z\d-]+$/.test(namespace))
    return refuse("bad-value", `${where} has no valid name or namespace.`, "Correct its metadata.");
  if (kind.namespaced && typed !== null && namespace !== typed)
    return refuse("bad-argument", `${where} is in ${namespace}, and the command names ${typed}.`, "Leave out -n.");

  return exactName({ cluster: cluster.info.name, kind, namespace: kind.namespaced ? namespace : null, name });
}
