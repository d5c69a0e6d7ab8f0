// Tests that a changed runbook file takes effect only after approval, as the configuration file does.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { approve, messageText, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";

const sections =
  "accounts: [{ name: runbooks, title: Runbooks, user: countersign-runbooks }]\nrunbooksFrom: runbooks\n";

test("Guarantee (policy): A changed runbook file takes effect only after its diff is approved", async (t) => {
  const testEnv = await startTestEnv(t, { config: (text) => `${oneApproval(text)}${sections}` });
  cpSync("deploy/runbooks", join(testEnv.directory, "runbooks"), { recursive: true });
  await testEnv.startBot();
  await testEnv.stopBot();
  const file = join(testEnv.directory, "runbooks", "backup.yaml");
  writeFileSync(file, readFileSync(file, "utf8").replace("Back up orders-db", "Dump orders-db"));
  await testEnv.startBot();
  assert.match(await sendCommand(testEnv, ana, "runbooks"), /Back up orders-db/);

  const card = await requestChange(testEnv, ana, "policy apply because of the title");
  assert.match(messageText(card), /- +title: "?Back up orders-db"?\n\+ +title: "?Dump orders-db/);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.match(await sendCommand(testEnv, ana, "runbooks"), /Dump orders-db/);

  writeFileSync(file, readFileSync(file, "utf8").replace("account: runbooks", "account: nobody"));
  assert.match(
    await sendCommand(testEnv, ana, "policy apply"),
    /backup\.yaml:5: account: There is no account “nobody”/,
  );
});

test("the shipped pods write the API server's address as a URL in both IP families", () => {
  const scripts = readFileSync("deploy/runbooks/rotate-password.yaml", "utf8").match(/host=\$KUBE[\s\S]*?api=.*/g);
  const addresses = (KUBERNETES_SERVICE_HOST: string) =>
    scripts?.map((lines) => {
      const env = { KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT: "443" };
      return execFileSync("/bin/sh", ["-euc", `${lines}\nprintf %s "$api"`], { env, encoding: "utf8" });
    });
  assert.deepEqual(addresses("10.96.0.1"), Array(2).fill("https://10.96.0.1:443/api/v1"));
  assert.deepEqual(addresses("fd00::1"), Array(2).fill("https://[fd00::1]:443/api/v1"));
});
