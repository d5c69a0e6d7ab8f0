// Tests that an app's inputs are listed again on another commit exactly if something that the listing read has changed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { openEarlierInputs } from "../../../src/integrations/rendering/earlier-inputs.ts";
import { memoryStorage, type Storage } from "../../../src/integrations/rendering/files.ts";

const first = { "shop/list": "a", "shop/a": "1", "other/b": "1" };
const treeWith = (files: Record<string, string>) =>
  memoryStorage(new Map(Object.entries({ ...first, ...files }).map(([path, text]) => [path, Buffer.from(text)])));

/** Whether the inputs that were listed on `before` are listed again on `after`. */
async function isListedAgain(after: Storage, { before = treeWith({}), key = "shop" } = {}): Promise<boolean> {
  const inputs = openEarlierInputs(10);
  let listings = 0;
  async function list([tree]: readonly Storage[]) {
    listings += 1;
    await tree?.list("shop");
    await tree?.target("shop/link");
    return [{ path: String(await tree?.read("shop/list").catch(() => "")), role: "manifest" } as const];
  }
  const listed = [await inputs("shop", [before], list), await inputs(key, [after], list)];
  if (listings === 1) assert.equal(listed[0], listed[1]);
  return listings === 2;
}

test("the inputs are kept after a commit to files that the listing did not read", async () => {
  assert.equal(await isListedAgain(treeWith({ "shop/a": "2", "other/c": "new" })), false);
});

test("Guarantee (git): Which files an app reads is found out again once a file, a folder or a link that decides it has changed", async () => {
  const unreadable = { ...treeWith({}), read: () => Promise.reject(new Error("too large")) };
  const trees = [
    treeWith({ "shop/list": "b" }),
    treeWith({ "shop/new": "" }),
    { ...treeWith({}), target: async () => "elsewhere" },
    unreadable,
  ];
  for (const tree of trees) assert.equal(await isListedAgain(tree), true);
  assert.equal(await isListedAgain(treeWith({}), { before: unreadable }), true);
  assert.equal(await isListedAgain(treeWith({}), { key: "another definition" }), true);
});
