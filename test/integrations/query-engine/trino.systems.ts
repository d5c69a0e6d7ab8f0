// Holds a real Trino to the contract that the fake passes.
import { after } from "node:test";
import { fakeQueryEngine } from "../../../demo/fakes/query-engine/fake.ts";
import { system } from "../../../src/integrations/query-engine/system.ts";
import { startTrino } from "../../cluster/company/trino.ts";
import { queryEngineContract } from "../../contracts/query-engine.ts";
import { portOf } from "../../support/serve-fake.ts";

const trino = await startTrino({ after });
const { settings } = fakeQueryEngine();

queryEngineContract("the real Trino", async (t) => ({
  open: (user) => portOf(t, system, trino, { settings: { ...settings, user }, token: trino.token }),
  submit: trino.submit,
}));
