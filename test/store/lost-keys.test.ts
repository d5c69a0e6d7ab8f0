// Tests that a store's key is never silently replaced, and that one undecryptable row breaks no other.
import assert from "node:assert/strict";
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type TestContext, test } from "node:test";
import { acceptedKeys, acceptKeysFile } from "../../src/core/files/lost-keys.ts";
import { random, requestId, sampleRequest, temporaryDirectory, temporaryStore } from "./samples.ts";

const secretPlan = sampleRequest().plan;

/** A closed store with two requests that hold secrets. */
async function written(t: TestContext) {
  const directory = temporaryDirectory(t);
  const store = await temporaryStore(t, { directory });
  await store.transact(async (tx) => {
    await tx.requests.insert(sampleRequest({ plan: secretPlan, state: "pending" }));
    await tx.requests.insert(sampleRequest({ id: requestId("2"), plan: secretPlan, state: "pending" }));
  });
  await store.close();
  const key = join(directory, "keys", "requests.key");
  const change = (sql: string): void => {
    const db = new DatabaseSync(join(directory, "store.db"));
    db.exec(sql);
    db.close();
  };
  return { directory, key, change, again: () => temporaryStore(t, { directory }) };
}

/** As versions left it that remembered no fingerprint in a file. */
const forget = "DELETE FROM settings WHERE name = 'requests-key'";

test("a lost key is named with what hangs on it, and none is made in its place", async (t) => {
  const { key, again } = await written(t);
  rmSync(key);
  await assert.rejects(again(), (error: Error) => {
    for (const says of [
      key,
      "Put requests.key back from the saved keys",
      "countersign accept keys requests.key",
      "can't be read any more",
    ])
      assert.ok(error.message.includes(says), error.message);
    return true;
  });
  assert.equal(existsSync(key), false);
});

test("a refusal says what was accepted instead, and shows no key that was put there", async (t) => {
  const { directory, key, again } = await written(t);
  const right = readFileSync(key, "utf8").trim();
  rmSync(key);
  const says = async (text: string): Promise<string> => {
    writeFileSync(acceptKeysFile(directory), text);
    return again().then(
      () => "it started",
      (error: Error) => error.message,
    );
  };
  const expected = "and must say “accept new requests.key” and nothing else.";
  assert.ok((await says("accept audit.pem")).endsWith(`Now accept-keys says “accept audit.pem”, ${expected}`));
  assert.ok((await says("accept new audit.pem")).endsWith(`Now accept-keys says “accept new audit.pem”, ${expected}`));
  assert.ok((await says(right)).endsWith(`Now accept-keys says “…”, ${expected}`));
  assert.match(await says("\u0000\u0001\u0002"), /accept-keys /);
});

test("another key is refused, until a person accepts it; the right one put back opens all as before", async (t) => {
  const { directory, key, again } = await written(t);
  renameSync(key, `${key}.right`);
  writeFileSync(key, `${Buffer.from(random(32)).toString("base64")}\n`);
  await assert.rejects(again(), /requests\.key is not the key that this store was written with/);
  renameSync(key, `${key}.other`);
  renameSync(`${key}.right`, key);
  const right = await again();
  assert.deepEqual((await right.requests.get(requestId("1")))?.plan, secretPlan);
  await right.close();
  renameSync(`${key}.other`, key);
  writeFileSync(acceptKeysFile(directory), "accept new requests.key\n");
  const other = await again();
  assert.equal((await other.requests.get(requestId("1")))?.isUnreadable, true);
});

test("a store that remembers no key opens as it is; one that opens nothing of it is not remembered", async (t) => {
  const { key, change, again } = await written(t);
  change(forget);
  const first = await again();
  assert.deepEqual((await first.requests.get(requestId("1")))?.plan, secretPlan);
  await first.close();
  change(forget);
  renameSync(key, `${key}.right`);
  writeFileSync(key, `${Buffer.from(random(32)).toString("base64")}\n`);
  const wrong = await again();
  assert.equal((await wrong.requests.get(requestId("1")))?.isUnreadable, true);
  await wrong.close();
  renameSync(`${key}.right`, key);
  const right = await again();
  assert.deepEqual((await right.requests.get(requestId("1")))?.plan, secretPlan, "it can still be put back");
});

