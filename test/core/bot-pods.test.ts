// Tests which pods count as a bot's own, so that no command runs in them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parseAllDocuments } from "yaml";
import type { JsonObject } from "../../src/core/json/json.ts";
import { checkNotBotPod } from "../../src/core/kube/bot-pods.ts";

const pod = (spec: JsonObject = {}, container: JsonObject = {}, labels: JsonObject = {}): JsonObject => ({
  metadata: { labels },
  spec: { containers: [{ name: "app", image: "registry.example/shop/cart:1", ...container }], ...spec },
});
const fromSecret = (name: string) => ({ env: [{ name: "A", valueFrom: { secretKeyRef: { name, key: "a" } } }] });
const claim = (claimName: string) => ({ volumes: [{ name: "v", persistentVolumeClaim: { claimName } }] });
const volumes = [...claim("ops-data").volumes, { name: "keys", secret: { secretName: "ops-keys" } }];
const imagePullSecrets = [{ name: "pull" }];
const template = pod({ serviceAccountName: "ops", volumes, imagePullSecrets }, fromSecret("slack"));
const bot = { metadata: { name: "ops" }, spec: { replicas: 0, template } };
const why = (given: JsonObject, namespace = "tools") => checkNotBotPod(given, namespace, [bot])?.message ?? "";

test("Guarantee (kubernetes): No command runs in a bot's pod, or in one that shares its account, Secrets or volumes", () => {
  for (const name of ["", "-maintenance", "-backup", "-reaper", "-reaper-team-b"])
    assert.match(
      why(pod({}, {}, { "app.kubernetes.io/name": `countersign${name}` })),
      /part of a Countersign bot/,
      name,
    );
  for (const image of ["countersign", "ghcr.io/acme/countersign:1.2", "host:5000/countersign@sha256:ab"])
    assert.match(why(pod({ initContainers: [{ image }] })), /part of/, image);
  assert.match(why(pod({}, { env: [{ name: "COUNTERSIGN_CONFIG", value: "/c" }] })), /part of/);
  assert.match(why(pod({ serviceAccount: "countersign" })), /part of/);
  for (const namespace of ["countersign", "countersign-team-b", "countersign-grants"])
    assert.match(why(pod(), namespace), /belongs to a Countersign bot/);
  const projected = { volumes: [{ name: "v", projected: { sources: [{ secret: { name: "slack" } }] } }] };
  const csi = { volumes: [{ name: "v", csi: { nodePublishSecretRef: { name: "slack" } } }] };
  for (const [shared, given] of [
    ["service account ops", pod({ serviceAccountName: "ops" })],
    ["Secret ops-keys", pod({}, fromSecret("ops-keys"))],
    ["Secret slack", pod({}, { envFrom: [{ secretRef: { name: "slack" } }] })],
    ["Secret slack", pod({ ephemeralContainers: [fromSecret("slack")] })],
    ["Secret slack", pod(projected)],
    ["Secret slack", pod(csi)],
    ["volume ops-data", pod(claim("ops-data"))],
    ["volume ops-backups", pod(claim("ops-backups"))],
  ] as const)
    assert.match(why(given), new RegExp(`shares the ${shared} with`));
});

test("the reaper that deploy/reaper.yaml installs is refused in any namespace", () => {
  const objects = parseAllDocuments(readFileSync("deploy/reaper.yaml", "utf8")).map((document) => document.toJS());
  assert.match(why(objects.find(({ kind }) => kind === "Deployment").spec.template), /part of/);
});

test("a pod beside the bot that shares nothing readable is not refused", () => {
  assert.equal(why(pod({ imagePullSecrets, ...claim("cart-data") }, fromSecret("cart"))), "");
  assert.equal(why(pod({}, { image: "registry.example/countersign/docs:1" }), "countersigned"), "");
});
