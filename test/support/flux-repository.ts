// A repository that Flux deploys in three ways, each with variables from a Secret, and the objects around it.
import { imageOf, manifestOf } from "../../demo/git/seed.ts";
import { definition } from "../../demo/gitops/seed.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { fluxObject, namespacesAndRights } from "../contracts/flux.ts";
import { sampleVariables, variableForms } from "../contracts/flux-variables.ts";

/** Only the Secret has it. */
export const domain = "internal-7f3a.acme.example";

const withHost = (manifest: string, replicas: string, host: string): string =>
  `${manifest.replace(/replicas: .*/, `replicas: ${replicas}`)}          env:\n            - name: HOST\n              value: ${host}\n`;
const manifest = (name: string): string => withHost(manifestOf(name, "v1.0.0"), `\${REPLICAS:=1}`, `\${DOMAIN}`);

export const files: Readonly<Record<string, string>> = {
  "apps/coupons/deployment.yaml": manifest("coupons"),
  "apps/banners/deployment.yaml": manifest("banners"),
  "apps/releases/referrals.yaml": `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: referrals
  namespace: marketing
spec:
  interval: 1h
  chart:
    spec:
      chart: ./charts/web
      sourceRef: { kind: GitRepository, namespace: flux-system, name: deploy }
  values:
    host: \${DOMAIN}
    replicaCount: \${REPLICAS}
    image:
      tag: v1.0.0
`,
  "charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  "charts/web/values.yaml": `image:\n  repository: ${imageOf("referrals", "").slice(0, -1)}\n`,
  "charts/web/templates/deployment.yaml": withHost(
    manifestOf("referrals", "").replace(/image: .*/, "image: {{ .Values.image.repository }}:{{ .Values.image.tag }}"),
    "{{ .Values.replicaCount }}",
    "{{ b64enc .Values.host }}",
  ),
  "apps/forms/forms.yaml": JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace: "marketing", name: "forms" },
    data: Object.fromEntries(variableForms.map(([text], index) => [`k${index}`, `a${text}z`])),
  }),
};

const generatorGroup = "source.extensions.fluxcd.io";
const rbac = "rbac.authorization.k8s.io";
const inFluxSystem = (name: string) => ({ namespace: "flux-system", name });

export const surroundings: readonly JsonObject[] = [
  ...namespacesAndRights,
  definition(generatorGroup, "v1beta1", "ArtifactGenerator"),
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "marketing" } },
  { apiVersion: "v1", kind: "ServiceAccount", metadata: inFluxSystem("bot") },
  {
    apiVersion: "v1",
    kind: "Secret",
    metadata: inFluxSystem("cluster-secrets"),
    stringData: { DOMAIN: domain, REPLICAS: "2" },
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "RoleBinding",
    metadata: { namespace: "marketing", name: "view" },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "view" },
    subjects: [{ apiGroup: rbac, kind: "Group", name: "oidc:readers" }],
  },
];

export function fluxObjects(url: string): readonly JsonObject[] {
  const source = { kind: "GitRepository", name: "deploy" };
  const postBuild = { substituteFrom: [{ kind: "Secret", name: "cluster-secrets" }] };
  const kustomization = (name: string, spec: JsonObject = {}) =>
    fluxObject("Kustomization", `flux-system/${name}`, {
      path: `./apps/${name}`,
      prune: true,
      sourceRef: source,
      postBuild,
      ...spec,
    });
  const copy = [{ from: "@repo/**", to: "@artifact/" }];
  return [
    fluxObject("GitRepository", "flux-system/deploy", { url, ref: { branch: "main" }, interval: "3s" }),
    { ...fluxObject("ExternalArtifact", "flux-system/banners", {}), spec: {} },
    {
      apiVersion: `${generatorGroup}/v1beta1`,
      kind: "ArtifactGenerator",
      metadata: inFluxSystem("deploy"),
      spec: {
        sources: [{ ...source, alias: "repo" }],
        artifacts: [{ name: "banners", originRevision: "@repo", copy }],
      },
    },
    kustomization("coupons"),
    kustomization("releases"),
    kustomization("banners", { sourceRef: { kind: "ExternalArtifact", name: "banners" } }),
    kustomization("forms", { postBuild: { substitute: sampleVariables } }),
  ];
}
