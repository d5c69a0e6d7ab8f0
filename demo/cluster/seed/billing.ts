// A service that has outgrown its memory limit, for the way from `diagnose` to `set resources`.
import { asObject, type JsonObject } from "../json.ts";
import { deployment, namespace as namespaceOf, podTemplate } from "./workload.ts";

const namespace = "billing";
const invoices = {
  namespace,
  name: "invoices",
  image: "registry.acme.example/billing/invoices:v4.2.0",
  cpu: "50m",
  memory: "256Mi",
};

/** The sample cluster kills its pods until their limit is at least this. */
const uses = "380Mi";

/** The group `readers` may read all of it. */
export function billing(readers: string): readonly JsonObject[] {
  const apiGroup = "rbac.authorization.k8s.io";
  const [workload, template] = [deployment(invoices), podTemplate(invoices)];
  const metadata = { ...asObject(template.metadata), annotations: { "sample-cluster/usage-memory": uses } };
  const reader = { apiVersion: `${apiGroup}/v1`, metadata: { name: "reader", namespace } };
  return [
    namespaceOf(namespace, {}),
    { ...workload, spec: { ...asObject(workload.spec), template: { ...template, metadata } } },
    { ...reader, kind: "Role", rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] }] },
    {
      ...reader,
      kind: "RoleBinding",
      roleRef: { apiGroup, kind: "Role", name: "reader" },
      subjects: [{ apiGroup, kind: "Group", name: readers }],
    },
  ];
}
