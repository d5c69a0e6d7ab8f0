// Tests Helm releases on the sample cluster: reads, plans, and which of Helm's writes are let through.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { helmSample, revisionSecret, type SampleRevision } from "../../demo/cluster/seed/helm.ts";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { impliedByPlan } from "../../src/changes/implied-verbs.ts";
import { changeView } from "../../src/changes/view.ts";
import { helmRollback } from "../../src/commands/helm/rollback.ts";
import { helmStatus } from "../../src/commands/helm/status.ts";
import { mapAt } from "../../src/core/json/json.ts";
import { noEffects } from "../../src/core/ports/effects.ts";
import { releaseIn } from "../../src/core/records/helm.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { lockKeys } from "../../src/dispatch/plan/lock-keys.ts";
import { buildQuestion } from "../../src/dispatch/plan/question.ts";
import { inspectRelease } from "../../src/features/helm/apply-release.ts";
import { equivalentHelmCommands } from "../../src/features/helm/model/same-as.ts";
import { Api, defaultTiming } from "../../src/integrations/kubernetes/api.ts";
import { connect } from "../../src/integrations/kubernetes/connect.ts";
import { approvedWrites } from "../../src/integrations/kubernetes/helm/approved-writes.ts";
import { chartFiles } from "../../src/integrations/kubernetes/helm/chart.ts";
import { errorReply, type HelmWrite, withProxy } from "../../src/integrations/kubernetes/helm/proxy.ts";
import { changedTemplates } from "../../src/integrations/kubernetes/helm/same-render.ts";
import { findSecretValues } from "../../src/integrations/kubernetes/helm/value-secrets.ts";
import { ClusterHttp } from "../../src/integrations/kubernetes/request.ts";
import { helmReleaseJudge } from "../../src/kubernetes/judges/helm-release.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";
import { commandContext, plainTextOf } from "./make.ts";

const settings = (name: string, data = {}, metadata = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, ...metadata },
  data,
});
const stored = (name: string, revision: number, status: string, more: Partial<SampleRevision> = {}) =>
  revisionSecret({ name, revision, status, objects: [settings(name)], ...more });
const twice = (name: string, first: Partial<SampleRevision> = {}) => [
  stored(name, 1, "superseded", first),
  stored(name, 2, "deployed"),
];
const flux = { "helm.toolkit.fluxcd.io/name": "site", "helm.toolkit.fluxcd.io/namespace": "flux-system" };
const privileged = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "migrate", namespace: "data" },
  spec: { containers: [{ name: "app", image: "app:1", securityContext: { privileged: true } }] },
};

