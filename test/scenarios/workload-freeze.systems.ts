// Tests the examples of every changing verb against freezes of workloads, and such a freeze across clusters.
import assert from "node:assert/strict";
import { delimiter, dirname } from "node:path";
import { after, test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { verbs } from "../../src/commands/index.ts";
import { requestAndComplete, requestIn, saysOf, sendCommand } from "../support/chat.ts";
import { entryPoints } from "../support/entry-points.ts";
import { seedDeployment } from "../support/scenario-steps.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, eve } from "../support/test-env.ts";
import { startTwoClusters } from "../support/two-clusters.ts";
import { sharedWholeDemo } from "../support/whole-demo.ts";

/**
 * `held`: a freeze of its workload stops it, and that of a neighbour does not. `unknown`: the freeze of any workload in
 * its reach stops it. `free`: it changes no workload of the demo. `unplanned`: no example has a plan on the demo as it starts.
 */
const verbsByVerdict = {
  held: `
    abort, apply, autoscale, canary, delete, drain, drill start, exec, expand, helm rollback, patch, pause, promote,
    refresh, resize, restart, resume, rollback, rotate, run runbook, scale, schedule, set config, set env,
    set image, set resources, suspend, switch, sync, undo`,
  unknown: `
    call, dataos delete, dataos pause, dataos resume, dataos run, dataos scale, dataos scaling, dataos schedule,
    dataos stop, grant, resource create, resource delete, resource rerun, resource stop, workflow cancel,
    workflow rerun, workflow run`,
  free: `
    access review start, backup, cordon, freeze, halt, kill query, quarantine, renew, run, silence, spark rerun,
    spark suspend, unsilence, validate, window open`,
  unplanned: `
    dataos apply, db cancel, db kill, extend, helm install, helm test, helm uninstall, helm upgrade,
    operator apply, operator delete,
    policy apply, promotion, reschedule, resource apply, resource edit, retry, spark kill, spark resume, sql,
    uncordon, unfreeze, unhalt, unquarantine, unsuspend, window close, workflow deploy`,
};

/** Where no example fits the demo, or none reaches a workload. */
const ownCommands = {
  delete: ["delete shop/deployment/recommendations"],
  "set image": ["set image shop/search *=registry.example/search:2"],
  resume: ["resume shop/settled"],
  grant: [`grant @${eve} repair on shop for 10m`],
  "drill start": ["drill start service-down shop/recommendations"],
};
const manifests = {
  apply:
    "{ apiVersion: v1, kind: Service, metadata: { name: new, namespace: storefront }, spec: { selector: { app: gallery }, ports: [{ port: 80 }] } }",
};

// Planning a rollback of a release only looks whether the program exists.
const { PATH } = process.env;
process.env.PATH = `${dirname(writeTemporaryFile({ after }, "helm", ""))}${delimiter}${PATH}`;
after(() => Object.assign(process.env, { PATH }));

const approvals = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "systems", when: { system: "*", verbs: ["*", "dataos *"] }, allow: true },
  { name: "drills", when: { verbs: "drill start" }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals },
  { name: "approved", when: { verbs: ["schedule", "window open", "access review start", "policy apply"] }, approvals },
];
const testEnv = await sharedWholeDemo((config) => ({
  ...config,
  clusters: config.clusters.map((cluster) => ({ ...cluster, podCommands: { free: true } })),
  policy: { rules },
  limits: { commandsPerMinute: 1000 },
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
    { apiGroup, kind: "Group", name: "acme:platform" },
  ],
});
const settled = deployment({ namespace: "shop", name: "settled", image: "registry.example/idle:1", replicas: 0 });
settled.spec.template.spec.containers[0].envFrom = [{ configMapRef: { name: "checkout-settings" } }];
objects.put({ ...settled, spec: { ...settled.spec, paused: true } });
const workloads = ["Deployment", "StatefulSet", "DaemonSet", "Rollout"].flatMap((kind) =>
  objects.list(kind).map(({ metadata }) => `${metadata.namespace}/${kind}/${metadata.name}`),
);
const namespaces = [...new Set(workloads.map((name) => name.split("/")[0]))];
for (const namespace of namespaces)
  objects.put(deployment({ namespace, name: "bystander", image: "registry.example/idle:1", replicas: 0 }));

async function freezeAll(names: readonly string[]): Promise<void> {
  for (const name of names) {
    const id = requestIn(await sendCommand(testEnv, ana, `freeze production:${name}`));
    await testEnv.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
  }
}

async function dryRun(verb: string, command: string): Promise<"free" | "held" | "unknown" | "unplanned"> {
  const text = command.replace(/( -- .*)?$/, " --dry-run$1");
  const answer = text.includes(" -- ")
    ? await sendCommand(testEnv, ana, text)
    : await entryPoints.typed({
        testEnv,
        user: ana,
        command: text,
        manifest: manifests[verb],
        reason: "a test",
        runbook: "",
      });
  if (/One workload is frozen, and this/.test(answer)) return "held";
  if (/can't tell whether this changes it/.test(answer)) return "unknown";
  return /Dry run/.test(answer) ? "free" : "unplanned";
}

test("Guarantee (emergencies): Every command that changes a frozen workload is stopped, and none for a neighbour's freeze unless the bot can't tell", async () => {
  const changing = [...verbs.values()].filter(({ kind }) => kind === "change");
  const commands = changing.flatMap(({ name, examples }) => {
    const all = ownCommands[name] ?? examples.map((one) => one.replace(/ because .*?(?= -- |$)| --dry-run/g, ""));
    return [...new Set(all)].map((command) => ({ name, command, verdict: "unplanned" }));
  });
  await freezeAll(namespaces.map((namespace) => `${namespace}/deployment/bystander`));
  for (const one of commands) one.verdict = await dryRun(one.name, one.command);
  assert.deepEqual(
    commands.filter(({ verdict }) => verdict === "held"),
    [],
  );
  await freezeAll(workloads);
  for (const one of commands.filter(({ verdict }) => verdict === "free"))
    one.verdict = await dryRun(one.name, one.command);
  const verdictOn = (verb: string) =>
    Object.keys(verbsByVerdict).find((verdict) => commands.some((one) => one.name === verb && one.verdict === verdict));
  const listed = Object.entries(verbsByVerdict).flatMap(([verdict, names]) =>
    names.split(",").map((name) => [name.trim(), verdict]),
  );
  assert.deepEqual(Object.fromEntries(changing.map(({ name }) => [name, verdictOn(name)])), Object.fromEntries(listed));
});

test("a freeze holds the workload in one cluster, also after the cluster is renamed and the workload is made again", async (t) => {
  const here = await startTwoClusters(t);
  const say = (text: string) => sendCommand(here.testEnv, ana, text);
  assert.match(await say("freeze deploy/search for 2h"), /2 workloads.*east:shop\/deployment\/search --until.*west:/s);
  await requestAndComplete(here.testEnv, ana, "freeze east:deploy/search for 8h because of the index");
  here.configure(["paris", "east"], ["west", "west"]);
  await requestAndComplete(here.testEnv, ana, "policy apply because of the new name");
  here.east.objects.delete({ kind: "Deployment", namespace: "shop", name: "search" });
  seedDeployment(here.east, "search");
  await here.restart();
  assert.match(await say("restart paris:shop/search"), /blocked by a freeze: the index/);
  for (const free of ["west:shop/search", "paris:shop/cart"])
    assert.match(await say(`restart ${free} --dry-run`), /^Dry run(?!.*the index)/s, free);
});
