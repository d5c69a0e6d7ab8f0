// A chart shaped like Bitnami's: a library, aliased, nested and disabled subcharts, a random password that upgrades look
// up, its checksum, a test with a random name, a hook, a CRD, and an autoscaler that takes over the replicas.

import type { ChartSource } from "./helm.ts";

const below = (folder: string, chart: ChartSource): ChartSource =>
  Object.fromEntries(Object.entries(chart).map(([name, text]) => [`${folder}/${name}`, text]));

const chartYaml = (name: string, more: object = {}): string =>
  JSON.stringify({ apiVersion: "v2", name, version: "1.0.0", ...more });

const common: ChartSource = {
  "Chart.yaml": chartYaml("common", { type: "library" }),
  "templates/_helpers.tpl": `{{- define "common.name" }}{{ .Release.Name }}-{{ .Chart.Name }}{{ end }}
{{- define "common.password" }}
{{- $stored := (lookup "v1" "Secret" .Release.Namespace (include "common.name" .)).data }}
{{- if $stored }}{{ $stored.password }}{{ else }}{{ randAlphaNum 16 | b64enc }}{{ end }}
{{- end }}`,
};

const settingsChart = (name: string, dependencies: readonly object[] = []): ChartSource => ({
  "Chart.yaml": chartYaml(name, { dependencies }),
  "values.yaml": "size: small\n",
  "templates/settings.yaml": `apiVersion: v1
kind: ConfigMap
metadata: { name: {{ include "common.name" . }} }
data: { size: {{ .Values.size | quote }} }
`,
});

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "common.name" . }}
  labels: { helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }} }
spec:
  {{- if not .Values.autoscaling.enabled }}
  replicas: {{ .Values.replicaCount }}
  {{- end }}
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata:
      labels: { app: {{ .Release.Name }} }
      annotations:
        checksum/secret: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}
    spec:
      containers:
        - name: {{ .Values.tlsSecretPerHost.prefix }}
          image: registry.test/store:{{ .Values.image.tag | default .Chart.AppVersion }}
          env: {{ toJson .Values.extraEnvVars }}
          envFrom: [{ secretRef: { name: {{ .Values.auth.existingSecret | default (include "common.name" .) }} } }]
---
{{- if .Values.autoscaling.enabled }}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: {{ include "common.name" . }} }
spec:
  maxReplicas: 8
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: {{ include "common.name" . }} }
{{- end }}
`;

const hooks = `apiVersion: v1
kind: Pod
metadata: { name: {{ .Release.Name }}-test-{{ randAlphaNum 5 | lower }}, annotations: { helm.sh/hook: test } }
spec: { restartPolicy: Never, containers: [{ name: app, image: "registry.test/probe:v1" }] }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-schema, annotations: { helm.sh/hook: pre-upgrade } }
data: { version: "{{ .Chart.AppVersion }}" }
`;

const crd = (appVersion: string): string => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: baskets.store.test, annotations: { version: "${appVersion}" } }
spec:
  group: store.test
  scope: Namespaced
  names: { kind: Basket, plural: baskets }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
`;

/** The chart `store`. Its app's version, and so its image and its CRD, follow the major version. */
export function storeChart(version: string): ChartSource {
  const appVersion = `v${version.split(".")[0]}`;
  const dependencies = [
    { name: "common", version: "1.x.x" },
    { name: "cache", version: "1.x.x", alias: "sessions" },
    { name: "cache", version: "1.x.x", alias: "pages" },
    { name: "search", version: "1.x.x", condition: "search.enabled" },
  ];
  return {
    "Chart.yaml": chartYaml("store", { version, appVersion, dependencies }),
    "values.yaml": JSON.stringify({
      replicaCount: 1,
      image: { tag: "" },
      auth: { existingSecret: "" },
      tlsSecretPerHost: { prefix: "storefront" },
      extraEnvVars: [],
      autoscaling: { enabled: false },
      search: { enabled: false },
    }),
    "values.schema.json": JSON.stringify({ type: "object", properties: { replicaCount: { type: "integer" } } }),
    "crds/baskets.yaml": crd(appVersion),
    "templates/deployment.yaml": deployment,
    "templates/hooks.yaml": hooks,
    "templates/secret.yaml": `apiVersion: v1
kind: Secret
metadata: { name: {{ include "common.name" . }} }
data: { password: {{ include "common.password" . | quote }} }
`,
    ...below("charts/common", common),
    ...below("charts/search", settingsChart("search")),
    ...below("charts/cache", settingsChart("cache")),
    ...below("charts/search/charts/index", settingsChart("index")),
  };
}
