// Tests that each past release's stored data opens fully after `countersign move` into PostgreSQL.
import assert from "node:assert/strict";
import { runCli } from "../cli/capture.ts";
import { freshDatabase } from "../postgres/fresh.ts";
import { releaseIn } from "./releases.ts";
import { openSavedDemo } from "./saved-demo.ts";
import { stories } from "./stories.ts";
import { describeStory } from "./story.ts";

for (const [name, parts] of Object.entries(stories))
  describeStory(
    `${name}, kept in PostgreSQL`,
    async (t) => {
      const databaseUrl = await freshDatabase(t);
      const demo = await openSavedDemo(t, releaseIn(name), { databaseUrl });
      const moved = await runCli(["move", "--config", demo.configFile], { DATABASE_URL: databaseUrl });
      assert.equal(moved.code, 0, moved.err + moved.out);
      await demo.open();
      return demo;
    },
    parts,
  );
