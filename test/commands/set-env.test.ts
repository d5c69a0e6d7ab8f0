// Tests `set env`: the object that it gives, its undo, what its card says, and its risks.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { verbs } from "../../src/commands/index.ts";
import { at, listAt } from "../../src/core/json/json.ts";
import type { Plan } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { commandText } from "../../src/dispatch/resolve/command-text.ts";
import { loadsNewCode } from "../../src/kubernetes/env/loaders.ts";
import { restoreEnv, updateEnv } from "../../src/kubernetes/env/variables.ts";
import { invoke } from "../../src/language/parse/invoke.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { runs } from "../support/property-runs.ts";
import { openVerbHarness } from "./harness.ts";
import { refusedAs } from "./make.ts";

const namespace = "shop";
const text = (name, value) => ({ name, value });
const fromSecret = (name, secret, key) => ({ name, valueFrom: { secretKeyRef: { name: secret, key } } });
const template = (name, containers, initContainers) => ({
  metadata: { labels: { app: name } },
  spec: {
    containers: containers.map((one) => ({ image: "registry.example/web:v1", ...one })),
    ...(initContainers && { initContainers }),
  },
});
const workload = (name, containers, { kind = "Deployment", initContainers, ...spec } = {}) => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name, namespace },
  spec: { selector: { matchLabels: { app: name } }, template: template(name, containers, initContainers), ...spec },
});

const password = "hunter2-Zq81";
const webEnv = [
  text("HOST", "db"),
  text("URL", "http://$(HOST)/x"),
  text("LOG_LEVEL", "info"),
  text("DB_PASSWORD", password),
  fromSecret("SIGNER", "vault", "signer"),
  text("JAVA_OPTS", "-Xmx$(HEAP)"),
];
const objects = [
  rolloutDefinition,
  {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "tuning", namespace },
    data: { POOL: "5", "retry.max": "3" },
  },
  {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "vault", namespace },
    data: { signer: btoa("s3cr3t-Value-77"), SEED: btoa("x") },
  },
  workload("envweb", [{ name: "app", env: webEnv, envFrom: [{ configMapRef: { name: "tuning" } }] }]),
  workload("envsealed", [
    { name: "app", envFrom: [{ secretRef: { name: "vault" }, prefix: "V_" }], command: ["sh", "-c", "run $(MODE)"] },
  ]),
  workload(
    "envpair",
    [
      { name: "app", env: [text("MODE", "a")] },
      { name: "app-proxy", env: [text("MODE", "b")] },
    ],
    {
      kind: "StatefulSet",
      serviceName: "envpair",
      initContainers: [{ name: "setup", image: "registry.example/web:v1" }],
    },
  ),
  workload("envrandom", [{ name: "app", env: [text("PARTNER", "p4Xw9KcT2mQz7Rvb")] }]),
  workload("envtwice", [{ name: "app", env: [text("A", "1"), text("B", "2"), text("A", "3")] }]),
  workload("envshort", [{ name: "app", env: [text("DB_PASSWORD", password)] }], { revisionHistoryLimit: 0 }),
  {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: "envnightly", namespace },
    spec: {
      schedule: "0 3 * * *",
      jobTemplate: {
        spec: { template: { spec: { ...template("n", [{ name: "app" }]).spec, restartPolicy: "Never" } } },
      },
    },
  },
];

let deniedKind = "";
const denies = (_verb, [{ object }]) => (object.kind.kind === deniedKind ? "The policy denies it." : null);
const bench = await openVerbHarness({ checks: { denies } }, objects);
after(() => bench.close());

async function planned(words: string): Promise<Plan> {
  const plan = await bench.plan(`set env ${words}`);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}
const refused = async (words: string) => refusedAs(await bench.plan(`set env ${words}`));

function envsOf({ changes: [{ after: object }] }: Plan) {
  const pod = at(object, "spec", "template", "spec") ?? at(object, "spec", "jobTemplate", "spec", "template", "spec");
  return [...listAt(pod, "containers"), ...listAt(pod, "initContainers")].map((container) => listAt(container, "env"));
}
const undoOf = ({ undo }: Plan): string =>
  undo.kind === "none"
    ? undo.because
    : commandText(verbs.get("set env"), undo.invocation.args).replace(/^set env \S+ /, "");
const remarks = async (words: string) => (await planned(words)).highlights;
const risksOf = async (words: string) =>
  (await planned(words)).risks
    .filter(({ kind }) => /^(secret-reference|loads-code)$/.test(kind))
    .map(({ says }) => says);

