// Leaves an installed bot alone for the ten minutes of the shortest grant.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../../cluster/until.ts";
import { initFlags, startCompany } from "./company.ts";

test("a grant ends by itself, no quiet watch breaks meanwhile, and the pod stays within 200 MB", async (t) => {
  const { cluster, run, init, change, podMegabytes } = await startCompany(t);
  await init(`${initFlags} --cluster-users ana=alice`);
  await change("grant me view on shop for 10m because I look for the cause");
  const grantedAt = Date.now();
  await until({ what: "the grant's end", withinMs: 660_000, everyMs: 10_000 }, async () => {
    const { stderr } = await cluster.kubectl("alice", "-n", "shop", "get", "pods");
    return stderr.includes("Forbidden") || undefined;
  });
  assert.ok(Date.now() - grantedAt > 540_000, "it ended early");
  assert.doesNotMatch(await run("kubectl -n countersign logs deployment/countersign"), /"level":[456]0/);
  const megabytes = await podMegabytes();
  t.diagnostic(`${megabytes} MB`);
  assert.ok(megabytes <= 200);
});
