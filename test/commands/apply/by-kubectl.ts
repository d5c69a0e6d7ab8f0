// Runs the steps of the apply cases with the real kubectl and Helm on a real control plane.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type JsonObject, listAt, textAt } from "../../../src/core/json/json.ts";
import { programsFor } from "../../cluster/build.ts";
import { runKubectl } from "../../cluster/kubectl.ts";
import { createNamespace, output, type TestCluster } from "../../cluster/test-cluster.ts";
import { type CaseManifest, cases, definition, type Maker } from "./cases.ts";

export type Objects = ReadonlyMap<string, JsonObject>;

export interface ByKubectl {
  /** All objects of the cases in a new namespace. */
  make(namespace: string): Promise<void>;
  /** Applies to all of them; the names of those that kubectl refused. */
  apply(namespace: string): Promise<ReadonlySet<string>>;
  /** By name, as they are now. */
  objects(namespace: string): Promise<Objects>;
}

export function named(object: CaseManifest, name: string, namespace: string): JsonObject {
  return { ...object, metadata: { ...object.metadata, name, namespace } } as JsonObject;
}

const text = (objects: readonly JsonObject[]): string => objects.map((one) => JSON.stringify(one)).join("\n---\n");

export async function openKubectl(cluster: TestCluster): Promise<ByKubectl> {
  const run = (words: readonly string[], input: string) =>
    cluster.kubectlWithInput("admin", input, ...words, "-f", "-");
  await output(run(["apply"], JSON.stringify(definition)));
  await output(cluster.kubectl("admin", "wait", "--for=condition=Established", `crd/${definition.metadata.name}`));
  return {
    async make(namespace) {
      await createNamespace(cluster, namespace);
      for (const step of [0, 1])
        for (const by of makersAt(step)) {
          const objects = madeBy(by, step, namespace);
          if (by === "helm") await install(cluster, objects, namespace);
          else await output(run(by, text(objects)));
        }
    },
    async apply(namespace) {
      const refused = new Set(cases.map(({ name }) => name));
      for (const force of [false, true]) {
        const now = cases.filter((one) => (one.force === true) === force);
        const words = ["apply", "--server-side", ...(force ? ["--force-conflicts"] : [])];
        const { stdout } = await run(words, text(now.map(({ name, applied }) => named(applied, name, namespace))));
        // What it does not say of that it was applied.
        for (const [, name = ""] of stdout.matchAll(/\/(\S+) serverside-applied/g)) refused.delete(name);
      }
      return refused;
    },
    async objects(namespace) {
      const kinds = "configmaps,deployments,services,secrets,serviceaccounts,shelves";
      const words = ["-n", namespace, "get", kinds, "-o", "json", "--show-managed-fields"];
      const list = JSON.parse(await output(cluster.kubectl("admin", ...words))) as JsonObject;
      return new Map(listAt(list, "items").map((item) => [textAt(item, "metadata", "name"), item as JsonObject]));
    },
  };
}

function makersAt(step: number): readonly Maker[] {
  const all = cases.flatMap(({ made }) => (made[step] === undefined ? [] : [made[step].by]));
  return [...new Map(all.map((by) => [String(by), by])).values()];
}

/** All objects that are made in one way are made at once. */
function madeBy(by: Maker, step: number, namespace: string): readonly JsonObject[] {
  return cases.flatMap(({ name, made }) => {
    const now = made[step];
    return now === undefined || String(now.by) !== String(by) ? [] : [named(now.object, name, namespace)];
  });
}

async function install(cluster: TestCluster, objects: readonly JsonObject[], namespace: string): Promise<void> {
  const program = (await programsFor({ environment: process.env, say: () => undefined }, ["helm"])).get("helm") ?? "";
  const directory = mkdtempSync(join(tmpdir(), "apply-chart-"));
  try {
    mkdirSync(join(directory, "templates"));
    writeFileSync(join(directory, "Chart.yaml"), "apiVersion: v2\nname: tables\nversion: 0.1.0\n");
    writeFileSync(join(directory, "templates", "all.yaml"), text(objects));
    const kubeconfig = cluster.kubeconfig("admin");
    const args = ["install", "tables", directory, "--namespace", namespace, "--kubeconfig", kubeconfig];
    await output(runKubectl({ program, kubeconfig, cacheDirectory: directory, args }));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
