// Reads kubectl's recorded results from a real control plane. `node test/commands/apply/recorded.ts` rewrites them.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isJsonObject, type JsonObject, listAt, mapAt } from "../../../src/core/json/json.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { type Objects, openKubectl } from "./by-kubectl.ts";
import { cases } from "./cases.ts";

const file = join(import.meta.dirname, "recorded.json");

export interface Recorded {
  readonly name: string;
  readonly isRefused: boolean;
  /** Before and after kubectl applied. */
  readonly made: JsonObject;
  readonly left: JsonObject;
}

export const readRecorded = (): readonly Recorded[] => JSON.parse(readFileSync(file, "utf8")) as readonly Recorded[];

/** One of each kind: whoever made it and whatever changes, a field goes; and all that Deployments and others have of their own. */
const isKept = (name: string): boolean => !/-(same|added|nulled)$/.test(name);

/** As made by somebody: without what the server gives. */
function plain({ status: _status, metadata, ...object }: JsonObject): JsonObject {
  const {
    uid: _uid,
    resourceVersion: _version,
    creationTimestamp: _at,
    generation: _generation,
    ...kept
  } = mapAt(metadata);
  const owners = listAt(kept.managedFields).map((entry) => {
    const { time: _time, ...rest } = isJsonObject(entry) ? entry : {};
    return rest;
  });
  const { clusterIP: _ip, clusterIPs: _ips, ...spec } = mapAt(object.spec);
  return {
    ...object,
    ...(isJsonObject(object.spec) ? { spec } : {}),
    metadata: { ...kept, managedFields: owners },
  };
}

async function record(): Promise<void> {
  const cluster = await startTestCluster();
  try {
    const kubectl = await openKubectl(cluster);
    const namespace = "shop";
    await kubectl.make(namespace);
    const made = await kubectl.objects(namespace);
    const refused = await kubectl.apply(namespace);
    const left = await kubectl.objects(namespace);
    const of = (objects: Objects, name: string) => plain(objects.get(name) ?? {});
    const lines = cases
      .filter(({ name }) => isKept(name))
      .map(({ name }) => ({ name, isRefused: refused.has(name), made: of(made, name), left: of(left, name) }))
      .map((one) => JSON.stringify(one));
    writeFileSync(file, `[\n${lines.join(",\n")}\n]\n`);
  } finally {
    await cluster.stop();
  }
}

if (process.argv[1] === import.meta.filename) await record();
