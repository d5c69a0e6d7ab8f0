// Tests what planning asks the cluster beyond a change's own fields: the dry runs of a deletion, and the right to create a token.
import assert from "node:assert/strict";
import { test } from "node:test";
import { draft } from "../../../src/changes/drafts/change.ts";
import type { Call } from "../../../src/core/kube/kube.ts";
import type { Cluster, Clusters } from "../../../src/core/ports/clusters.ts";
import { noEffects } from "../../../src/core/ports/effects.ts";
import type { ObjectChange } from "../../../src/core/records/object-change.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { preparePlan } from "../../../src/dispatch/plan/prepare.ts";
import { previewAll } from "../../../src/dispatch/plan/preview.ts";
import { codeOf } from "../../approvals/make.ts";
import { commandContext, object, refTo } from "../../commands/make.ts";
import { kind } from "../clusters.ts";

const config = { clusters: [] } as never;
const clustersWith = (cluster: Partial<Cluster>) => ({ get: () => cluster }) as unknown as Clusters;
const call = { path: "/x", query: {}, contentType: "application/json", body: null } as const;

const deletion: ObjectChange = {
  kind: "object",
  operation: "delete",
  object: refTo("Deployment"),
  before: object("Deployment"),
  call: { ...call, method: "DELETE", guard: "body-metadata" },
};

test("a deletion leaves nothing, also where its dry run returns the object", async () => {
  const clusters = clustersWith({ preview: async () => object("Deployment") });
  const planned = await previewAll({ config, clusters, isApproved: false }, [deletion]);
  assert.deepEqual(planned, [{ ...deletion, after: null }]);
});

test("an approved deletion is refused if only its second dry run is", async () => {
  const rejected = refuse("cluster-rejects", "A webhook denied it.", "Ask its owner.");
  const answers = [null, rejected];
  const clusters = clustersWith({ preview: async () => answers.shift() ?? null });
  assert.equal(await previewAll({ config, clusters, isApproved: true }, [deletion]), rejected);
});

test("a grant of a token is planned only if the requester may create the token", async () => {
  const accounts = kind("serviceaccounts", "", { kind: "ServiceAccount", shortNames: ["sa"] });
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "grant", namespace: "shop" } };
  const creation: ObjectChange = {
    kind: "object",
    operation: "create",
    object: { ...refTo("Deployment"), kind: accounts, name: "grant", uid: "" },
    before: null,
    call: { ...call, method: "POST", body: account, guard: "create" },
  };
  const access = {
    kind: "grant",
    grant: "r-4k7m2qx",
    role: "read-logs",
    beneficiary: { userId: "U0ANA0001" },
    credential: "token",
    lengthMs: 60_000,
    rules: [],
  } as never;
  const undo = { kind: "none", because: "it ends by itself" } as const;
  const action = {
    name: "grant",
    params: {},
    needs: [],
    observe: async () => ({}),
    decide: () => draft({ title: "Grant read-logs", changes: [creation], goals: [], undo, access }),
  } as never;
  const planWith = (mayWrite: Cluster["mayWrite"]) => {
    const clusters = clustersWith({
      preview: async () => account,
      identity: async () => "uid",
      hide: (shown) => shown,
      mayWrite,
    });
    const input = { action, args: {}, commandContext, digestKey: "key" };
    return preparePlan(
      { config, effects: noEffects },
      { clusters, withAffected: async (plan) => plan } as never,
      input,
    );
  };
  const forbidden = refuse("cluster-forbids", "Ana may not create tokens.", "Ask for the role.");
  const tokenPath = "/api/v1/namespaces/shop/serviceaccounts/grant/token";
  assert.equal(await planWith(async ({ path }: Call) => (path === tokenPath ? forbidden : null)), forbidden);
  assert.equal(codeOf(await planWith(async () => null)), "not refused");
});
