// Fills V8's compile cache in a built dist/ for the image's user, who can't write one: image-cache.ts DIST.
import { spawnSync } from "node:child_process";
import { chmodSync, readdirSync } from "node:fs";
import { join } from "node:path";

const [dist = ""] = process.argv.slice(2);

// It loads the bot, and ends because it has no configuration. A portable cache holds for any user, wherever dist/ is copied to.
spawnSync(process.execPath, [join(dist, "src", "cli.js"), "start", "--config", join(dist, "none.yaml")], {
  env: { NODE_COMPILE_CACHE_PORTABLE: "1" },
});

const cache = join(dist, "compile-cache");
for (const folder of readdirSync(cache))
  for (const file of readdirSync(join(cache, folder))) chmodSync(join(cache, folder, file), 0o644);
