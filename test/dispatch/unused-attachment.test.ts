// Tests that a file is not silently dropped from a command that sets values.
import assert from "node:assert/strict";
import { test } from "node:test";
import { replyAs } from "../../src/dispatch/handle.ts";
import { refusedAs } from "../commands/make.ts";
import { fakeHandling, inputOf, parsedOf, person } from "./fake-handling.ts";

test("set env refuses an attached file", async () => {
  const text = "set env checkout LOG_LEVEL=debug";
  const input = { ...inputOf(text), document: { text: "REGION=eu", authorUserIds: [] } };
  const reply = await replyAs({ ...fakeHandling(), credentialsIn: async () => [] }, input, {
    parsed: parsedOf(text),
    person,
  });
  assert.match(refusedAs(reply.refusal), /^bad-value: set env takes no file and no code block as a value\./);
});
