// The demo's API server without controllers: a test writes each state of each object itself, and watches deliver it.
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { Tokens } from "../../../../demo/cluster/authenticate.ts";
import { Authorizer } from "../../../../demo/cluster/authorize.ts";
import { baseObjects } from "../../../../demo/cluster/base-objects.ts";
import { Faults } from "../../../../demo/cluster/faults.ts";
import { Ids } from "../../../../demo/cluster/identity.ts";
import { asObjects, asString, at, type JsonObject } from "../../../../demo/cluster/json.ts";
import { Kinds } from "../../../../demo/cluster/kinds.ts";
import { kubeconfig, writeKubeconfig } from "../../../../demo/cluster/kubeconfig.ts";
import { apiTime, type KubeObject, keyOf, microTime } from "../../../../demo/cluster/object.ts";
import { ObjectAccess } from "../../../../demo/cluster/objects.ts";
import { PodLogs } from "../../../../demo/cluster/pods/log-store.ts";
import { Registry } from "../../../../demo/cluster/registry.ts";
import { RequestLog } from "../../../../demo/cluster/request-log.ts";
import { kindsOf } from "../../../../demo/cluster/schema/custom.ts";
import { structNamed } from "../../../../demo/cluster/schema/types.ts";
import { DEMO_BOT, demoTokens } from "../../../../demo/cluster/seed/demo.ts";
import { makeServer } from "../../../../demo/cluster/server.ts";
import { Storage } from "../../../../demo/cluster/storage.ts";
import { Watchers } from "../../../../demo/cluster/watch.ts";
import type { Clock } from "../../../../src/core/ports/clock.ts";

/** The last lines of the containers of a pod, for the builders of scenes. The server never shows this annotation. */
export const logAnnotation = "played/log";

const rolloutDefinition = {
  spec: {
    group: "argoproj.io",
    scope: "Namespaced",
    names: { kind: "Rollout", plural: "rollouts", singular: "rollout" },
    versions: [{ name: "v1alpha1", served: true, storage: true, subresources: { status: {} } }],
  },
};

export const accountUser = "countersign-watches";

const rbac = "rbac.authorization.k8s.io";
const rights = Object.entries({ [DEMO_BOT]: ["*"], [accountUser]: ["get", "list"] }).flatMap(([user, verbs], index) => {
  const common = { apiVersion: `${rbac}/v1`, metadata: { name: `played-${index}` } };
  const roleRef = { apiGroup: rbac, kind: "ClusterRole", name: common.metadata.name };
  return [
    { ...common, kind: "ClusterRole", rules: [{ apiGroups: ["*"], resources: ["*"], verbs }] },
    { ...common, kind: "ClusterRoleBinding", roleRef, subjects: [{ apiGroup: rbac, kind: "User", name: user }] },
  ];
});

export async function startPlayedCluster(clock: Clock, kubeconfigFile: string) {
  const [storage, kinds, logs, ids] = [new Storage(), new Kinds(structNamed), new PodLogs(), new Ids("played")];
  kinds.setCustom(kindsOf({ metadata: { name: "rollouts.argoproj.io" }, ...rolloutDefinition } as never));
  const timeline = { now: () => clock.now(), after: () => () => undefined, stop() {} };
  const registry = new Registry({ storage, kinds, timeline, ids });
  const objects = new ObjectAccess(registry);
  const born = clock.now() - 200 * 86_400_000;
  for (const one of [...baseObjects(born), ...rights]) objects.put(one);
  for (const { metadata } of objects.list("Node")) objects.backdate({ kind: "Node", name: metadata.name }, born);
  const tokens = demoTokens((user) => `token-of-${user}`);
  const watchers = new Watchers(registry);
  const backend = { registry, logs, watchers, authorizer: new Authorizer(storage) };
  const [log, faults] = [new RequestLog(), new Faults()];
  const server = makeServer({
    backend: { ...backend, tokens: new Tokens(tokens, { storage, timeline }) },
    log,
    faults,
    auditId: () => ids.uid(),
    tls: undefined,
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const token = `token-of-${DEMO_BOT}`;
  writeKubeconfig(kubeconfigFile, kubeconfig({ name: "production", url, user: DEMO_BOT, token, ca: undefined }));

  const scenes = new Map<string, ReadonlyMap<string, { readonly object: KubeObject; readonly text: string }>>();
  const resourceOf = ({ apiVersion, kind }: JsonObject): string =>
    kinds.ofManifest(asString(apiVersion), asString(kind))?.storedAs ?? "";
  let warnings = 0;
  const put = (object: KubeObject): void => {
    const { namespace, uid = "", annotations: { [logAnnotation]: line, ...annotations } = {} } = object.metadata;
    if (namespace !== undefined && objects.get({ kind: "Namespace", name: namespace }) === undefined)
      objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    for (const { name, restartCount } of line === undefined ? [] : asObjects(at(object, "status", "containerStatuses")))
      for (const run of [Number(restartCount) - 1, Number(restartCount)])
        logs.write({ podUid: uid, container: asString(name), run }, { timeMs: clock.now(), text: line ?? "" });
    if (object.type === "Warning") warnings += 1;
    storage.put(resourceOf(object), { ...object, metadata: { ...object.metadata, annotations } });
  };
  return {
    storage,
    faults,
    watchers,
    calls: () => log.all().filter(({ path }) => path !== "/version"),
    /** How often a warning was created or repeated. */
    warnings: () => warnings,
    /** Replaces the objects of the scene of this name. Events stay. `$ago` counts from now. */
    set(name: string, given: readonly JsonObject[]): void {
      const before = scenes.get(name) ?? new Map();
      const scene = new Map(
        given.map((one) => {
          const text = dated(JSON.stringify(one), clock.now());
          const object = JSON.parse(text) as KubeObject;
          return [`${object.kind} ${object.metadata.namespace}/${object.metadata.name}`, { object, text }] as const;
        }),
      );
      for (const [key, { object }] of before)
        if (!scene.has(key) && object.kind !== "Event") storage.remove(resourceOf(object), keyOf(object));
      for (const [key, { object, text }] of scene) if (before.get(key)?.text !== text) put(object);
      scenes.set(name, scene);
    },
    async stop(): Promise<void> {
      watchers.closeAll();
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

const dated = (text: string, now: number): string =>
  text.replaceAll(/\$(micro-)?ago (-?[\d.]+)/g, (_, micro, minutes) =>
    (micro === undefined ? apiTime : microTime)(now - Math.round(Number(minutes) * 60) * 1_000),
  );
