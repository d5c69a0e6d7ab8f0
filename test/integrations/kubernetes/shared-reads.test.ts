// Tests that a read is shared for one second, and only with people who may read the same data.
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { Kind } from "../../../src/core/kube/kube.ts";
import type { Caller, Cluster, KubeList } from "../../../src/core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import { SharedReads } from "../../../src/integrations/kubernetes/shared-reads.ts";
import { until } from "../../cluster/until.ts";
import { openScriptedAdapter, personNamed, type ScriptedAdapter } from "../../support/scripted-adapter.ts";
import { sendJson, status } from "../../support/scripted-cluster.ts";

let at: ScriptedAdapter;
/** Who may read, by name. */
let allowed: Set<string>;
/** Answers to lists wait for it. */
let gate: Promise<void>;
/** Then rules do not tell all that a person may do. */
let isMoreThanRbac: boolean;

describe("kubernetes shared reads", () => {
  beforeEach(async () => {
    at = await openScriptedAdapter();
    allowed = new Set(["ana", "ben"]);
    gate = Promise.resolve();
    isMoreThanRbac = false;
    at.server.script(({ method, path, body, headers }, response) => {
      const user = String(headers["impersonate-user"] ?? "the bot");
      if (path.endsWith("/selfsubjectrulesreviews")) {
        const resourceRules = allowed.has(user) ? [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"] }] : [];
        return sendJson(response, 201, { status: { resourceRules, incomplete: isMoreThanRbac } });
      }
      if (path.endsWith("/subjectaccessreviews")) {
        const asked = (JSON.parse(body) as { spec: { user: string } }).spec.user;
        return sendJson(response, 201, { status: { allowed: allowed.has(asked), reason: "" } });
      }
      if (method !== "GET" || !path.includes("/namespaces/shop/")) return false;
      if (!allowed.has(user)) return sendJson(response, 403, status(403, "Forbidden", `${user} may not`));
      const items: readonly JsonObject[] = [{ metadata: { name: `read-by-${user}`, namespace: "shop" } }];
      void gate.then(() => sendJson(response, 200, { kind: "List", metadata: {}, items }));
      return true;
    });
  });
  afterEach(async () => await at.close());

  const kind = (resource: string, word: string): Kind => ({
    group: "",
    version: "v1",
    kind: word,
    resource,
    singular: word.toLowerCase(),
    shortNames: [],
    namespaced: true,
    verbs: [],
    subresources: [],
  });
  const pods = { kind: kind("pods", "Pod"), namespace: "shop", limit: 500 };

  const as = (name: string, role: string | null = null): Cluster => {
    const caller: Caller = { kind: "person", person: personNamed(name), role };
    const seen = at.clusters.as(caller).get("staging");
    assert.ok(seen !== null);
    return seen;
  };

  const namesIn = (list: KubeList | Refusal): string =>
    isRefusal(list) ? list.code : list.items.map((one) => (one.metadata as JsonObject).name).join();

  const reads = (): number => at.server.heard.filter(({ path }) => path.includes("/namespaces/shop/")).length;

  test("who may read the same gets what was just read, and after a second it is read anew", async () => {
    assert.equal(namesIn(await as("ana").shared.list(pods)), "read-by-ana");
    assert.equal(namesIn(await as("ben").shared.list(pods)), "read-by-ana");
    assert.equal(reads(), 1);
    assert.equal(namesIn(await as("ben").shared.list({ ...pods, labelSelector: "app=cart" })), "read-by-ben");
    at.clock.advance(1_000);
    assert.equal(namesIn(await as("ben").shared.list(pods)), "read-by-ben");
  });

  test("Guarantee (kubernetes): Cluster data cached for one person is never shown to another person who may not read it", async () => {
    allowed.delete("ben");
    assert.equal(namesIn(await as("ana").shared.list(pods)), "read-by-ana");
    assert.equal(namesIn(await as("ben").shared.list(pods)), "cluster-forbids");
    const open = Promise.withResolvers<void>();
    gate = open.promise;
    at.clock.advance(1_000);
    const both = [as("ana").shared.list(pods), as("ben").shared.list(pods)];
    assert.equal(namesIn((await both[1]) ?? assert.fail()), "cluster-forbids", "also while it is still being read");
    open.resolve();
    assert.equal(namesIn((await both[0]) ?? assert.fail()), "read-by-ana");
  });

  test("a refusal is for whom it was said to", async () => {
    allowed.delete("ana");
    assert.equal(namesIn(await as("ana").shared.list(pods)), "cluster-forbids");
    assert.equal(namesIn(await as("ben").shared.list(pods)), "read-by-ben");
  });

  test("a right that was taken away counts from the next question on, though reviews are kept for longer", async () => {
    assert.equal(namesIn(await as("ana").shared.list(pods)), "read-by-ana");
    assert.equal(namesIn(await as("ben").shared.list(pods)), "read-by-ana");
    allowed.delete("ben");
    assert.equal(namesIn(await as("ben").shared.list(pods)), "cluster-forbids");
  });

  test("who was reviewed once is not reviewed again while their rules are the same", async () => {
    const reviews = (): number => at.server.heard.filter(({ path }) => path.endsWith("/subjectaccessreviews")).length;
    for (let round = 0; round < 3; round += 1) {
      await as("ana").shared.list(pods);
      assert.equal(namesIn(await as("ben").shared.list(pods)), "read-by-ana");
      at.clock.advance(2_000);
    }
    assert.equal(reviews(), 1);
  });

  test("where more than RBAC decides, everybody reads for themselves", async () => {
    isMoreThanRbac = true;
    await as("ana").shared.list(pods);
    assert.equal(namesIn(await as("ben").shared.list(pods)), "read-by-ben");
  });

  test("what is planned or written reads anew, and so does every read that does not say otherwise", async () => {
    await as("ana").shared.list(pods);
    assert.equal(namesIn(await as("ben", "restart").shared.list(pods)), "read-by-ben");
    assert.equal(namesIn(await as("ben").list(pods)), "read-by-ben");
  });

  test("Secrets are never shared", async () => {
    const secrets = { ...pods, kind: kind("secrets", "Secret") };
    await as("ana").shared.list(secrets);
    assert.equal(namesIn(await as("ben").shared.list(secrets)), "read-by-ben");
  });

  test("nodes come from the watch caches, for who may list them, without their images", async () => {
    const node = {
      metadata: { name: "node-1" },
      spec: {},
      status: { images: [{ names: ["shop"] }], phase: "Running" },
    };
    const asked: string[] = [];
    at.server.script(({ path, query, headers }, response) => {
      if (path !== "/api/v1/nodes" || query.get("watch") === "true") return false;
      const user = String(headers["impersonate-user"] ?? "the bot");
      asked.push(user);
      if (user !== "the bot") return sendJson(response, 403, status(403, "Forbidden", `${user} may not`));
      return sendJson(response, 200, { kind: "NodeList", metadata: { resourceVersion: "1" }, items: [node] });
    });
    at.clusters.start();
    await at.clusters.whenWarm();
    const query = { kind: { ...kind("nodes", "Node"), namespaced: false }, namespace: null, limit: 500 };
    const live = { what: "the watches are open", withinMs: 10_000, everyMs: 5 };
    const nodes = await until(live, async () => {
      const seen = await as("ana").shared.list(query);
      return isRefusal(seen) ? undefined : seen.items;
    });
    assert.deepEqual(nodes, [{ ...node, apiVersion: "v1", kind: "Node", status: { phase: "Running" } }]);
    allowed.delete("ben");
    assert.equal(namesIn(await as("ben").shared.list(query)), "cluster-forbids");
    assert.equal(asked.at(-1), "ben");
  });

  test("what is kept is bounded: the oldest goes first", async () => {
    const reads = new SharedReads(at.clock).of(null);
    const asked: string[] = [];
    const log = async (pod: string): Promise<void> => {
      const query = { namespace: "shop", pod, previous: false, tailLines: 1, limitBytes: 1 };
      await reads.log(query, async () => {
        asked.push(pod);
        return { container: "app", text: "x".repeat(30 * 2 ** 20), more: false };
      });
    };
    for (const pod of ["a", "b", "b", "c", "c", "a"]) await log(pod);
    assert.deepEqual(asked, ["a", "b", "c", "a"]);
  });
});
