// Tests that retention deletes finished incidents only after it has copied them to the archive.

import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { IncidentChannels } from "../../../src/core/ports/incident-channels.ts";
import { Visibility } from "../../../src/dispatch/privacy/visibility.ts";
import { dayMs, neverAborted, pruningFixture } from "../../audit/pruning-fixture.ts";
import { followUp, partsOf, sampleIncident, sampleReport, storeWhole } from "../../store/incident-samples.ts";
import { requestId, sampleEvent, temporaryDirectory, temporaryStore } from "../../store/samples.ts";
import { personNamed } from "../../support/scripted-adapter.ts";

test("Guarantee (incidents): Retention never deletes an incident that has an open follow-up or could not be archived", async (t) => {
  const place = pruningFixture(t);
  const archive = join(temporaryDirectory(t), "archive");
  const { store, pruner, append } = await place.start({
    retention: () => ({ requestsMs: 7 * dayMs, recordsMs: null, archive }),
  });
  await storeWhole(store, sampleIncident("inc-1", { followUps: [followUp] }));
  await storeWhole(store, sampleIncident("inc-2"));
  place.clock.set(place.clock.now() + 8 * dayMs);
  await append([{}]);
  assert.deepEqual([(await pruner.prune(neverAborted)).kind, await partsOf(store, "inc-2")], ["kept", 5]);
  mkdirSync(archive);
  await pruner.prune(neverAborted);
  assert.deepEqual([await partsOf(store, "inc-1"), await partsOf(store, "inc-2")], [5, 0]);
  const copies = readdirSync(archive).map((name) => JSON.parse(readFileSync(join(archive, name), "utf8")).reports);
  assert.deepEqual(copies, [[sampleReport("inc-2", 1)]]);
});

test("Guarantee (incidents): A private incident's audit log entries stay hidden in Slack after retention deletes the incident", async (t) => {
  const store = await temporaryStore(t);
  await storeWhole(store, sampleIncident("inc-1", { isPrivate: true }));
  await storeWhole(store, sampleIncident("inc-2"));
  await store.transact(async (tx) => {
    await tx.incidents.putPrivate(requestId("1"), "inc-1");
    for (const n of ["1", "2"])
      for (const about of [{ details: { incident: `inc-${n}` } }, { channel: `C-inc-${n}` }, { request: requestId(n) }])
        await tx.audit.append(sampleEvent({ request: null, ...about }));
  });
  assert.equal(await store.transact((tx) => tx.leftovers.prune(Number.MAX_SAFE_INTEGER, 9)), 2);
  const sight = new Visibility(
    { store, incidentChannels: {} as IncidentChannels },
    { person: personNamed("dev"), channelId: "C" },
  );
  const shown = await sight.records(await store.audit.list({ limit: 9 }));
  assert.deepEqual(shown.map(({ seq }) => seq).sort(), [3, 4, 5]);
});
