// Tests where the policy takes a read of a database to be.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../../src/commands/index.ts";
import { questionOfRead } from "../../../src/dispatch/plan/read-question.ts";
import { start } from "../../approvals/make.ts";
import { clustersOf } from "../clusters.ts";
import { person } from "../fake-handling.ts";

test("rules see a database's name and environment, and the namespace that uses it", () => {
  const database = { name: "orders", environment: "production", workloads: [{ cluster: "eu", namespace: "shop" }] };
  const invoked = { action: verbs.get("db"), invocation: { verb: "db", args: {} }, args: {}, targets: {} };
  const declared = [{ kind: "system", system: "postgres", cluster: null, database }];
  const { places } = questionOfRead(clustersOf(), invoked, { person, now: start, dryRun: false }, declared);
  assert.deepEqual(
    places.map(({ kind, name, environment, cluster, namespace }) => [kind, name, environment, cluster, namespace]),
    [["database", "orders", "production", "eu", "shop"]],
  );
});
