// Tests that every verb that takes a Deployment takes an Argo Rollout, and that rules about Deployments hold for it.
// The verbs come from the registry, so a new one fails here until the table has its row.

import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../demo/cluster/json.ts";
import { migrated, releaseOf, rollout } from "../../demo/cluster/seed/rollouts.ts";
import { namespace, selectorOf, service } from "../../demo/cluster/seed/workload.ts";
import { verbs } from "../../src/commands/index.ts";
import { takesRollouts } from "../../src/kubernetes/argo-rollout.ts";
import { until } from "../cluster/until.ts";
import { hpa } from "../commands/scaling-objects.ts";
import { requestIn, sendCommand, sendCommandUntilSettled } from "../support/chat.ts";
import { entryPoints } from "../support/entry-points.ts";
import { waitForRunText } from "../support/runbooks.ts";
import { ana, ben, chloe, finn } from "../support/test-env.ts";
import { sharedWholeDemo } from "../support/whole-demo.ts";

/** What is typed, and what the answer says. NAME stands for the workload. */
const table: Readonly<Record<string, readonly [command: string, says: string]>> = {
  status: ["status NAME", "2 of 2"],
  diagnose: ["diagnose NAME", "NAME"],
  reach: ["reach NAME 192.0.2.1:443", "NAME probably reaches"],
  describe: ["describe NAME", "kind: KIND"],
  logs: ["logs NAME", "Log of NAME"],
  search: ["search timeout NAME", "/NAME"],
  events: ["events NAME", "pod/NAME-"],
  changes: ["changes NAME", "NAME:v1 → v2|-template:v1 → "],
  history: ["history NAME", "2 \\(current\\)"],
  owner: ["owner NAME", "/NAME names no owner"],
  checks: ["checks health NAME", "NAME|namespace"],
  "can-i": ["can-i restart NAME", "Yes"],
  freezes: ["freezes NAME", "Nothing is frozen for \\S+/NAME"],
  metrics: ["metrics cpu NAME", "parity/NAME"],
  // These workloads have no history. test/commands/rightsize/cases.ts has Rollouts with one.
  rightsize: ["rightsize NAME", "Prometheus has no .* for parity"],
  capacity: ["capacity NAME", "takes a cluster or a namespace, not \\S+/NAME"],
  dashboards: ["dashboards NAME", "NAME"],
  "query clusters": ["query clusters NAME", "/NAME is not configured as the workers.*/ops query clusters"],
  watch: ["watch NAME until healthy", "/NAME is healthy"],
  rollback: ["rollback NAME", "Roll back NAME .* from revision 2 to 1"],
  restart: ["restart NAME", "Restart NAME "],
  scale: ["scale NAME 0", "Scale NAME .* from 2 to 0.*scale-to-zero"],
  autoscale: ["autoscale NAME --max 5", "Autoscale NAME .* maximum from 6 to 5.*scale-down"],
  resize: ["resize NAME to 1", "Resize NAME .* from 2 to 1.*scale-down"],
  "set image": ["set image NAME *=registry.example/other:v3", "other:v3 in NAME .*all-pods-restart"],
  "set env": ["set env NAME LOG_LEVEL=debug", "LOG_LEVEL.* NAME .*all-pods-restart"],
  "set resources": ["set resources NAME --limits memory=2Gi", "NAME .*all-pods-restart"],
  patch: [`patch NAME --type merge -p '{"spec":{"minReadySeconds":5}}'`, "Patch KIND NAME "],
  pause: ["pause NAME", "Pause the rollout of NAME "],
  resume: ["resume NAME-paused", "Resume the rollout of NAME-paused "],
  delete: ["delete NAME", "Delete KIND NAME .*deletion"],
  "drill start": ["drill start service-down NAME", "Drill service-down: scale NAME .* from 2 to 0"],
};

const kinds = { plain: "Deployment", canary: "Rollout", bluegreen: "Rollout", moved: "Rollout" };
const names = Object.keys(kinds) as (keyof typeof kinds)[];
const changing = Object.keys(table).filter((name) => verbs.get(name)?.kind === "change");
const commandOf = (verb: string, name: string) => table[verb]?.[0].replace("NAME", name) ?? "";
const runbookOf = (verb: string, name: string) => `${verb.replace(" ", "-")}-${name}`;

