// Tests that the job which checks alerts exists only while an open incident has some.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { messages } from "../../../src/dispatch/messages.ts";
import { checkAlerts } from "../../../src/features/incidents/check-alerts.ts";
import { storeIncidentStep } from "../../../src/features/incidents/record/store-step.ts";
import { jobStatus } from "../../contracts/jobs.ts";
import { config, declaredAt, sampleIncident } from "../../store/incident-samples.ts";
import { manualClock, temporaryStore } from "../../store/samples.ts";

test("the check of alerts ends without an open incident, and starts again when one is reopened", async (t) => {
  const clock = manualClock(declaredAt);
  const store = await temporaryStore(t, { clock });
  const deps = {
    store,
    clock,
    messages,
    inForce: () => ({ incidents: { ...config, alerts: {} } }),
    policy: () => ({ rules: [], freezes: [] }),
    systems: { signals: () => [{ key: "am", signals: { source: {} } }] },
  } as unknown as Deps;
  const before = sampleIncident("inc-1", { alerts: { ...sampleIncident("inc-1").alerts, all: 1 } });
  await store.transact((tx) => tx.incidents.put(before));
  assert.equal(await checkAlerts(deps), undefined);
  const incident = { ...before, state: "open", endedAt: null } as const;
  await store.transact((tx) => storeIncidentStep(deps, tx, { incident }, { actor: null, before }));
  assert.equal((await jobStatus(store, "check-alerts"))?.dueAt, declaredAt);
});
