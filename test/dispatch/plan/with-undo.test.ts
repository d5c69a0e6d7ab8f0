// Tests when a change gets no automatic undo, and what the planning of its undo reads.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../../src/commands/index.ts";
import { type JsonObject, numberAt } from "../../../src/core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../src/core/kube/kube.ts";
import { noEffects } from "../../../src/core/ports/effects.ts";
import type { Ports } from "../../../src/core/ports/index.ts";
import type { PreviewedChange } from "../../../src/core/records/object-change.ts";
import type { Plan } from "../../../src/core/records/plan.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import { onlyReverts, undoByOwner } from "../../../src/dispatch/auto-undo/by-owner.ts";
import { withUndo } from "../../../src/dispatch/plan/with-undo.ts";
import { makePlan, minute } from "../../approvals/make.ts";
import { commandContext, object, refTo } from "../../commands/make.ts";
import { clustersOf } from "../clusters.ts";

const checkout = refTo("Deployment");
const cart = { ...checkout, name: "cart", uid: "u2" };
const withReplicas = (replicas: number): KubeObject => object("Deployment", { replicas });

function scaling(from: number, to: number, ref: ObjectRef = checkout): Plan {
  const plan = makePlan(`Scale to ${to}`);
  const change = { ...plan.changes[0], object: ref, before: withReplicas(from), after: withReplicas(to) };
  return {
    ...plan,
    verb: "scale",
    changes: [change as PreviewedChange],
    goals: [{ kind: "replicas", object: ref, replicas: to }],
    undo: { kind: "command", invocation: { verb: "scale", args: { replicas: String(from) } }, says: "Scale back" },
  };
}

const [forth, back] = [scaling(3, 5), scaling(5, 3)];
const healthy = { observedGeneration: 2, replicas: 3, updatedReplicas: 3, availableReplicas: 3, readyReplicas: 3 };

interface Case {
  readonly plan?: Partial<Plan>;
  readonly undo?: Partial<Plan>;
  readonly status?: JsonObject;
  readonly pods?: readonly KubeObject[];
  readonly held?: readonly ObjectRef[];
  readonly enabled?: boolean;
  /** Gets the ports that the undo is planned with. */
  readonly observe?: (ports: Ports) => Promise<void>;
}

/** The title of the undo, or the message of the refusal. */
async function outcomeOf({ plan, undo, status, pods = [], held = [], enabled = true, observe }: Case): Promise<string> {
  const clusters = clustersOf({ cluster: "production", namespaces: ["shop"], objects: [] });
  Object.assign(clusters.get("production") ?? {}, {
    read: async () => ({ ...object("Deployment", {}, { generation: 2 }), status: { ...healthy, ...status } }),
    list: async () => ({ items: pods }),
  });
  const planned = await withUndo(
    {
      config: { afterChange: { enabled, windowMs: 5 * minute } } as never,
      effects: noEffects,
      ports: { clusters, pastChanges: { held: async () => held.map((one) => ({ object: one })) } } as never,
      async plan(ports) {
        await observe?.(ports);
        return { ...back, ...undo };
      },
    },
    { action: verbs.get("scale") as never, args: {}, commandContext, digestKey: "key" },
    { ...forth, ...plan },
  );
  return isRefusal(planned) ? planned.message : (planned.undoIfWorse?.title ?? "");
}

const rollout = { goals: [{ kind: "rollout", object: checkout }] } as unknown as Partial<Plan>;
const noneReady = { readyReplicas: 0, availableReplicas: 0 };
const timedOut = { conditions: [{ type: "Progressing", reason: "ProgressDeadlineExceeded" }] };
const starting = { kind: "Pod", metadata: { name: "checkout-1" }, spec: {}, status: { phase: "Running" } };
const restart = { kind: "command", invocation: { verb: "restart", args: { replicas: "3" } }, says: "" } as const;
const end = { afterMs: minute, field: ["spec", "replicas"], before: 3, during: 5 };

/** An upgrade of a release that changes cart too. */
const upgrade = {
  changes: [{ kind: "release", objects: [...scaling(3, 5, cart).changes, ...forth.changes] }],
  goals: [{ kind: "release" }, ...scaling(3, 5, cart).goals, ...forth.goals],
} as unknown as Partial<Plan>;

const accepted: Readonly<Record<string, Case>> = {
  "a scale of a healthy workload": {},
  "a new revision of a healthy workload": { plan: rollout },
  "a scale of a workload without a ready pod": { status: noneReady },
  "a new revision while an added pod starts": { plan: rollout, status: { availableReplicas: 2, readyReplicas: 2 } },
  "a change while another workload is changed temporarily": { held: [cart] },
};

for (const [name, given] of Object.entries(accepted))
  test(`${name} gets its undo`, async () => assert.equal(await outcomeOf(given), "Scale to 3"));

