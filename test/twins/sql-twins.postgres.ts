// Runs fixes and migrations through the bot and through psql, on twin databases in New York's time zone.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startTwins } from "./twins.ts";

const twins = await startTwins({ after });
await twins.setUp(`
  CREATE TABLE events (id int PRIMARY KEY, at timestamptz, day date, note text);
  INSERT INTO events SELECT n, '2026-03-01 00:00Z'::timestamptz + n * interval '1h' FROM generate_series(0, 299) n;
  CREATE TABLE accounts (id serial PRIMARY KEY, balance numeric(9, 2) CHECK (balance >= 0), data jsonb);
  INSERT INTO accounts (balance) VALUES (100.55), (20), (3);
  GRANT SELECT ON accounts TO web;
  CREATE TABLE payments (id int, at timestamptz) PARTITION BY RANGE (at);
  CREATE TABLE docs AS SELECT n AS id, (n % 2)::text AS tenant FROM generate_series(1, 6) n;
  ALTER TABLE docs ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
  CREATE POLICY own ON docs USING (tenant = current_setting('app.tenant', true));
  CREATE MATERIALIZED VIEW days AS SELECT day, count(*) FROM events GROUP BY day;`);

test("a read finds the rows that psql finds", async () => {
  const { verdict, psql } = await twins.play(
    "SELECT min(id) || '..' || max(id) AS ids FROM events WHERE at >= '2026-03-02' AND at < '2026-03-03'",
  );
  assert.deepEqual([verdict, psql], ["same", "29..52\n"]);
});

const scripts = [
  ["a day's rows", "DELETE FROM events WHERE at >= '2026-03-02' AND at < '2026-03-03'", "--rows 24"],
  ["a day over the change to summer time", "UPDATE events SET day = at::date, at = at + '1 day' WHERE id > 150"],
  [
    "values as text",
    "UPDATE events SET note = concat(at, 0.1::float8 + 0.2, '1 day'::interval, 2::money) WHERE id = 1",
  ],
  [
    "a transfer in a transaction",
    `BEGIN;
    SET LOCAL lock_timeout = '1s';
    UPDATE accounts SET balance = balance - 5 WHERE id = 1;
    UPDATE accounts SET balance = balance + 5 WHERE id = 2;
    COMMIT;`,
  ],
  ["a rehearsal", "BEGIN; DELETE FROM accounts WHERE id = 3; ROLLBACK;"],
  ["a tenant's rows", "BEGIN; SET LOCAL app.tenant = '1'; DELETE FROM docs WHERE id < 5; COMMIT;"],
  [
    "a new table with its type, rows and view",
    `CREATE TYPE state AS ENUM ('new', 'paid');
    CREATE TABLE refunds (id serial PRIMARY KEY, account int REFERENCES accounts, state state DEFAULT 'new');
    INSERT INTO refunds (account) SELECT id FROM accounts ORDER BY id;
    CREATE VIEW open_refunds AS SELECT * FROM refunds WHERE state = 'new';`,
  ],
  ["a partition", "CREATE TABLE payments_03 PARTITION OF payments FOR VALUES FROM ('2026-03-01') TO ('2026-04-01')"],
  ["rights", "REVOKE ALL ON accounts FROM web; GRANT SELECT ON refunds TO web"],
  ["a copy and a fix", "CREATE TABLE saved AS TABLE events; UPDATE events SET note = 'x' WHERE id = 2", "--max-rows 1"],
  [
    "a guarded migration",
    `DO $$ BEGIN
      IF EXISTS (SELECT FROM information_schema.constraint_column_usage WHERE table_name = 'refunds') THEN
        ALTER TABLE refunds DROP CONSTRAINT refunds_pkey;
        CREATE TYPE reason AS ENUM ('late');
      END IF;
    END $$`,
  ],
  [
    "a temporary table that writes and DDL use",
    `BEGIN;
    CREATE TEMP TABLE chosen ON COMMIT DROP AS SELECT id FROM events WHERE id < 4;
    CREATE INDEX ON chosen (id);
    ANALYZE chosen;
    UPDATE events SET note = 'chosen' WHERE id IN (TABLE chosen);
    CREATE TABLE kept AS TABLE chosen;
    DROP TABLE chosen;
    COMMIT;`,
  ],
  ["a sequence's value", "UPDATE events SET note = (SELECT last_value FROM accounts_id_seq) WHERE id = 4"],
  ["another type", "ALTER TABLE accounts ALTER balance TYPE integer"],
  ["a refresh", "REFRESH MATERIALIZED VIEW days"],
  ["an index beside writes", "CREATE INDEX CONCURRENTLY events_at ON events (at) WHERE at > '2026-03-05'"],
  ["a vacuum", "VACUUM (ANALYZE) events"],
  ["a backfill", "UPDATE events SET day = at::date WHERE day IS NULL OR id = 200", "--batch 50 --max-rows 300"],
];

for (const [name, text, flags] of scripts)
  test(`${name}: the dumps are equal`, async () => {
    const { verdict, bot, differences } = await twins.play(text, flags);
    assert.equal(verdict, "same", [bot, ...differences].join("\n"));
  });

test("what fails in psql fails in the bot, and leaves nothing", async () => {
  const text = "BEGIN; DELETE FROM events WHERE id = 5; UPDATE accounts SET balance = -1 WHERE id = 1; COMMIT;";
  assert.equal((await twins.play(text)).verdict, "both-fail");
});

test("the comparison notices one value that differs", async () => {
  const { verdict, differences } = await twins.play("UPDATE events SET note = session_user WHERE id = 3");
  assert.deepEqual([verdict, differences.length], ["differs", 2]);
});

test("the comparison notices a read's row that differs", async () => {
  const { verdict, differences } = await twins.play("SELECT session_user, NULL, 'a,b'");
  assert.equal(verdict, "differs");
  assert.deepEqual(differences, ['bot: shop_read,<null>,"a,b"', 'psql: shop_app,<null>,"a,b"']);
});