const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "systems", when: { system: "*", verbs: "*" }, allow: true },
  { name: "watch", when: { verbs: "watch" }, allow: true },
  { name: "drills", when: { verbs: "drill start" }, allow: true },
  { name: "approved", when: { verbs: "schedule" }, approvals: { count: 1, from: "payments-leads" } },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
  { name: "kind", when: { kinds: "deployment.apps", if: 'reason == "by kind"' }, deny: "Stopped by its kind" },
  { name: "name", when: { names: "moved-template*", if: 'reason == "by name"' }, deny: "Stopped by its name" },
];
const runbooks = changing
  .filter((verb) => verbs.get(verb)?.usableBy.includes("runbooks"))
  .flatMap((verb) =>
    ["canary", "moved"].map((name) => ({
      name: runbookOf(verb, name),
      title: "One step",
      version: 1,
      account: "runbooks",
      namespace: "parity",
      steps: [{ name: "it", command: commandOf(verb, name) }],
    })),
  );
const testEnv = await sharedWholeDemo((config) => ({
  ...config,
  clusters: config.clusters.map((cluster) => ({ ...cluster, podCommands: { free: true } })),
  policy: { rules },
  runbooks: [...config.runbooks, ...runbooks],
  limits: { commandsPerMinute: 1000 },
  agents: { ...config.agents, limits: { callsPerMinute: 1000, callsPerMinuteOfAgent: 1000 } },
}));

const { objects } = testEnv.cluster;
const apiGroup = "rbac.authorization.k8s.io";
objects.put({
  apiVersion: `${apiGroup}/v1`,
  kind: "ClusterRoleBinding",
  metadata: { name: "everything" },
  roleRef: { apiGroup, kind: "ClusterRole", name: "cluster-admin" },
  subjects: [
    { apiGroup, kind: "User", name: "acme:runbooks" },
    ...["platform", "payments-leads"].map((group) => ({ apiGroup, kind: "Group", name: `acme:${group}` })),
  ],
});
objects.put(namespace("parity", {}));

const where = (kind: string, name: string) => ({ kind, namespace: "parity", name });
const statusOf = (kind: string, name: string, field: string) => at(objects.get(where(kind, name)), "status", field);
const eventually = (what: string, check: () => boolean) =>
  until({ what, withinMs: 60_000 }, async () => check() || undefined);

/** Each has two replicas, and has fully rolled out its second revision. */
async function install(sort: keyof typeof kinds, name: string): Promise<void> {
  const [kind, metadata] = [kinds[sort], { name, namespace: "parity" }];
  const spec = { replicas: 2, selector: { matchLabels: selectorOf(name) }, template: releaseOf(name, "v1") };
  const deployment = name.replace("moved", "moved-template");
  const all = {
    plain: [{ apiVersion: "apps/v1", kind, metadata, spec }],
    canary: [{ ...rollout(name, spec), metadata }],
    bluegreen: [
      service(metadata),
      { ...rollout(name, { ...spec, strategy: { blueGreen: { activeService: name } } }), metadata },
    ],
    moved: migrated(name, { deployment, namespace: "parity" }),
  };
  for (const object of all[sort]) objects.put(object);
  const scaleTargetRef = { apiVersion: kind === "Rollout" ? "argoproj.io/v1alpha1" : "apps/v1", kind, name };
  if (sort !== "moved") objects.put(hpa(name, { scaleTargetRef, maxReplicas: 6 }, metadata));
  await eventually(`${name} runs`, () => statusOf(kind, name, "availableReplicas") === 2);
  const first = statusOf(kind, name, "currentPodHash");
  const holder = sort === "moved" ? where("Deployment", deployment) : where(kind, name);
  objects.edit(holder, { spec: { template: releaseOf(deployment, "v2") } });
  if (kind === "Rollout") {
    await eventually(`${name} has begun`, () => statusOf(kind, name, "currentPodHash") !== first);
    objects.editStatus(where(kind, name), { promoteFull: true });
    await eventually(`${name} is promoted`, () => statusOf(kind, name, "phase") === "Healthy");
  }
  const images = () =>
    objects
      .list("Pod", "parity")
      .map((pod) => String(at(pod, "spec", "containers", 0, "image")))
      .filter((image) => image.includes(`/${deployment}:`));
  await eventually(`${name} has only new pods`, () => {
    const isNew = images().length === 2 && images().every((image) => image.endsWith(":v2"));
    return isNew && statusOf(kind, name, "availableReplicas") === 2;
  });
  if (name.endsWith("-paused")) objects.edit(where(kind, name), { spec: { paused: true } });
}
await sendCommandUntilSettled(testEnv, ana, "changes recommender", /^(?!.*Rollout )/s);
await Promise.all(names.flatMap((sort) => [install(sort, sort), install(sort, `${sort}-paused`)]));
await testEnv.idle();