test("a variable is replaced in its place, a new one goes last, and values stay text", async () => {
  const plan = await planned("envweb V=1.10 LOG_LEVEL=no EMPTY= JAVA_OPTS-");
  assert.deepEqual(envsOf(plan), [
    [...webEnv.slice(0, 2), text("LOG_LEVEL", "no"), ...webEnv.slice(3, 5), text("V", "1.10"), text("EMPTY", "")],
  ]);
  assert.equal(
    plan.title,
    "Set LOG_LEVEL=no, V=1.10 and EMPTY=“”, and remove JAVA_OPTS, in envweb in shop on production",
  );
  assert.match(undoOf(plan), /^LOG_LEVEL=info V- EMPTY- JAVA_OPTS=\W*Xmx/);
  assert.match(await refused("envweb LOG_LEVEL=info"), /^already-so: \S+ has LOG_LEVEL like this already/);
  assert.match(await refused("envweb 1A=b"), /“1A” is not a valid name/);
  assert.match(await refused("envweb"), /^missing-argument/);
  assert.deepEqual(envsOf(await planned("envnightly A=007")), [[text("A", "007")]]);
});

test("all containers change unless some are chosen, init containers too", async () => {
  const count = async (flags: string) => envsOf(await planned(`envpair X=1 ${flags}`)).map((env) => env.length);
  assert.deepEqual(await count(""), [2, 2, 1]);
  assert.deepEqual(await count("-c app"), [2, 1, 0]);
  assert.deepEqual(await count("--container app*"), [2, 2, 0]);
  assert.deepEqual(await count("-c setup -c app-proxy"), [1, 2, 1]);
  assert.match(await refused("envpair X=1 -c ap"), /no container “ap”. Its containers: app, app-proxy, setup/);
});

test("--from names its variables as kubectl does, and the policy learns the final names", async () => {
  const plan = await planned("envshort X=1 --from cm/tuning --prefix T_");
  const reference = (name, key) => ({ name, valueFrom: { configMapKeyRef: { name: "tuning", key } } });
  assert.deepEqual(envsOf(plan)[0].slice(1), [
    text("T_X", "1"),
    reference("T_POOL", "POOL"),
    reference("T_RETRY_MAX", "retry.max"),
  ]);
  assert.deepEqual(plan.sets, [{ key: "T_X", value: "1" }, { key: "T_POOL" }, { key: "T_RETRY_MAX" }]);
  assert.match(await refused("envshort --from configmap/tuning --keys POL"), /no key “POL”. Did you mean POOL\?/);
  assert.match(await refused("envshort --from configmap/none"), /no ConfigMap none in shop/);
  assert.match(await refused("envshort POOL=1 --from configmap/tuning"), /POOL twice/);
  assert.match(await refused("envshort WORD=hunter2 --prefix DB_PASS"), /^contains-credential/);
});

test("Guarantee (secrets): set env opens no Secret whose keys are typed, and shows no keys of one that the person may not read", async (t) => {
  const whole = await planned("envtwice --from secret/vault");
  assert.deepEqual(envsOf(whole)[0].slice(3), [
    fromSecret("SEED", "vault", "SEED"),
    fromSecret("SIGNER", "vault", "signer"),
  ]);
  assert.doesNotMatch(JSON.stringify(whole), /s3cr3t|czNjcjN0/);
  assert.match((await remarks("envtwice --from secret/absent --keys a")).join(), /has not opened Secret absent/);
  deniedKind = "Secret";
  t.after(() => (deniedKind = ""));
  assert.match(await refused("envtwice --from secret/vault"), /may not read Secret vault. Name its keys with --keys/);
  assert.match((await remarks("envsealed V_SEED=1")).join(), /may override V_SEED of Secret vault/);
});

test("Guarantee (secrets): The undo of set env never spells an old value that is a secret", async () => {
  const plan = await planned("envweb DB_PASSWORD-");
  assert.equal(undoOf(plan), "--from revision/1 --keys DB_PASSWORD");
  const withoutHistory = await planned("envshort DB_PASSWORD-");
  assert.match(undoOf(withoutHistory), /^no command can hold the old values/);
  for (const { title, undo, highlights, risks, sets } of [plan, withoutHistory])
    assert.ok(!JSON.stringify([title, undo, highlights, risks, sets]).includes(password));
});

