// Tests which container a command runs in, and what its card says that it can reach.
import assert from "node:assert/strict";
import { test } from "node:test";
import { listHostRisks, listReadableSecrets } from "../../src/commands/exec/container.ts";
import { chooseContainer } from "../../src/kubernetes/live/choose-container.ts";

const app = {
  name: "app",
  env: [{ name: "A", valueFrom: { secretKeyRef: { name: "from-env", key: "a" } } }],
  envFrom: [{ secretRef: { name: "whole" } }, { configMapRef: { name: "settings" } }],
  volumeMounts: ["tls", "kube-api-access-x1", "vault"].map((name) => ({ name })),
};
const proxy = { name: "proxy", volumeMounts: [{ name: "mesh" }] };
const spec = {
  containers: [proxy, app],
  volumes: [
    { name: "tls", secret: { secretName: "tls" } },
    { name: "mesh", secret: { secretName: "mesh" } },
    { name: "kube-api-access-x1", projected: { sources: [{ serviceAccountToken: {} }, { secret: { name: "part" } }] } },
    { name: "vault", csi: { driver: "secrets-store.csi.k8s.io", volumeAttributes: { secretProviderClass: "db" } } },
  ],
};

function pod(annotations: object, running = ["app", "proxy"]) {
  const status = { containerStatuses: running.map((name) => ({ name, state: { running: {} } })) };
  const ref = { cluster: "production", namespace: "shop", name: "cart-0", kind: { singular: "pod" } };
  return { ref, object: { metadata: { annotations }, spec, status } } as never;
}

test("the container is the typed one, else the pod's default, else the first, and it must be running", () => {
  const usual = (name: string) => ({ "kubectl.kubernetes.io/default-container": name });
  assert.equal(chooseContainer(pod(usual("app")), "proxy"), spec.containers[0]);
  assert.equal(chooseContainer(pod(usual("app")), undefined), app);
  assert.equal(chooseContainer(pod(usual("gone")), undefined), proxy);
  assert.match(String(chooseContainer(pod({}), "ap").hint), /proxy, app/);
  assert.match(String(chooseContainer(pod({}, ["proxy"]), "app").message), /not running/);
});

test("a container reads its own Secrets, and those of the others where they share processes", () => {
  const own = [
    "from-env",
    "part",
    "the service account's token",
    "tls",
    "what the SecretProviderClass db mounts",
    "whole",
  ];
  assert.deepEqual(listReadableSecrets(spec, app), own);
  assert.deepEqual(listReadableSecrets(spec, proxy), ["mesh"]);
  for (const field of ["shareProcessNamespace", "hostPID"])
    assert.deepEqual(listReadableSecrets({ ...spec, [field]: true }, proxy), [...own, "mesh"].sort());
});

test("a pod that reaches its node is a high risk", () => {
  const containers = [{ name: "agent", securityContext: { privileged: true } }];
  const open = { containers, hostNetwork: true, volumes: [{ name: "root", hostPath: { path: "/" } }] };
  assert.deepEqual(
    listHostRisks({ spec: open }, "agent").map(({ kind, level }) => `${level} ${kind}`),
    ["high pod-privileged", "high host-path", "high host-namespace"],
  );
  assert.deepEqual(listHostRisks({ spec }, "cart"), []);
});
