// Plays 200 simulated days, and holds the product to what always holds after a change.

import assert from "node:assert/strict";
import { test } from "node:test";
import { playDay } from "./day/day.ts";
import { Report } from "./report.ts";
import { formatTimeline } from "./timeline.ts";

const daysPerTest = 50;
const toReplay = "To see a day: npm run test:simulation -- --seed N";

for (let first = 1; first <= 200; first += daysPerTest)
  test(`the ${daysPerTest} days from seed ${first} violate nothing, and 19 of 20 lone bad releases are undone`, async () => {
    const report = new Report();
    for (let seed = first; seed < first + daysPerTest; seed += 1) report.add(seed, await playDay(seed));
    assert.ok(report.count("bad, alone") >= 10 && report.count("good") >= 10, `Too few releases ran.\n${report}`);
    assert.ok(report.isMet, `${report}\n${toReplay}`);
  });

test("a seed gives the same day again", async () => {
  const play = async () => (await playDay(1)).map(formatTimeline);
  assert.deepEqual(await play(), await play());
});
