// Tests what each answer of the API server to a write or a dry run is taken to mean.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Json } from "../../../src/core/json/json.ts";
import type { Call } from "../../../src/core/kube/kube.ts";
import type { WriteOptions } from "../../../src/core/ports/cluster-writes.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import type { Answer } from "../../../src/integrations/kubernetes/answer.ts";
import { Api, defaultTiming } from "../../../src/integrations/kubernetes/api.ts";
import type { ApiRequest, NoAnswer } from "../../../src/integrations/kubernetes/request.ts";
import { preview, write } from "../../../src/integrations/kubernetes/write.ts";

type Answers = readonly (Answer | NoAnswer)[];

const answer = (status: number, body?: Json): Answer => ({ kind: "answer", status, body, text: "", header: () => "" });
const failure = (status: number, message = "no") => answer(status, { kind: "Status", message });
const fieldConflict = answer(409, { kind: "Status", details: { causes: [{ reason: "FieldManagerConflict" }] } });
const silence = (mayHaveLanded: boolean): NoAnswer => ({ kind: "no-answer", mayHaveLanded, message: "timed out" });
const pod = (resourceVersion: string) => ({ kind: "Pod", metadata: { name: "web", uid: "u-1", resourceVersion } });

const pods = "/api/v1/namespaces/shop/pods";
const patch: Call = {
  method: "PATCH",
  path: `${pods}/web`,
  query: {},
  contentType: "application/merge-patch+json",
  body: {},
  guard: "body-metadata",
};
const creation: Call = { ...patch, method: "POST", path: pods, contentType: "application/json", guard: "create" };
const eviction: Call = { ...creation, path: `${pods}/web/eviction`, guard: "eviction-preconditions" };
const deletion: Call = { ...patch, method: "DELETE", guard: "delete-preconditions" };

/** Gives the answers in turn. Like the real client, it sends nothing that may no longer be sent. */
function apiAnswering(answers: Answers): Api {
  const left = [...answers];
  const send = async ({ mayStillSend }: ApiRequest) =>
    (await mayStillSend?.()) === false ? silence(false) : (left.shift() ?? assert.fail("one call too many"));
  return new Api("prod", { send } as never, defaultTiming);
}

const shown = <T>(object: T): T => object;
const writeWith = (api: Api, call: Call, options: Partial<WriteOptions> = {}) =>
  write({ api, shown }, call, { fresh: pod("1"), requestId: "r-0000001", deadlineMs: 1_000, ...options } as never);

const ownWebhookFails = 'Internal error occurred: failed calling webhook "plans.countersign.dev": no endpoints';

const writes: readonly (readonly [string, string, Call, Answers])[] = [
  ["a write that returns the object", "written", patch, [answer(200, pod("2"))]],
  ["a success without JSON", "unknown", patch, [answer(200)]],
  ["a success whose body is no object", "unknown", patch, [answer(200, "ok")]],
  ["a write that never reached the server", "refused", patch, [silence(false)]],
  ["a write without an answer", "unknown", patch, [silence(true)]],
  ["a write that is throttled", "turned-away", patch, [failure(429)]],
  ["an eviction that a disruption budget forbids", "turned-away", eviction, [failure(429)]],
  ["a write that conflicts with a newer version", "stale", patch, [failure(409)]],
  ["a write that conflicts with another field manager", "refused", patch, [fieldConflict]],
  ["a write to an object that was deleted", "stale", patch, [failure(404)]],
  ["a creation in a namespace that is missing", "refused", creation, [failure(404)]],
  ["an invalid creation", "refused", creation, [failure(422)]],
  ["an invalid write to an unchanged object", "refused", patch, [failure(422), answer(200, pod("1"))]],
  ["an invalid write to an object that has changed since", "stale", patch, [failure(422), answer(200, pod("2"))]],
  ["an invalid write to an object that was deleted since", "stale", patch, [failure(422), failure(404)]],
  ["an invalid write to an object that may not be read", "refused", patch, [failure(422), failure(403)]],
  ["an invalid write after which the server is silent", "refused", patch, [failure(422), silence(false)]],
  ["a write that is forbidden", "refused", patch, [failure(403)]],
  ["a write whose webhook fails", "refused", patch, [failure(500, "failed calling webhook x")]],
  ["a write that did not reach the bot's own webhook", "turned-away", patch, [failure(500, ownWebhookFails)]],
  ["a server error that only quotes that webhook", "unknown", patch, [failure(500, `etcd: ${ownWebhookFails}`)]],
  ["a write that ends in a server error", "unknown", patch, [failure(500)]],
];

