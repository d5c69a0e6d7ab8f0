// Tests which calls a planning makes: how many dry runs, when an access review, and each read once.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "../../src/core/kube/kube.ts";
import type { Cluster, Clusters } from "../../src/core/ports/clusters.ts";
import type { Ports } from "../../src/core/ports/index.ts";
import type { ObjectChange } from "../../src/core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../src/core/refusal.ts";
import { previewAll } from "../../src/dispatch/plan/preview.ts";
import { ReadsOnce } from "../../src/dispatch/plan/reads-once.ts";
import { refTo } from "../commands/make.ts";

const flags = (data: KubeObject): KubeObject => ({ kind: "ConfigMap", metadata: { name: "flags" }, data });
const change: ObjectChange = {
  kind: "object",
  operation: "update",
  object: refTo("Deployment"),
  before: flags({ colour: "red" }),
  call: {
    method: "PATCH",
    path: "/flags",
    query: {},
    contentType: "application/merge-patch+json",
    body: { data: { colour: "green" } },
    guard: "body-metadata",
  },
};
const clustersOf = (cluster: Partial<Cluster>) => ({ get: () => cluster }) as unknown as Clusters;

async function previewed(
  answer: (call: number) => KubeObject | Refusal,
  { isApproved = false, unstablePaths = [] as readonly string[], more = {} } = {},
) {
  const calls: string[] = [];
  const clusters = clustersOf({
    preview: async () => answer(calls.push("dry run")),
    async mayWrite() {
      calls.push("review");
      return refuse("cluster-forbids", "Ana may not patch it.", "Ask for the role.");
    },
  });
  const config = { clusters: [{ name: change.object.cluster, unstablePaths }] } as never;
  const planned = await previewAll({ config, clusters, isApproved, ...more }, [change]);
  return { calls, planned, says: isRefusal(planned) ? planned.message : "" };
}

const asSent = () => flags({ colour: "green" });
const stamped = (call: number) => flags({ colour: "green", stamp: `random-${call}` });

test("one dry run is enough for a request to which the server adds nothing, and an approved change gets two", async () => {
  assert.deepEqual((await previewed(asSent)).calls, ["dry run"]);
  assert.deepEqual((await previewed(asSent, { isApproved: true })).calls, ["dry run", "dry run"]);
});

test("a value of the server's own gets a second dry run, and must be the same in both", async () => {
  const defaulted = await previewed(() => flags({ colour: "green", shade: "dark" }));
  assert.deepEqual([defaulted.calls, defaulted.says], [["dry run", "dry run"], ""]);
  assert.match((await previewed(stamped)).says, /writes different values each time .* at data\.stamp/);
});

test("a path that may differ is left out of the plan", async () => {
  const { planned } = await previewed(stamped, { unstablePaths: ["data.stamp"] });
  assert.deepEqual(planned, [{ ...change, after: asSent() }]);
});

const byVerb = (result: KubeObject, call = change.call) => ({ dryRuns: new Map([[call, result]]) });

test("the verb's dry run of that very call is the first one, and an unstable value is still refused", async () => {
  assert.deepEqual((await previewed(asSent, { more: byVerb(asSent()) })).calls, []);
  assert.deepEqual((await previewed(asSent, { more: byVerb(asSent(), { ...change.call }) })).calls, ["dry run"]);
  assert.match((await previewed(stamped, { more: byVerb(stamped(0)) })).says, /writes different values each time/);
});

test("after the approval, the verb's dry run needs no second one only if it has the approved result", async () => {
  const approved = [{ ...change, after: asSent() }];
  const again = (result: KubeObject) => previewed(stamped, { isApproved: true, more: { ...byVerb(result), approved } });

  assert.deepEqual(await again(asSent()), { calls: [], planned: approved, says: "" });
  assert.match((await again(stamped(0))).says, /writes different values each time/);
});

const forbidden = refuse("cluster-forbids", "Forbidden.", "");

test("an access review explains a forbidden dry run, and no other refusal", async () => {
  const { calls, says } = await previewed(() => forbidden);
  assert.deepEqual([calls, says], [["dry run", "review"], "Ana may not patch it."]);
  assert.deepEqual((await previewed(() => refuse("cluster-rejects", "Invalid.", "Correct it."))).calls, ["dry run"]);
});

test("a planning reads an object once, but a Secret or what was refused each time", async () => {
  async function readsOf(kind: string, answer: KubeObject | Refusal): Promise<number> {
    let reads = 0;
    const read = async () => {
      reads += 1;
      return answer;
    };
    const { clusters } = new ReadsOnce().through({ clusters: clustersOf({ read }) } as Ports);
    const object = { ...change.object, kind: { ...change.object.kind, group: "", kind } };
    for (const _ of [1, 2]) assert.equal(await clusters.get(object.cluster)?.read(object), answer);
    return reads;
  }
  assert.equal(await readsOf("ConfigMap", asSent()), 1);
  assert.equal(await readsOf("Secret", asSent()), 2);
  assert.equal(await readsOf("ConfigMap", refuse("cluster-unreachable", "No answer.", "Try again.")), 2);
});

test("a failed dry run does not name an object that the requester may not read", async () => {
  const clusters = clustersOf({ preview: async () => refuse("cluster-rejects", "bank/vault is protected.", "Ask.") });
  const context = { config: { clusters: [] } as never, clusters, isApproved: false };
  assert.match(JSON.stringify(await previewAll(context, [change])), /bank\/vault/);

  const hidden = JSON.stringify(await previewAll(context, [{ ...change, isHidden: true }]));
  assert.match(hidden, /cluster-rejects/);
  assert.doesNotMatch(hidden, /bank|vault/);
});
