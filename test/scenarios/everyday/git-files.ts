// The repository for the everyday changes through Git: plain manifests, a Kustomize overlay and a chart, each in `apps/NAME`.
import { stringify } from "yaml";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { deployment as plainDeployment } from "../../features/git/locate/layout.ts";
import { autoscaler, container, workload } from "./objects.ts";

/** `more` continues its one container. */
const deployment = (name: string, more = ""): string =>
  plainDeployment(name, "registry.test/app:v1", null, more.replaceAll(/^(?=.)/gm, " ".repeat(10)));

const readsAll = (name: string): string => `envFrom:\n  - configMapRef: { name: ${name} }\n`;

const plainWeb = deployment("plain", `resources: {}\n${readsAll("plain-settings")}`);

const plainSettings = `apiVersion: v1
kind: ConfigMap
metadata:
  name: plain-settings
data:
  MODE: slow
  app.yaml: |
    # The pool.
    size: 5
    wait: 2s
`;

const overlay = `resources: [../../base]
namePrefix: prod-
configMapGenerator:
  - name: settings
    literals: [MODE=slow]
    files: [app.yaml]
    options: { labels: { app: overlay } }
`;

const chartValues = `env:
  LEVEL: info
  VERSION: 1
resources:
  requests:
    cpu: 0.7
  limits:
    cpu: 1 # measured
`;

const chartWeb = deployment(
  "chart",
  `env:
  {{- range $name, $value := .Values.env }}
  - name: {{ $name }}
    value: {{ $value | quote }}
  {{- end }}
resources: {{- toYaml .Values.resources | nindent 12 }}
`,
);

function statefulSet({ spec }: JsonObject): JsonObject {
  const set = workload("StatefulSet", "store", { containers: [container("app")] });
  return { ...set, spec: { ...Object(set.spec), volumeClaimTemplates: [{ metadata: { name: "data" }, spec }] } };
}

/** The claims are the manifests of `uploads` and `data-store-0`, each of 1Gi. */
export const filesWith = ([uploads = {}, data = {}]: readonly JsonObject[]) => ({
  "apps/plain/web.yaml": plainWeb.replaceAll("\n", "\r\n"),
  "apps/plain/settings.yaml": plainSettings,
  "apps/plain/worker.yaml": `${deployment("worker")}---\n${stringify(autoscaler("worker", { maxReplicas: 3 }))}`,
  "apps/plain/storage.yaml": `${stringify(uploads)}---\n${stringify(statefulSet(data))}`,
  "apps/timed/web.yaml": deployment("timed", "env:\n  - name: LEVEL\n    value: info\n"),
  "base/kustomization.yaml": "resources: [web.yaml]\n",
  "base/web.yaml": deployment(
    "web",
    `env:\n  - { name: ZONE, value: a }\n  - { name: LEVEL, value: info }\n${readsAll("settings")}`,
  ),
  "apps/overlay/kustomization.yaml": overlay,
  "apps/overlay/app.yaml": "size: 5\nwait: 2s\n",
  "apps/chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
  "apps/chart/values.yaml": "env: {}\nresources: {}\n",
  "apps/chart/values-prod.yaml": chartValues,
  "apps/chart/templates/web.yaml": chartWeb,
});
