// Tests which calls reach a cluster that is not the accepted one, and when the cluster is asked who it is.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "../../../src/core/ports/clock.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import { createIdentityGuard } from "../../../src/integrations/kubernetes/accepted-only.ts";
import { Api, defaultTiming, type Http } from "../../../src/integrations/kubernetes/api.ts";
import { Identity } from "../../../src/integrations/kubernetes/identity.ts";
import type { ApiRequest } from "../../../src/integrations/kubernetes/request.ts";

function scene() {
  const state = { uid: "accepted", status: 200, now: 0, answerMs: 0, sent: [] as string[] };
  const http: Http = {
    open: () => assert.fail("no stream is opened"),
    async send({ method, path }) {
      const isOfIdentity = path.endsWith("/kube-system");
      if (isOfIdentity) state.now += state.answerMs;
      else state.sent.push(method);
      const status = isOfIdentity ? state.status : 200;
      return { kind: "answer", status, header: () => "", text: "", body: { metadata: { uid: state.uid } } };
    },
  };
  const api = new Api("live", http, defaultTiming);
  const identity = new Identity(api, async (uid) =>
    uid === "accepted" ? null : refuse("cluster-replaced", "Other.", ""),
  );
  const accepted = createIdentityGuard(identity, { now: () => state.now } as Clock);
  const writer = api.through(accepted.wrap);
  const ask = (method: ApiRequest["method"]): ApiRequest => ({ method, path: "/api/v1/things/a", deadlineMs: 10_000 });
  const send = async (method: ApiRequest["method"]): Promise<string> => {
    const answer = await writer.send(ask(method));
    return isRefusal(answer) ? answer.code : answer.kind;
  };
  return { state, accepted, writer, ask, send };
}

test("Guarantee (execution): No kind of write reaches another cluster, or one that does not say who it is", async () => {
  for (const method of ["POST", "PUT", "PATCH", "DELETE"] as const)
    for (const [change, code] of [
      [{ uid: "other" }, "cluster-replaced"],
      [{ status: 403 }, "cluster-forbids"],
      [{ uid: "" }, "cluster-rejects"],
    ] as const) {
      const { state, send } = scene();
      assert.equal(await send(method), "answer");
      Object.assign(state, change);
      assert.deepEqual([await send(method), state.sent], [code, [method]]);
    }
});

test("a confirmation counts for one write, and only for a second", async () => {
  const { state, accepted, send } = scene();
  for (const spend of [() => send("PATCH"), async () => Object.assign(state, { now: state.now + 1_001 })]) {
    state.uid = "accepted";
    assert.equal(await accepted.confirm(), null);
    await spend();
    state.uid = "other";
    assert.equal(await send("PATCH"), "cluster-replaced");
  }
  assert.deepEqual([(await accepted.confirm())?.code, await send("GET")], ["cluster-replaced", "cluster-replaced"]);
});

test("a halt that begins while the cluster is slow to say who it is keeps the write from being sent", async () => {
  const { state, writer, ask } = scene();
  state.answerMs = 2_000;
  assert.deepEqual(await writer.sendChecked(ask("PATCH"), async () => "halted"), { kind: "not-sent", why: "halted" });
  assert.deepEqual(state.sent, []);
});

test("the caller's checks are repeated only if the identity check took over 100 ms", async () => {
  for (const [answerMs, sent] of [
    [100, ["PATCH"]],
    [101, []],
  ] as const) {
    const { state, writer, ask } = scene();
    state.answerMs = answerMs;
    await writer.send({ ...ask("PATCH"), mayStillSend: async () => false });
    assert.deepEqual(state.sent, sent);
  }
});

test("reads, dry runs and reviews use the last identity check, and a write makes a new one", async () => {
  const { state, writer, ask, send } = scene();
  assert.equal(await send("GET"), "answer");
  state.uid = "other";
  await writer.send(ask("GET"));
  await writer.send({ ...ask("PATCH"), query: { dryRun: "All" } });
  await writer.send({ ...ask("POST"), path: "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews" });
  assert.deepEqual([await send("PUT"), state.sent], ["cluster-replaced", ["GET", "GET", "PATCH", "POST"]]);
});

test("no stream is opened to another cluster", async () => {
  const { state, accepted, ask } = scene();
  const stream = { kind: "stream" };
  const { open } = accepted.wrap({ open: async () => stream } as never);
  assert.equal(await open(ask("GET") as never), stream);
  state.uid = "other";
  const refusal = await accepted.confirm();
  const notSent = { kind: "no-answer", mayHaveLanded: false, message: "Other.", refusal };
  assert.deepEqual(await open(ask("GET") as never), notSent);
});
