// Two versions of a gallery in an Istio mesh, for `traffic`, `canary` and `switch`.
import { asObject, asObjects, at, type JsonObject } from "../json.ts";
import type { ObjectAccess } from "../objects.ts";
import { deployment, namespace as namespaceOf } from "./workload.ts";

const namespace = "storefront";
const networking = "networking.istio.io";
const versions = ["v1", "v2"];

function definition(group: string, kind: string): JsonObject {
  const names = { kind, singular: kind.toLowerCase(), plural: `${kind.toLowerCase()}s` };
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope: "Namespaced", names, versions: [{ name: "v1", served: true, storage: true, schema }] },
  };
}

export const meshDefinitions = (): readonly JsonObject[] => [
  definition(networking, "VirtualService"),
  definition(networking, "DestinationRule"),
  definition("security.istio.io", "PeerAuthentication"),
];

const object = (apiVersion: string, kind: string, name: string) => ({
  apiVersion,
  kind,
  metadata: { name, namespace },
});

export const galleryService = (name: string, labels: JsonObject): JsonObject => ({
  ...object("v1", "Service", name),
  spec: { selector: { app: "gallery", ...labels }, ports: [{ name: "http", port: 80, targetPort: 8080 }] },
});

export function galleryRoute(name: string, percent: number, more: JsonObject = {}): JsonObject {
  const route = versions.map((subset) => ({
    destination: { host: "gallery", subset },
    weight: subset === "v2" ? percent : 100 - percent,
  }));
  return { ...object(`${networking}/v1`, "VirtualService", name), spec: { hosts: [name], http: [{ route, ...more }] } };
}

/** The group `readers` may read all of it. */
export function storefront(readers: string): readonly JsonObject[] {
  const apiGroup = "rbac.authorization.k8s.io";
  return [
    namespaceOf(namespace, { "istio-injection": "enabled" }),
    ...versions.map((version) =>
      deployment({
        namespace,
        name: `gallery-${version}`,
        image: `registry.acme.example/storefront/gallery:${version}`,
        cpu: "10m",
        memory: "32Mi",
        labels: { app: "gallery", version },
      }),
    ),
    galleryService("gallery", {}),
    galleryService("thumbnails", { version: "v1" }),
    galleryRoute("gallery", 0),
    {
      ...object(`${networking}/v1`, "DestinationRule", "gallery"),
      spec: { host: "gallery", subsets: versions.map((version) => ({ name: version, labels: { version } })) },
    },
    { ...object("security.istio.io/v1", "PeerAuthentication", "default"), spec: { mtls: { mode: "STRICT" } } },
    {
      ...object(`${apiGroup}/v1`, "Role", "reader"),
      rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] }],
    },
    {
      ...object(`${apiGroup}/v1`, "RoleBinding", "reader"),

      roleRef: { apiGroup, kind: "Role", name: "reader" },
      subjects: [{ apiGroup, kind: "Group", name: readers }],
    },
  ];
}

export function seedStorefront(objects: ObjectAccess, readers: string): void {
  if (objects.get({ kind: "Namespace", name: namespace }) !== undefined) return;
  for (const manifest of [...meshDefinitions(), ...storefront(readers)]) objects.put(manifest);
}

/** The weight of v2. */
export function galleryPercent(objects: ObjectAccess, name = "gallery"): number {
  if (objects.get({ kind: "CustomResourceDefinition", name: `virtualservices.${networking}` }) === undefined) return 0;
  const [rule] = asObjects(at(objects.get({ kind: "VirtualService", namespace, name }), "spec", "http"));
  return Number(asObjects(asObject(rule).route)[1]?.weight ?? 0);
}
