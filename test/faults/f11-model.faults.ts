// F11: compares random request lifecycles in the code with an independently written reference model.
import { test } from "node:test";
import { assertLifecyclesMatchModel } from "../approvals/random-lifecycles.ts";
import { givenSeed } from "./history/random.ts";
import { atLeast, count, report } from "./history/report.ts";
import { sized } from "./history/size.ts";

const seed = givenSeed();

test("F11: lives of requests agree with the model at every step", async (t) => {
  const runs = sized(8_000, 2_000);
  const steps = await assertLifecyclesMatchModel({ runs, seed });
  report(t, {
    part: "F11",
    backend: "none",
    seed,
    figures: [atLeast("lives", 2_000, runs), atLeast("steps", 20_000, steps), count("disagreements", 0, 0)],
  });
});
