// Small charts that join their values as `helm create` and Bitnami's charts do.
import { deployment } from "../layout.ts";

interface Parts {
  readonly values?: string;
  readonly image?: string;
  readonly count?: string;
  /** Continues the Deployment's metadata. */
  readonly metadata?: string;
  /** Continues the container. */
  readonly more?: string;
}

const created =
  'replicaCount: 1\n\nimage:\n  repository: shop/web\n  # Overrides the appVersion.\n  tag: ""\n\nservice:\n  port: 80\n';

/** It renders one Deployment with the chart's name. */
export function chart(folder: string, parts: Parts = {}, name = "web"): Readonly<Record<string, string>> {
  const image = parts.image ?? '"{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"';
  const labels = `  labels:\n    app.kubernetes.io/name: {{ .Chart.Name }}\n${parts.metadata ?? ""}`;
  const template = deployment("{{ .Chart.Name }}", image, parts.count ?? "{{ .Values.replicaCount }}", parts.more);
  return {
    [`${folder}/Chart.yaml`]: `apiVersion: v2\nname: ${name}\nversion: 1.0.0\nappVersion: "1.0"\n`,
    [`${folder}/values.yaml`]: parts.values ?? created,
    [`${folder}/templates/deployment.yaml`]: template.replace("spec:\n", `${labels}spec:\n`),
  };
}

export const bitnami: Parts = {
  values:
    'global:\n  imageRegistry: ""\nimage:\n  registry: docker.io\n  repository: shop/web\n  tag: 1.0.0-debian-12-r1\n  digest: ""\nreplicaCount: 1\nmetrics:\n  image:\n    registry: docker.io\n    repository: shop/exporter\n    tag: 1.0.0-debian-12-r1\n',
  image:
    "{{ with .Values.image }}{{ $.Values.global.imageRegistry | default .registry }}/{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag }}{{ end }}{{ end }}",
};

/** A generated password, its checksum, and a test pod with a random name. */
export const randomChart = {
  ...chart("chart", {
    metadata:
      '  annotations:\n    checksum/secret: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}\n',
  }),
  "chart/templates/secret.yaml":
    "apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\nstringData:\n  user: web\n  password: {{ randAlphaNum 24 }}\n",
  "chart/templates/check.yaml": "apiVersion: v1\nkind: Pod\nmetadata:\n  name: check-{{ randAlpha 16 | lower }}\n",
};