test("the undo restores references, duplicates, each container's own value, and an order that matters", async () => {
  for (const [name, words] of [
    ["envweb", "SIGNER=none HOST- DB_PASSWORD- NEW=1"],
    ["envweb", "HOST-"],
    ["envpair", "MODE=c"],
    ["envtwice", "A=9"],
  ]) {
    const plan = await planned(`${name} ${words}`);
    const [{ before, after: changed }] = plan.changes;
    assert.match(undoOf(plan), /--from revision\/\d+ --keys/);
    bench.sample.objects.put(changed);
    bench.sample.advance(60_000);
    const undo = await planned(`${name} ${undoOf(plan)}`);
    assert.deepEqual(undo.changes[0].after.spec, before.spec, words);
    assert.match(undo.title, /^Restore /);
    bench.sample.objects.put(before);
    bench.sample.advance(60_000);
  }
  assert.match(await refused("envweb --from revision/99 --keys HOST"), /^no-such-revision/);
});

test("restoring the changed names gives the earlier list, in its order", async () => {
  const name = fc.constantFrom("A", "B", "C", "D");
  const env = fc.array(fc.record({ name, value: fc.constantFrom("1", "2") }, { noNullPrototype: true }), {
    maxLength: 6,
  });
  await fc.assert(
    fc.property(env, env, fc.array(name), (before, set, removed) => {
      const names = [...set.map((one) => one.name), ...removed];
      assert.deepEqual(restoreEnv(updateEnv(before, set, removed), before, names), before);
    }),
    { numRuns: runs(1_000) },
  );
});

test("the card says what is overridden, what shows again, what breaks, and what looks misspelt", async () => {
  for (const [words, line] of [
    ["envweb POOL=9", "This overrides POOL of ConfigMap tuning (envFrom)."],
    ["envsealed V_SEED=1", "This overrides V_SEED of Secret vault (envFrom)."],
    ["envweb SIGNER=none", "SIGNER no longer comes from Secret vault, key signer (valueFrom)."],
    ["envweb HOST-", "$(HOST) in URL will stay as that text: there is no HOST."],
    ["envweb HOST=$(LOG_LEVEL)", "$(LOG_LEVEL) in HOST will stay as that text: LOG_LEVEL is not defined before it."],
    ["envweb LOG_LEVL=debug", "LOG_LEVL is new, and LOG_LEVEL stays as it is. Did you mean LOG_LEVEL?"],
    ["envweb log_level=debug", "log_level is new, and LOG_LEVEL stays as it is. Did you mean LOG_LEVEL?"],
    ["envweb X=1 LOG_LEVL-", "There is no variable LOG_LEVL to remove. Did you mean LOG_LEVEL?"],
    ["envtwice A=3", "app has A 2 times, and the last one counts. One remains, in the place of the first."],
    ["envpair X=1", "The containers app, app-proxy and setup change. To choose one, add --container."],
  ])
    assert.deepEqual(await remarks(words), [line], words);
  for (const words of ["envweb X=$(POOL)$$(NONE)", "envweb LOG_LEVEL2=a", "envweb LOG_LEVEL- log_level=a"])
    assert.deepEqual(await remarks(words), [], words);
  assert.match(
    await refused("envweb POOL-"),
    /POOL comes from ConfigMap tuning \(envFrom\), and can only be removed there/,
  );
  bench.sample.objects.put(
    workload("envshadow", [{ name: "app", env: [text("POOL", "9")], envFrom: [{ configMapRef: { name: "tuning" } }] }]),
  );
  assert.deepEqual(await remarks("shop/deployment/envshadow POOL-"), [
    "The pods get POOL from ConfigMap tuning (envFrom) again.",
  ]);
});

test("Guarantee (approvals): A variable that takes a secret or loads code is a risk, also by way of another variable", async () => {
  for (const [words, risk] of [
    ["envweb --from secret/vault --keys SEED", "A secret goes into SEED (from Secret vault, key SEED)."],
    ["envweb X=$(SIGNER) Y=$(X)", "A secret goes into X (a copy of SIGNER) and Y (a copy of X)."],
    ["envweb X=$(DB_PASSWORD)", "A secret goes into X (a copy of DB_PASSWORD)."],
    ["envsealed X=$(V_SEED)", "A secret goes into X (a copy of V_SEED)."],
    ["envweb LD_PRELOAD=/tmp/a.so", "Other code can run through LD_PRELOAD."],
    ["envweb PRELOAD=/tmp/a.so --prefix LD_", "Other code can run through LD_PRELOAD."],
    ["envsealed MODE=fast", "Other code can run through MODE (a part of the command)."],
  ])
    assert.deepEqual(await risksOf(words), [risk], words);
  assert.deepEqual(await risksOf("envweb LOG_LEVEL=debug X=$(HOST) SIGNER- NODE_OPTIONS=--max-old-space-size=512"), []);
});

