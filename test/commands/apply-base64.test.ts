// Tests that a manifest with bytes that are no base64 is refused as a mistake, and not as an outage of the cluster.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isRefusal } from "../../src/core/refusal.ts";
import { toRefusal } from "../../src/integrations/kubernetes/refusals.ts";
import { openVerbHarness } from "./harness.ts";

const harness = await openVerbHarness();
after(() => harness.close());

test("a value that is no base64 is refused by its key and line, and is not quoted", async () => {
  const manifest = (kind: string, field: string, value: string) =>
    `apiVersion: v1\nkind: ${kind}\nmetadata: { name: fresh, namespace: shop }\n${field}:\n  good: "YQ==\\n"\n  bad: ${value}\n`;
  for (const [kind, field, value, instead] of [
    ["Secret", "data", "plain-words!", "stringData"],
    ["Secret", "data", "YWJjZA", "stringData"],
    ["ConfigMap", "binaryData", "YQ=a", "data"],
  ] as const) {
    const refusal = await harness.plan("apply", manifest(kind, field, value));
    assert.ok(isRefusal(refusal));
    assert.equal(refusal.message, `Document 1 (line 1) is invalid: line 6, ${field}.bad is not base64.`);
    assert.match(refusal.hint, new RegExp(`under ${instead}`));
  }
});

test("the server's 500 about such bytes in any other field is a rejection", () => {
  const message =
    "failed to convert new object (/hook; admissionregistration.k8s.io/v1, Kind=ValidatingWebhookConfiguration) to proper version: illegal base64 data at input byte 4";
  const codeOf = (text: string): string =>
    toRefusal("production", { status: 500, body: { kind: "Status", message: text }, headers: {} } as never, "/apis")
      .code;

  assert.equal(codeOf(message), "cluster-rejects");
  assert.equal(codeOf("etcdserver: request timed out"), "cluster-unreachable");
});
