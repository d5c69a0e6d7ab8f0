// Tests `temporary` when there are more schedules than it reads.
import assert from "node:assert/strict";
import { test } from "node:test";
import { temp } from "../../src/commands/access/temp.ts";
import type { Store } from "../../src/core/ports/store.ts";
import { listSchedulesForTemp } from "../../src/features/runbooks/store-schedule.ts";
import { limitListRows } from "../../src/integrations/slack/render/list.ts";

async function answerWith(count: number): Promise<string> {
  const one = { title: "restart search", timing: { words: "daily at 01:30" }, requester: { userId: "U1" }, endsAt: 1 };
  const all = Array.from({ length: count }, (_, at) => ({ ...one, id: `r-${at}` }));
  const schedules = { active: async (limit: number) => all.slice(0, limit), countActive: async () => count };
  const said = temp.answer(await listSchedulesForTemp({ schedules } as Store), {}, {});
  return JSON.stringify({ ...said, parts: limitListRows(said.parts, 20) });
}

test("temporary counts the schedules that it does not read, and says so", async () => {
  assert.match(
    await answerWith(1_234),
    /1234 temporary things.*There are 1234 schedules.*the 1000 that.*And 1214 more/,
  );
  assert.doesNotMatch(await answerWith(1_000), /There are/);
});
