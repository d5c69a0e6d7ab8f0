// Tests `countersign doctor` on the watches that `init` sets up, with the section that the manual shows.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { printedRights } from "../support/linked.ts";
import { onMachine, startInitEnv } from "./init-env.ts";

test("doctor takes the manual's watches, and names the channel and the namespace that are missing", async (t) => {
  const { init, cli, cluster, path, read } = await startInitEnv(t);
  const file = path("countersign.yaml");
  await init([...onMachine, "--approvers", "ben,Chloe Martin,@finn", "--with", "none"]);
  for (const object of await printedRights(["--config", file, "--bot-user", "bot"])) cluster.objects.put(object);
  cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } });
  const [, section = ""] = /```yaml\n(watches:.+?)```/s.exec(readFileSync("docs/use/watches.md", "utf8")) ?? [];
  writeFileSync(file, read("countersign.yaml").replace("watches: { account: watches }\n", section));
  const { out } = await cli(["doctor"]);
  assert.match(out, /^ok +watches in production: The account watches may read in all namespaces/m);
  assert.match(out, /^FAIL +channel #data: /m);
  assert.deepEqual(out.match(/(?<=^warn +)\S.*/gm), [
    "choice of the store: Not pinned: dataDirectory, database, audit.checkpoints. Whoever can write the configuration file can start the bot on an empty store, which accepts any policy.",
    "watches of #payments: There is no namespace payments in production.",
    `disk of the backups: ${path("countersign-backups")} shares a disk with the store, so both would be lost with it.`,
  ]);
});
