// Child process that announces and slowly runs a future migration, so that a test can kill it midway.

import { migrate } from "../../src/store/migrate.ts";
import { migrations } from "../../src/store/migrations/index.ts";
import { WorkerClient } from "../../src/store/worker-client.ts";
import { futureMigration } from "./future-migration.ts";
import { silent } from "./samples.ts";

const directory = process.argv[2] ?? "";
const link = await WorkerClient.open({
  directory,
  log: silent,
  deadlineMs: 60_000,
  minFreeBytes: 0,
  busyTimeoutMs: 1_000,
  maxPages: null,
});
process.stdout.write("begins\n");
await migrate(link, [...migrations, futureMigration], {
  now: 1,
  requireFreeSpace: () => undefined,
  loadKeys: () => Promise.reject(new Error("no key is needed")),
});
await link.close();
process.stdout.write("done\n");