const workload = (name: string, replicas?: number, labels = {}) => {
  const annotations = { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": "web" };
  const made = deployment({ namespace: "web", name, image: "app:v1", annotations });
  const { replicas: _, ...spec } = mapAt(made, "spec");
  const metadata = { labels: { ...mapAt(spec, "template", "metadata", "labels"), ...labels } };
  const template = { ...mapAt(spec, "template"), metadata };
  return { ...made, spec: { ...spec, template, ...(replicas === undefined ? {} : { replicas }) } };
};
const modes = ["old", "broken", "new"];
const inMode = (mode: string) => workload("tried", 1, { mode });

const directory = mkdtempSync(join(tmpdir(), "helm-"));
/** Planning a rollback only asks the program for its version. */
const installHelm = (version: string): void =>
  writeFileSync(join(directory, "helm"), `#!/bin/sh\n[ "$1" = version ] && echo ${version}\n`, { mode: 0o700 });
let bench: VerbHarness;
let api: Api;
let denial: string | null = null;
before(async () => {
  installHelm("v4.3.1+g1a2b3c4");
  const releases = [
    ...helmSample(),
    stored("crowded", 1, "deployed", { values: { ports: Array(100_000).fill(0) } }),
    stored("deep", 1, "deployed", { values: { a: JSON.parse("[".repeat(200) + "]".repeat(200)) } }),
    ...["once", "raced", "lost"].flatMap((name) => twice(name)),
    ...twice("wide", {
      objects: [settings("copy", { url: "db?p=hunter2hunter2" }, { namespace: "shop" })],
      values: { db: { password: "hunter2hunter2" } },
      hooks: [{ events: ["pre-rollback"], manifest: JSON.stringify(privileged) }],
    }),
    settings("wide", {}, { namespace: "web", labels: { tier: "gold" } }),
    ...[stored("stuck", 1, "deployed"), stored("stuck", 2, "pending-upgrade")],
    stored("site", 1, "deployed", { objects: [settings("site", {}, { labels: flux })] }),
    ...["web", "shop"].map((namespace) => {
      const secret = stored("twin", 1, "deployed");
      return { ...secret, metadata: { ...mapAt(secret, "metadata"), namespace } };
    }),
    ...["scaled", "shared"].flatMap((name) => [
      stored(name, 1, "superseded", { objects: [workload(name)], isServerSide: name === "shared" }),
      stored(name, 2, "deployed", { objects: [workload(name, 6)] }),
      workload(name, 6),
    ]),
    stored("newer", 1, "deployed", { isServerSide: true }),
    ...["superseded", "failed", "deployed"].map((status, index) =>
      stored("tried", index + 1, status, { objects: [inMode(modes[index] ?? "")] }),
    ),
    ...["superseded", "failed", "deployed"].map((status, index) =>
      stored("same", index + 1, status, { chartVersion: "1.0.0" }),
    ),
    settings("same", {}, { namespace: "web" }),
    stored("bomb", 1, "deployed", { values: { air: " ".repeat(17_000_000) } }),
  ];
  bench = await openVerbHarness(
    { checks: { denies: () => denial, risksOf: () => [], memory: async () => null } },
    releases,
    directory,
  );
  const file = join(directory, "kubeconfig");
  bench.sample.kubeconfig("admin", file);
  const connection = await connect({ kind: "kubeconfig", file, context: null }, systemClock);
  api = new Api("production", new ClusterHttp(connection, systemClock, "0"), defaultTiming);
});
after(async () => {
  await bench.close();
  rmSync(directory, { recursive: true });
});

async function planned(name: string) {
  const plan = await bench.plan(`helm rollback ${name} -n web`);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  const change = releaseIn(plan.changes);
  assert.ok(change !== undefined);
  return { plan, change };
}

async function refusalOf(command: string): Promise<string> {
  const plan = await bench.plan(command);
  assert.ok(isRefusal(plan));
  return plainTextOf(plan);
}

test("list, history and status read a release", async () => {
  assert.match(
    await bench.read("helm list -A"),
    /CHART\nstuck \| pending-upgrade \| web \| 2.*blog \| deployed \| web \| 2 \| \S+ \| blog-1.2.0/s,
  );
  assert.match(await bench.read("helm history blog -n web"), /2 deployed.*\n1 superseded.*Install complete/s);
  assert.match(await bench.read("helm status blog -n web"), /is deployed.*rolled out \| Deployment blog/s);
  assert.match(await bench.read("helm manifest blog 1 -n web"), /kind: Deployment.*blog:v1/s);
  assert.match(await bench.read("helm list -n web --status failed,pending"), /^(?!.*deployed).*stuck/s);
  assert.match(await bench.read("helm values blog 7 -n web"), /^no-such-revision/);
  assert.match(await bench.read("helm status blog,a=b -n web"), /^bad-argument/);
});

test("Guarantee (input): A Helm release whose values are too many or too deeply nested is refused, and the refusal says why", async () => {
  assert.match(await bench.read("helm status crowded -n web"), /crowded has more than 100,000 JSON values/);
  assert.match(await bench.read("helm values deep -n web"), /deep is nested deeper than 200 levels/);
});

test("without -n a read finds the only release of that name, and the policy is asked about its namespace", async () => {
  assert.match(await bench.read("helm status blog"), /blog in web on production is deployed/);
  const looked = await helmStatus.looksAt?.(bench.ports, { release: "blog", cluster: undefined, namespace: undefined });
  assert.match(JSON.stringify(looked), /"namespace":"web"/);
  assert.match(await bench.read("helm history twin"), /^ambiguous-target.*shop, web/s);
  assert.match(await refusalOf("helm rollback blog"), /no Helm release blog in default.*Add -n/s);
  denial = "The policy rule no-secrets denies “get”.";
  const denied = await bench.read("helm status blog");
  denial = null;
  assert.doesNotMatch(denied, /web/);
});

test("Guarantee (delivery): The values, diffs and plans shown for a Helm release contain none of its secrets", async () => {
  const reads = await Promise.all(
    ["values blog --all", "diff blog", "diff wide", "manifest blog", "manifest wide", "manifest wide --hooks"].map(
      (text) => bench.read(`helm ${text} -n web`),
    ),
  );
  const all = JSON.stringify([reads, await planned("blog"), await planned("wide")]);
  assert.match(all, /tag: v2.*replicas: 2.*blog:v1.*blog:v2.*db\?p=\*\*\*/);
  assert.doesNotMatch(all, /sample-password|c2FtcGxl|hunter2/);
});

test("a release that unpacks beyond the limit is refused, and hides no other", async () => {
  assert.match(await bench.read("helm values bomb -n web"), /larger than 16 MB/);
  assert.match(await bench.read("helm list -n web"), /blog-1.2.0\n.*bomb.*\(unreadable\)/);
});

test("a policy that denies reading Secrets denies reading releases", async () => {
  denial = "The policy rule no-secrets denies “get”.";
  const reads = await Promise.all(
    ["list", "values blog", "manifest blog"].map((text) => bench.read(`helm ${text} -n web`)),
  );
  denial = null;
  for (const read of reads) assert.match(read, /^denied-by-policy/);
});

test("a pending release and one that Flux owns are refused with the next step", async () => {
  assert.match(
    await refusalOf("helm rollback stuck -n web"),
    /pending-upgrade at revision 2.*helm rollback stuck 1 -n web/,
  );
  assert.match(await refusalOf("helm upgrade site --set a=1 -n web"), /Flux owns.*HelmRelease flux-system\/site/);
});

test("without the program, reads work and changes say what is missing", async (t) => {
  rmSync(join(directory, "helm"));
  t.after(() => installHelm("v4.3.1"));
  assert.match(await refusalOf("helm rollback blog -n web"), /helm program is not on its PATH/);
  assert.match(await bench.read("helm values blog -n web"), /tag: v2/);
});

test("with Helm 3, a revision that was applied server-side is refused in the plan, with the cause", async (t) => {
  t.after(() => installHelm("v4.3.1"));
  const upgrade = "helm upgrade newer -n web --set a=b";
  assert.match(await refusalOf(upgrade), /Helm can't render newer/);

  installHelm("v3.19.0+g3d8990f");
  for (const command of ["helm rollback shared -n web", upgrade])
    assert.match(
      await refusalOf(command),
      /Revision 1 .* server-side, which needs Helm 4\. The bot has Helm v3\.19\.0\./,
    );
  await planned("scaled");

  installHelm("");
  assert.match(await refusalOf("helm rollback shared -n web"), /does not say its version/);
});

test("Guarantee (delivery): The policy checks each object, hook and risk of a Helm change, and rules on the equivalent commands apply too", async () => {
  const { plan } = await planned("wide");
  const world = { ...bench.ports, effects: noEffects };
  const verb = { action: helmRollback, invocation: { verb: helmRollback.name, args: {} } };
  const question = await buildQuestion(world, verb, plan, { person: commandContext.person, now: 0, dryRun: false });
  assert.ok(!isRefusal(question));
  assert.ok(question.risks.includes("pod-privileged"));
  assert.ok(question.places.some(({ labels }) => labels.tier === "gold"));
  assert.deepEqual(
    question.steps?.map(
      ({ verb, places }) => `${verb} ${[...new Set(places.map((one) => `${one.namespace}/${one.name}`))].sort()}`,
    ),
    ["rollback data/migrate,shop/copy,web/wide", "delete web/wide", "apply shop/copy", "apply data/migrate"],
  );
});

test("Guarantee (policy): The verbs that a Helm change amounts to meet the rules on labels that were added by hand", async () => {
  const { plan } = await planned("wide");
  const implied = impliedByPlan(plan, { verb: helmRollback.name, args: {}, intent: "rollback" }, () => "");
  assert.ok(implied.flatMap(({ places }) => places).some(({ labels }) => labels.tier === "gold"));
});

test("a Helm change locks the objects of its release", async () => {
  assert.ok(lockKeys((await planned("blog")).plan).includes("production:web/deployment/blog"));
});

test("a rule on the images of `set image` sees those of an upgrade", async () => {
  const touched = (await planned("blog")).change.objects;
  assert.deepEqual(equivalentHelmCommands("upgrade", touched, "").find(({ verb }) => verb === "set image")?.args, {
    target: "production:web/deployments.apps/blog",
    images: "blog=registry.example/blog:v1",
  });
});

test("a render differs from the stored manifest in anything but blank lines and the revision", () => {
  const release = (text: string) => ({ version: 4, manifest: `---\n# Source: a.yaml\n${text}` });
  assert.deepEqual(changedTemplates(release("job: run-2\n\n"), release("job: run-5")), []);
  assert.deepEqual(changedTemplates(release("tag: 31000001"), release("tag: 3.1000001e+07")), ["a.yaml"]);
  assert.deepEqual(changedTemplates(release("replicas: 2"), release("replicas: 3")), ["a.yaml"]);
});

test("the checksum of a random password and the names of test pods may differ, and no other hash or hook", () => {
  const release = (line: string, events = ["test"], name = "a") => ({
    manifest: `# Source: a.yaml\n    ${line}`,
    hooks: [{ path: "hook.yaml", events, manifest: `name: ${name}` }],
  });
  const differing = (key: string, events?: string[]) =>
    changedTemplates(release(`${key}: ${"a".repeat(64)}`, events), release(`${key}: ${"b".repeat(64)}`, events, "b"));
  assert.deepEqual(differing("checksum/secret"), []);
  assert.deepEqual(differing("digest"), ["a.yaml"]);
  assert.deepEqual(differing("checksum/secret", ["test", "pre-upgrade"]), ["hook.yaml"]);
});

test("a chart's plain default is not taken for a secret, unless its name promises one", async () => {
  const defaults = {
    tlsSecretPerHost: { prefix: "storefront", seed: "Zk3p9Qw7Lm2x" },
    auth: { database: "inventory", password: "change-me-please" },
    credentials: { db: "correct-horse" },
    env: [{ name: "DB_PASSWORD", value: "battery-staple" }],
  };
  const named = ["Zk3p9Qw7Lm2x", "change-me-please", "correct-horse", "battery-staple"];
  assert.deepEqual(await findSecretValues({}, defaults), named);
  assert.deepEqual(
    new Set(await findSecretValues({ token: "storefront" }, defaults)),
    new Set(["storefront", ...named]),
  );
});

test("replicas that a chart stops setting fall to one, unless server-side apply leaves them to another manager", async () => {
  const linesOf = async (name: string) => {
    const { plan, change } = await planned(name);
    return [...changeView(change).lines(), ...plan.risks.map(({ kind }) => kind)].join("\n");
  };
  assert.match(await linesOf("scaled"), /spec.replicas: 6 → 1.*scale-down/s);
  assert.doesNotMatch(await linesOf("shared"), /replicas|scale-down/);
});

test("after a failed upgrade, a rollback warns of its pod template, and one that changes nothing is refused", async () => {
  const risksOf = async (command: string) => {
    const plan = await bench.plan(command);
    assert.ok(!isRefusal(plan), JSON.stringify(plan));
    return plan.risks.filter(({ kind }) => kind === "bad-revision").map(({ says }) => says);
  };
  for (const mode of modes) {
    bench.sample.objects.put(inMode(mode), "helm");
    bench.sample.advance(60_000);
  }
  assert.deepEqual(await risksOf("rollback web/deployment/tried"), [
    "Revision 2 came from revision 2 of Helm release tried, which failed.",
  ]);
  assert.deepEqual(await risksOf("rollback web/deployment/tried --to 1"), []);
  assert.match(await refusalOf("helm rollback same -n web"), /^already-so.*would change nothing/s);
});

test("a stored chart is refused if it has subcharts or reaches outside its directory", () => {
  for (const release of [
    { chart: { metadata: { dependencies: [{ name: "redis" }] } } },
    { manifest: "---\n# Source: web/charts/redis/templates/a.yaml\n" },
    { chart: { files: [{ name: "../kubeconfig" }] } },
    { chart: { schema: btoa('{"allOf":[{"$ref":"other.json"}]}') } },
  ])
    assert.ok(isRefusal(chartFiles({ name: "web", ...release })), JSON.stringify(release));
  assert.ok(!isRefusal(chartFiles({ chart: { schema: btoa('{"$ref":"#/a"}'), files: [{ name: "a/b" }] } })));
});

/** Sends what Helm would send for an approved rollback. */
async function running(name: string, checkBeforeSend = async (): Promise<string | null> => null) {
  const { change } = await planned(name);
  const helm = await bench.ports.clusters.get("production")?.helm(bench.ports.manifests);
  assert.ok(helm !== undefined);
  const start = () => {
    const write = approvedWrites({
      api,
      clock: systemClock,
      change,
      key: Buffer.alloc(32, 3),
      requestId: "r-1234567",
      requester: "Ana",
      checkBeforeSend,
    });
    return async (method: HelmWrite["method"], path: string, object: object) => {
      const body = Buffer.from(JSON.stringify(object));
      return (
        await write({
          method,
          path: `/api/v1/namespaces/web/${path}`,
          query: {},
          contentType: "application/json",
          body,
        })
      ).status;
    };
  };
  return { start, look: async () => (await inspectRelease(helm, change, "r-1234567")).kind };
}

test("Guarantee (delivery): Helm can store only the approved revision, once, and write only the approved objects", async () => {
  let halted: string | null = null;
  const { start, look } = await running("once", async () => halted);
  const send = start();
  assert.equal(await send("POST", "configmaps", settings("once")), 403);
  assert.equal(
    await send("POST", "secrets", stored("once", 3, "pending-rollback", { objects: [settings("once", { a: "b" })] })),
    403,
  );
  assert.equal(await look(), "absent");
  assert.equal(await send("POST", "secrets", stored("once", 3, "pending-rollback")), 201);
  assert.equal(await look(), "unknown");
  assert.equal(await send("POST", "configmaps", settings("other")), 403);
  halted = "All changes are halted.";
  assert.equal(await send("POST", "configmaps", settings("once")), 403);
  halted = null;
  assert.equal(await send("POST", "configmaps", settings("once")), 201);
  assert.equal(await send("DELETE", "configmaps/once", {}), 403);
  assert.equal(await send("PUT", "secrets/sh.helm.release.v1.once.v3", stored("once", 3, "deployed")), 200);
  assert.equal(await look(), "done");
  assert.equal(await start()("POST", "secrets", stored("once", 4, "pending-rollback")), 403);
});

test("somebody else's revision stops the run, and is never taken for the bot's", async () => {
  const { start, look } = await running("raced");
  bench.sample.objects.put(stored("raced", 3, "deployed"));
  for (const revision of [3, 4])
    assert.equal(await start()("POST", "secrets", stored("raced", revision, "pending-rollback")), 403);
  assert.equal(await look(), "absent");
});

test("a revision whose answer was lost is found again, and names its requester", async () => {
  const { start } = await running("lost");
  bench.sample.failNext({ method: "POST", path: /secrets$/ }, { dropReplyAfterEffect: true });
  assert.equal(await start()("POST", "secrets", stored("lost", 3, "pending-rollback")), 200);
  assert.match(await refusalOf("helm rollback lost -n web"), /request r-1234567 of Ana/);
});

test("the proxy answers only at its random path", async () => {
  await withProxy({ api, write: async () => errorReply("no") }, async (server) => {
    assert.equal((await fetch(`${server}/version`)).status, 200);
    assert.equal((await fetch(`${new URL(server).origin}/${"0".repeat(48)}/version`)).status, 403);
  });
});

test("only a deployed revision is read back as done", () => {
  const kinds = ["deployed", "pending-upgrade", "failed"].map(
    (status) => helmReleaseJudge.read(stored("a", 1, status), {}).kind,
  );
  assert.deepEqual(kinds, ["succeeded", "running", "failed"]);
});