test("a key counts as the store's own only once it opens all that waits, and either can be put back until then", async (t) => {
  const { directory, key, change, again } = await written(t);
  const put = (name: string): void => writeFileSync(key, readFileSync(`${key}.${name}`));
  renameSync(key, `${key}.right`);
  writeFileSync(`${key}.wrong`, `${Buffer.from(random(32)).toString("base64")}\n`);
  change(forget);
  put("wrong");
  const third = sampleRequest({ id: requestId("3"), plan: secretPlan, state: "pending" });
  const wrong = await again();
  await wrong.transact((tx) => tx.requests.insert(third));
  await wrong.close();
  await (await again()).close();
  put("right");
  const right = await again();
  const readable = async (id: string) => (await right.requests.get(requestId(id)))?.isUnreadable !== true;
  assert.deepEqual([await readable("1"), await readable("2"), await readable("3")], [true, true, false]);
  await right.close();

  // As a person would who takes the wrong one for new: from then on it is the store's.
  put("wrong");
  writeFileSync(acceptKeysFile(directory), "accept new requests.key\n");
  await (await again()).close();
  rmSync(acceptKeysFile(directory));
  put("right");
  await assert.rejects(
    again(),
    /The store has values of two keys\. To keep this key, run `countersign accept keys requests\.key`/,
  );
  writeFileSync(acceptKeysFile(directory), "accept new requests.key\n");
  await (await again()).close();
});

test("a token that waits to be fetched tells a wrong key, too", async (t) => {
  const { key, change, again } = await written(t);
  const store = await again();
  const issued = { token: "a-token", expiresAt: 1, server: "https://127.0.0.1", certificateAuthority: null };
  await store.transact((tx) => tx.grantTokens.put(requestId("1"), issued));
  await store.close();
  change(`${forget}; UPDATE requests SET secret = NULL`);
  const right = readFileSync(key);
  writeFileSync(key, `${Buffer.from(random(32)).toString("base64")}\n`);
  await (await again()).close();
  writeFileSync(key, right);
  await (await again()).close();
});

test("one row that does not open is marked, is changed without losing what it holds, and leaves the others whole", async (t) => {
  const { change, again } = await written(t);
  change("CREATE TABLE aside AS SELECT secret FROM requests WHERE id = 'r-0000001'");
  change("UPDATE requests SET secret = 'AAAA' WHERE id = 'r-0000001'");
  const store = await again();
  const listed = await store.requests.list({ states: ["pending"], limit: 10 });
  assert.deepEqual(listed.map(({ id, isUnreadable }) => [id, isUnreadable]).sort(), [
    [requestId("1"), true],
    [requestId("2"), undefined],
  ]);
  const moved = await store.transact(async (tx) => {
    const found = await tx.requests.get(requestId("1"));
    return found !== null && (await tx.requests.replace({ ...found, revision: 2 }, 1));
  });
  assert.equal(moved, true);
  await store.close();
  change("UPDATE requests SET secret = (SELECT secret FROM aside) WHERE id = 'r-0000001' AND secret = 'AAAA'");
  const whole = await (await again()).requests.get(requestId("1"));
  assert.deepEqual([whole?.revision, whole?.plan, whole?.isUnreadable], [2, secretPlan, undefined]);
});

test("only the exact words accept new keys, and only the named ones", (t) => {
  const directory = temporaryDirectory(t);
  const accepts = (text: string) => {
    writeFileSync(acceptKeysFile(directory), text);
    return acceptedKeys(directory);
  };
  const both = ["requests.key", "audit.pem"];
  assert.deepEqual(accepts("accept new audit.pem requests.key\r\n"), both);
  for (const written of ["“accept new requests.key audit.pem”", '"accept new audit.pem, requests.key"\n'])
    for (const encoding of ["utf8", "utf16le"] as const) {
      writeFileSync(acceptKeysFile(directory), `\uFEFF${written}`, encoding);
      assert.deepEqual(acceptedKeys(directory), both, `${written} in ${encoding}`);
    }
  for (const text of ["", "accept", "accept new", "new requests.key", "accept new requests.key all", "accept 0123"])
    assert.deepEqual(accepts(text), [], text);
  assert.ok(readFileSync(acceptKeysFile(directory), "utf8").length > 0);
});
