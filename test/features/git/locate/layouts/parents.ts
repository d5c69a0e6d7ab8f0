// Layouts whose values stand in the Application, which an app of apps deploys.
import { parse } from "yaml";
import { appOf, argo, image, type Row, replicas, repoURL } from "../layout.ts";
import { chart } from "./charts.ts";
import { bases } from "./kustomize.ts";

const application = (name: string, source: string) => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: ${name}
  namespace: argocd
spec:
  destination:
    namespace: shop
  source:
    repoURL: ${repoURL}
    targetRevision: main
${source.replaceAll(/^(?=.)/gm, "    ")}`;

const file = "apps/web.yaml";
const parent = argo("root", "apps");
const changes = ["root", "web"];
const set = [image("shop/web:v2")];
const childOf = (name: string, source: string) => appOf(parse(application(name, source)), name);

/** `cart` has the same source as `web`. */
const child = (source: string, files = chart("chart")) => ({
  files: { ...files, [file]: application("web", source), "apps/cart.yaml": application("cart", source) },
  app: childOf("web", source),
  parent,
  others: [childOf("cart", source)],
});
const helm = (settings: string) => `path: chart\nhelm:\n${settings}`;
const tagged = (tag: string) => helm(`  valuesObject:\n    image:\n      tag: ${tag}\n`);
const { parent: _, ...orphan } = child(tagged("v1"));

const fromHelmCharts = (valuesFile: string) => ({
  files: {
    ...chart("chart"),
    "apps/kustomization.yaml": `helmGlobals: { chartHome: ../charts }\nhelmCharts: [{ name: root, valuesFile: ../${valuesFile} }]\n`,
    [valuesFile]: "web:\n  tag: v1\n",
    "charts/root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
    "charts/root/templates/web.yaml": application("web", tagged("{{ .Values.web.tag }}")),
  },
  app: childOf("web", tagged("v1")),
  parent,
  set,
});

export const parentRows: readonly Row[] = [
  {
    name: "the values file of the parent's own helmCharts",
    ...fromHelmCharts("apps/values.yaml"),
    gives: { "apps/values.yaml": ["-  tag: v1", "+  tag: v2"] },
    changes,
    renders: 6,
  },
  {
    name: "a values file of helmCharts outside the parent",
    ...fromHelmCharts("all/values.yaml"),
    gives: /changes a base/,
  },
  {
    name: "valuesObject",
    ...child(tagged("v1")),
    set,
    gives: { [file]: ["-          tag: v1", "+          tag: v2"] },
    changes,
    renders: 6,
  },
  {
    name: "values in a block scalar, without the key",
    ...child(helm("  values: |\n    # Production\n    service:\n      port: 8080\n  releaseName: web\n")),
    set: [replicas(3)],
    gives: { [file]: ["+        replicaCount: 3"] },
    changes,
    renders: 6,
  },
  {
    name: "parameters",
    ...child(helm('  parameters:\n  - name: service.port\n    value: "2"\n  - name: replicaCount\n    value: "2"\n')),
    set: [replicas(3), image("shop/web:0123")],
    gives: {
      [file]: [
        '-        value: "2"',
        '+        value: "3"',
        "+      - name: image.tag",
        "+        forceString: true",
        '+        value: "0123"',
      ],
    },
    changes,
    renders: 8,
  },
  {
    name: "kustomize.images",
    ...child("path: overlays/staging\nkustomize:\n  images:\n  - shop/web=mirror.example.com/web:v1\n", bases),
    set: [image("mirror.example.com/web:v2")],
    gives: { [file]: ["-      - shop/web=mirror.example.com/web:v1", "+      - shop/web=mirror.example.com/web:v2"] },
    changes,
    renders: 6,
  },
  {
    name: "two apps have a chart's defaults and no values",
    ...child("path: chart\n"),
    set,
    gives: { [file]: ["+    helm:", "+      valuesObject:", "+        image:", "+          tag: v2"] },
    changes,
    renders: 10,
  },
  {
    name: "the parent is a chart",
    files: {
      ...chart("chart"),
      "apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
      "apps/values.yaml": "apps:\n  cart:\n    tag: v1\n  web:\n    tag: v1 # web\n",
      "apps/templates/apps.yaml": `{{ range $name, $app := .Values.apps }}\n---\n${application("{{ $name }}", tagged("{{ $app.tag }}"))}{{ end }}\n`,
    },
    app: childOf("web", tagged("v1")),
    parent,
    set,
    gives: { "apps/values.yaml": ["-    tag: v1 # web", "+    tag: v2 # web"] },
    changes,
    renders: 6,
  },
  {
    name: "the parent's file has the value, and the cluster not yet",
    ...child(tagged("v2")),
    app: childOf("web", tagged("v1")),
    set,
    gives: /^already-so/,
  },
  { name: "no app deploys the Application", ...orphan, set, gives: /The app's own definition may set it/ },
];
