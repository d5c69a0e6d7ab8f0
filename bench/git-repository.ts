// Makes the repository of the Git benchmark: on a fake Gitea for the bot, and as a clone for a person.
import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { fakeGitea } from "../demo/fakes/gitea/fake.ts";
import { FakeRepository } from "../demo/fakes/system/git/fake-repository.ts";
import { treesOf } from "../demo/fakes/system/git/fake-trees.ts";
import { closeServer, serve } from "../demo/systems.ts";
import { isRefusal } from "../src/core/refusal.ts";
import type { AppInCluster } from "../src/features/git/locate/wanted.ts";
import { gitea } from "../src/integrations/gitea/index.ts";
import { argo, deployment } from "../test/features/git/locate/layout.ts";
import { chart } from "../test/features/git/locate/layouts/charts.ts";
import { startCountingProxy } from "../test/support/counting-proxy.ts";
import { openRepository } from "../test/support/git-hosts.ts";
import type { Teardown } from "../test/support/test-env.ts";

export const tools = ["kustomize", "helm"] as const;
export type Tool = (typeof tools)[number];
type Files = Readonly<Record<string, string>>;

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

export function makeServices(appCount: number): { readonly files: Files; readonly apps: readonly AppInCluster[] } {
  const services = Array.from({ length: Math.ceil(appCount / 2) }, (_, index) => {
    const tool = index % 2 === 0 ? "kustomize" : "helm";
    return serviceOf(tool, `${tool}-${Math.floor(index / 2)}`);
  });
  return {
    files: Object.fromEntries(services.flatMap(({ files }) => Object.entries(files))),
    apps: services.flatMap(({ apps }) => apps),
  };
}

export async function hostRepository(t: Teardown, files: Files) {
  const git = new FakeRepository("acme/deploy", files);
  const server = await serve(fakeGitea(git), () => undefined, Date.now);
  const proxy = await startCountingProxy(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  t.after(() => proxy.stop().then(() => closeServer(server)));
  const repository = openRepository(gitea, { url: proxy.url, token: "bench" }, { name: git.name });
  return {
    takeTraffic: proxy.take,
    /** The fake works out its trees here, so that this is not measured as the bot's time. */
    push: (changes: Files): void => void treesOf(git.push("main", changes)),
    async atHead(use: (directory: string) => Promise<void>): Promise<void> {
      const result = await repository.withTree(git.get("main").id, use);
      if (isRefusal(result)) throw new Error(result.message);
    },
  };
}

/** Its remote is a folder beside it, which is faster than any host. */
export async function cloneRepository(root: string, files: Files) {
  const [origin, directory] = [join(root, "origin"), join(root, "clone")];
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: "1" };
  const settings = ["user.name=Acme", "user.email=acme@example.com", "gc.auto=0"].flatMap((one) => ["-c", one]);
  const git = (cwd: string, ...args: string[]) => promisify(execFile)("git", [...settings, ...args], { cwd, env });
  async function push(changes: Files): Promise<void> {
    for (const [path, text] of Object.entries(changes)) {
      mkdirSync(dirname(join(origin, path)), { recursive: true });
      writeFileSync(join(origin, path), text);
    }
    await git(origin, "add", "--all");
    await git(origin, "commit", "--quiet", "--message", "Release");
  }
  await git(root, "init", "--quiet", origin);
  await push(files);
  await git(root, "clone", "--quiet", origin, directory);
  return { directory, push, pull: () => git(directory, "pull", "--quiet", "--ff-only") };
}
