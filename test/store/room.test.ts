// Tests how much room the SQLite store needs, and what it does when it is opened read-only.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { hashRecord } from "../../src/audit/chain.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openStore } from "../../src/store/open.ts";
import { checkRoom } from "../../src/store/room.ts";

const mib = 1024 * 1024;

test("a store without room", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const options = { directory, clock: systemClock, random: randomBytes, log: console, seal: hashRecord };
  const lacks = (freeMib: number) => checkRoom(directory, () => freeMib * mib);
  const run = (sql: string): void => {
    const database = new DatabaseSync(join(directory, "store.db"));
    database.exec(sql);
    database.close();
  };
  assert.equal(lacks(0), null, "a first start has nothing to read");
  await (await openStore(options)).close();
  // A sparse file: SQLite takes the size from its header.
  const grow = (): void => truncateSync(join(directory, "store.db"), 100 * mib);

  await t.test("needs 64 MiB, and its own size before an upgrade", () => {
    grow();
    assert.match(lacks(63), /only 63 MiB free .* 64 MiB are needed/);
    assert.equal(lacks(64), null);

    run("DROP TABLE passkeys; DELETE FROM migrations WHERE name = '0026-web-page'");
    grow();
    assert.match(lacks(64), /only 64 MiB free .* 100 MiB are needed/);
    assert.equal(lacks(101), null);

    run(`INSERT INTO recordings VALUES ('sh-1', 'closed', 1, ${20 * mib}, 0)`);
    grow();
    assert.match(lacks(64), /only 64 MiB free .* 80 MiB are needed/);
  });

  await t.test(
    "gives the cause for each write and for a table that is still to come, and holds its lock",
    async (t) => {
      const readOnly = { ...options, whyReadOnly: () => "no room" };
      const store = await openStore(readOnly);
      t.after(() => store.close());
      const refused = { name: "StoreUnavailable", message: "no room" };

      await assert.rejects(
        store.transact((tx) => tx.settings.set("halted", {})),
        refused,
      );
      assert.equal(await store.transact((tx) => tx.settings.get("halted")), null);
      await assert.rejects(store.passkeys.get("key"), refused);
      await assert.rejects(openStore(options), { name: "StoreInUse" });
    },
  );

  await t.test("is found without a read of the database, which a full disk may refuse", () => {
    const broken = mkdtempSync(join(directory, "broken-"));
    writeFileSync(join(broken, "store.db"), "no database");
    assert.match(
      checkRoom(broken, () => 0),
      /only 0 MiB free/,
    );
  });

  await t.test("does not read the tables of a newer version", async () => {
    run("INSERT INTO migrations VALUES ('9999-later', 1)");
    await assert.rejects(openStore({ ...options, whyReadOnly: () => "no room" }), /newer version/);
  });
});
