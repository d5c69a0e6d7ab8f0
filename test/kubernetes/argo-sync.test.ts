// Tests that sync windows are read as Argo CD reads them, and which sync operation the bot may stop.
import assert from "node:assert/strict";
import { test } from "node:test";
import { website } from "../../demo/gitops/seed.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { requestAnnotation } from "../../src/core/kube/kube.ts";
import { nextStart } from "../../src/kubernetes/cron.ts";
import { matchesGlob } from "../../src/kubernetes/gitops/argo-glob.ts";
import { nextStopStep } from "../../src/kubernetes/gitops/stop-operation.ts";
import { checkSyncWindows } from "../../src/kubernetes/gitops/sync-windows.ts";

/** A Wednesday. Berlin shows 14:30, and Kolkata 18:00. */
const now = Date.parse("2026-07-01T12:30:20Z");
const inside = { schedule: "0 12 * * *", duration: "1h", applications: ["*"] };
const outside = { ...inside, duration: "30m" };
const deny = (more: JsonObject = {}) => ({ kind: "deny", ...inside, ...more });
const allow = (more: JsonObject = {}) => ({ kind: "allow", ...inside, ...more });
const manual = { manualSync: true };

test("sync windows allow what Argo CD allows", () => {
  const cases: readonly (readonly [string, ...JsonObject[]])[] = [
    ["all"],
    ["none", deny()],
    ["all", deny(outside)],
    ["manual", deny(manual)],
    ["none", deny(manual), deny()],
    ["none", allow(manual), deny()],
    ["none", allow(outside)],
    ["all", allow(outside), allow()],
    ["manual", allow({ ...outside, ...manual })],
    ["none", allow({ ...outside, ...manual }), allow(outside)],
    ["manual", deny(manual), allow(outside)],
    ["all", deny({ timeZone: "Europe/Berlin" })],
    ["none", deny({ timeZone: "Europe/Berlin", schedule: "0 14 * * *" })],
    ["none", deny({ timeZone: "Asia/Kolkata", schedule: "0 18 * * *", duration: "1m" })],
    ["none", deny({ timeZone: "Nowhere/Else" })],
    ["none", deny({ schedule: "CRON_TZ=Europe/Berlin 0 14 * * *" })],
    ["none", deny({ schedule: "0 18 * * FRI", duration: "114h30m21s" })],
    ["all", deny({ schedule: "0 18 * * FRI", duration: "114.5h" })],
    ["none", deny({ schedule: "0 0 30 2 *" })],
    ["none", allow({ duration: "1d", ...manual })],
    ["none", allow({ schedule: "@daily" })],
    ["all", deny({ duration: "1d", applications: ["other"] })],
    ["all", deny({ applications: [] })],
    ["none", deny({ applications: ["other"], namespaces: ["marketing"] })],
    ["all", deny({ applications: ["other"], namespaces: ["marketing"], andOperator: true })],
    ["none", deny({ clusters: ["https://*.svc"], namespaces: ["marketing"], andOperator: true })],
    ["all", deny({ clusters: ["in-cluster"], andOperator: true })],
  ];
  for (const [allows, ...syncWindows] of cases)
    assert.equal(checkSyncWindows({ spec: { syncWindows } }, website, now).allows, allows, JSON.stringify(syncWindows));
});

test("a window's schedule is read as robfig/cron reads it", () => {
  for (const [schedule, next] of [
    ["5/20 * * * *", "2026-07-01T12:45"],
    ["0 9-17/4 ? * mon-fri", "2026-07-01T13:00"],
    ["0 0 15 * sat", "2026-07-04T00:00"],
    ["0 0 */10 * sat", "2026-07-04T00:00"],
    ["0 0 * Dec 0,6", "2026-12-05T00:00"],
    ["0 0 29 2 *", "2028-02-29T00:00"],
  ] as const)
    assert.equal(nextStart(schedule, now), Date.parse(`${next}Z`), schedule);
  for (const schedule of ["0 0 * * 7", "0 0 L * *", "0 0 0 * * *", "*/0 * * * *", "5-1 * * * *"])
    assert.equal(nextStart(schedule, now), null, schedule);
});

test("a window's names are globs", () => {
  for (const pattern of ["web-eu1", "*", "w*-*1", "web-??[0-9]", "{api,web}-*", "web-{us,{ap,eu}}[!2]", "\\web*"])
    assert.ok(matchesGlob(pattern, "web-eu1"), pattern);
  for (const pattern of ["", "web", "*2", "web-?[0-9]", "{api,db}-*", "web-eu[!1]", "web-eu[1", "web\\*"])
    assert.ok(!matchesGlob(pattern, "web-eu1"), pattern);
});

test("Guarantee (delivery): The bot stops only the sync that its own request started", () => {
  const of = (value: string) => ({ info: [{ name: requestAnnotation, value }] });
  const [own, other, automatic] = [of("r-1"), of("r-2"), { initiatedBy: { automated: true } }];
  const step = (operation: JsonObject | null, state: JsonObject) =>
    nextStopStep({ ...(operation && { operation }), status: { operationState: state } }, "r-1", now).kind;
  for (const operation of [other, automatic]) {
    assert.equal(step(operation, {}), "over");
    assert.equal(step(operation, { operation, phase: "Running" }), "over");
    assert.equal(step(operation, { operation: own, phase: "Succeeded" }), "over");
  }
  const running = { operation: own, phase: "Running" };
  const blocked = { ...running, message: "Sync operation blocked by sync window" };
  assert.deepEqual(
    [
      step(own, {}),
      step(own, running),
      step(own, { ...running, phase: "Terminating" }),
      step(own, blocked),
      step(own, { ...blocked, syncResult: { resources: [{ kind: "Job" }] } }),
      step(null, running),
    ],
    ["withdraw", "terminate", "terminating", "withdraw", "terminate", "withdraw"],
  );
});
