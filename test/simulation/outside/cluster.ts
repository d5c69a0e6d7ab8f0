// The sample cluster's API server and controllers, without HTTP and without its kubelet.

import { Tokens } from "../../../demo/cluster/authenticate.ts";
import { Authorizer } from "../../../demo/cluster/authorize.ts";
import { baseObjects } from "../../../demo/cluster/base-objects.ts";
import type { Backend } from "../../../demo/cluster/call.ts";
import { ControllerLoop } from "../../../demo/cluster/controllers/loop.ts";
import { PodExecs } from "../../../demo/cluster/endpoints/exec.ts";
import { Ids } from "../../../demo/cluster/identity.ts";
import { asObject, asString, clone, equal, type JsonObject } from "../../../demo/cluster/json.ts";
import { apiVersionOf, type Kind, Kinds } from "../../../demo/cluster/kinds.ts";
import { apiTime, type KubeObject, type ObjectKey } from "../../../demo/cluster/object.ts";
import { ObjectAccess } from "../../../demo/cluster/objects.ts";
import { PodLogs } from "../../../demo/cluster/pods/log-store.ts";
import { Registry, type WriteOptions } from "../../../demo/cluster/registry.ts";
import { structNamed } from "../../../demo/cluster/schema/types.ts";
import { Storage } from "../../../demo/cluster/storage.ts";
import type { Timeline } from "../../../demo/cluster/timeline.ts";
import { Watchers } from "../../../demo/cluster/watch.ts";
import { fakeScheduler } from "../../../demo/spark/job.ts";

const controllersKinds: ReadonlySet<string> = new Set(["Pod", "ReplicaSet", "Event", "Endpoints", "EndpointSlice"]);

/** What only controllers write skips validation and field ownership, which would take most of a day's CPU time. */
class FastRegistry extends Registry {
  #pods = 0;

  override create(kind: Kind, namespace: string, body: JsonObject, options: WriteOptions): KubeObject {
    if (!controllersKinds.has(kind.kind)) return super.create(kind, namespace, body, options);
    const given = asObject(body.metadata);
    const name = asString(given.name) || `${asString(given.generateName)}${this.ids.suffix()}`;
    const creationTimestamp = apiTime(this.timeline.now());
    const metadata = { ...given, name, namespace, uid: this.ids.uid(), generation: 1, creationTimestamp };
    const object = { ...body, apiVersion: apiVersionOf(kind), kind: kind.kind, metadata };
    return this.storage.put(kind.storedAs, kind.kind === "Pod" ? this.#scheduled(object) : object);
  }

  override update(kind: Kind, key: ObjectKey, options: WriteOptions, change: (current: KubeObject) => JsonObject) {
    const isStatus = options.subresource === "status";
    if (!isStatus && !controllersKinds.has(kind.kind)) return super.update(kind, key, options, change);
    const current = this.get(kind, key);
    const changed = change(isStatus ? current : clone(current));
    const next = { ...current, ...changed, metadata: { ...current.metadata, ...asObject(changed.metadata) } };
    return equal(next, current) ? current : this.storage.put(kind.storedAs, next);
  }

  /** The sample's own kubelet leaves the pods of this scheduler alone. */
  #scheduled(pod: KubeObject): KubeObject {
    const nodes = this.storage.list("/nodes");
    const nodeName = nodes[this.#pods++ % nodes.length]?.metadata.name;
    const spec = { ...asObject(pod.spec), nodeName, schedulerName: fakeScheduler };
    return { ...pod, spec, status: { phase: "Pending" } };
  }
}

export interface SimulatedCluster extends Backend {
  readonly objects: ObjectAccess;
  readonly storage: Storage;
}

export function createCluster(timeline: Timeline): SimulatedCluster {
  const storage = new Storage();
  const registry = new FastRegistry({ storage, kinds: new Kinds(structNamed), timeline, ids: new Ids("simulation") });
  const objects = new ObjectAccess(registry);
  const logs = new PodLogs();
  const execs = new PodExecs(() => false);
  const pace = { podReadyMs: 0, crashBackOffMs: 0 };
  new ControllerLoop({ registry, logs, pace, troubleOf: () => undefined, play: (run) => execs.start(run) });
  for (const manifest of baseObjects(timeline.now()))
    if (manifest.kind === "Node" || manifest.kind === "Namespace") objects.put(manifest);
  const access = { authorizer: new Authorizer(storage), tokens: new Tokens({}, { storage, timeline }) };
  return { registry, storage, objects, logs, execs, watchers: new Watchers(registry), ...access };
}
