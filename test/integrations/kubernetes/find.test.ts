// Tests that a just-created object is found by asking the server, which happens only on a cache miss.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterName } from "../../../src/core/ids.ts";
import type { Json } from "../../../src/core/json/json.ts";
import { isRefusal, type Refusal, refuse } from "../../../src/core/refusal.ts";
import { type FindParts, find } from "../../../src/integrations/kubernetes/find.ts";
import { deploymentKind } from "../../support/scripted-adapter.ts";

const metadata = { namespace: "shop", name: "new", uid: "u-new" };
const made = { cluster: "dev", kind: deploymentKind, ...metadata };
const older = { ...made, name: "newer-than-all", uid: "u-older" };

/** Caches that know one Deployment, before a server that answers so. */
function scene(answer: Json | Refusal) {
  const asked: string[] = [];
  const parts = {
    name: "dev" as ClusterName,
    api: {
      cluster: "dev",
      get: async (path: string, query: Readonly<Record<string, string>>) => {
        asked.push(`${path} ${query.fieldSelector}`);
        return answer;
      },
    },
    cache: { isWarm: true, workloads: () => [{ object: older }], namespaces: () => ["shop"] },
    discovery: { kindOf: async () => deploymentKind },
    reviews: null,
    namespaces: async () => ["shop"],
  } as unknown as FindParts;
  const names = async (name: string) => {
    const found = await find(parts, { namespace: "shop", name }, ["deployments.apps"]);
    return isRefusal(found) ? found.code : found.map((object) => object.name);
  };
  return { parts, asked, names };
}

test("an exact name that the caches lack is asked for, and stands before what they have of its prefix", async () => {
  const { asked, names } = scene({ items: [{ metadata }] });
  assert.deepEqual(await names("new"), ["new", "newer-than-all"]);
  assert.deepEqual(asked, ["/apis/apps/v1/namespaces/shop/deployments metadata.name=new"]);
});

test("what the caches have is not asked for, and neither is a place", async () => {
  const { asked, names } = scene({ items: [] });
  assert.deepEqual(await names("newer-than-all"), ["newer-than-all"]);
  assert.deepEqual(await names(""), ["newer-than-all"]);
  assert.deepEqual(asked, []);
});

test("while the server does not answer, the caches' word is all there is", async () => {
  const { names } = scene(refuse("cluster-unreachable", "Cluster dev does not answer.", "Try again."));
  assert.deepEqual(await names("new"), ["newer-than-all"]);
});

test("a typed name that an object has lists no whole kind, and any other name still finds the longer ones", async () => {
  const podKind = { ...deploymentKind, group: "", resource: "pods", kind: "Pod" };
  const { parts, asked } = scene({ items: [{ metadata: { ...metadata, name: "newer-than-all-x7k2p" } }] });
  const discovery = { kindOf: async (word) => (word === "pods" ? podKind : deploymentKind) };
  const kinds = ["pods", "deployments.apps"];
  const search = (name) => find({ ...parts, discovery }, { namespace: "shop", name, stopsAtExact: true }, kinds);

  assert.deepEqual((await search("newer-than-all"))[0], older);
  assert.deepEqual(asked.splice(0), ["/api/v1/namespaces/shop/pods metadata.name=newer-than-all"]);

  const pods = (await search("newer")).filter(({ kind }) => kind === podKind);
  assert.deepEqual(
    pods.map(({ name }) => name),
    ["newer-than-all-x7k2p"],
  );
  assert.ok(asked.includes("/api/v1/namespaces/shop/pods undefined"), asked.join("\n"));
});
