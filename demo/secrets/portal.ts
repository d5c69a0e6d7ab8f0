// The namespace portal: a Certificate, a plain TLS Secret, and an ExternalSecret that a Deployment reads.
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import { dayMs } from "../../src/core/time/duration.ts";
import type { ObjectAccess } from "../cluster/objects.ts";
import { type ControllerInputs, certManager, externalSecrets, tlsSecret } from "./controllers.ts";

const namespace = "portal";
const rbac = "rbac.authorization.k8s.io";

/** The sample cluster changes what it is given, and has JSON types of its own. */
export const copyOf = (value: unknown) => JSON.parse(JSON.stringify(value ?? null));

function definition(group: string, kind: string): JsonObject {
  const names = { kind, singular: kind.toLowerCase(), plural: `${kind.toLowerCase()}s` };
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema, subresources: { status: {} } }];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope: "Namespaced", names, versions },
  };
}

const thing = (apiVersion: string, kind: string, name: string, rest: JsonObject): JsonObject => ({
  apiVersion,
  kind,
  metadata: { namespace, name },
  ...rest,
});

export const portalPod = {
  containers: [
    {
      name: "login",
      image: "registry.acme.example/portal/login:v2.4.0",
      envFrom: [{ secretRef: { name: "database" } }],
      resources: { requests: { cpu: "10m", memory: "32Mi" }, limits: { memory: "32Mi" } },
    },
  ],
};

export function portalObjects(now: number, daysLeft: number): readonly JsonObject[] {
  const labels = { "app.kubernetes.io/name": "login" };
  const issuedAt = now - (90 - daysLeft) * dayMs;
  return [
    tlsSecret({ namespace, name: "www-tls" }, ["www.acme.example"], issuedAt),
    tlsSecret({ namespace, name: "partner-tls" }, ["partner.acme.example"], issuedAt + dayMs),
    thing("cert-manager.io/v1", "Certificate", "www", {
      spec: { secretName: "www-tls", dnsNames: ["www.acme.example"], issuerRef: { name: "acme" } },
    }),
    thing("external-secrets.io/v1", "ExternalSecret", "database", {
      spec: {
        refreshPolicy: "OnChange",
        secretStoreRef: { name: "vault" },
        data: [{ secretKey: "PASSWORD", remoteRef: { key: "database" } }],
      },
    }),
    thing("apps/v1", "Deployment", "login", {
      spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: portalPod } },
    }),
  ];
}

/** The group reads everything there. The user may also rotate. */
export function portalRights(group: string, user: string): readonly JsonObject[] {
  const read = { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] };
  const patch = {
    apiGroups: ["apps", "cert-manager.io", "external-secrets.io"],
    resources: ["deployments", "certificates", "certificates/status", "externalsecrets"],
    verbs: ["patch"],
  };
  const bound = (name: string, rules: readonly JsonObject[], subject: JsonObject) => [
    thing(`${rbac}/v1`, "Role", name, { rules }),
    thing(`${rbac}/v1`, "RoleBinding", name, {
      roleRef: { apiGroup: rbac, kind: "Role", name },
      subjects: [{ apiGroup: rbac, ...subject }],
    }),
  ];
  return [
    ...bound("read", [read], { kind: "Group", name: group }),
    ...bound("rotate", [read, patch], { kind: "User", name: user }),
  ];
}

/** With its kinds and its namespace, for the sample cluster. */
export const portalSeed = (now: number, daysLeft: number) =>
  [
    definition("cert-manager.io", "Certificate"),
    definition("external-secrets.io", "ExternalSecret"),
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    ...portalObjects(now, daysLeft),
  ].map(copyOf);

/** One round of both controllers. */
export function reconcile(objects: ObjectAccess, outside: ControllerInputs): void {
  for (const kind of ["Certificate", "ExternalSecret"])
    for (const object of objects.list(kind, namespace).map(copyOf)) {
      const secret = copyOf(objects.get({ kind: "Secret", namespace, name: textAt(object, "spec", "secretName") }));
      const writes = kind === "Certificate" ? certManager(object, secret, outside) : externalSecrets(object, outside);
      const manager = kind === "Certificate" ? "cert-manager" : "external-secrets";
      if (writes?.secret) objects.put(copyOf(writes.secret), manager);
      if (writes) objects.editStatus({ kind, namespace, name: object.metadata.name }, copyOf(writes.status), manager);
    }
}
