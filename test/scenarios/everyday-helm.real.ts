// Tests `set env`, `set resources`, `set config`, `autoscale` and `expand` through the real Helm on the real API server,
// each with its undo. The test plays the CSI driver.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { stringify } from "yaml";
import type { Json, JsonObject } from "../../src/core/json/json.ts";
import { createVolumeFor, growWhenAsked } from "../cluster/claims.ts";
import { openRealHelm } from "../cluster/company/helm.ts";
import { startTestCluster } from "../cluster/start.ts";
import { ana } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";
import { autoscaler, deployment, kubectlIn, variables } from "./everyday/objects.ts";
import { startStage } from "./everyday/stage.ts";

interface Release {
  /** Also of its objects. */
  readonly name: string;
  readonly templates: Readonly<Record<string, string>>;
  readonly values: JsonObject;
}

interface Row extends Release {
  readonly about: string;
  readonly verb: string;
  readonly kind: string;
  readonly words: string;
  /** A JSONPath, and what the object has there afterwards. */
  readonly gives: readonly [string, Json];
  /** Runs after the change. */
  readonly check?: () => Promise<void>;
}

const namespace = "everyday-helm";
const cluster = await startTestCluster();
const helm = await openRealHelm({ after }, cluster);
const kubectl = kubectlIn(cluster, namespace);
const { env, start, run, undo, undoCommand, returned } = await startStage({ after }, cluster, {
  namespaces: [namespace],
  reads: "secrets",
  kinds: "secrets,configmaps,deployments.apps,horizontalpodautoscalers.autoscaling,persistentvolumeclaims",
});
after(async () => {
  await kubectl.run(`delete --wait=false namespace ${namespace}`);
  await cluster.stop();
});

