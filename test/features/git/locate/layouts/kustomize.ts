// Layouts with Kustomize, after its own examples, podinfo's overlays and argocd-example-apps' kustomize-guestbook.
import { argo, deployment, image, type Row, replicas, service, variable } from "../layout.ts";

const logLevel = "          env:\n            - name: LOG_LEVEL\n              value: info\n";
const overlay = (more: string) => `resources:\n- ../../base\n${more}`;
export const bases = {
  "base/kustomization.yaml": "resources:\n- deployment.yaml\n- service.yaml\n",
  "base/deployment.yaml": deployment("web", "shop/web:1.0", 2, logLevel),
  "base/service.yaml": service,
  "overlays/staging/kustomization.yaml": overlay(""),
};
const file = "overlays/prod/kustomization.yaml";
const app = argo("prod", "overlays/prod");
const others = [argo("staging", "overlays/staging")];
const prod = (more: string, files = {}) => ({ files: { ...bases, [file]: overlay(more), ...files }, app, others });
const set = [image("shop/web:1.10")];
const digest = `sha256:${"ab".repeat(32)}`;
const tagged = "images:\n- name: shop/web\n  newTag: v1 # released on Monday\n";
const patch = (spec: string) => `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n${spec}`;
const withWorker = {
  "base/kustomization.yaml": "resources:\n- deployment.yaml\n- worker.yaml\n",
  "base/worker.yaml": deployment("worker", "shop/web:1.0"),
};
const entry = ["+images:", "+- name: shop/web", '+  newTag: "1.10"'];

const onProduction = {
  files: {
    "web/kustomization.yaml": "resources:\n- web.yaml\n",
    "web/web.yaml": deployment("web", "shop/web:v1"),
    "web-dev/kustomization.yaml": "resources:\n- ../web\n",
  },
  app: argo("web-dev", "web-dev"),
  set,
};

