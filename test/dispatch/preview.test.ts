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
  { isApproved = false, unstablePaths = [] as readonly string[] } = {},
) {
  const calls: string[] = [];
  const clusters = clustersOf({
    preview: async () => answer(calls.push("dry run")),
    read: async () => change.before,
    async mayWrite() {
      calls.push("review");
      return refuse("cluster-forbids", "Ana may not patch it.", "Ask for the role.");
    },
  });
  const config = { clusters: [{ name: change.object.cluster, unstablePaths }] } as never;
  const planned = await previewAll({ config, clusters, isApproved }, [change]);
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

const at = (resourceVersion: string, data: KubeObject, more: KubeObject = {}): KubeObject => ({
  ...flags(data),
  metadata: { name: "flags", resourceVersion, ...more },
});
const [red, shaded, theirs] = [{ colour: "red" }, { colour: "green", shade: "dark" }, { colour: "red", shade: "dark" }];
const forbidden = refuse("cluster-forbids", "Forbidden.", "");
const secret = { ...change.object, kind: { ...change.object.kind, group: "", kind: "Secret" } };

for (const [name, given, expected] of [
  ["another key was written", {}, "read, read again, busy"],
  ["it was written between two dry runs", { first: at("1", { colour: "green" }) }, "read, read again, busy"],
  [
    "it has a new generation",
    { read: at("1", red, { generation: 1 }), now: at("2", red, { generation: 2 }) },
    "read, read again, busy",
  ],
  ["only its status is new", { now: { ...at("2", red), status: { ready: 1 } } }, "read, read again, planned"],
  [
    "it was read with the spec that it will have",
    { read: at("1", red, { generation: 1 }), now: at("2", theirs, { generation: 1 }) },
    "read, read again, planned",
  ],
  ["it has the version that was read", { after: at("1", shaded) }, "read, planned"],
  ["the dry run shows only what was sent", { after: at("2", { colour: "green" }) }, "planned"],
  ["it is created", { changed: { ...change, operation: "create" } }, "planned"],
  ["it is a Secret", { changed: { ...change, object: secret } }, "planned"],
  ["it was not found", { read: null }, "read, planned"],
  ["it may not be read", { read: forbidden }, "read, planned"],
  ["it is gone", { now: null }, "read, read again, planned"],
  ["it may not be read again", { now: forbidden }, "read, read again, planned"],
] as const)
  test(`an object that may have changed since it was read, where ${name}: ${expected}`, async () => {
    const usual = { read: at("1", red), now: at("2", theirs), after: at("2", shaded), changed: change };
    const { read, now, after, first = after, changed } = { ...usual, ...given };
    const [calls, results] = [[] as string[], [first, after]];
    const clusters = clustersOf({
      preview: async () => results.shift(),
      read: async () => calls.push("read") && read,
      readToWrite: async () => calls.push("read again") && now,
    });
    const planned = await previewAll({ config: { clusters: [] } as never, clusters, isApproved: true }, [changed]);
    assert.equal([...calls, isRefusal(planned) ? planned.code : "planned"].join(", "), expected);
  });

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
