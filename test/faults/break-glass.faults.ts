// Tests that break-glass is refused, with no partial notifications, while the audit log is unwritable or locked.

import assert from "node:assert/strict";
import { test } from "node:test";
import { makeDispatch } from "../../src/app/dispatch.ts";
import { features } from "../../src/app/features.ts";
import { verbs } from "../../src/commands/index.ts";
import { noSpans } from "../../src/core/ports/spans.ts";
import type { Origin } from "../../src/core/ports/surface.ts";
import { refuse } from "../../src/core/refusal.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { messages } from "../../src/dispatch/messages.ts";
import { language } from "../../src/language/index.ts";
import { makePerson } from "../approvals/make.ts";
import { clustersOf } from "../dispatch/clusters.ts";
import { silent } from "../store/samples.ts";
import { breakGlass, withBreakGlass } from "../support/break-glass.ts";
import { idOf, messageText, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { breakStore, fixStore } from "../support/failing-store.ts";
import { seedDeployment, waitForFirstRevision, writesFor } from "../support/scenario-steps.ts";
import { ana, startTestEnv, writesOf } from "../support/test-env.ts";

test("Guarantee (emergencies): Break-glass is refused while the audit log cannot be written", async (t) => {
  const testEnv = await startTestEnv(t, { config: withBreakGlass() });
  t.after(fixStore);
  seedDeployment(testEnv.cluster, "one");
  await waitForFirstRevision(testEnv.cluster, "one");
  await testEnv.startBot();
  const card = await requestChange(testEnv, ana, "restart shop/one");
  const id = idOf(card);
  for (const how of ["full", "stands still"] as const) {
    breakStore(how, "breakglass.used");
    assert.match(await breakGlass(testEnv, ana, { id, target: "one" }), /can't use its database/, how);
    fixStore();
    // A disk that stood still is believed again once it has answered what it still owed.
    while ((await sendCommand(testEnv, ana, "reviews")).includes("can't use its database"));
  }
  assert.equal(writesOf(testEnv.cluster).length, 0);
  const alarms = () =>
    testEnv.slack.messages("#payments").filter((message) => messageText(message).includes("Break-glass"));
  assert.equal(alarms().length, 0);
  assert.match(await breakGlass(testEnv, ana, { id, target: "one" }), /starts without/);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(writesFor(testEnv.cluster, id).length, 1);
  await testEnv.stopBot();
  assert.equal((await testEnv.records()).filter((record) => record.code === "breakglass.used").length, 1);
});

test("while the log is sealed break-glass is refused with that reason", async () => {
  const why = refuse("audit-unavailable", "All changes are refused: the log is shorter.", "accept it");
  const person = makePerson("U0ANA0001", ["engineers"]);
  const config = {
    channels: { defaults: [] },
    clusters: [],
    shortCommands: [],
    access: { roles: [] },
    limits: { votesPerMinute: 9, commandsPerMinute: 9 },
  };
  const deps = {
    verbs,
    language,
    clusters: clustersOf({ cluster: "a", namespaces: [], objects: [], isDefault: true }),
    people: { person: async () => person, channel: async () => ({ name: "ops", isDirect: false }) },
    clock: { now: () => 0, wait: async () => {} },
    random: (count: number) => new Uint8Array(count),
    config,
    inForce: () => config,
    policy: () => ({
      verbs: {},
      rules: [{ name: "own", effect: { kind: "allow" }, replaces: null, match: anything }],
      freezes: [],
      breakGlass: { groups: ["engineers"], match: anything, exceptRisks: [], assurance: "none" },
    }),
    log: silent,
    channels: { approvals: "C1", audit: "C2" },
    messages,
    store: {
      requests: { list: async () => [], get: async () => assert.fail("nothing is looked at") },
      incidents: { privateIncidentsFor: async () => new Map(), inChannel: async () => null },
      transact: async (work: (tx: unknown) => Promise<unknown>) =>
        work({
          seen: { mark: async () => true },
          audit: { append: async (event: object) => ({ ...event, seq: 0, hash: "" }) },
          outbox: { put: async () => {} },
        }),
    },
    checkChangesAllowed: () => why,
    checkAuditWritable: () => why,
    spans: noSpans,
    nudge: () => undefined,
    features,
  } as unknown as Deps;
  const { surface } = makeDispatch(deps, { credentialsIn: async () => [] });
  const origin: Origin = {
    account: person.account,
    channelId: "C1",
    threadTs: null,
    surface: "slash",
    deliveryKey: "k",
  };
  for (const text of ["breakglass r-4k7m2qx because x", "breakglass r-4k7m2qx --id r-4k7m2qx --target a --token 1.x"]) {
    const surfaceOf = text.includes("--token") ? "form" : "slash";
    const reply = await surface.command({ origin: { ...origin, surface: surfaceOf }, text, document: null });
    assert.deepEqual(reply, { kind: "refusal", refusal: why });
  }
});

const anything = {
  verbs: [],
  verbKinds: [],
  groups: [],
  clusters: [],
  environments: [],
  namespaces: [],
  kinds: [],
  names: [],
  labels: {},
  risks: [],
  args: {},
};
