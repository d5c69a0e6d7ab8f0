// Has the whole bot plan each indirect way once, and the direct commands that have the same effects.
import { stringify } from "yaml";
import { revisionSecret } from "../../../demo/cluster/seed/helm.ts";
import { type GitTestEnv, startGitTestEnv } from "../../support/git.ts";
import { digestOf, type Staging, startStaging } from "../../support/promotion.ts";
import { accountUser, grantAccountRights, noRateLimit, withRunbooks } from "../../support/runbooks.ts";
import { type Teardown, withStore } from "../../support/test-env.ts";
import { type Requested, readWay, type Way } from "./questions.ts";
import { direct, plan, planApply } from "./requests.ts";
import { fakeRenders, image, makeAdmin, makeBotAdmin, push, rollOut, sync, workload } from "./stage.ts";

const promoted = (name: string): string => `v3@${digestOf(image(name, "v3"))}`;
const setImage = (name: string, tag: string): string => `set image ${name} app=${image(name, tag)}`;
const twinsFile = "apps/twins/all.yaml";
const steps = [
  { name: "grow", command: "scale plain 5" },
  { name: "release", command: setImage("plain", "latest") },
  { name: "shrink", undoOf: "grow" },
];

export async function planWays(t: Teardown): Promise<readonly Way[]> {
  const staging = await startStaging(t);
  const ofRunbooks = withRunbooks({
    release: { cluster: "production", namespace: "marketing", steps },
    stop: { cluster: "production", namespace: "web", steps: [{ name: "stop", command: "scale front 0 --via helm" }] },
  });
  const places = ["replicas", "image"].map((value) => ({
    workload: "production:marketing/left",
    value,
    file: twinsFile,
  }));
  const testEnv = await startGitTestEnv(t, {
    config: (text) => staging.config(ofRunbooks(text)),
    settings: { places },
  });
  makeBotAdmin(testEnv);
  makeAdmin(testEnv, accountUser);
  grantAccountRights(testEnv);
  const release = helmRelease(t);
  stage(staging);
  await testEnv.startBot({ pace: noRateLimit });
  const ways = [
    ...(await ofSharedValues(testEnv)),
    ...(await ofWaitingCommits(testEnv)),
    ...(await ofHelm(testEnv, release)),
    ...(await ofPlainWorkload(testEnv)),
  ];
  await testEnv.stopBot();
  return withStore(testEnv.directory, (store) => Promise.all(ways.map((way) => readWay(store, way))));
}

function stage({ cluster }: Staging): void {
  for (const name of ["marketing", "web"])
    cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  for (const name of ["deals", "plain"]) cluster.objects.put(workload(name, { tag: "v3" }));
  cluster.objects.put(workload("front", { tag: "v3", namespace: "web" }));
  cluster.advance(5_000);
}

/** Each direct command is planned before an app owns its workload. */
async function ofWaitingCommits(testEnv: GitTestEnv): Promise<readonly Way<Requested>[]> {
  const running = [workload("deals", { tag: "v2" }), workload("mailer")];
  await rollOut(testEnv, [workload("deals")]);
  await rollOut(testEnv, running);
  const commands = ["rollback deals", setImage("deals", "v3"), "scale deals 3"];
  const own = await direct(testEnv, ...commands, setImage("deals", promoted("deals")));
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "limits", namespace: "marketing" } };
  const besides = [...(await direct(testEnv, setImage("mailer", "latest"), "scale mailer 1"))];
  besides.push(await planApply(testEnv, settings));
  push(testEnv, "deals", running);
  await sync(testEnv, "deals");
  push(testEnv, "deals", [workload("mailer", { tag: "latest", replicas: 1 }), settings]);
  besides.push(await plan(testEnv, "sync argocd/application/deals"));
  const ways: Way<Requested>[] = [];
  for (const [index, command] of [...commands, "promote deals to production"].entries())
    ways.push({ ...(await plan(testEnv, command, /by pull request/)), asked: own.slice(index, index + 1), besides });
  return ways;
}

/** One line in Git holds the image of both workloads, and one their replicas. */
async function ofSharedValues(testEnv: GitTestEnv): Promise<readonly Way<Requested>[]> {
  const twins = (tag: string) => ["left", "right"].map((name) => workload(name, { tag, repository: "twin" }));
  for (const tag of ["v1", "v2"]) await rollOut(testEnv, twins(tag));
  const commands = ["scale left 0", `set image left app=${image("twin", "latest")}`, "rollback left"];
  const ofLeft = await direct(testEnv, ...commands);
  const ofRight = await direct(testEnv, ...commands.map((command) => command.replace("left", "right")));
  const text = stringify({ apiVersion: "v1", kind: "List", items: twins("v2") });
  const shared = ["replicas", "image"].reduce(
    (sum, key) => sum.replace(`${key}: `, `${key}: &${key} `).replace(new RegExp(`${key}: [^&].*`), `${key}: *${key}`),
    text,
  );
  testEnv.repository.push("main", { [twinsFile]: shared });
  await sync(testEnv, "twins");
  const ways: Way<Requested>[] = [];
  for (const [index, command] of commands.entries()) {
    const [asked, besides] = [ofLeft.slice(index, index + 1), ofRight.slice(index, index + 1)];
    ways.push({ ...(await plan(testEnv, command, /by pull request/)), asked, besides });
  }
  return ways;
}

