// Tests that after a restore the accepted configuration applies, and log and `doctor` explain how the file differs.

import assert from "node:assert/strict";
import { copyFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { runCli } from "../cli/capture.ts";
import { acceptFileLine } from "../support/accept-line.ts";
import { startTestEnv } from "../support/test-env.ts";

test("log and doctor name each field in which the file differs from what rules, and the line that accepts it", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack, directory, configFile } = testEnv;
  const env = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const doctor = async () => (await runCli(["doctor", "--config", configFile], env)).out;
  await testEnv.startBot();
  await testEnv.stopBot();
  assert.match(await doctor(), /^ok {4}accepted configuration: The file matches the accepted settings\.$/m);

  const [old, moved] = [join(directory, "kubeconfig"), join(directory, "kubeconfig-moved")];
  copyFileSync(old, moved);
  writeFileSync(configFile, readFileSync(configFile, "utf8").replaceAll(old, moved));
  const differs = `clusters[0].kubeconfig: "${old}" in force, "${moved}" in the file`;
  await testEnv.startBot();
  const told =
    testEnv.faults.find((fault) => fault.includes("the configuration file differs from the accepted settings")) ?? "";
  assert.ok(told.startsWith("warn") && told.includes(JSON.stringify(differs).slice(1, -1)), told);
  await testEnv.stopBot();
  const looked = await doctor();
  assert.match(
    looked,
    /^warn {2}accepted configuration: The bot runs with the accepted settings, and the file differs: /m,
  );
  assert.ok(looked.includes(differs), looked);

  renameSync(old, `${old}.gone`);
  assert.match(
    await doctor(),
    /^FAIL {2}accepted configuration: .* The bot can't start with the accepted settings: .*kubeconfig/m,
  );
  writeFileSync(join(testEnv.directory, "data", "accept-policy"), `${acceptFileLine(looked)}\n`);
  await testEnv.startBot();
  assert.match(await doctor(), /^ok {4}accepted configuration: /m);
});
