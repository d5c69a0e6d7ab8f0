// Tests who can confirm a waiting shell with `login shell`, and how.
import assert from "node:assert/strict";
import { test } from "node:test";
import { loginShell } from "../../../src/commands/people/login-shell.ts";
import { confirmCode, makeCode } from "../../../src/features/shells/code.ts";
import { anyAgent } from "../../../src/features/shells/poll.ts";
import { holder, ShellStage } from "./stage.ts";

const inSlack = { isTypedInSlack: true };

/** Returns the shell's state, and the refusal's code if there is one. */
async function login(context, typed) {
  const at = new ShellStage({ state: "waiting" });
  const { text, stored } = makeCode(at.deps, at.shell.id);
  at.change("shell", { code: stored });

  const shellCodes = { confirm: (person, code) => confirmCode(at.deps, person, code) };
  const { code } = await loginShell.run({ shellCodes }, { code: typed ?? text }, { person: holder, ...context });
  return code === undefined ? at.shell.state : `${at.shell.state}: ${code}`;
}

test("the holder confirms a shell by typing its code in Slack or on the web page", async () => {
  assert.equal(await login(inSlack), "confirmed");
  assert.equal(await login({ webProof: {} }), "confirmed");
});

test("a code that was not typed, or comes from an agent, confirms nothing", async () => {
  assert.equal(await login({}), "waiting: forged-vote");
  assert.equal(await login({ webProof: {}, isPressed: true }), "waiting: forged-vote");
  assert.equal(await login({ ...inSlack, person: { ...holder, ...anyAgent } }), "waiting: forged-vote");
});

test("a wrong or malformed code confirms nothing", async () => {
  assert.equal(await login(inSlack, "0000-0000"), "waiting: no-such-shell");
  assert.equal(await login(inSlack, "0000"), "waiting: bad-argument");
});

test("a code does not count once the holder's Slack account is linked with another person", async () => {
  assert.equal(await login({ ...inSlack, person: { ...holder, human: "another" } }), "waiting: no-such-shell");
});
