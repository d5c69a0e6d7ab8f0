// Tests who owns output, what a button or a changed account gets, and that output stays as it was written.
import assert from "node:assert/strict";
import { test } from "node:test";
import { outputMessage } from "../../../src/core/messages/output.ts";
import { messageWithPrefix } from "../../../src/core/messages/with-prefix.ts";
import type { Person, PersonRef } from "../../../src/core/person.ts";
import type { OutboxRow } from "../../../src/core/records/outbox.ts";
import type { SavedOutput } from "../../../src/core/records/output.ts";
import { isRefusal, type Refusal, refuse } from "../../../src/core/refusal.ts";
import type { CommandContext } from "../../../src/core/verbs/context.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { isOwner, showOutput } from "../../../src/dispatch/output/access.ts";
import { deliveryMessage } from "../../../src/dispatch/output/deliver.ts";

const owner = { human: "oidc:idp#ana", userId: "UANA", name: "ana" } as PersonRef;
const person = (more: object = {}) => ({ human: owner.human, account: { userId: "UANA" }, ...more }) as Person;
const stream = (text: string) => ({ text, notes: [], bytes: text.length, sha256: "" });
const output = { stdout: stream("run `/ops help`\n".repeat(30)), stderr: stream("") };
const saved = { request: "r-4k7m2qx", owner, expiresAt: 2, output, result: {} } as unknown as SavedOutput;
const row = { key: `output:${saved.request}`, request: saved.request, to: { channelId: "UANA" } } as OutboxRow;

const depsWith = (found: Person | Refusal, now = 1) =>
  ({
    clock: { now: () => now },
    people: { person: async () => found },
    store: { outputs: { get: async () => saved }, requests: { get: async () => ({ plan: { title: "Run it" } }) } },
  }) as unknown as Deps;

test("Guarantee (output): Output is not delivered to a Slack account that has signed out or now belongs to somebody else", async () => {
  const deliver = async (...args: Parameters<typeof depsWith>) =>
    JSON.stringify(await deliveryMessage(depsWith(...args), row));
  assert.match(await deliver(person()), /ops help/);
  assert.equal(await deliver(person({ human: "oidc:idp#ben", alsoKnownAs: [owner.human] })), "null");
  assert.equal(await deliver(person({ human: "slack:T/UANA" })), "null");
  assert.match(await deliver(person(), 2), /expired before/);
  await assert.rejects(deliver(refuse("identity-unknown", "Slack does not answer.", "Try again.")));
});

test("a later sign-in keeps the output, and an agent or a step does not get its person's", () => {
  assert.equal(isOwner({ ...owner, human: "slack:T/UANA" as never }, person()), true);
  assert.equal(isOwner(owner, person({ agent: { client: "a" } })), false);
  assert.equal(isOwner(owner, person({ runsAs: { user: "runbooks" } })), false);
});

test("a button shows no output", async () => {
  const shown = await showOutput(depsWith(person()), saved.request, {
    person: person(),
    isPressed: true,
  } as CommandContext);
  assert.equal(isRefusal(shown) && shown.code, "forged-vote");
});

test("another slash command does not change the output", () => {
  const message = outputMessage({ saved, title: "Run it" });
  assert.equal(message.attachments.length, 1);
  const { parts, attachments } = messageWithPrefix(message, "/deploy ");
  assert.deepEqual([parts[1], attachments], [message.parts[1], message.attachments]);
  assert.match(JSON.stringify(parts[2]), /\/deploy output r-4k7m2qx --page 2/);
});

test("the pages together have every line once", () => {
  const text = Array.from({ length: 50 }, (_, line) => `${line} ${"x".repeat(line * 9)}`).join("\n");
  const long = { saved: { ...saved, output: { ...output, stdout: stream(text) } }, title: "Run it" };
  const parts = [9, 8, 7, 6, 5, 4, 3, 2, 1].flatMap((page) => outputMessage(long, page).parts);
  assert.equal(parts.flatMap((part) => (part.kind === "code" ? [part.text] : [])).join("\n"), text);
});
