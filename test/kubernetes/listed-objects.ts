// Builds objects, and a reader of affected objects that lists them without a cluster.
import { kind } from "../dispatch/clusters.ts";

const cluster = "production";

export const kindNamed = (name: string, group = "", more = {}) =>
  kind(`${name.toLowerCase()}s`, group, { kind: name, shortNames: [], ...more });

/** Its uid is its name. */
export function found(kind, name: string, { metadata = {}, ...fields } = {}) {
  const ref = { cluster, kind, namespace: kind.namespaced ? "shop" : null, name, uid: name };
  const object = {
    apiVersion: kind.group === "" ? "v1" : `${kind.group}/v1`,
    kind: kind.kind,
    metadata: { name, namespace: ref.namespace, uid: name, ...metadata },
    ...fields,
  };
  return { ...ref, live: { ref, object } };
}

/** Stands for the objects of a kind that can't be listed. */
export const unlisted = (kind) => ({ cluster, kind, namespace: "shop", name: "" });

export function readerOf(all) {
  const list = async (_cluster, kind) => all.filter((one) => one.kind === kind);
  const read = async ({ kind, name }) => all.find((one) => one.kind === kind && one.name === name)?.live.object ?? null;
  return {
    clusters: { all: () => [], get: () => ({ read }) },
    kinds: async () => [...new Set(all.map(({ kind }) => kind))],
    list,
    listFew: list,
  };
}
