// Child process that announces and slowly runs a future migration, so that a test can kill it midway.
import { Link } from "../../src/store/link.ts";
import { migrate } from "../../src/store/migrate.ts";
import { migrations } from "../../src/store/migrations/index.ts";
import { silent } from "./samples.ts";
import { tomorrow } from "./tomorrow.ts";

const directory = process.argv[2] ?? "";
const link = await Link.open({
  ...{ directory, log: silent, deadlineMs: 60_000, minFreeBytes: 0, busyTimeoutMs: 1_000, maxPages: null },
});
process.stdout.write("begins\n");
await migrate(link, [...migrations, tomorrow], { now: 1, mustHaveRoom: () => undefined });
await link.close();
process.stdout.write("done\n");
