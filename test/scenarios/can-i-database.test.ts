// Tests that the word after `can-i sql` is a database, whatever else has that name.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { withDatabases } from "../support/databases.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

const logins = { read: { user: "reader" } };
/** `can-i` opens no connection. */
const ledger = { name: "ledger", url: "postgres://127.0.0.1:1/ledger", environment: "production", tls: false, logins };

test("a CronJob or a workload is not taken for the database of can-i", async (t) => {
  const testEnv = await startTestEnv(t, { config: withDatabases(ledger) });
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "job", image: "ledger:v1" }] } };
  testEnv.cluster.objects.put({
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: "ledger", namespace: "shop" },
    spec: { schedule: "0 3 * * *", suspend: true, jobTemplate: { spec: { template } } },
  });
  await testEnv.startBot();

  for (const [command, answer] of [
    ["can-i sql ledger --name missing", /no named query “missing”/],
    ["can-i sql ledger --sql nonsense", /--sql takes read/],
    ["can-i db-kill checkout", /There is no database “checkout”/],
  ] as const)
    assert.match(await sendCommand(testEnv, ana, command), answer, command);
});
