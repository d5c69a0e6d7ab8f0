// Runs the pending Helm rollback from the store of 886f920 with the real `helm`. `npm test` uses a fake.
import { test } from "node:test";
import { programsFor } from "../cluster/build.ts";
import { releaseIn } from "./releases.ts";
import { openSavedDemo } from "./saved-demo.ts";
import { finishHelmRollback } from "./story-886f920-waiting.ts";

test("886f920: the Helm rollback keeps its vote, and the real helm stores revision 3", async (t) => {
  const helm = (await programsFor({ environment: process.env, say: () => undefined }, ["helm"])).get("helm") ?? "";
  const demo = await openSavedDemo(t, releaseIn("886f920"), { helm });
  await demo.open();
  await finishHelmRollback(demo);
});
