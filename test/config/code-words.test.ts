// Tests that the words of a named command that are only data are not taken for a program or for code.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findCodeWords } from "../../src/config/sections/named/code-words.ts";

/** What the last word is. */
function lastWordOf(line) {
  const words = line.split(" ");
  return findCodeWords(words).get(words.length - 1) ?? "data";
}

test("a variable that holds a program's path does not count as that program", () => {
  assert.equal(lastWordOf("env /usr/bin/ssh backup {name}"), "script");
  assert.equal(lastWordOf("env RSH=/usr/bin/ssh backup {name}"), "data");
});

test("the word after a wrapper's --flag=value is the program, and its arguments are data", () => {
  assert.equal(lastWordOf("ionice --class idle {name}"), "program");
  assert.equal(lastWordOf("ionice --class=idle backup {name}"), "data");
});

test("after an interpreter's code and two dashes, a flag is data", () => {
  assert.equal(lastWordOf("node -e main() --key={name}"), "script");
  assert.equal(lastWordOf("node -e main() -- --key={name}"), "data");
});
