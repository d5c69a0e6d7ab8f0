// Tests the answer to an AdmissionReview about a stream into a pod, if it is malformed or the bot has an outage.
import assert from "node:assert/strict";
import { test } from "node:test";
import { reviewStream } from "../../../src/app/server/stream-review.ts";
import { StoreUnavailable } from "../../../src/core/ports/store.ts";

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

test("a store that is down is named as an outage, and another fault is not passed off as one", async () => {
  const reviewWith = (error) => {
    const store = { grants: { list: () => Promise.reject(error) } };
    const deps = { store, clock: { now: () => 0 }, config: { command: "/ops" }, checkChangesAllowed: () => null };
    return reviewStream(deps, "production", { resource: { group: "", resource: "pods" }, subResource: "exec" });
  };

  assert.match(await reviewWith(new StoreUnavailable("no answer")), /its database is down/);
  await assert.rejects(reviewWith(new TypeError("a bug")), /a bug/);
});
