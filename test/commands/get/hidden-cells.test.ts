// Tests that the server's table shows nothing that is hidden in its objects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { collect } from "../../../src/commands/cluster/get/collect.ts";

test("Guarantee (secrets): A column of a custom resource hides what is hidden in the object", async () => {
  const spec = {
    user: "app",
    password: "yak-sleeps",
    passphrase: 12,
    credentials: { all: ["moose<swims"] },
    url: "postgres://app:bison@db",
  };
  const cells = ["orders", "app", "yak-sleeps", "12", '["moose\\u003cswims"]', spec.url, "12d"];
  const object = { metadata: { name: "orders" }, spec };
  const table = async ({ withObjects }) => ({
    columns: [],
    rows: [{ name: "orders", cells, ...(withObjects && { object }) }],
    remaining: 0,
  });
  const { items } = await collect(
    { cluster: { table }, args: {} },
    [{ kind: { group: "example.test" }, namespace: "shop" }],
    10,
  );
  assert.match(items[0].cells.join(" "), /^orders app \*{3} \*{3} \*{3} postgres:\S*\*{3}@db 12d$/);
});
