// Benchmarks finding and proving an edit in a repository of 10,000 files and 500 apps, against two renders by hand.
import { execFile } from "node:child_process";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { promisify } from "node:util";
import { isRefusal } from "../src/core/refusal.ts";
import { locate } from "../src/features/git/locate/locate.ts";
import type { AppInCluster, Search } from "../src/features/git/locate/wanted.ts";
import { openManifests } from "../src/integrations/yaml/manifests.ts";
import { argo, deployment, image, repoURL } from "../test/features/git/locate/layout.ts";
import { chart } from "../test/features/git/locate/layouts/charts.ts";
import { realRenderer, renderingPath } from "../test/support/real-renderer.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import { inTemporaryDirectory } from "./temporary.ts";

const tools = ["kustomize", "helm"] as const;
type Tool = (typeof tools)[number];
type Ports = Pick<Search, "renderer" | "manifests">;

const settings = (folder: string, count: number): Record<string, string> =>
  Object.fromEntries(
    Array.from({ length: count }, (_, index) => [
      `${folder}/settings-${index}.yaml`,
      `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings-${index}\ndata:\n  size: "${index}"\n`,
    ]),
  );

/** 40 files, for staging and production. */
function serviceOf(tool: Tool, name: string): { files: Record<string, string>; apps: readonly AppInCluster[] } {
  const environments = ["prod", "staging"];
  const each = (path: (one: string) => string, text: string) =>
    Object.fromEntries(environments.map((one) => [path(one), text]));
  if (tool === "helm")
    return {
      files: {
        ...chart(name),
        ...settings(`${name}/templates`, 35),
        ...each((one) => `${name}/values-${one}.yaml`, "image:\n  tag: v1\n"),
      },
      apps: environments.map((one) =>
        argo(`${name}-${one}`, { path: name, helm: { valueFiles: [`values-${one}.yaml`] } }),
      ),
    };
  const base = { ...settings(`${name}/base`, 36), [`${name}/base/web.yaml`]: deployment("web", "shop/web") };
  const resources = Object.keys(base).map((path) => `- ${path.split("/").at(-1)}\n`);
  const overlays = each(
    (one) => `${name}/${one}/kustomization.yaml`,
    "resources:\n- ../base\nimages:\n- name: shop/web\n  newTag: v1\n",
  );
  return {
    files: { ...base, ...overlays, [`${name}/base/kustomization.yaml`]: `resources:\n${resources.join("")}` },
    apps: environments.map((one) => argo(`${name}-${one}`, `${name}/${one}`)),
  };
}

function writeRepository(directory: string, appCount: number): readonly AppInCluster[] {
  return Array.from({ length: Math.ceil(appCount / 2) }, (_, index) => {
    const tool = index % 2 === 0 ? "kustomize" : "helm";
    const { files, apps } = serviceOf(tool, `${tool}-${Math.floor(index / 2)}`);
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), text);
    }
    return apps;
  }).flat();
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

async function plan(
  ports: Ports,
  { directory, apps }: { directory: string; apps: readonly AppInCluster[] },
  tool: Tool,
): Promise<void> {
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
}

async function byHand(cwd: string, tool: Tool, PATH: string): Promise<void> {
  const args =
    tool === "helm" ? ["template", "web", "helm-0", "-f", "helm-0/values-prod.yaml"] : ["build", "kustomize-0/prod"];
  for (let count = 0; count < 2; count += 1) await promisify(execFile)(tool, args, { cwd, env: { PATH, HOME: cwd } });
}

export async function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  const path = await renderingPath();
  const ports = { renderer: await realRenderer(), manifests: openManifests({ deadlineMs: 60_000 }) };
  const figures = inTemporaryDirectory(async (root) => {
    const open = (name: string, count: number) => ({
      directory: join(root, name),
      apps: writeRepository(join(root, name), count),
    });
    const [tenth, first] = [open("tenth", 50), open("first", 500)];
    await plan(ports, first, "kustomize");
    await plan(ports, tenth, "helm");
    // Each commit has a folder of its own.
    const whole = { ...first, directory: join(root, "second") };
    renameSync(first.directory, whole.directory);
    const delay = monitorEventLoopDelay({ resolution: 2 });
    delay.enable();
    const all: Figure[] = [
      { name: "git-planning.new-commit", value: await timed(() => plan(ports, whole, "kustomize")), unit: "ms" },
    ];
    for (const tool of tools) {
      const [ours, theirs, small]: [number[], number[], number[]] = [[], [], []];
      for (let round = 0; round < (quick ? 3 : 11); round += 1) {
        ours.push(await timed(() => plan(ports, whole, tool)));
        theirs.push(await timed(() => byHand(whole.directory, tool, path)));
        small.push(await timed(() => plan(ports, tenth, tool)));
      }
      const name = `git-planning.${tool}`;
      all.push(
        { name: `${name}.countersign`, value: median(ours), unit: "ms" },
        { name: `${name}.by-hand`, value: median(theirs), unit: "ms" },
        { name: `${name}.against-by-hand`, value: medianRatio(ours, theirs), unit: "ratio", bound: atMost(2) },
        { name: `${name}.against-a-tenth`, value: medianRatio(ours, small), unit: "ratio" },
      );
    }
    delay.disable();
    return [...all, { name: "git-planning.held", value: delay.max / 1e6, unit: "ms" }];
  });
  return figures.finally(() => Promise.all([ports.renderer.close(), ports.manifests.close()]));
}