function helmRelease(t: Teardown) {
  const annotations = { "meta.helm.sh/release-name": "pair", "meta.helm.sh/release-namespace": "web" };
  const migration = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "limits" } };
  const revision = (number: number, tag: string, replicas: number, ofBack = replicas) => ({
    name: "pair",
    revision: number,
    status: "deployed",
    chartVersion: "1.0.0",
    values: { image: { repository: "registry.example/front", tag } },
    objects: [
      workload("front", { tag, replicas, namespace: "web", annotations }),
      workload("back", { replicas: ofBack, namespace: "web", annotations }),
    ],
    hooks: [{ path: "hook.yaml", events: ["pre-upgrade"], manifest: JSON.stringify(migration) }],
  });
  fakeRenders(t, [
    ["replicas=1", revision(2, "latest", 1)],
    ["replicas=0", revision(2, "v1", 0, 2)],
    ['"latest"', revision(2, "latest", 2)],
    ["v3@", revision(2, promoted("front"), 2)],
    ["", revision(2, "v1", 2)],
  ]);
  return revision(1, "v1", 2);
}

async function ofHelm(
  testEnv: GitTestEnv,
  release: ReturnType<typeof helmRelease>,
): Promise<readonly Way<Requested>[]> {
  testEnv.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "web" } });
  testEnv.cluster.objects.put(revisionSecret(release));
  // Somebody has scaled `back` by hand, and any upgrade takes that back.
  const live = release.objects.map((one) =>
    one.metadata.name === "back" ? { ...one, spec: { ...one.spec, replicas: 4 } } : one,
  );
  await rollOut(testEnv, live, "helm");
  const [front] = release.objects;
  const besides = await direct(testEnv, "scale back 2");
  const stop = await direct(testEnv, "scale front 0", "helm upgrade pair --set replicas=0 -n web");
  const ways = [
    {
      ...(await plan(testEnv, "helm upgrade pair --set replicas=1,image.tag=latest -n web")),
      asked: await direct(testEnv, "scale front 1", "scale back 1", setImage("front", "latest")),
      besides: [],
    },
    {
      ...(await plan(testEnv, "promote front to production", /by helm upgrade/)),
      asked: await direct(testEnv, setImage("front", promoted("front"))),
      besides,
    },
    {
      ...(await plan(testEnv, `${setImage("front", "latest")} --via helm`, /by helm upgrade/)),
      asked: await direct(
        testEnv,
        setImage("front", "latest"),
        "helm upgrade pair --set-string image.tag=latest -n web",
      ),
      besides,
    },
    { ...(await plan(testEnv, "scale front 0 --via helm", /by helm upgrade/)), asked: stop, besides },
    { ...(await plan(testEnv, "run runbook stop")), asked: [], besides: stop.slice(0, 1) },
  ];
  // The cluster has the hot fix already, so only the release changes.
  await rollOut(testEnv, [{ ...front, spec: { ...front.spec, replicas: 0 } }]);
  const hotFix = await plan(testEnv, "scale web/front 0 --via helm", /by helm upgrade/);
  const upgrade = await direct(testEnv, "helm upgrade pair --set replicas=0 -n web");
  return [
    ...ways,
    { ...hotFix, asked: [...stop.slice(0, 1), ...upgrade], besides },
    { ...(await plan(testEnv, "run runbook stop")), asked: [], besides: stop.slice(0, 1) },
  ];
}

async function ofPlainWorkload(testEnv: GitTestEnv): Promise<readonly Way<Requested>[]> {
  await rollOut(testEnv, [workload("plain", { replicas: 5 })]);
  const shrink = await direct(testEnv, "scale plain 2");
  await rollOut(testEnv, [workload("plain")]);
  const grow = await direct(testEnv, "scale plain 5");
  const latest = await direct(testEnv, setImage("plain", "latest"));
  const pinned = await direct(testEnv, setImage("plain", promoted("plain")));
  return [
    { ...(await plan(testEnv, "promote plain to production")), asked: pinned, besides: [] },
    { ...(await plan(testEnv, "run runbook release")), asked: [], besides: [...grow, ...latest, ...shrink] },
    { ...(await plan(testEnv, "schedule 'scale plain 5' daily at 01:30")), asked: [], besides: grow },
    { ...(await plan(testEnv, "scale plain 5 --undo-if-worse")), asked: grow, besides: shrink },
  ];
}
