// Tests what is reported about the credentials in a key and its value.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findSecretValues } from "../../src/core/secrets/secret-values.ts";

const findIn = (value) => findSecretValues({ key: "NOTES", value });

test("a credential in a key is found, and the key is not repeated", () => {
  assert.deepEqual(findSecretValues({ key: `ghp_${"a1B2".repeat(9)}`, value: "on" }), ["a key (GitHub token)"]);
});

test("a sentence about a password is no secret, but a directive that sets one is", () => {
  assert.deepEqual(findIn("password expired"), []);
  assert.deepEqual(findIn("requirepass pear"), ["requirepass in the value of NOTES"]);
});

test("at most ten secrets of one file are reported", () => {
  const file = Array.from({ length: 12 }, (_, index) => `db${index}.password=pear${index}tree`).join("\n");
  const found = findIn(file);
  assert.equal(found.length, 10);
  assert.equal(found.at(-1), "db9.password in line 10 of the value of NOTES");
});

test("a word that stands for no value is no password in a URL", () => {
  assert.deepEqual(findIn("postgres://app:undefined@db/orders"), []);
  assert.deepEqual(findIn("postgres://app:pear7tree@db/orders"), ["the value of NOTES (password in a URL)"]);
});