test("the table has every verb that takes a Deployment", () => {
  const taking = [...verbs.values()].filter(({ params }) =>
    Object.values(params).some(
      ({ target }) => target !== undefined && target.scope !== "place" && takesRollouts(target),
    ),
  );
  // A promotion needs a second environment, and plans its change as `set image` does.
  assert.deepEqual(taking.map(({ name }) => name).toSorted(), [...Object.keys(table), "promotion", "exec"].toSorted());
});

test("Guarantee (delivery): Every verb that works on a Deployment works on a Rollout, by its name alone", async () => {
  const wrong: string[] = [];
  for (const [verb, [, says]] of Object.entries(table))
    for (const name of names) {
      const command = `${commandOf(verb, name)}${changing.includes(verb) ? " --dry-run" : ""}`;
      const answer = await sendCommand(testEnv, ana, command);
      const isRight = new RegExp(says.replaceAll("NAME", name).replace("KIND", kinds[name]), "s").test(answer);
      if (!isRight || /does not support|There is no/.test(answer)) wrong.push(`${command}: ${answer.slice(0, 400)}`);
    }
  assert.deepEqual(wrong, []);
});

test("Guarantee (policy): A rule that denies a change of Deployments denies it for Rollouts too, by every way in", async () => {
  const people = [ana, ben, chloe, finn];
  let turn = 0;
  for (const verb of changing)
    for (const way of ["typed", "runbooks", "schedules", "agents"] as const) {
      if (way !== "typed" && !verbs.get(verb)?.usableBy.includes(way)) continue;
      for (const [name, by] of [
        ["canary", "kind"],
        ["moved", "name"],
      ] as const) {
        const answer = await entryPoints[way]({
          testEnv,
          user: people[turn++ % people.length] ?? ana,
          command: commandOf(verb, `parity/${name}`),
          manifest: undefined,
          reason: `by ${by}`,
          runbook: runbookOf(verb, name),
        });
        assert.match(answer, new RegExp(`Stopped by its ${by}`), `${way}: ${verb} ${name}`);
      }
    }
});

test("a command runs in a pod of a Rollout, under the rules about its Deployment", async () => {
  for (const name of names)
    assert.match(await sendCommand(testEnv, ana, `exec ${name} --dry-run -- ls`), new RegExp(`Pod: ${name}-`));
  assert.match(await sendCommand(testEnv, ana, "exec canary because by kind -- ls"), /Stopped by its kind/);
  assert.match(await sendCommand(testEnv, ana, "exec moved because by name -- ls"), /Stopped by its name/);
});

test("the reads of a Deployment without pods lead to those of its Rollout", async () => {
  assert.match(await sendCommand(testEnv, ana, "logs moved-template"), /Log of moved-/);
  assert.match(
    await sendCommand(testEnv, ana, "metrics cpu moved-template"),
    /ask about production:parity\/rollout\/moved/,
  );
});

test("a misspelt name is corrected to a Rollout's, and one that two namespaces have is not guessed", async () => {
  assert.match(await sendCommand(testEnv, ana, "restart canari"), /Did you mean .*parity\/rollout\/canary/s);
  objects.put({
    ...rollout("search", { template: releaseOf("search", "v1") }),
    metadata: { name: "search", namespace: "parity" },
  });
  assert.match(await sendCommand(testEnv, ana, "restart search"), /2 objects are named “search”/);
  assert.match(await sendCommand(testEnv, ana, "restart shop/search --dry-run"), /Restart search in shop/);
});

test("a drill scales a Rollout down and back", async () => {
  const replicas = () => at(objects.get(where("Rollout", "bluegreen")), "spec", "replicas");
  const id = requestIn(await sendCommand(testEnv, ana, "drill start service-down bluegreen"));
  await sendCommandUntilSettled(testEnv, ana, `request ${id}`, /^(?![^\n]*\(done\))/);
  assert.equal(replicas(), 0);
  assert.match(await sendCommandUntilSettled(testEnv, ana, "drill stop", /No drill is running/), /has ended/);
  await eventually("the drill's undo", () => replicas() === 2);
});

test("a runbook's rollback of a Rollout waits until the earlier revision is fully promoted", async () => {
  const id = requestIn(await sendCommand(testEnv, ana, "run runbook rollback-canary"));
  await eventually("the first pause", () => statusOf("Rollout", "canary", "phase") === "Paused");
  assert.doesNotMatch(await sendCommand(testEnv, ana, `request ${id}`), /\(done\)/);
  await sendCommand(testEnv, ana, "promote canary --full");
  await waitForRunText(testEnv, id, /All steps are done/);
  assert.equal(
    at(objects.get(where("Rollout", "canary")), "spec", "template", "spec", "containers", 0, "image"),
    "registry.example/canary:v1",
  );
});
