// Fills V8's compile cache in a built dist/ for the image's user, who can't write one: image-cache.ts DIST UID.
import { spawnSync } from "node:child_process";
import { chmodSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";

const [dist = "", user = ""] = process.argv.slice(2);

// It loads the bot, and ends because it has no configuration. A portable cache holds wherever dist/ is copied to.
spawnSync(process.execPath, [join(dist, "src", "cli.js"), "start", "--config", join(dist, "none.yaml")], {
  env: { NODE_COMPILE_CACHE_PORTABLE: "1" },
});

const cache = join(dist, "compile-cache");
for (const folder of readdirSync(cache)) {
  for (const file of readdirSync(join(cache, folder))) chmodSync(join(cache, folder, file), 0o644);
  // Node names the folder after its version, the processor's features and the user.
  renameSync(join(cache, folder), join(cache, folder.replace(/\d+$/, user)));
}
