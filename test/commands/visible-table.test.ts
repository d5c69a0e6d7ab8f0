// Tests how `get` joins the namespaces of somebody who may not list a kind in the whole cluster.

import assert from "node:assert/strict";
import { test } from "node:test";
import { collect } from "../../src/commands/cluster/get/collect.ts";
import { maxNamespaces } from "../../src/commands/cluster/get/pages.ts";
import { refuse } from "../../src/core/refusal.ts";

const forbidden = refuse("cluster-forbids", "Forbidden.", "");
const down = refuse("cluster-unreachable", "It does not answer.", "");

function read(permitted, limit = 10) {
  const table = async ({ namespace }) => {
    if (namespace === null || namespace === "broken") return namespace === null ? forbidden : down;
    const rows = ["x", "y"].map((name) => ({ namespace, name, cells: [name] }));
    return { columns: [{ name: "Name", priority: 0 }], rows, remaining: 0 };
  };
  const cluster = {
    info: { name: "production" },
    table,
    namespacesToList: async () => permitted,
  };
  return collect({ cluster, args: {} }, [{ kind: { group: "", resource: "pods" }, namespace: null }], limit);
}

test("the limit holds for all namespaces together, and the rest is counted", async () => {
  const { items, remaining, onlyIn } = await read(["shop", "data"], 3);
  assert.deepEqual([items.map(({ namespace }) => namespace), remaining], [["data", "data", "shop"], 1]);
  assert.deepEqual([...onlyIn.values()], [["data", "shop"]]);
});

test("no namespace is left out in silence", async () => {
  assert.equal(await read(["shop", "broken"]), down);
  assert.match((await read(Array.from({ length: maxNamespaces + 1 }, (_, n) => `n${n}`))).message, /in 101 namespaces/);
});

test("without any namespace, the cluster's own refusal stays", async () => {
  assert.equal(await read(refuse("cluster-forbids", "Nowhere.", "")), forbidden);
  assert.equal(await read([null]), forbidden);
});
