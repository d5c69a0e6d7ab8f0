// Layouts in which a field is added or removed: variables, resources and the keys of a ConfigMap.
import { argo, configMap, deployment, image, inContainer, key, noVariable, type Row, variable } from "../layout.ts";
import { chart } from "./charts.ts";
import { bases } from "./kustomize.ts";

const added = (text: string) => text.split("\n").map((line) => `+${line}`);
const removed = (text: string) => text.split("\n").map((line) => `-${line}`);
const newVariable = { set: [variable("MODE", "no")], undo: [noVariable("MODE")] };
const newLimit = {
  set: [inContainer("resources", { limits: { memory: "1Gi" } })],
  undo: [inContainer("resources.limits", undefined)],
};
const newKey = { kind: "ConfigMap", set: [key("image", "1.10")], undo: [key("image", undefined)] } as const;

const manifest = "web/web.yaml";
const plain = (text: string) => ({ files: { [manifest]: text }, app: argo("web", "web") });
const web = (more = "") => deployment("web", "shop/web:1.0", 2, more);
const env = "          env:\n            # Why.\n            - name: A\n              value: '007' # octal?\n";
const mode = '            - name: MODE\n              value: "no"';

export const plainFieldRows: readonly Row[] = [
  { name: "a new variable", ...plain(web(env)), ...newVariable, gives: { [manifest]: added(mode) } },
  {
    name: "the first variable, with CRLF",
    ...plain(web().replaceAll("\n", "\r\n")),
    ...newVariable,
    gives: { [manifest]: added(`          env:\n${mode}`) },
  },
  {
    name: "the last variable is removed, and the comment above it stays",
    ...plain(web(env)),
    set: [noVariable("A")],
    gives: { [manifest]: removed("          env:\n            - name: A\n              value: '007' # octal?") },
  },
  {
    name: "a value becomes a reference",
    ...plain(web(env)),
    set: [{ ...noVariable("A"), value: { name: "A", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } } }],
    gives: {
      [manifest]: [
        "-              value: '007' # octal?",
        ...added("              valueFrom:\n                fieldRef:\n                  fieldPath: metadata.name"),
      ],
    },
    renders: 3,
  },
  {
    name: "resources where there were none",
    ...plain(web()),
    ...newLimit,
    gives: { [manifest]: added("          resources:\n            limits:\n              memory: 1Gi") },
  },
  {
    name: "a key of a ConfigMap, after a file that is YAML itself",
    ...plain(configMap("data:\n  app.yaml: |\n    a: 1\n    # end\n")),
    ...newKey,
    gives: { [manifest]: ['+  image: "1.10"'] },
  },
  {
    name: "one line of a file in a ConfigMap",
    ...plain(configMap("data:\n  app.yaml: |\n    a: 1\n    b: 2\n    c: 3\n")),
    kind: "ConfigMap",
    set: [key("app.yaml", "a: 1\nb: 5\nc: 3\n")],
    gives: { [manifest]: ["-    b: 2", "+    b: 5"] },
  },
  { name: "a variable that Git lacks is removed", ...plain(web()), set: [noVariable("A")], gives: /^already-so/ },
  {
    name: "a container that Git lacks is not added for its image",
    ...plain(web()),
    set: [image("shop/proxy:2", "proxy")],
    gives: /^no-place-in-git/,
  },
  {
    name: "another container has the same variables by an alias",
    ...plain(web(`${env.replace("env:", "env: &env")}        - {name: proxy, image: proxy, env: *env}\n`)),
    ...newVariable,
    gives: /also changes containers.proxy.env of Deployment web/,
  },
  {
    name: "the requests are an alias of the limits",
    ...plain(web("          resources: {limits: &same {cpu: 1}, requests: *same}\n")),
    set: [inContainer("resources.requests.cpu", "500m")],
    gives: /No YAML or JSON file of the app sets it in a way that the bot can edit/,
  },
  {
    name: "another app has the same file",
    ...plain(web()),
    others: [argo("canary", "web")],
    ...newVariable,
    gives: /also changes canary/,
  },
];

const overlay = "overlays/prod/kustomization.yaml";
const prod = (more = "", files = {}) => ({
  files: { ...bases, [overlay]: `resources:\n- ../../base\n${more}`, ...files },
  app: argo("prod", "overlays/prod"),
  others: [argo("staging", "overlays/staging")],
});
const overWeb = (text: string) =>
  ({
    ...prod("", { "base/kustomization.yaml": "resources: [web.yaml]\n", "base/web.yaml": text }),
    tidiesPatches: true,
  }) as const;
