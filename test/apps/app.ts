// Reads a folder of apps, and keeps them apart in one cluster.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name?: string; readonly namespace?: string };
  // biome-ignore lint/suspicious/noExplicitAny: it is the spec of any kind
  readonly spec?: any;
}

export interface Version {
  readonly text: string;
  readonly objects: readonly Manifest[];
}

export interface App {
  readonly name: string;
  /** For the objects that name none. */
  readonly namespace: string;
  readonly first: Version;
  readonly second: Version;
  /** The file of what the cluster's admin has installed before, such as a CRD. */
  readonly prerequisites: string | null;
}

/** The API server assigns node ports from the top of their range, and leaves the lowest ones to manifests. */
const firstNodePort = 30_000;

export function readApps(folder: string): readonly App[] {
  const names = readdirSync(folder).filter((name) => existsSync(join(folder, name, "1.yaml")));
  if (names.length === 0) throw new Error(`${folder} has no folder with a file 1.yaml.`);

  const nodePorts = new Map<string, number>();
  const apps = names.map((name) => readApp(join(folder, name), name, nodePorts));
  const shared = apps.flatMap(namespacesOf).find((namespace, index, all) => all.indexOf(namespace) !== index);
  if (shared !== undefined) throw new Error(`Two apps use the namespace ${shared}. Put them into different folders.`);
  return apps;
}

function readApp(folder: string, name: string, nodePorts: Map<string, number>): App {
  const ownNamespace = `app-${name}`;
  const ownPort = (_: string, key: string, port: string): string => {
    const use = `${name}:${port}`;
    if (!nodePorts.has(use)) nodePorts.set(use, firstNodePort + nodePorts.size);
    return key + nodePorts.get(use);
  };
  // The text is edited, so that the bot gets the file's own comments, anchors and spelling.
  const read = (file: string): Version =>
    toVersion(
      withOwnVolumes(readFileSync(join(folder, file), "utf8"), name)
        .replaceAll(/(?<=\snamespace: +)["']?default["']?(?![\w-])/g, ownNamespace)
        .replaceAll(/(\bnodePort: +)(\d+)/g, ownPort),
    );

  const first = read("1.yaml");
  const second = existsSync(join(folder, "2.yaml")) ? read("2.yaml") : withVariable(first);
  const prerequisites = existsSync(join(folder, "cluster.yaml")) ? join(folder, "cluster.yaml") : null;
  return { name, namespace: namedIn(first)[0] ?? ownNamespace, first, second, prerequisites };
}

/** Volumes have no namespace, and many apps call theirs the same. */
function withOwnVolumes(text: string, app: string): string {
  const names = toVersion(text).objects.flatMap(({ kind, metadata }) =>
    kind === "PersistentVolume" ? metadata.name : [],
  );
  return text.replaceAll(/(?<=\s(?:name|volumeName|claimName): +["']?)[\w.-]+/g, (name) =>
    names.includes(name) ? `${app}-${name}` : name,
  );
}

function toVersion(text: string): Version {
  const documents = parseAllDocuments(text, { version: "1.1", uniqueKeys: false }).map((one) => one.toJS());
  return { text, objects: documents.flatMap((document) => document?.items ?? document ?? []) };
}

/** Adds a variable to the first container of the first workload. */
function withVariable({ objects }: Version): Version {
  const copies = structuredClone(objects);
  const workload = copies.find(({ kind }) => ["Deployment", "StatefulSet", "DaemonSet"].includes(kind));
  if (workload === undefined) throw new Error("An app without a workload needs a file 2.yaml.");

  const [container] = workload.spec.template.spec.containers;
  container.env = [...(container.env ?? []), { name: "NEXT_VERSION", value: "2" }];
  return toVersion(copies.map((object) => stringify(object, { version: "1.1" })).join("---\n"));
}

const createdBy = ({ objects }: Version): readonly string[] =>
  objects.flatMap(({ kind, metadata }) => (kind === "Namespace" ? (metadata.name ?? []) : []));

const namedIn = (version: Version): readonly string[] => [
  ...createdBy(version),
  ...version.objects.flatMap(({ metadata }) => metadata?.namespace ?? []),
];

const namespacesOf = (app: App): readonly string[] =>
  [...new Set([app.namespace, ...namedIn(app.first)])].filter((name) => !name.startsWith("kube-"));

/** The app expects them, and does not create them. */
export const expectedNamespaces = (app: App): readonly string[] =>
  namespacesOf(app).filter((name) => !createdBy(app.first).includes(name));
