// Tests from where `passkey add` gives a link, and how `passkey remove` finds a key.

import assert from "node:assert/strict";
import { test } from "node:test";
import { passkeyAdd } from "../../src/commands/people/passkey-add.ts";
import { passkeyRemove } from "../../src/commands/people/passkey-remove.ts";
import type { CommandInput, Origin } from "../../src/core/ports/surface.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { buildCommandContext } from "../../src/dispatch/command-context.ts";
import { beginEnrolment } from "../../src/dispatch/passkeys/begin.ts";
import { codeOf, makePerson } from "../approvals/make.ts";

const person = makePerson("U0ANA0001");

async function givesLink(origin: Partial<Origin>, more: Partial<CommandInput> = { isFromPerson: true }) {
  const input = { origin: { channelId: "C1", surface: "slash", ...origin }, ...more } as CommandInput;
  const sent = { parsed: { action: passkeyAdd, typed: {} }, person, channel: { name: "general" } };
  const context = await buildCommandContext({ clock: { now: () => 0 } } as never, input, sent as never);
  assert.ok(!isRefusal(context));

  const passkeys = { begin: async () => ({ url: "https://ops.example.test", expiresAt: 1 }) };
  return !isRefusal(await passkeyAdd.run({ passkeys } as never, { reason: undefined }, context));
}

test("Guarantee (sign-in): Only a person who types in Slack gets the link for a passkey", async () => {
  for (const surface of ["slash", "mention", "thread"] as const) assert.equal(await givesLink({ surface }), true);
  for (const surface of ["button", "form", "shortcut", "agent"] as const)
    assert.equal(await givesLink({ surface }), false, surface);

  assert.equal(await givesLink({ web: { kind: "cookie" } }), false);
  assert.equal(await givesLink({}, {}), false);
});

test("without the web page there is no link", async () => {
  assert.equal(codeOf(await beginEnrolment({ config: { web: null } } as never, person, null)), "web-page-off");
});

test("a fingerprint must name exactly one key of the person", async () => {
  const key = { publicKey: "AAAA", owner: { userId: person.account.userId }, removedAt: null };
  const remove = async (typed: string, keys: readonly object[]) => {
    const passkeys = { all: async () => keys, remove: async () => keys };
    return codeOf(await passkeyRemove.run({ passkeys } as never, { key: typed, of: undefined }, { person } as never));
  };

  assert.equal(await remove("709E 80c8 because it is lost", [key]), "not refused");
  assert.equal(await remove("709", [key]), "bad-argument");
  assert.equal(await remove("709e", [key, key]), "bad-argument");
  assert.equal(await remove("709f", [key]), "no-such-passkey");
  assert.equal(await remove("all", [{ ...key, owner: { userId: "U0BEN0001" } }]), "no-such-passkey");
});
