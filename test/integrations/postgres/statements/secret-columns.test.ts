// Tests that a literal for a secret's column is refused however the statement pairs them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refusal, statements } from "./read.ts";

test("a literal for a column such as password is refused, and not repeated", async () => {
  for (const text of [
    "INSERT INTO t (name, password) VALUES ('a', 'hunter2')",
    "INSERT INTO t (api_key, id) VALUES (NULL, 1), ($$hunter2$$::text, 2)",
    `INSERT INTO t ("accessToken") SELECT k FROM u UNION SELECT 'hunter2'`,
    "INSERT INTO t (password) VALUES (encode(sha256('hunter2'), 'hex'))",
    "WITH n AS (INSERT INTO t (password) VALUES ('hunter2') RETURNING id) TABLE n",
    `INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET "password" = 'hunter2'`,
    "UPDATE s SET value = 'hunter2' WHERE name = 'smtp_password'",
    "INSERT INTO s (key, value) VALUES ('host', 'a'), ('stripe.apiKey', 'hunter2')",
    "UPDATE t SET password = coalesce(NULL, 'hunter2')",
    "SELECT id FROM t WHERE card_number IN ('4111 1111 1111 1111')",
    "UPDATE t SET (name, password) = ('a', 'hunter2') WHERE id = 1",
    "MERGE INTO t USING u ON t.id = u.id WHEN NOT MATCHED THEN INSERT (id, token) VALUES (1, 'hunter2')",
    `MERGE INTO t USING u ON t.id = u.id WHEN MATCHED THEN UPDATE SET "token" = 'hunter2'`,
  ]) {
    const refused = await refusal(text);
    assert.equal(refused.code, "contains-credential", text);
    assert.doesNotMatch(JSON.stringify(refused), /hunter2/);
  }
});

test("other values of such a column, and literals for other columns, are accepted", async () => {
  for (const text of [
    "INSERT INTO t (name, password, api_key, token) VALUES ('hunter2', NULL, '', DEFAULT)",
    "INSERT INTO t (token_type, secret_name, password_changed_at) VALUES ('bearer', 'stripe-live', '2026-01-05 10:00')",
    "INSERT INTO t (token, password) VALUES (encode(gen_random_bytes(16), 'hex'), $1)",
    "INSERT INTO t (name, password) SELECT 'a', password FROM u",
    "INSERT INTO s (key, value) VALUES ('host', 'hunter2'), ('smtp_password', '')",
    "UPDATE s SET value = '12' WHERE name = 'password_min_length'",
    "INSERT INTO t (api_key) VALUES ('sk_test_' || replace(gen_random_uuid()::text, '-', ''))",
    "UPDATE t SET token_expires_at = now() + interval '30 days' WHERE id = 4111111111111111",
    "UPDATE t SET (password, name) = (NULL, 'hunter2') WHERE id = 1",
  ])
    await statements(text);
});
