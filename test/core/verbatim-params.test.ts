// Tests that SQL and commands are refused unless approvers can read all that runs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkCommandWords, shellCommand, verbatim } from "../../src/core/verbs/verbatim.ts";
import { refusedAs } from "../commands/make.ts";

const help = { usage: "TEXT", summary: "what runs" };
const [readSql, readCommand] = [verbatim(help).read, shellCommand(help).read];

test("SQL is refused if it is too long, holds a credential or has an invisible character", () => {
  assert.equal(readSql("SELECT 1"), "SELECT 1");
  for (const [sql, expected] of [
    [`SELECT ${"1, ".repeat(2_700)}1`, /^too-long: The SQL has 8108 characters/],
    ["ALTER ROLE app PASSWORD 'pear7tree'", /^contains-credential: A part of the SQL/],
    ["SELECT\u200b 1", /^bad-value: The SQL has a zero-width character \(U\+200B\) at position 7/],
  ])
    assert.match(refusedAs(readSql(sql)), expected);
});

test("a command's length and the position of an invisible character are counted as it was typed", () => {
  assert.match(refusedAs(readCommand(`ls${" ".repeat(2_000)}-l`)), /^too-long: The command has 2004 characters/);
  assert.match(refusedAs(readCommand("'ls'   a\u200bb")), /^bad-value: .*\(U\+200B\) at position 9\./);
});

test("words that nobody typed as a line are refused if they are too long or have an invisible character", () => {
  assert.equal(checkCommandWords(["ls", "-l"]), null);
  assert.match(refusedAs(checkCommandWords(["echo", "a".repeat(2_000)])), /^too-long: /);
  assert.match(refusedAs(checkCommandWords(["echo", "a\u200bb"])), /^bad-value: .*zero-width character/);
});

test("a credential after its name and a space is refused in a command", () => {
  const command = `aws configure set aws_secret_access_key ${"a1B2".repeat(10)}`;
  assert.match(refusedAs(readCommand(command)), /^contains-credential: /);
});

test("a wildcard is refused, since no shell expands it, but a question mark in an address is not", () => {
  assert.match(refusedAs(readCommand("ls *.log")), /^bad-value: The command has “\*”, but no shell runs it/);
  assert.deepEqual(readCommand("curl http://cart/items?page=2"), ["curl", "http://cart/items?page=2"]);
});
