// Tests how the admission webhook answers a write that has no plan, and a body that is no review.
import assert from "node:assert/strict";
import { test } from "node:test";
import { admissionRoutes } from "../../../src/app/server/admission-webhook.ts";

const config = { http: { admissionWebhook: true }, command: "/ops", clusters: [{ name: "production" }] };
const post = (body) => admissionRoutes({ config })[0].answer({ body });

test("a write that names no request is denied, with how to request it", async () => {
  const request = { uid: "1", operation: "DELETE", resource: { resource: "pods" }, name: "web", oldObject: {} };
  const message = "No approved plan makes exactly this change now. Request it in Slack: /ops help";
  assert.deepEqual(JSON.parse((await post(JSON.stringify({ request }))).body).response, {
    uid: "1",
    allowed: false,
    status: { code: 403, reason: "Forbidden", message },
  });
});

test("a body that is no review gets status 400, and says what is wrong", async () => {
  for (const [sent, expected] of [
    ["not JSON", "the body is no AdmissionReview\n"],
    ['{"request":{}}', "the body is no AdmissionReview\n"],
    [`${"[".repeat(300)}${"]".repeat(300)}`, "the body is nested deeper than 200 levels\n"],
  ]) {
    const { status, body } = await post(sent);
    assert.deepEqual([status, body], [400, expected]);
  }
});
