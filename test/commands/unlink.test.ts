// Tests which reason `unlink` passes on for the audit log and the notice.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readCommand } from "../../src/cli/policy-question.ts";
import { unlink } from "../../src/commands/people/unlink.ts";

async function reasonOf(words: string): Promise<string | null | undefined> {
  const command = readCommand(`unlink @U012AB3CD ${words}`);
  assert.ok("args" in command);
  let passed: string | null | undefined;
  const identity = {
    async unlink(_account: string, _by: unknown, reason: string | null) {
      passed = reason;
      return { issuer: "https://id.example.com", subject: "ben" };
    },
  };
  const passkeys = { all: async () => [], remove: async () => [] };
  await unlink.run({ identity, passkeys } as never, command.args as never, {} as never);
  return passed;
}

test("the reason of unlink is what follows “because” or “because of”", async () => {
  assert.equal(await reasonOf("because the phone was stolen"), "the phone was stolen");
  assert.equal(await reasonOf("because of a stolen phone"), "a stolen phone");
  assert.equal(await reasonOf("stolen phone"), "stolen phone");
  assert.equal(await reasonOf("because"), null);
});
