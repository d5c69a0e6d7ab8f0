// Tests the redaction of secrets in lists: the values of a logged form or header, and a command's words.
import assert from "node:assert/strict";
import { test } from "node:test";
import { redact } from "../../src/core/secrets/secrets.ts";

test("a list of strings under a secret's name is hidden, and the line stays JSON", () => {
  for (const password of [["abc123xyz"], ["abc123xyz", 'x"]abc123xyz']]) {
    const shown = redact(JSON.stringify({ password, user: ["ana"] }));
    assert.doesNotMatch(shown, /abc123xyz/);
    assert.deepEqual(JSON.parse(shown).user, ["ana"]);
    assert.equal(redact(shown), shown);
  }
});

test("a list of names stays", () => {
  const line = JSON.stringify({ keys: ["name", "size"], secrets: ["db-login", "tls"] });
  assert.equal(redact(line), line);
});

test("a key among the words of vault's unseal is hidden, and a sentence about it stays", () => {
  const key = Buffer.alloc(33, "a key share").toString("base64");
  assert.ok(!redact(`vault operator unseal ${key}`).includes(key));
  assert.equal(redact("vault unseal failed twice"), "vault unseal failed twice");
});
