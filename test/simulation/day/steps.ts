// The things that can happen to an app, each with what it really does.

import { asObject, asObjects, at, clone, type JsonObject } from "../../../demo/cluster/json.ts";
import type { Command } from "../bot/people.ts";
import { type App, deploymentOf, imageOf, networkPolicyOf, settingsOf } from "../outside/apps.ts";
import type { SimulatedCluster } from "../outside/cluster.ts";
import type { Change, Fault } from "../truth.ts";

export type Step =
  | { readonly kind: "typed"; readonly change: Change; readonly command: Command }
  | { readonly kind: "outside"; readonly change: Change; readonly write: (cluster: SimulatedCluster) => void }
  | { readonly kind: "freeze"; readonly command: Command; readonly lengthMs: number }
  | {
      readonly kind: "restart";
      readonly how: "stopped" | "killed" | "killed at its next write";
      readonly downMs: number;
    };

export const outsideManager = "pipeline";

/** The fields that are not the Deployment's, with the end of their object's name. */
const suffixes: Readonly<Record<string, string>> = { MODE: "-settings", routes: "-files", egress: "-egress" };

type Details = Partial<Pick<Change, "kind" | "object" | "value" | "fault" | "returnFault" | "lengthMs">>;

export class Steps {
  readonly app: App;
  readonly #nextValue: () => string;

  constructor(app: App, nextValue: () => string) {
    this.app = app;
    this.#nextValue = nextValue;
  }

  /** Sets a field through the bot. */
  typed(field: string, details: Details = {}): Step {
    const change = this.#change(field, { kind: "typed", ...details });
    const flag = change.kind === "release" ? " --undo-if-worse" : "";
    const length = change.lengthMs === undefined ? "" : ` for ${change.lengthMs / 60_000}m`;
    const text = `${commandOf(change, this.app.namespace)}${flag}${length}`;
    const manifest = field === "egress" ? JSON.stringify(this.#policy(change.value)) : undefined;
    return { kind: "typed", change: { ...change, title: text }, command: { text, manifest } };
  }

  /** Sets a field past the bot. */
  outside(field: string, details: Details = {}): Step {
    const change = this.#change(field, details);
    return { kind: "outside", change, write: (cluster) => this.#write(cluster, change) };
  }

  outage(hits: readonly string[], fault: Fault, lengthMs: number): Step {
    const title = `an outage of ${hits.join(", ")} for ${lengthMs / 1_000} s`;
    return {
      kind: "outside",
      change: { ...this.#change("", { kind: "outage", fault, lengthMs }), title, hits },
      write() {},
    };
  }

  /** Another Deployment begins to read the app's settings. */
  newUser(): Step {
    const name = `${this.app.name}-worker`;
    const manifest = deploymentOf({ ...this.app, name, replicas: 1 }, settingsOf(this.app));
    const change = this.#change("uid", { object: name });
    return { kind: "outside", change, write: ({ objects }) => objects.put(manifest, outsideManager) };
  }

  freeze(minutes: number): Step {
    const text = `freeze deploy/${this.app.name} for ${minutes}m`;
    return { kind: "freeze", command: { text }, lengthMs: minutes * 60_000 };
  }

  #change(field: string, details: Details): Change {
    const {
      kind = "outside",
      object = `${this.app.name}${suffixes[field] ?? ""}`,
      value = this.#nextValue(),
    } = details;
    const what = field === "uid" ? `${object} is created anew` : `${object} gets ${field}=${value}`;
    return { ...details, kind, object, field, value, title: `${kind}: ${what}` };
  }

  #policy(value: string): JsonObject {
    return networkPolicyOf(this.app, value === "open" ? [{}] : []);
  }

  #write({ objects, registry }: SimulatedCluster, { kind, object: name, field, value }: Change): unknown {
    const where = { kind: "Deployment", namespace: this.app.namespace, name };
    if (field === "egress") return objects.put(this.#policy(value), outsideManager);
    if (field in suffixes)
      return objects.edit({ ...where, kind: "ConfigMap" }, { data: { [field]: value } }, outsideManager);
    if (field === "team") return objects.edit(where, { metadata: { labels: { team: value } } }, outsideManager);
    const spec = withField(asObject(clone(objects.get(where)?.spec)), field, value);
    const deployments = registry.kinds.storedAs("apps/deployments");
    if (kind === "autoscaler" && deployments !== undefined) {
      const by = { manager: "kube-controller-manager", subresource: "scale" };
      return registry.update(deployments, where, by, (current) => ({ ...current, spec }));
    }
    if (field !== "uid") return objects.edit(where, { spec }, outsideManager);
    objects.delete(where);
    // The garbage collector would come too late: the new ReplicaSet has the same name.
    for (const set of objects.list("ReplicaSet", where.namespace))
      if (at(set, "metadata", "ownerReferences", 0, "name") === name)
        objects.delete({ ...where, kind: "ReplicaSet", name: set.metadata.name });
    return objects.put({ ...deploymentOf(this.app), spec }, outsideManager);
  }
}

function withField(spec: JsonObject, field: string, value: string): JsonObject {
  if (field === "replicas" || field === "paused") return { ...spec, [field]: JSON.parse(value) };
  const container = asObject(at(spec, "template", "spec", "containers", 0));
  if (field === "image") container.image = imageOf(value);
  for (const variable of asObjects(container.env)) if (variable.name === field) variable.value = value;
  return spec;
}

function commandOf({ kind, object, field, value }: Change, namespace: string): string {
  const target = `${namespace}/${object}`;
  if (kind === "rollback") return `rollback ${target}`;
  const commands: Readonly<Record<string, string>> = {
    image: `set image ${target} app=${imageOf(value)}`,
    replicas: `scale ${target} ${value}`,
    paused: `pause ${target}`,
    restart: `restart ${target}`,
    egress: "apply",
    MODE: `set config ${target} MODE=${value}`,
    routes: `set config ${target} routes=${value} --restart needed`,
  };
  return commands[field] ?? `set env ${target} ${field}=${value}`;
}