const second = "/spec/template/spec/containers/0/env/1";
const header = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n";
const inApp = "  template:\n    spec:\n      containers:\n      - name: app\n";
const inline = (text: string, kind = "Deployment") =>
  added(`patches:\n- target:\n    kind: ${kind}\n    name: web\n  patch: |-\n${text.replaceAll(/^/gm, "    ")}`);
const merging = (text: string) => inline(header + inApp + text.replaceAll(/^/gm, "        "));
const testsApp = "- op: test\n  path: /spec/template/spec/containers/0/name\n  value: app\n";
const generator = "configMapGenerator:\n- name: web\n  literals:\n  - a=1\n";

export const kustomizeFieldRows: readonly Row[] = [
  {
    name: "a new variable gets a patch in the overlay, which has a prefix",
    ...prod("namePrefix: prod-\n"),
    workload: "prod-web",
    ...newVariable,
    gives: { [overlay]: merging('env:\n- name: MODE\n  value: "no"') },
  },
  {
    name: "a variable that is only in the base",
    ...prod(),
    set: [variable("LOG_LEVEL", "warn")],
    gives: { [overlay]: merging("env:\n- name: LOG_LEVEL\n  value: warn") },
  },
  {
    name: "a variable of the base is removed",
    ...prod(),
    set: [noVariable("LOG_LEVEL")],
    undo: [variable("LOG_LEVEL", "info")],
    gives: { [overlay]: merging('env:\n- name: LOG_LEVEL\n  "$patch": delete') },
  },
  {
    name: "resources go into the patch that the overlay has",
    ...prod("patches:\n- path: scale.yaml\n", { "overlays/prod/scale.yaml": `${header}  replicas: 4\n` }),
    ...newLimit,
    gives: {
      "overlays/prod/scale.yaml": added(
        "  template:\n    spec:\n      containers:\n        - name: app\n          resources:\n            limits:\n              memory: 1Gi",
      ),
    },
  },
  {
    name: "a variable must follow the one that it refers to",
    ...prod(),
    set: [variable("MODE", "$(LOG_LEVEL)")],
    undo: [noVariable("MODE")],
    gives: {
      [overlay]: inline(
        `${testsApp}- op: add\n  path: /spec/template/spec/containers/0/env/-\n  value:\n    name: MODE\n    value: "$(LOG_LEVEL)"`,
      ),
    },
    renders: 3,
  },
  {
    name: "a key of the base's ConfigMap",
    ...prod("", { "base/service.yaml": configMap("data:\n  a: b\n") }),
    ...newKey,
    gives: { [overlay]: inline(configMap('data:\n  image: "1.10"'), "ConfigMap") },
  },
  {
    name: "a key of a generated ConfigMap",
    ...prod(`${generator}  options: {disableNameSuffixHash: true}\n`),
    ...newKey,
    gives: { [overlay]: ["+  - image=1.10"] },
  },
  {
    name: "a literal whose value has quotes",
    ...prod(`${generator}  options: {disableNameSuffixHash: true}\n`),
    kind: "ConfigMap",
    set: [key("a", '"b"')],
    gives: { [overlay]: ["-  - a=1", String.raw`+  - "a='\"b\"'"`] },
  },
  {
    name: "the base's second variable gets a merge patch, which the undo removes",
    ...overWeb(web(`${env}${mode}\n`)),
    set: [variable("MODE", "fast")],
    undo: [variable("MODE", "no")],
    gives: { [overlay]: merging("env:\n- name: MODE\n  value: fast") },
  },
  {
    name: "a variable that refers to another keeps its place, and the undo removes its patch",
    ...overWeb(web(`${env}${mode.replace("no", "$(A)")}\n`)),
    set: [variable("MODE", "$(A)/b")],
    undo: [variable("MODE", "$(A)")],
    gives: {
      [overlay]: inline(
        `${testsApp}- op: test\n  path: ${second}/name\n  value: MODE\n- op: replace\n  path: ${second}/value\n  value: "$(A)/b"`,
      ),
    },
    renders: 4,
  },
  {
    name: "two containers share a patch, which the undo removes",
    ...overWeb(web(`${env}        - name: proxy\n          image: proxy\n`)),
    set: [variable("A", "b"), inContainer("resources.limits.cpu", "1m", "proxy")],
    undo: [variable("A", "007"), inContainer("resources.limits.cpu", undefined, "proxy")],
    gives: {
      [overlay]: [
        ...merging("env:\n- name: A\n  value: b"),
        ...added("          - name: proxy\n            resources:\n              limits:\n                cpu: 1m"),
      ],
    },
    renders: 7,
  },
  {
    name: "a key of the base's generator is merged, and the undo removes it",
    ...prod("configMapGenerator:\n- name: web\n  behavior: merge\n  literals:\n  - b=2\n", {
      "base/kustomization.yaml": `${generator}  options: {disableNameSuffixHash: true}\n`,
    }),
    kind: "ConfigMap",
    tidiesPatches: true,
    set: [key("a", "3")],
    undo: [key("a", "1")],
    gives: { [overlay]: ["+  - a=3"] },
  },
];

