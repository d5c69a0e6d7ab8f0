// Benchmark process that serves many Argo CD applications, each with thirty objects and ten revisions.

import { definitions, revisions, surroundings, website } from "../../demo/gitops/seed.ts";
import { sampleCluster } from "./sample-cluster.ts";
import { detailOf, servePart } from "./serve-part.ts";

await servePart(async () => {
  const { kubeconfig, count } = detailOf<{ kubeconfig: string; count: number }>();
  const cluster = await sampleCluster(kubeconfig);
  for (const object of [...definitions, ...surroundings]) cluster.objects.put(object);
  // kubectl sends no token over plain HTTP.
  const apiGroup = "rbac.authorization.k8s.io";
  cluster.objects.put({
    apiVersion: `${apiGroup}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "kubectl" },
    roleRef: { apiGroup, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ apiGroup, kind: "User", name: "system:anonymous" }],
  });
  const history = Array.from({ length: 10 }, (_, id) => ({ id, revision: revisions[0], source: website.spec.source }));
  for (let index = 0; index < count; index += 1) {
    const status = index % 10 === 0 ? "OutOfSync" : "Synced";
    const resources = Array.from({ length: 30 }, (_, part) => ({
      group: "apps",
      kind: "Deployment",
      namespace: `team-${index}`,
      name: `part-${part}`,
      status,
    }));
    cluster.objects.put({
      ...website,
      metadata: { ...website.metadata, name: `service-${index}` },
      status: { sync: { status, revision: revisions[1] }, health: { status: "Healthy" }, resources, history },
    });
  }
  return { facts: {}, answers: {}, stop: () => cluster.stop() };
});