test("a Rollout's variables are changed where its template is, and an operator's workload is refused", async () => {
  const { objects: store } = bench.sample;
  const rollout = (name, spec) => ({
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Rollout",
    metadata: { name, namespace },
    spec: { selector: { matchLabels: { app: name } }, strategy: { canary: {} }, ...spec },
  });
  const containers = [{ name: "app", env: [text("A", "1")] }];
  store.put(rollout("envown", { template: template("envown", containers) }));
  store.put(workload("envref", containers, { replicas: 0 }));
  store.put(rollout("envref", { workloadRef: { apiVersion: "apps/v1", kind: "Deployment", name: "envref" } }));
  for (const [name, kind] of [
    ["envown", "Rollout"],
    ["envref", "Deployment"],
  ]) {
    const plan = await planned(`shop/rollout/${name} A=2`);
    assert.deepEqual([plan.changes[0].object.kind.kind, envsOf(plan)], [kind, [[text("A", "2")]]]);
    assert.deepEqual(
      plan.goals.map(({ object }) => object.kind.kind),
      ["Rollout"],
    );
    assert.equal(plan.alsoDecidedAs?.args.target.endsWith("/envref") ?? false, kind === "Deployment");
  }
  const owner = { apiVersion: "db.example/v1", kind: "Pooler", name: "main", uid: "u-1", controller: true };
  store.put({
    ...workload("envowned", containers),
    metadata: { name: "envowned", namespace, ownerReferences: [owner] },
  });
  assert.match(await refused("shop/deployment/envowned A=2"), /^operator-owns: Pooler main controls/);
});

test("options count as code only where they load some, and are new", () => {
  const agent = "-javaagent:/otel.jar";
  for (const [name, before, value, loads] of [
    ["NODE_OPTIONS", "", "--require /tmp/a.js", true],
    ["NODE_OPTIONS", "", "--max-old-space-size=1 -r ./a", true],
    ["NODE_OPTIONS", "", '"--imp"ort=data:text/javascript,1', true],
    ["NODE_OPTIONS", "--require a", "--require b", true],
    ["NODE_OPTIONS", "--require a", "--require a --max-old-space-size=1", false],
    ["NODE_OPTIONS", "", null, true],
    ["JAVA_TOOL_OPTIONS", "", agent, true],
    ["JAVA_TOOL_OPTIONS", `${agent} -Xmx1g`, `${agent} -Xmx2g`, false],
    ["JDK_JAVA_OPTIONS", "", "@/tmp/args", true],
    ["JAVA_OPTS", "", "-XX:OnOutOfMemoryError=/tmp/x", true],
    ["JAVA_OPTS", "", "-Xmx1g $(MORE)", true],
    ["JAVA_OPTS", "", "-Xmx1g -XX:+UseG1GC -Dspring.profiles.active=a", false],
    ...["PATH", "PYTHONPATH", "BASH_ENV", "PERL5OPT", "RUBYOPT", "DOTNET_STARTUP_HOOKS"].map((one) => [
      one,
      "a",
      "b",
      true,
    ]),
    ["DATA_PATH", "", "/a", false],
  ])
    assert.equal(loadsNewCode(name, before, value), loads, `${name}=${value}`);
});

test("a risk names each copied secret once", async () => {
  const { risks } = await planned(`envweb COPY=${"$(SIGNER)".repeat(50)}`);
  assert.equal(
    risks.find(({ kind }) => kind === "secret-reference")?.says,
    "A secret goes into COPY (a copy of SIGNER).",
  );
});

test("an undo spells no value that looks random, unless an automatic undo was approved with it", async () => {
  assert.match(undoOf(await planned("envrandom PARTNER=a")), /^--from revision\/1 --keys PARTNER/);
  const scope = { objects: [], cluster: null, namespace: null };
  const { action, args } = await invoke(bench.ports.clusters, parse("set env envrandom PARTNER=a", verbs), scope);
  const facts = await action.observe(bench.ports, args, {});
  const undoWith = (context) => undoOf(action.decide(facts, { ...args, undoIfWorse: true }, context));
  const approvedUndo = { kind: "command", invocation: { args: { variables: "PARTNER=p4Xw9KcT2mQz7Rvb" } } };
  assert.match(undoWith({}), /^--from revision/);
  assert.match(undoWith({ approvedUndo }), /^PARTNER=p4X/);
});
