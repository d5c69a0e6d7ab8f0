// Benchmarks finding and proving an edit in a repository of 10,000 files and 500 apps, against two renders by hand.
import { execFile } from "node:child_process";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { promisify } from "node:util";
import { isRefusal } from "../src/core/refusal.ts";
import { locate } from "../src/features/git/locate/locate.ts";
import type { AppInCluster, Search } from "../src/features/git/locate/wanted.ts";
import { bindApp } from "../src/features/git/plan/binding.ts";
import { fingerprintOf } from "../src/features/git/plan/fingerprint.ts";
import { openManifests } from "../src/integrations/yaml/manifests.ts";
import { image, repoURL } from "../test/features/git/locate/layout.ts";
import type { Traffic } from "../test/support/counting-proxy.ts";
import { realRenderer, renderingPath } from "../test/support/real-renderer.ts";
import type { Teardown } from "../test/support/test-env.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { cloneRepository, hostRepository, makeServices, type Tool, tools } from "./git-repository.ts";
import { median, medianRatio } from "./statistics.ts";
import { inTemporaryDirectory, withTeardown } from "./temporary.ts";

type Ports = Pick<Search, "renderer" | "manifests">;

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

async function plan(ports: Ports, directory: string, apps: readonly AppInCluster[], tool: Tool): Promise<void> {
  const app = apps.find(({ title }) => title === `${tool}-0-prod`);
  if (app === undefined) throw new Error("the repository lacks the app");
  const found = await locate({
    ...ports,
    trees: [{ directory, matches: (url) => url === repoURL, allowedRemotes: [] }],
    app,
    parent: null,
    others: apps.filter((one) => one !== app),
    workload: { group: "apps", kind: "Deployment", namespace: "shop", name: "web" },
    fields: [image("shop/web:v2")],
    places: [],
  });
  if (isRefusal(found) || found.files[0]?.diff.length !== 2)
    throw new Error(`a wrong plan: ${JSON.stringify(found).slice(0, 300)}`);
  for (const render of found.renders) {
    fingerprintOf(render.all, "key");
    bindApp(render, "key");
  }
}

/** Before and after the edit, as for a diff. */
async function byHand(cwd: string, tool: Tool, PATH: string): Promise<void> {
  const args =
    tool === "helm" ? ["template", "web", "helm-0", "-f", "helm-0/values-prod.yaml"] : ["build", "kustomize-0/prod"];
  for (let count = 0; count < 2; count += 1) await promisify(execFile)(tool, args, { cwd, env: { PATH, HOME: cwd } });
}

async function openPlanner(t: Teardown, ports: Ports, appCount: number) {
  const { files, apps } = makeServices(appCount);
  const hosted = await hostRepository(t, files);
  return { ...hosted, files, plan: (tool: Tool) => hosted.atHead((directory) => plan(ports, directory, apps, tool)) };
}

const compared = (name: string, ours: readonly number[], theirs: readonly number[]): readonly Figure[] => [
  { name: `${name}.countersign`, value: median(ours), unit: "ms" },
  { name: `${name}.by-hand`, value: median(theirs), unit: "ms" },
  { name: `${name}.against-by-hand`, value: medianRatio(ours, theirs), unit: "ratio", bound: atMost(2) },
];

const downloads = (first: Traffic, later: Traffic, commits: number): readonly Figure[] => [
  { name: "git-planning.first-commit.calls", value: first.calls, unit: "calls" },
  { name: "git-planning.first-commit.download", value: first.bytes / 1e3, unit: "kB" },
  { name: "git-planning.later-commit.calls", value: later.calls / commits, unit: "calls" },
  { name: "git-planning.later-commit.download", value: later.bytes / commits / 1e3, unit: "kB" },
  { name: "git-planning.later-commit.archives", value: later.archives, unit: "archives", bound: atMost(0) },
];

async function measureIn(t: Teardown, root: string, rounds: number): Promise<readonly Figure[]> {
  const path = await renderingPath();
  const ports = { renderer: await realRenderer(), manifests: openManifests({ deadlineMs: 60_000 }) };
  t.after(async () => void (await Promise.all([ports.renderer.close(), ports.manifests.close()])));
  const [tenth, whole] = [await openPlanner(t, ports, 50), await openPlanner(t, ports, 500)];
  const clone = await cloneRepository(root, whole.files);
  for (const tool of tools) await tenth.plan(tool);
  await whole.atHead(async () => undefined);
  const first = whole.takeTraffic();
  const delay = monitorEventLoopDelay({ resolution: 2 });
  delay.enable();
  const all: Figure[] = [
    { name: "git-planning.new-commit", value: await timed(() => whole.plan("kustomize")), unit: "ms" },
  ];
  for (const tool of tools) {
    const [ours, theirs, small]: [number[], number[], number[]] = [[], [], []];
    for (let round = 0; round < rounds; round += 1) {
      ours.push(await timed(() => whole.plan(tool)));
      theirs.push(await timed(() => byHand(clone.directory, tool, path)));
      small.push(await timed(() => tenth.plan(tool)));
    }
    const name = `git-planning.${tool}`;
    all.push(...compared(name, ours, theirs), {
      name: `${name}.against-a-tenth`,
      value: medianRatio(ours, small),
      unit: "ratio",
    });
  }
  // The fake host's own work for a push would count as the bot's.
  delay.disable();
  // In a busy repository, each plan finds a commit that it has not seen.
  const [ours, theirs, fetching]: [number[], number[], number[]] = [[], [], []];
  // The first two link every file, and later ones reuse a folder. The median needs more of those.
  const commits = Math.max(rounds, 7);
  for (let round = 0; round < commits; round += 1) {
    const release = { "helm-1/values-prod.yaml": `image:\n  tag: v${round + 2}\n` };
    whole.push(release);
    await clone.push(release);
    const fetchMs = await timed(() => whole.atHead(async () => undefined));
    fetching.push(fetchMs);
    ours.push(fetchMs + (await timed(() => whole.plan("kustomize"))));
    theirs.push(await timed(() => clone.pull().then(() => byHand(clone.directory, "kustomize", path))));
  }
  return [
    ...all,
    { name: "git-planning.held", value: delay.max / 1e6, unit: "ms" },
    ...compared("git-planning.later-commit", ours, theirs),
    { name: "git-planning.later-commit.fetch", value: median(fetching), unit: "ms" },
    { name: "git-planning.later-commit.longest-fetch", value: Math.max(...fetching), unit: "ms" },
    ...downloads(first, whole.takeTraffic(), commits),
  ];
}

export const measure = ({ quick }: BenchOptions): Promise<readonly Figure[]> =>
  inTemporaryDirectory((root) => withTeardown((t) => measureIn(t, root, quick ? 3 : 11)));
