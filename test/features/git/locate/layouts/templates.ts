// Charts in which no edit is right, and what the refusal says about them.
import { argo, deployment, inContainer, type Row, replicas } from "../layout.ts";
import { chart } from "./charts.ts";

const limits = "          resources: { limits: { memory: {{ .Values.resources.limits.memory }} } }\n";

export const templateRows: readonly Row[] = [
  {
    name: "a count that the template fixes is blamed on no other workload's key or file",
    files: {
      ...chart("chart", { image: "shop/web:v1", count: "1", values: "proxy:\n  count: 1\n" }),
      "chart/templates/proxy.yaml": deployment("proxy", "shop/proxy:v1", "{{ .Values.proxy.count }}"),
      "chart/scripts/retry.sh": "count=1\n",
      "chart/prod.yaml": "region: eu\n",
    },
    app: argo("web", { path: "chart", helm: { valueFiles: ["prod.yaml"] } }),
    set: [replicas(3)],
    gives:
      /shop\/web\. Its template is (chart\/templates\/deployment\.yaml)\. No key [^.]*\. The present value is in \1:8\.$/,
  },
  {
    name: "a key that feeds two workloads is named, and not called missing",
    files: {
      ...chart("chart", {
        image: "shop/web:v1",
        count: "1",
        more: limits,
        values: 'resources:\n  limits:\n    memory: "\\x31Gi"\n',
      }),
      "chart/templates/proxy.yaml": deployment("proxy", "shop/proxy:v1", 1, limits),
    },
    app: argo("web", "chart"),
    set: [inContainer("resources.limits.memory", "2Gi")],
    gives: /An edit of chart\/values\.yaml at resources\.limits\.memory also changes(?!.*No file)/,
  },
];