/** `rest` goes into the container. */
const deploymentTemplate = (rest: string) => `apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ .Release.Name }} }
spec:
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata: { labels: { app: {{ .Release.Name }} } }
    spec:
      containers:
        - name: app
          image: registry.test/app:v1
          ${rest}
`;
const envAsList = { "app.yaml": deploymentTemplate("env: {{- toYaml .Values.env | nindent 12 }}") };
const envAsMap = {
  "app.yaml": deploymentTemplate(`env:
            {{- range $name, $value := .Values.env }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}`),
};
const resources = { "app.yaml": deploymentTemplate("resources: {{- toYaml .Values.resources | nindent 12 }}") };
const configTemplate = (data: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: {{ .Release.Name }} }\ndata:\n  ${data}\n`;
const readsSettings = { envFrom: [{ configMapRef: { name: "settings" } }] };
const checksum = { "checksum/config": "{{ include (print $.Template.BasePath `/config.yaml`) . | sha256sum }}" };
/** Without the quotes that YAML puts around a template's action. */
const withNumbers = (object: JsonObject) => stringify(object).replaceAll(/"(\{\{.*?\}\})"/g, "$1");

const rows: readonly Row[] = [
  {
    about: "in a list of variables",
    name: "list",
    templates: envAsList,
    values: { env: variables({ A: "1", KEPT: "x", OLD: "o" }) },
    verb: "set env",
    kind: "deployment",
    words: "A=1.10 E= OLD-",
    gives: [".spec..env", [...variables({ A: "1.10", KEPT: "x" }), { name: "E" }]],
  },
  {
    about: "in a map of variables",
    name: "map",
    templates: envAsMap,
    values: { env: { A: 1, KEPT: "x", OLD: true } },
    verb: "set env",
    kind: "deployment",
    words: "A=no C=007 OLD-",
    gives: [".spec..env", variables({ A: "no", C: "007", KEPT: "x" })],
  },
  {
    about: "where the chart has numbers",
    name: "sized",
    templates: resources,
    values: { resources: { requests: { cpu: 0.7 }, limits: { cpu: 1, memory: "1Gi" } } },
    verb: "set resources",
    kind: "deployment",
    words: "--requests cpu=0.3 --limits cpu=0,memory=1.5Gi",
    gives: [".spec..resources", { requests: { cpu: "300m" }, limits: { memory: "1536Mi" } }],
  },
  {
    about: "which restarts the user without a checksum",
    name: "settings",
    templates: {
      "config.yaml": configTemplate("LEVEL: {{ .Values.level | quote }}"),
      "summed.yaml": JSON.stringify(deployment("summed", readsSettings, checksum), null, 2),
      "unsummed.yaml": stringify(deployment("unsummed", readsSettings)),
    },
    values: { level: "info" },
    verb: "set config",
    kind: "configmap",
    words: "LEVEL=1.10",
    gives: [".data", { LEVEL: "1.10" }],
    async check() {
      assert.equal(await kubectl.restartedAt("summed"), "");
      assert.notEqual(await kubectl.restartedAt("unsummed"), "");
      const revisions = String.raw`.items[*].metadata.annotations.deployment\.kubernetes\.io/revision`;
      assert.equal(await kubectl.field("deployment summed unsummed", revisions), "2 2");
    },
  },
  {
    about: "which the real controller follows",
    name: "scaled",
    templates: {
      "app.yaml": deploymentTemplate(""),
      "hpa.yaml": withNumbers(
        autoscaler("scaled", { minReplicas: "{{ .Values.min }}", maxReplicas: "{{ .Values.max }}" }),
      ),
    },
    values: { min: 1, max: 3 },
    verb: "autoscale",
    kind: "hpa",
    words: "--min 2 --max 4",
    gives: [".spec.maxReplicas", 4],
    check: async () => assert.equal(await kubectl.field("deployment/scaled", ".spec.replicas"), "2"),
  },
];

async function install({ name, templates, values }: Release): Promise<void> {
  const chart = await helm.pack({
    "Chart.yaml": `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`,
    "values.yaml": stringify(values),
    ...Object.fromEntries(Object.entries(templates).map(([file, text]) => [`templates/${file}`, text])),
  });
  await helm.run("install", name, chart, "-n", namespace, "--wait", "--timeout=60s");
}

/** The object, and how many revisions its release has. */
async function stateOf(kind: string, name: string) {
  const { version } = JSON.parse(await helm.run("status", name, "-n", namespace, "-o", "json"));
  return { object: await kubectl.stored(`${kind}/${name}`), version };
}

describe("everyday changes through Helm", { concurrency: 2 }, () => {
  test("a change for a time returns by another upgrade", async () => {
    await install({ name: "timed", templates: envAsMap, values: { env: { LEVEL: "info" } } });
    const before = await stateOf("deployment", "timed");
    const card = await run(`set env ${namespace}/timed LEVEL=debug TRACE=1 --via helm for 1m`);
    assert.equal(await kubectl.field("deployment/timed", ".spec..env[*].value"), "debug 1");
    await returned(card);
    assert.deepEqual(await stateOf("deployment", "timed"), { ...before, version: 3 });
  });

  for (const row of rows)
    test(`${row.verb} ${row.about}, and its undo`, async () => {
      const { name, verb, kind, words, gives } = row;
      await install(row);
      const before = await stateOf(kind, name);
      const card = await run(`${verb} ${namespace}/${kind}/${name} ${words} --via helm`);
      assert.deepEqual(JSON.parse(await kubectl.field(`${kind}/${name}`, gives[0])), gives[1]);
      await row.check?.();
      await undo(card);
      assert.deepEqual(await stateOf(kind, name), { ...before, version: 3 });
    });

  test("set resources is undone by another upgrade when the pods crash", async () => {
    await install({ name: "worse", templates: resources, values: { resources: { limits: { cpu: 0.5 } } } });
    const before = await stateOf("deployment", "worse");
    const card = await run(`set resources ${namespace}/worse --limits cpu=0.3,memory=1.5Gi --via helm --undo-if-worse`);
    await kubectl.run("annotate pods -l app=worse countersign.test/fate=crash-loop");
    assert.match(await cardSaying(env, card, /Undone and verified|NOT undone|No undo/), /Undone and verified/);
    assert.deepEqual(await stateOf("deployment", "worse"), { ...before, version: 3 });
  });

  test("set config takes a long text from a file, and its undo restores the old one", async () => {
    const text = (level: string) =>
      `level: ${level}\n${Array.from({ length: 200 }, (_, index) => `route${index}: /path/${index}\n`).join("")}`;
    const templates = { "config.yaml": configTemplate("app.yaml: | {{- .Values.file | nindent 4 }}") };
    await install({ name: "filed", templates, values: { file: text("info") } });
    const before = await stateOf("configmap", "filed");
    const card = await run(async () => {
      const fileIds = [env.slack.as(ana).upload("app.yaml", text("debug")).id];
      const command = `@countersign set config ${namespace}/filed --from-file app.yaml --via helm`;
      await env.slack.as(ana).say("#general", command, { fileIds });
      return env.card((one) => /filed.*waits to be approved/.test(one.text));
    });
    assert.deepEqual(JSON.parse(await kubectl.field("configmap/filed", ".data")), { "app.yaml": text("debug") });
    await undo(card);
    assert.deepEqual(await stateOf("configmap", "filed"), { ...before, version: 3 });
  });

  test("expand is done when the claim has the capacity, and has no undo", async () => {
    const claim = await createVolumeFor(cluster, { namespace, name: "data", size: "1Gi" });
    const templates = { "claim.yaml": stringify(claim).replace("storage: 1Gi", "storage: {{ .Values.size }}") };
    await install({ name: "data", templates, values: { size: "1Gi" } });
    const card = await start(`expand ${namespace}/pvc/data 1.5Gi --via helm`);
    await growWhenAsked(cluster, { namespace, name: "data", size: "1536Mi" });
    await cardSaying(env, card, /Done and verified/);
    assert.match(await helm.run("get", "manifest", "data", "-n", namespace), /storage: (1\.5Gi|1536Mi)/);
    assert.equal(undoCommand(card), undefined);
  });
});

test("the bot has logged no error", () => {
  assert.deepEqual(
    env.faults.filter((fault) => fault.startsWith("error")),
    [],
  );
});
