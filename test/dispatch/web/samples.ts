// Builds the web page's dependencies, a passkey and a session on a store, without a bot.

import assert from "node:assert/strict";
import { type Person, toPersonRef } from "../../../src/core/person.ts";
import type { Store } from "../../../src/core/ports/store.ts";
import type { Passkey } from "../../../src/core/records/passkey.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import type { WebDeps } from "../../../src/dispatch/web/deps.ts";
import { findVisitor, openSession } from "../../../src/dispatch/web/sessions.ts";
import { minute, start } from "../../approvals/make.ts";
import { depsOn, nextId, peopleWithout } from "../on-store.ts";

export const web = { baseUrl: "https://ops.example.test", trustSlackAnswersForMs: minute, sessionLifetimeMs: minute };

/** Every signature but “wrong” is valid. */
export function webDepsOn(store: Store, more: Partial<WebDeps> = {}): WebDeps {
  const webAuthn: WebDeps["webAuthn"] = {
    verifyCreation: async () => null,
    isSignedBy: async (_, { signature }) => signature !== "wrong",
  };
  return { ...depsOn(store), config: web, webAuthn, signIn: null, ...more };
}

export const directoryOf = (answer: Person | Refusal): WebDeps["people"] => ({
  ...peopleWithout(),
  person: async () => answer,
});

export function accepted<T>(result: T | Refusal): T {
  return isRefusal(result) ? assert.fail(result.message) : result;
}

export async function enrol(store: Store, owner: Person, more: Partial<Passkey> = {}): Promise<Passkey> {
  const request = nextId();
  const credential = { id: `key-${request}`, publicKey: "AAAA", origin: web.baseUrl };
  const key = { ...credential, owner: toPersonRef(owner), request, enrolledAt: start, removedAt: null, ...more };
  await store.transact((tx) => tx.passkeys.put(key));
  return key;
}

/** What the page's script posts. */
export const signedBy = ({ id }: Passkey, signature = "AAAA"): string =>
  JSON.stringify({ key: id, authenticatorData: "AAAA", clientDataJSON: "AAAA", signature });

export async function enter(deps: WebDeps, person: Person, key: Passkey | null = null) {
  const cookie = accepted(await openSession(deps, { person, key, nonce: nextId(), expiresAt: start + minute }));
  const visitor = accepted(await findVisitor(deps, cookie)) ?? assert.fail("no session");
  return { cookie, visitor };
}
