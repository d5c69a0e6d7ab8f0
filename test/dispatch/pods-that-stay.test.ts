// Tests that an approved plan stays the same while pods become ready or unready.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "../../src/core/kube/kube.ts";
import type { Cluster } from "../../src/core/ports/clusters.ts";
import type { Ports } from "../../src/core/ports/index.ts";
import type { Draft, Plan } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import type { AnyAction } from "../../src/core/verbs/action.ts";
import { preparePlan } from "../../src/dispatch/plan/prepare.ts";
import { commandContext, object, refTo, template } from "../commands/make.ts";
import { sampleRequest } from "../store/samples.ts";

const after = object("Deployment", { template: template("app:41") });
const blocked = { kind: "pdb-blocks", level: "medium", says: "It allows no disruption now.", object: "web" } as const;

const replicaSet = (revision: string, image: string, readyReplicas: number): KubeObject => ({
  metadata: {
    name: `checkout-${revision}`,
    annotations: { "deployment.kubernetes.io/revision": revision },
    ownerReferences: [{ uid: "u1", controller: true }],
  },
  spec: { template: template(image) },
  status: { readyReplicas },
});

/** Back to the image before, of which so many pods are ready. */
async function planned(ready: number, risks: Draft["risks"] = []): Promise<Plan> {
  const cluster: Partial<Cluster> = {
    mayWrite: async () => null,
    read: async () => object("Deployment"),
    preview: async () => after,
    identity: async () => "cluster-1",
    kinds: async () => [],
    kindOf: async () => refTo("Deployment").kind,
    list: async () =>
      ({ items: [replicaSet("1", "app:41", ready), replicaSet("2", "app:42", 0)], remaining: 0 }) as never,
    hide: (values) => values,
  };
  const { plan } = sampleRequest();
  const changes = plan.changes.map((change) => ({
    ...change,
    object: refTo("Deployment"),
    before: object("Deployment"),
  }));
  const action = {
    name: "rollback",
    params: {},
    needs: [],
    observe: async () => ({}),
    decide: () => ({ ...plan, changes, risks }),
  };
  const made = await preparePlan(
    { config: { clusters: [] } } as unknown as Parameters<typeof preparePlan>[0],
    { clusters: { get: () => cluster }, withAffected: async (plan) => plan } as unknown as Ports,
    { action: action as unknown as AnyAction, args: {}, commandContext: commandContext, digestKey: "key" },
  );
  assert.ok(!isRefusal(made), JSON.stringify(made));
  return made;
}

const kindsOf = ({ risks }: Plan): readonly string[] => risks.map(({ kind }) => kind);

test("votes count on when the pods that a rollback leaves have become ready", async () => {
  const [asked, now] = [await planned(0), await planned(3)];
  assert.ok(kindsOf(asked).includes("all-pods-restart"));
  assert.ok(!kindsOf(now).includes("all-pods-restart"));
  assert.equal(now.digest, asked.digest);
});

test("votes count on when a disruption budget allows disruptions again", async () => {
  const asked = await planned(0, [blocked]);
  assert.ok(kindsOf(asked).includes("pdb-blocks"));
  assert.equal((await planned(0)).digest, asked.digest);
});
