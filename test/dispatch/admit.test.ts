// Tests who may send a command that can turn into another verb.
import assert from "node:assert/strict";
import { test } from "node:test";
import { admit } from "../../src/dispatch/stages/admit.ts";
import { makeRule } from "../approvals/make.ts";
import { fakeHandling, inputOf, parsedOf, person } from "./fake-handling.ts";

async function outcomeOf(text: string, allowedVerb: string): Promise<string> {
  const handling = fakeHandling([makeRule("one", { verbs: [allowedVerb] }, { kind: "allow" })]);
  const result = await admit(handling, { input: inputOf(text), parsed: parsedOf(text), person });
  return result.kind === "answered" ? result.reply.kind : result.kind;
}

test("an upgrade that may install is admitted only for somebody who may use one of the two verbs", async () => {
  const text = "helm upgrade shop/cart --or-install charts/cart";
  assert.equal(await outcomeOf(text, "helm upgrade"), "admitted");
  assert.equal(await outcomeOf(text, "helm install"), "admitted");
  assert.equal(await outcomeOf(text, "logs"), "refusal");
});
