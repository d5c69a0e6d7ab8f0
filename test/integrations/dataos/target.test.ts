// Runs the access target contract on DataOS use cases, plus tests specific to DataOS.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { fakeDataos, readSales } from "../../../demo/fakes/dataos/fake.ts";
import { useCaseName } from "../../../src/core/config/access-targets.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { dataos } from "../../../src/integrations/dataos/index.ts";
import { type DataosSettings, grantName } from "../../../src/integrations/dataos/target.ts";
import { accessTargetContract, signedIn, type TargetHarness } from "../../contracts/access-targets.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

const reader = useCaseName(readSales);

async function open(t: TestContext) {
  const server = await serveFake(t, fakeDataos());
  const opened = (settings: DataosSettings) => portOf(t, dataos, server, { settings });
  const { settings } = server;
  const bench: TargetHarness = {
    api: server,
    secret: "wrong-secret",
    role: reader,
    target: opened(settings),
    retired: opened({ ...settings, useCases: [] }),
    unauthorized: portOf(t, dataos, server, { settings, token: "wrong-secret" }),
    ana: { dataos_id: "anaexample" },
    ben: { dataos_id: "benexample" },
    stranger: { dataos_id: "mallory" },
  };
  return { ...bench, server, settings, opened };
}

accessTargetContract("DataOS", open);

test("a grant of the same name that is about something else is neither taken for given nor for ended", async (t) => {
  const { target, server } = await open(t);
  const ana = await target.memberOf(signedIn("ana", { dataos_id: "anaexample" }));
  assert.ok(!isRefusal(ana));
  await target.add(ana, reader, 8_000);
  const name = grantName(ana, reader);
  const [, stored] = [...server.grants][0] ?? [];
  const wider = {
    ...(stored as object),
    grant: { approve: true, subjects: ["users:id:anaexample"], policy_use_case_id: "all" },
  };
  server.grants.set(name, wider);
  const seen = await target.observe(ana, reader);
  assert.match(isRefusal(seen) ? seen.message : "", /is about something else than was given/);
});

test("values that were changed after the approval are not what was approved; what was given before still ends", async (t) => {
  const { target, server, settings, opened } = await open(t);
  const ana = await target.memberOf(signedIn("ana", { dataos_id: "anaexample" }));
  assert.ok(!isRefusal(ana));
  await target.add(ana, reader, 8_000);
  const wider = { ...readSales, values: { "depot-read": [{ path: "dataos://" }] } };
  const changed = opened({ ...settings, useCases: [wider] });
  assert.equal((await changed.add(ana, reader, 8_000)).kind, "refused");
  assert.deepEqual(await changed.remove(ana, reader, 8_000), { kind: "done" });
  assert.equal(server.grants.size, 0);
});
