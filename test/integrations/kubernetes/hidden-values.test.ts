// Tests that Secret values quoted in webhook and validation errors are redacted.
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { Call } from "../../../src/core/kube/kube.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import {
  checkout,
  checkoutPath,
  fresh,
  openScriptedAdapter,
  type ScriptedAdapter,
} from "../../support/scripted-adapter.ts";
import { sendJson, status } from "../../support/scripted-cluster.ts";

let at: ScriptedAdapter;
describe("kubernetes hidden values", () => {
  beforeEach(async () => {
    at = await openScriptedAdapter();
  });
  afterEach(async () => await at.close());

  const value = "melon-jam-12";
  const secret: JsonObject = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "login", namespace: "shop" },
    stringData: { password: value },
  };
  const call = (path: string, body: JsonObject): Call => ({
    method: "PATCH",
    path,
    query: {},
    contentType: "application/apply-patch+yaml",
    body,
    guard: "body-metadata",
  });

  test("neither a dry run nor a write tells a value that was sent or read before", async () => {
    at.server.script((heard, response) =>
      heard.path.includes("/secrets")
        ? sendJson(response, 200, secret)
        : sendJson(
            response,
            422,
            status(422, "Invalid", `admission webhook "w" denied ${checkout.name}: "${value}" is weak`),
          ),
    );
    await at.cluster.preview(call("/api/v1/namespaces/shop/secrets/login", secret));
    const other = call(checkoutPath, { metadata: { name: "checkout" }, spec: { args: [value] } });
    const refused = await at.cluster.preview(other);
    assert.ok(
      isRefusal(refused) && /denied checkout: "\*\*\* \([0-9a-f]{12}\)" is weak/.test(refused.message),
      String(refused),
    );
    const outcome = await at.cluster.write(other, { fresh, requestId: "r-1", deadlineMs: 1_000 });
    assert.ok(outcome.kind === "refused" && !outcome.refusal.message.includes(value), JSON.stringify(outcome));
  });

  test("each caller's view knows what it has seen itself, and nothing of others", async () => {
    at.server.script((_, response) => sendJson(response, 200, secret));
    await at.cluster.preview(call("/api/v1/namespaces/shop/secrets/login", secret));
    assert.match(at.cluster.hide(`it was ${value}`), /^it was \*\*\* \(/);
    const another = at.clusters.as({ kind: "bot" }).get("staging");
    assert.equal(another?.hide(`it was ${value}`), `it was ${value}`);
  });
});
