// Gives one verb's view of a cluster the reads that the Secret reader makes for it. All others stay the person's.

import type { Kind } from "../../../core/kube/kube.ts";
import { roleForVerb } from "../../../core/kube/role.ts";
import { type SecretReaderUse, secretReaderVerbs } from "../../../core/kube/secret-reader.ts";
import { distinctBy } from "../../../core/lists.ts";
import type { Caller, Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { maxResults } from "../find.ts";
import { lacksRight, type Reader, type ReaderAccess, readInListed, readSecrets, withReaderHint } from "./access.ts";
import { helmWithReader } from "./helm.ts";

type Reads = Pick<Cluster, "read" | "list" | "find" | "helm">;
type Views = Readonly<Record<Reader, Reads>> & { readonly person: Cluster };

const usesByRole = new Map([...secretReaderVerbs].map(([verb, use]) => [roleForVerb(verb), use]));

/** The bot's accounts are not served: the admin gives them the rights that they need. */
export function secretReaderUse(caller: Caller): SecretReaderUse | undefined {
  if (caller.kind === "bot" || caller.person.runsAs !== undefined) return undefined;
  return caller.role === null ? secretReaderVerbs.get(caller.verb ?? "") : usesByRole.get(caller.role);
}

export function withSecretReader(views: Views, access: ReaderAccess, use: SecretReaderUse): Cluster {
  const { person, account } = views;
  return {
    ...person,
    ...(use === "plan" ? planReads(views, access) : stateReads(views, access)),
    helm: async (manifests) =>
      helmWithReader({ person: await person.helm(manifests), account: await account.helm(manifests) }, access, use),
  };
}

const isSecret = ({ group, resource }: Kind): boolean => group === "" && resource === "secrets";

/** A plan compares a chart's Secrets with the live ones, by their tags. */
function planReads(views: Views, access: ReaderAccess): Pick<Cluster, "read"> {
  return {
    read: (object) =>
      isSecret(object.kind)
        ? readSecrets(access, object.namespace, (reader) => views[reader].read(object))
        : views.person.read(object),
  };
}

function stateReads(views: Views, access: ReaderAccess): Pick<Cluster, "list" | "find" | "namespaces"> {
  const isListed = (namespace: string): number => Number(access.namespaces.includes(namespace));
  return {
    async list(query) {
      if (!isSecret(query.kind) || query.outline === undefined) return views.person.list(query);
      const list = await readSecrets(access, query.namespace, (reader) => views[reader].list(query));
      if (!isRefusal(list) || list.code !== "cluster-forbids") return list;
      // An answer names what it could not list by the message alone.
      return { ...list, message: `${list.message.replace(/\.$/, "")}. ${list.hint}` };
    },
    find: findWithReader(views, access),
    // A survey of a whole cluster tries only the first namespaces.
    async namespaces() {
      const names = await views.person.namespaces();
      return isRefusal(names) ? names : names.toSorted((a, b) => isListed(b) - isListed(a));
    },
  };
}

function findWithReader({ person, account }: Views, access: ReaderAccess): Cluster["find"] {
  return async (query, resources) => {
    const own = await person.find(query, resources);
    if (!resources.includes("secrets") || (isRefusal(own) && !lacksRight(own))) return own;
    const kind = await person.kindOf(query.kind ?? "secrets");
    if (isRefusal(kind) || !isSecret(kind)) return own;
    const namespaces = access.namespaces.filter((namespace) => (query.namespace ?? namespace) === namespace);
    let isServed = false;
    const more = await readInListed({ ...access, namespaces }, async (reader, namespace) => {
      if (reader === "person") return [];
      isServed = true;
      return account.find({ ...query, namespace }, ["secrets"]);
    });
    if (isRefusal(more)) return more;
    if (!isServed) return isRefusal(own) ? withReaderHint(access, query.namespace ?? null, own) : own;
    const all = [isRefusal(own) ? [] : own, ...more.values()].flat();
    const unique = distinctBy(all, (object) => object.uid);
    return unique.sort((a, b) => Number(b.name === query.name) - Number(a.name === query.name)).slice(0, maxResults);
  };
}
