// Tests that `checks bypass` is incomplete wherever the bot has missed changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkOutsideChanges } from "../../../src/commands/checks/bypass/changes.ts";
import { dayMs } from "../../../src/core/time/duration.ts";
import { WriteLog } from "../../../src/integrations/kubernetes/recent/write-log.ts";

const now = Date.UTC(2026, 0, 2, 3, 4);

async function listUnchecked(more: object): Promise<string> {
  const seen = { changes: [], gaplessSince: 1, asOf: now, droppedUntil: null, unwatched: [], hidden: [], unjudged: 0 };
  const ports = { checks: { denies: () => null }, outsideChanges: async () => ({ ...seen, ...more }) };
  const verdicts = await checkOutsideChanges({
    ports,
    cluster: { info: { name: "production" } },
    namespace: null,
    now,
  });
  return verdicts.flatMap(({ unchecked }) => unchecked ?? []).join();
}

test("workloads that the bot may not watch are not clean, while Secrets are optional", async () => {
  assert.equal(await listUnchecked({ unwatched: ["secrets"] }), "");
  assert.equal(await listUnchecked({ unwatched: ["secrets"], hidden: ["secrets"] }), "");
  assert.match(await listUnchecked({ hidden: ["secrets"] }), /You may not list secrets/);
  assert.match(await listUnchecked({ unwatched: ["deployments", "secrets"] }), /may not watch deployments\./);
});

test("writes that were dropped are not clean until they are a day old", async () => {
  let time = now;
  const log = new WriteLog(() => time);
  const write = (name: string) =>
    log.add(
      { kind: "ConfigMap", object: { metadata: { namespace: "shop", name } }, at: now, writtenAt: now, isFound: false },
      { what: "changed", by: "kubectl-edit", paths: [], isExact: true },
    );
  for (let n = 0; n < 2_000; n += 1) write(`settings-${n}`);
  assert.equal(log.droppedUntil, null);
  write("one-more");
  assert.match(await listUnchecked({ droppedUntil: log.droppedUntil }), /too many to keep all up to 2026-01-02 03:04/);
  time += dayMs;
  assert.equal(log.droppedUntil, null);
});