const refused: readonly (readonly [string, Case, RegExp])[] = [
  ["the check after a change is off", { enabled: false }, /switched off \(afterChange\.enabled\)/],
  ["the plan has two changes", { plan: { changes: [...forth.changes, ...forth.changes] } }, /more than one change/],
  ["the change ends by itself", { plan: { end } }, /more than one change/],
  ["another stage follows", { plan: { followUp: { verb: "scale", args: {} } } }, /more than one change/],
  ["a Rollout runs the pods", { plan: { goals: [{ kind: "status", object: checkout }] as never } }, /An Argo Rollout/],
  [
    "a Rollout of another name runs the pods",
    { plan: { goals: [...forth.goals, { kind: "status", object: cart }] as never } },
    /An Argo Rollout/,
  ],
  ["an upgrade edits no single workload", { plan: upgrade }, /It replaces no pod now/],
  [
    "the workload that an upgrade edits is changed temporarily",
    { plan: { ...upgrade, edits: { object: checkout, fields: [] } }, held: [checkout] },
    /A temporary change of checkout is not over yet/,
  ],
  ["the undo is another verb", { plan: { undo: restart } }, /No single command undoes it/],
  ["the goal is a deletion", { plan: { goals: [{ kind: "gone", object: checkout }] } }, /It replaces no pod now/],
  ["the plan has no goal", { plan: { goals: [] } }, /It replaces no pod now/],
  [
    "the undo itself has two changes",
    { undo: { changes: [...back.changes, ...back.changes] } },
    /more than one change/,
  ],
  ["the undo restores another value", { undo: scaling(5, 4) }, /would not restore the same fields/],
  [
    "the workload was replaced",
    { undo: scaling(5, 3, { ...checkout, uid: "u9" }) },
    /would not restore the same fields/,
  ],
  ["a temporary change is not over", { held: [checkout] }, /A temporary change of checkout is not over yet/],
  ["the last rollout failed", { status: timedOut }, /known to be bad\. Its last rollout failed/],
  ["old pods still run", { plan: rollout, status: { updatedReplicas: 1 } }, /last rollout has not ended/],
  ["the controller is behind", { plan: rollout, status: { observedGeneration: 1 } }, /last rollout has not ended/],
  ["there is no pod", { plan: rollout, status: noneReady }, /It has no pods/],
  ["no pod is ready", { plan: rollout, status: noneReady, pods: [starting] }, /known to be bad\. None of its pods/],
];

for (const [name, given, says] of refused)
  test(`there is no automatic undo if ${name}`, async () => assert.match(await outcomeOf(given), says));

test("the undo of the first item of a list or a map may leave it out or leave it empty", () => {
  const pod = (more: JsonObject): JsonObject => ({ containers: [{ name: "app", ...more }] });
  const added = pod({ env: [{ name: "MODE", value: "fast" }], labels: { tier: "web" } });
  const reverts = (was: JsonObject, becomes: JsonObject): boolean =>
    onlyReverts({ before: added, after: pod(becomes) }, { before: pod(was), after: added });
  const empty = [{}, { env: [] }, { labels: {} }];
  for (const was of empty)
    for (const becomes of empty) assert.ok(reverts(was, becomes), JSON.stringify([was, becomes]));
  assert.ok(!reverts({ env: [{ name: "MODE", value: "safe" }] }, {}));
  assert.ok(!reverts({}, { env: [{ name: "MODE", value: "safe" }] }));
});

test("an undo that puts a removed variable back in another place is not exact", () => {
  const pod = (...names: string[]): JsonObject => ({ env: names.map((name) => ({ name, value: "1" })) });
  const removal = { before: pod("A", "B", "C"), after: pod("A", "C") };
  assert.ok(onlyReverts({ before: removal.after, after: pod("A", "B", "C") }, removal));
  assert.ok(!onlyReverts({ before: removal.after, after: pod("A", "C", "B") }, removal));
});

test("an undo is not exact if it changes nothing, or starts from another value than the change left", () => {
  const forward = { before: withReplicas(3), after: withReplicas(5) };
  const revertsFrom = (from: number) => onlyReverts({ before: withReplicas(from), after: withReplicas(3) }, forward);
  assert.deepEqual([5, 4, 3].map(revertsFrom), [true, false, false]);
});

const commit = {
  kind: "commit",
  system: "git",
  identity: "deploy",
  repository: "acme/deploy",
  branch: "main",
  delivery: "commit",
  rendered: { hooks: { names: [] } },
  waiting: { objects: [] },
  objects: [],
  apps: [],
  files: [],
  sameAs: [],
};

test("an undo by the owner has the risks of the direct undo, except that the workload has an owner", async () => {
  const ports = { commitUndos: { checkPossible: async () => null } };
  const direct = { ...back, risks: [{ kind: "gitops-owns" }, { kind: "scale-down" }] };
  const invocation = { verb: "scale", args: {} };
  const owned = { plan: { changes: [commit], risks: [] }, change: forth.changes[0], direct, invocation };
  const undo = await undoByOwner(ports as never, owned as never);
  assert.ok(!isRefusal(undo));
  assert.deepEqual(undo.plan.risks, [{ kind: "scale-down" }]);
});

test("the repository is asked about an undo only if it restores the same fields of the same workload", async () => {
  const ports = { commitUndos: { checkPossible: async () => ({ message: "The repository was asked." }) } };
  const messageFor = async (direct: Plan) => {
    const owned = { plan: { changes: [commit] }, change: forth.changes[0], direct };
    return ((await undoByOwner(ports as never, owned as never)) as Refusal).message;
  };
  assert.equal(await messageFor(back), "The repository was asked.");
  for (const direct of [scaling(5, 4), scaling(5, 3, { ...checkout, uid: "u9" })])
    assert.match(await messageFor(direct), /would not restore the same fields/);
});

test("the undo is planned with the changed workload as it will be, and with others as they are", async () => {
  const replicas: number[] = [];
  await outcomeOf({
    async observe({ clusters }) {
      for (const ref of [checkout, cart])
        replicas.push(numberAt((await clusters.get("production")?.read(ref)) as KubeObject, 0, "spec", "replicas"));
    },
  });
  assert.deepEqual(replicas, [5, 3]);
});