for (const [what, kind, call, answers] of writes)
  test(`the outcome of ${what} is ${kind}`, async () => {
    assert.equal((await writeWith(apiAnswering(answers), call)).kind, kind);
  });

test("nothing is sent for a person without an identity in the cluster", async () => {
  const refusal = refuse("not-linked", "ana is not signed in.", "To sign in, type `/ops login`");
  const api = apiAnswering([]).as(refusal);
  assert.deepEqual(await writeWith(api, patch), { kind: "refused", refusal });
  assert.deepEqual(await preview(api, patch, shown), refusal);
});

test("a write that the last check stops is reported as not sent, with the reason", async () => {
  const outcome = await writeWith(apiAnswering([]), patch, { checkBeforeSend: async () => "halted" } as never);
  assert.deepEqual(outcome, { kind: "not-sent", why: "halted" });
});

test("an apply is not sent if the takeover of its fields fails", async () => {
  const apply: Call = { ...patch, contentType: "application/apply-patch+yaml", query: { fieldManager: "kubectl" } };
  const managedFields = [{ manager: "countersign", operation: "Apply", apiVersion: "v1", fieldsV1: {} }];
  const fresh = { metadata: { ...pod("1").metadata, managedFields } };
  assert.equal((await writeWith(apiAnswering([failure(409)]), apply, { fresh })).kind, "stale");
});

const dryRuns: readonly (readonly [string, Call, Answer | NoAnswer, Json])[] = [
  ["a dry run gives the object as it would be", patch, answer(200, pod("2")), pod("2")],
  ["a dry run whose answer is no object gives no object", patch, answer(200, "ok"), null],
  ["a dry run of a deletion gives no object", deletion, answer(200, pod("1")), null],
  ["a dry run of a forbidden deletion is refused", deletion, failure(403), "cluster-forbids"],
  ["a dry run on a missing object is refused", patch, failure(404), "no-such-target"],
  ["a dry run of the eviction of a missing pod passes", eviction, failure(404), null],
  ["a dry run of a forbidden eviction is refused", eviction, failure(403), "cluster-forbids"],
  ["a dry run of an eviction without an answer is refused", eviction, silence(true), "cluster-unreachable"],
];

for (const [name, call, given, expected] of dryRuns)
  test(name, async () => {
    const result = await preview(apiAnswering([given]), call, shown);
    assert.deepEqual(isRefusal(result) ? result.code : result, expected);
  });

test("only a status from 200 to 299 counts as written, whatever the body holds", async () => {
  for (const status of [101, 200, 201, 302]) {
    const { kind } = await writeWith(apiAnswering([answer(status, pod("2"))]), patch);
    assert.equal(kind === "written", [200, 201].includes(status), String(status));
  }
});

test("a write that took over no fields does not claim the version before it", async () => {
  const outcome = await writeWith(apiAnswering([answer(200, pod("2"))]), patch);
  assert.deepEqual(outcome, { kind: "written", stored: pod("2"), auditId: null });
});

test("the version of a takeover is reported only with an apply that is known to be written", async () => {
  const apply: Call = { ...patch, contentType: "application/apply-patch+yaml", query: { fieldManager: "kubectl" } };
  const managedFields = [{ manager: "countersign", operation: "Apply", fieldsV1: { "f:spec": {} } }];
  const fresh = { kind: "Pod", metadata: { ...pod("1").metadata, managedFields } };
  const applyWith = (last: Answer) => writeWith(apiAnswering([answer(200, pod("2")), last]), apply, { fresh });

  assert.partialDeepStrictEqual(await applyWith(answer(200, pod("3"))), { kind: "written", takeoverVersion: "2" });
  assert.deepEqual(await applyWith(answer(200)), {
    kind: "unknown",
    says: "Cluster prod answered 200 with an unreadable body.",
  });
});
