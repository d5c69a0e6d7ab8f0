// A fake cluster that serves given objects and records what was requested.
import { asClusterName } from "../../../src/core/ids.ts";
import { textAt } from "../../../src/core/json/json.ts";
import type { Kind, KubeObject } from "../../../src/core/kube/kube.ts";
import type { Cluster } from "../../../src/core/ports/clusters.ts";
import { refuse } from "../../../src/core/refusal.ts";

const clusterWide = ["Node", "Namespace", "IngressClass", "APIService"];

const kindOf = (apiVersion: string, kind: string): Kind => ({
  group: apiVersion.split("/").at(-2) ?? "",
  version: apiVersion.split("/").at(-1) ?? "",
  kind,
  resource: `${kind.toLowerCase()}s`,
  singular: kind.toLowerCase(),
  shortNames: [],
  verbs: [],
  subresources: [],
  namespaced: !clusterWide.includes(kind),
});

export interface FakeCluster {
  readonly cluster: Cluster;
  /** `list Pod`, `read Node node-1`, … in the order of the calls. */
  readonly asked: readonly string[];
}

/** `without`: kinds that it does not serve. Selectors are not looked at, except for fields that are a name. */
export function fakeCluster(objects: readonly KubeObject[], without: readonly string[] = []): FakeCluster {
  const asked: string[] = [];
  const of = (kind: Kind, namespace: string | null) =>
    objects.filter(
      (one) => one.kind === kind.kind && (namespace === null || textAt(one, "metadata", "namespace") === namespace),
    );
  const cluster: Partial<Cluster> = {
    info: { name: asClusterName("test"), environment: "test", isDefault: true },
    kinds: async () => [],
    kindOfManifest: async (apiVersion, kind) =>
      without.includes(kind) ? refuse("no-such-kind", `No ${kind}.`, "Type another.") : kindOf(apiVersion, kind),
    read: async ({ kind, namespace, name }) => {
      asked.push(`read ${kind.kind} ${name}`);
      return of(kind, namespace).find((one) => textAt(one, "metadata", "name") === name) ?? null;
    },
    list: async ({ kind, namespace }) => {
      asked.push(`list ${kind.kind}`);
      return { items: of(kind, namespace), resourceVersion: "1", remaining: 0 };
    },
    table: async ({ kind }) => {
      asked.push(`table ${kind.kind}`);
      return { columns: [], rows: [], remaining: 0 };
    },
    logs: async ({ pod, container = "" }) => {
      asked.push(`logs ${pod}`);
      return { container, text: "", more: false };
    },
    certificateIn: async ({ name }) => {
      asked.push(`certificate ${name}`);
      return null;
    },
    lookOver: async () => null,
    hide: (value) => value,
  };
  return { cluster: { ...cluster, shared: cluster } as Cluster, asked };
}