export const kustomizeRows: readonly Row[] = [
  {
    name: "web-dev includes web, whose app the bot does not know",
    ...onProduction,
    gives: { "web-dev/kustomization.yaml": entry },
  },
  {
    name: "an approved edit of web stays there",
    ...onProduction,
    approvedFiles: ["web/kustomization.yaml"],
    gives: { "web/kustomization.yaml": entry },
  },
  {
    name: "newTag in the overlay, which must stay a text",
    ...prod(tagged),
    set,
    gives: { [file]: ["-  newTag: v1 # released on Monday", '+  newTag: "1.10" # released on Monday'] },
  },
  {
    name: "a placeholder with newName, and another registry",
    ...prod("images:\n- name: redis\n  newTag: v1\n- name: shop/web\n  newName: old.example.com/web\n  newTag: v1\n"),
    set: [image("new.example.com:5000/web:v2")],
    gives: {
      [file]: [
        "-  newName: old.example.com/web",
        "+  newName: new.example.com:5000/web",
        "-  newTag: v1",
        "+  newTag: v2",
      ],
    },
  },
  {
    name: "a tag gets a digest",
    ...prod(tagged),
    set: [image(`shop/web:v1@${digest}`)],
    gives: { [file]: [`+  digest: ${digest}`] },
  },
  {
    name: "a digest becomes a tag",
    ...prod(`images:\n- name: shop/web\n  digest: ${digest}\n`),
    set: [image("shop/web:v2")],
    gives: { [file]: [`-  digest: ${digest}`, "+  newTag: v2"] },
  },
  { name: "the image is only in the base", ...prod(""), set, gives: { [file]: entry } },
  { name: "the bot knows no other app of the base", ...prod(""), others: [], set, gives: { [file]: entry } },
  {
    name: "the count is only in the base, and the overlay has a prefix",
    ...prod("namePrefix: prod-\n"),
    workload: "prod-web",
    set: [replicas(5)],
    gives: { [file]: ["+replicas:", "+- name: web", "+  count: 5"] },
  },
  {
    name: "replicas in the overlay",
    ...prod("replicas:\n- name: worker\n  count: 4\n- name: web\n  count:  4\n", withWorker),
    set: [replicas(5)],
    gives: { [file]: ["-  count:  4", "+  count:  5"] },
  },
  {
    name: "a strategic patch in a file",
    ...prod("patches:\n- path: scale.yaml\n", { "overlays/prod/scale.yaml": patch("  replicas: 4\n") }),
    set: [replicas(5)],
    gives: { "overlays/prod/scale.yaml": ["-  replicas: 4", "+  replicas: 5"] },
  },
  {
    name: "an inline strategic patch",
    ...prod(`patches:\n- patch: |-\n    ${patch("  replicas: 4").replaceAll("\n", "\n    ")}\n`),
    set: [replicas(5)],
    gives: { [file]: ["-      replicas: 4", "+      replicas: 5"] },
  },
  {
    name: "an inline JSON patch",
    ...prod(
      "patches:\n- target: {kind: Deployment, name: web}\n  patch: |\n    - op: replace\n      path: /spec/template/spec/containers/0/image\n      value: shop/web:1.5\n",
    ),
    set,
    gives: { [file]: ["-      value: shop/web:1.5", "+      value: shop/web:1.10"] },
  },
  {
    name: "a JSON patch in a file",
    ...prod("patches:\n- target: {kind: Deployment}\n  path: scale.json\n", {
      "overlays/prod/scale.json": '[{"op": "replace", "path": "/spec/replicas", "value": 4}]',
    }),
    set: [replicas(5)],
    gives: {
      "overlays/prod/scale.json": [
        '-[{"op": "replace", "path": "/spec/replicas", "value": 4}]',
        '+[{"op": "replace", "path": "/spec/replicas", "value": 5}]',
      ],
    },
  },
  {
    name: "a component that two overlays use",
    ...prod("components:\n- ../../components/version\n", {
      "components/version/kustomization.yaml": `apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n${tagged}`,
      "overlays/qa/kustomization.yaml": overlay("components:\n- ../../components/version\n"),
    }),
    set,
    gives: { [file]: entry },
  },
  {
    name: "regions that share an overlay",
    ...prod(tagged, {
      "overlays/eu/kustomization.yaml": "resources:\n- ../prod\n",
      "overlays/us/kustomization.yaml": "resources:\n- ../prod\n",
    }),
    app: argo("eu", "overlays/eu"),
    set,
    gives: { "overlays/eu/kustomization.yaml": entry },
  },
  {
    name: "a cluster's folder that includes the only user of an overlay",
    ...prod(tagged, { "clusters/prod/kustomization.yaml": "resources:\n- ../../overlays/prod\n" }),
    app: argo("cluster", "clusters/prod"),
    set: [image("shop/web:v2")],
    gives: { [file]: ["-  newTag: v1 # released on Monday", "+  newTag: v2 # released on Monday"] },
  },
  {
    name: "no overlays: the manifest is beside the kustomization",
    files: {
      "web/kustomization.yaml": "namePrefix: kustomize-\nresources:\n- web.yaml\n",
      "web/web.yaml": deployment("web", "shop/web:1.0"),
    },
    app: argo("web", "web"),
    workload: "kustomize-web",
    set,
    gives: { "web/web.yaml": ["-          image: shop/web:1.0", "+          image: shop/web:1.10"] },
  },
  {
    name: "a folder named base that only this app includes",
    files: {
      "shop/kustomization.yaml": "resources:\n- base/web.yaml\n",
      "shop/base/web.yaml": deployment("web", "shop/web:1.0"),
    },
    app: argo("shop", "shop"),
    set: [replicas(3)],
    gives: { "shop/base/web.yaml": ["-  replicas: 2", "+  replicas: 3"] },
  },
  {
    name: "a base in the app's folder that an overlay includes too",
    files: { ...bases, "kustomization.yaml": "resources:\n- base\n" },
    app: argo("shop", "."),
    set,
    gives: { "kustomization.yaml": entry },
  },
  {
    name: "a rollback of an image and of a variable in a patch",
    ...prod(`${tagged}patches:\n- path: env.yaml\n`, {
      "overlays/prod/env.yaml": patch(
        `  template:\n    spec:\n      containers:\n        - name: app\n${logLevel.replace("info", "debug")}`,
      ),
    }),
    set: [image("shop/web:v0"), variable("LOG_LEVEL", "warn")],
    gives: {
      [file]: ["-  newTag: v1 # released on Monday", "+  newTag: v0 # released on Monday"],
      "overlays/prod/env.yaml": ["-              value: debug", "+              value: warn"],
    },
    renders: 3,
  },
  {
    name: "a worker has the same image",
    ...prod(tagged, withWorker),
    set,
    gives: { [file]: ["-  newTag: v1 # released on Monday", '+  newTag: "1.10" # released on Monday'] },
    renders: 3,
  },
  {
    name: "the configuration names the base",
    ...prod(""),
    place: { file: "base/deployment.yaml", path: null },
    set,
    gives: { "base/deployment.yaml": ["-          image: shop/web:1.0", "+          image: shop/web:1.10"] },
    changes: ["prod", "staging"],
    renders: 5,
  },
  {
    name: "the file of Argo CD Image Updater",
    ...prod("", { "overlays/prod/.argocd-source-prod.yaml": "kustomize:\n  images:\n  - shop/web:1.4\n" }),
    set,
    gives:
      /^owner-reverts: Argo CD Image Updater sets the image of Deployment shop\/web in overlays\/prod\/.argocd-source-prod.yaml/,
  },
];