const values = "chart/values-prod.yaml";
const withChart = (own: string, defaults: string, more: string, files = {}) => ({
  files: { ...chart("chart", { values: defaults, image: "shop/web:1", count: "1", more }), [values]: own, ...files },
  app: argo("prod", { path: "chart", helm: { valueFiles: ["values-prod.yaml"] } }),
});
const ownEnv = "          env:\n            - {name: PORT, value: '80'}\n";
const asList = `${ownEnv}          {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}\n`;
const asMap = `${ownEnv}          {{- range $name, $value := .Values.env }}\n            - {name: {{ $name }}, value: {{ quote $value }} }\n          {{- end }}\n`;
const listed = "extraEnv:\n  - name: A\n    value: b\n";

export const helmFieldRows: readonly Row[] = [
  {
    name: "a list that only the template names",
    ...withChart("# Production\n", "", asList),
    ...newVariable,
    gives: { [values]: added('extraEnv:\n  - name: MODE\n    value: "no"') },
  },
  {
    name: "a list of the defaults is copied, because Helm replaces it",
    ...withChart("a: 1\n", listed, asList),
    set: newVariable.set,
    gives: { [values]: added(`${listed}  - name: MODE\n    value: "no"`) },
  },
  {
    name: "a list with a credential is not copied",
    ...withChart("a: 1\n", "extraEnv:\n  - {name: DB_PASSWORD, value: correct-horse}\n", asList),
    ...newVariable,
    gives: /chart\/values.yaml at extraEnv changes a base/,
  },
  {
    name: "the last item is removed, and the defaults have others",
    ...withChart(listed, listed.replace("A", "C"), asList),
    set: [noVariable("A")],
    gives: { [values]: [...removed(listed.trimEnd()), "+extraEnv: []"] },
    renders: 4,
  },
  {
    name: "a map of variables",
    ...withChart("env:\n  Z: b\n", "env: {}\n", asMap),
    ...newVariable,
    gives: { [values]: ['+  MODE: "no"'] },
  },
  ...["1.10", "007", "1e3", "~", ""].map((value) => ({
    name: `the text “${value}” in a map of variables`,
    ...withChart("env:\n  Z: b\n", "env: {}\n", asMap),
    set: [{ ...noVariable("MODE"), value: { name: "MODE", value } }],
    undo: [noVariable("MODE")],
    gives: { [values]: [`+  MODE: "${value}"`] },
  })),
  ...["1.10", "no", "007"].map((value) => ({
    name: `the text “${value}” in place of a number in a map of variables`,
    ...withChart("env:\n  MODE: 5\n", "env: {}\n", asMap),
    set: [variable("MODE", value)],
    gives: { [values]: ["-  MODE: 5", `+  MODE: "${value}"`] },
  })),
  {
    name: "a text that a map of variables would render as a number",
    ...withChart("env:\n  Z: b\n", "env: {}\n", asMap.replace("quote ", "")),
    set: [variable("Z", "1.10")],
    gives: /Its template is .* No key that the bot has tried/,
  },
  {
    name: "a variable of the defaults' map is removed",
    ...withChart("a: 1\n", "env:\n  MODE: x\n", asMap),
    set: [noVariable("MODE")],
    undo: [variable("MODE", "x")],
    gives: { [values]: ["+env:", "+  MODE: null"] },
  },
  {
    name: "resources where there were none",
    ...withChart(
      "a: 1\n",
      "resources: {}\nmetrics:\n  resources: {}\n",
      "          resources: {{ toJson .Values.resources }}\n",
    ),
    ...newLimit,
    gives: { [values]: added("resources:\n  limits:\n    memory: 1Gi") },
  },
  {
    name: "a key of a ConfigMap",
    ...withChart("config:\n  a: b\n", "", "", {
      "chart/templates/config.yaml": configMap("data: {{ toJson .Values.config }}\n"),
    }),
    ...newKey,
    gives: { [values]: ['+  image: "1.10"'] },
  },
  {
    name: "a template has the value, and the app's definition has the same word",
    ...withChart("", "", ownEnv.replace("80", "main")),
    set: [variable("PORT", "81")],
    gives: /^no-place-in-git(?!.*own definition)/,
  },
  {
    name: "a worker gets the same variables",
    ...withChart("", "extraEnv: []\n", asList, {
      "chart/templates/worker.yaml": deployment("worker", "worker", 1, asList),
    }),
    ...newVariable,
    gives: /values-prod.yaml at extraEnv also changes containers.app.env of Deployment worker/,
  },
];
