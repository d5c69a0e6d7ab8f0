// Tests that a refusal starts with "You are not signed in" only if signing in could help.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { People } from "../../src/core/ports/people.ts";
import { type Refusal, refuse, withCause } from "../../src/core/refusal.ts";
import { refuseDenied } from "../../src/dispatch/decide/denied.ts";
import { withSignInHint } from "../../src/dispatch/decide/sign-in-first.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { toRefusal } from "../../src/integrations/kubernetes/refusals.ts";
import { makePerson } from "../approvals/make.ts";

const people: Partial<People> = { person: async () => ({ ...makePerson("ana"), subject: null }) };

async function said(identity: object | null, refusal: Refusal): Promise<Refusal> {
  const config = { command: "/ops", identity, clusters: [{ impersonation: {} }] };
  const reply = await withSignInHint({ config, people } as unknown as Deps, "U1", { kind: "refusal", refusal });
  assert.ok(reply.kind === "refusal");
  return reply.refusal;
}

const forbidden = (message: string): Refusal =>
  toRefusal("production", { status: 403, body: { kind: "Status", message }, headers: {} } as never, "/api/v1/pods");
const noPods = forbidden('pods is forbidden: User "guest" cannot list resource "pods"');
const noName = forbidden('users "guest" is forbidden: User "countersign" cannot impersonate resource "users"');

const unknown = withCause(
  "not-signed-in",
  refuse("not-linked", "You are not signed in.", "To sign in, type `/ops login`"),
);

test("where people sign in, what the cluster forbids them says first that they have not", async () => {
  const { message, hint } = await said({}, noPods);
  assert.equal(message, "You are not signed in. Type `/ops login`, then try again.");
  assert.ok(hint.startsWith(noPods.message), hint);
});

test("a refusal that says it already does not say it twice", async () => {
  const noRule = refuseDenied(
    { kind: "deny", code: "no-rule", rule: "", reason: "No rule allows it." },
    { verb: "get", isUnlinked: true },
  );
  const byRule = refuseDenied(
    { kind: "deny", code: "not-linked", rule: "sure-people", reason: "It needs a sign-in." },
    { verb: "get" },
  );
  const own = { ...unknown, message: "You are not signed in, and a token needs a sign-in." };
  for (const refusal of [unknown, noRule, byRule, own, await said({}, byRule)]) {
    const { message, hint, choices } = await said({}, refusal);
    assert.deepEqual(choices, [{ label: "Sign in", command: "login" }]);
    assert.deepEqual(`${message} ${hint}`.match(/not signed in|\/ops login/g), ["not signed in", "/ops login"]);
  }
  assert.equal((await said({}, byRule)).hint, "It needs a sign-in. Rule: sure-people.");
});

test("where nobody can sign in nobody is sent to", async () => {
  for (const refusal of [noPods, noName, unknown]) assert.equal(await said(null, refusal), refusal);
});

test("what the bot itself may not do is told with what mends it, signed in or not", async () => {
  assert.match(noName.hint, /countersign rbac/);
  assert.equal(await said({}, noName), noName);
  const credentials = toRefusal("production", { status: 401, body: {}, headers: {} } as never, "/api/v1/pods");
  assert.equal(await said({}, credentials), credentials);
});
