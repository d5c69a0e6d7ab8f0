// What the tests of an apply's fields share: a bot, another client of the same cluster, and manifests.
import assert from "node:assert/strict";
import { strategicMerge } from "../../../src/changes/drafts/change.ts";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { type Call, pathOf } from "../../../src/core/kube/kube.ts";
import type { Plan } from "../../../src/core/records/plan.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import type { Bot } from "./bot.ts";

export interface Client {
  read(manifest: JsonObject): Promise<JsonObject>;
  create(manifest: JsonObject, manager: string): Promise<void>;
  /** A strategic merge patch. */
  patch(manifest: JsonObject, manager: string, patch: JsonObject): Promise<void>;
}

export interface Stage extends Client {
  readonly bot: Bot;
  readonly namespace: string;
}

/** Writes under other managers' names, through the bot's connection. */
export function openClient({ cluster }: Bot): Client {
  async function locate(manifest: JsonObject) {
    const kind = await cluster.kindOfManifest(textAt(manifest, "apiVersion"), textAt(manifest, "kind"));
    assert.ok(!isRefusal(kind));
    const metadata = mapAt(manifest, "metadata");
    return {
      cluster: cluster.info.name,
      kind,
      namespace: textAt(metadata, "namespace"),
      name: textAt(metadata, "name"),
    };
  }

  async function send(call: Omit<Call, "guard" | "query">, fieldManager: string): Promise<void> {
    const unguarded: Call = { ...call, query: { fieldManager }, guard: "create" };
    const outcome = await cluster.write(unguarded, { fresh: null, requestId: "r-4k7m2qx", deadlineMs: 10_000 });
    assert.equal(outcome.kind, "written", JSON.stringify(outcome));
  }

  return {
    async read(manifest) {
      const live = await cluster.read(await locate(manifest));
      assert.ok(live !== null && !isRefusal(live));
      return live;
    },
    async create(manifest, manager) {
      const path = pathOf(await locate(manifest)).replace(/\/[^/]+$/, "");
      await send({ method: "POST", path, contentType: "application/json", body: manifest }, manager);
    },
    async patch(manifest, manager, body) {
      await send({ method: "PATCH", path: pathOf(await locate(manifest)), contentType: strategicMerge, body }, manager);
    },
  };
}

export function succeeded(outcome: Awaited<ReturnType<Bot["run"]>>): Plan {
  assert.ok(!isRefusal(outcome), JSON.stringify(outcome));
  return outcome;
}

export const variables = (values: Readonly<Record<string, string>>): readonly JsonObject[] =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

export const podOf = (workload: Json): JsonObject => mapAt(workload, "spec", "template", "spec");

export const containerNames = (workload: Json): readonly string[] =>
  listAt(podOf(workload), "containers").map((container) => textAt(container, "name"));

export const envOf = (workload: Json): readonly Json[] => listAt(podOf(workload), "containers", 0, "env");

export interface DeploymentParts {
  readonly app?: JsonObject;
  readonly sidecars?: readonly string[];
  readonly pod?: JsonObject;
  readonly spec?: JsonObject;
}

/** No node fits its pods, so that nothing starts. */
export function deployment(namespace: string, name: string, parts: DeploymentParts = {}): JsonObject {
  const sidecars = (parts.sidecars ?? []).map((sidecar) => ({ name: sidecar, image: `${sidecar}:1` }));
  const containers = [{ name: "app", image: "app:1", ...parts.app }, ...sidecars];
  const template = {
    metadata: { labels: { app: name } },
    spec: { nodeSelector: { pool: "none" }, containers, ...parts.pod },
  };
  const spec = { selector: { matchLabels: { app: name } }, template, ...parts.spec };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name, namespace }, spec };
}

export const appPatch = (app: JsonObject): JsonObject => ({
  spec: { template: { spec: { containers: [{ name: "app", ...app }] } } },
});
