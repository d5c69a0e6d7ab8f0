// Tests that redaction leaves the keywords of SQL readable, and shows no secret for their sake.
import assert from "node:assert/strict";
import { test } from "node:test";
import { maskText, redact } from "../../src/core/secrets/secrets.ts";
import { verbatim } from "../../src/core/verbs/verbatim.ts";

test("a secret with a semicolon is hidden, also in the spelling of a button", () => {
  const { spell } = verbatim({ usage: "STATEMENT", summary: "" });
  for (const text of [
    "password=hunter;",
    "token: hunter;",
    "secret = hunter;",
    '{"token": "hunter;"}',
    'using secret: "hunter; 9fK2xQ7mZ"',
    "UPDATE t SET token = 'hunter;'",
    "SELECT 1;\nUPDATE t SET password=hunter;\nSELECT 2",
  ])
    for (const form of [text, spell(text)]) assert.doesNotMatch(redact(form), /hunter/, form);
});

test("the keywords of SQL are readable only without quotes, and only in prose", () => {
  for (const text of ["SET\n  password = NULL,\n  token_at = now();", "WHERE\n  token_id = 5;"])
    assert.equal(redact(text), text);
  for (const text of ["password = 'now()'", "token: 123456;"]) assert.match(redact(text), /redacted/, text);
  assert.equal(
    maskText("password: now()", "config", () => "***"),
    "password: ***",
  );
});

test("in a statement, an expression without a literal is no secret", () => {
  const { read } = verbatim({ usage: "STATEMENT", summary: "" });
  const calls = ["gen_random_uuid()", "encode(gen_random_bytes(32), 'hex')", "md5(random()::text)", "app.new_key(id)"];
  for (const value of [
    ...calls,
    "DEFAULT",
    "old_api_key",
    "(SELECT k FROM u)",
    "CAST(usage::json->>'promptTokens' AS INTEGER)",
    "data->>'apiKey'",
  ])
    for (const text of [
      `UPDATE t SET api_key = ${value} WHERE id = 1`,
      `UPDATE t\nSET\n  api_key = ${value};\nTABLE t`,
    ])
      assert.equal(read(text), text);
  for (const text of [
    "password = hunter(2)",
    "UPDATE t SET password = md5('hunter')",
    "UPDATE t SET password = md5($$hunter$$)",
    "UPDATE t SET password = 'hunter()'",
  ])
    assert.doesNotMatch(redact(text), /hunter/);
});
