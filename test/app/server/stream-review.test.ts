// Tests the answer to a malformed AdmissionReview about a stream into a pod.
import assert from "node:assert/strict";
import { test } from "node:test";
import { reviewStream } from "../../../src/app/server/stream-review.ts";

test("a review whose command is not text gets the usual refusal, and causes no fault", async () => {
  const deps = { config: { command: "/ops" }, checkChangesAllowed: () => null };
  const review = {
    resource: { group: "", resource: "pods" },
    subResource: "exec",
    namespace: "shop",
    name: "web-1",
    userInfo: { username: "ana", extra: { "countersign.dev/request": ["no-request"] } },
    object: { command: [7, null, {}] },
  };
  assert.match(await reviewStream(deps, "production", review), /\/ops exec production:shop\/pod\/web-1 -- COMMAND\n/);
});
