// Runs the trace search contract against the fake of every trace system.
import assert from "node:assert/strict";
import { systems } from "../../src/integrations/index.ts";
import { openedOn } from "../contracts/systems.ts";
import { traceFailureContract, traceSearchContract } from "../contracts/trace-search.ts";

for (const system of systems.filter(({ traces }) => traces !== undefined)) {
  traceSearchContract(system.title, async (t) => {
    const { instance } = await openedOn(t, system);
    assert.ok(instance.traces !== null);
    return { traces: instance.traces, untilMs: Date.UTC(2026, 0, 5) };
  });
  traceFailureContract(system);
}
