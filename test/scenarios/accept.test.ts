// Tests `countersign accept` with a bot that runs, is stopped, or does not start.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { DEMO_BOT } from "../../demo/cluster/seed/demo.ts";
import { controlPath } from "../../src/app/server/control.ts";
import { compileCache } from "../runner/node-settings.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { nodeArgs } from "../support/from-sources.ts";
import { startTwin } from "../support/gateway.ts";
import { accept, acceptAsPrinted, takeSnapshot } from "../support/restore.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, startTestEnv, type TestEnv } from "../support/test-env.ts";

const scale = "scale shop/search 3 because of load";
const nothing = "Nothing waits to be accepted.";
const options = { pace: noRateLimit };

function edit({ configFile }: TestEnv, change: (text: string) => string): void {
  writeFileSync(configFile, change(readFileSync(configFile, "utf8")));
}

const waitForAuditLine = ({ slack }: TestEnv, says: RegExp) =>
  slack.waitUntil(
    () => slack.messages("#countersign-audit").find(({ blocks }) => says.test(JSON.stringify(blocks))),
    says.source,
    30_000,
  );

test("Guarantee (policy): The command accepts only the version of the file that it names, and the audit channel is told", async (t) => {
  const testEnv = await startTestEnv(t);
  await assert.rejects(accept(testEnv), /No store found/);
  await testEnv.startBot(options);
  assert.equal(await accept(testEnv), nothing);
  edit(testEnv, (text) => text.replace("count: 2", "count: 3"));
  const [, earlier = ""] = /accept policy (\w+)/.exec(await accept(testEnv)) ?? [];
  edit(testEnv, (text) => text.replace("count: 3", "count: 1"));
  const [, digest = ""] = /count: 2 in force, 1 in the file.*accept policy (\w+)/s.exec(await accept(testEnv)) ?? [];
  assert.match(await accept(testEnv), /# Gets easier\n.*2 approvals .* → 1 approval .*@@ Changed rule /s);
  for (const wrong of [earlier, digest.slice(0, 12)])
    assert.match(await accept(testEnv, `policy ${wrong}`), /^refused/);
  // The socket only makes the bot look for the files.
  await new Promise((resolve) =>
    request({ socketPath: controlPath(join(testEnv.directory, "data")), path: "/accept", method: "POST" }, resolve).end(
      `accept ${digest}`,
    ),
  );
  assert.notEqual(await accept(testEnv), nothing);
  assert.match(await accept(testEnv, `policy sha256:${digest.toUpperCase()}`), /^Accepted the configuration file/);
  await requestAndComplete(testEnv, ana, scale);
  await waitForAuditLine(testEnv, /on the bot's machine, without approval/);
});

test("a bot that does not start gets its file accepted by the program, and a restore waits for that decision", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot(options);
  await testEnv.stopBot();
  const id = await takeSnapshot(testEnv).restore();
  const [old, moved] = ["kubeconfig", "moved"].map((name) => join(testEnv.directory, name)) as [string, string];
  renameSync(old, moved);
  edit(testEnv, (text) => text.replace(old, moved));
  const error = await testEnv.startBot().then(() => "", String);
  const words = /`countersign (accept policy \w+)`/.exec(error)?.[1]?.split(" ") ?? [];
  assert.match(await accept(testEnv, `restore ${id}`), /^refused: The backup's settings are in force.*--keep-policy/s);
  const program = nodeArgs("src/cli.ts", ...words, "--config", testEnv.configFile);
  const { stdout } = await promisify(execFile)(process.execPath, program, { env: compileCache });
  assert.match(stdout, /^Accepted the configuration file, without approval\. It differed: clusters/);
  assert.match(await accept(testEnv, `restore ${id}`), /^Accepted/);
  await testEnv.startBot(options);
  await requestAndComplete(testEnv, ana, scale);
  await waitForAuditLine(testEnv, /on the bot's machine, without approval/);
  await waitForAuditLine(testEnv, /accepted the restore/);
});

test("lost and replaced keys are accepted by name, and then the log that the new key signs", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const keys = join(testEnv.directory, "data", "keys");
  await testEnv.startBot(options);
  assert.match(await accept(testEnv, "keys audit.pem --replace"), /^refused: A running bot/);
  await testEnv.stopBot();
  assert.match(await accept(testEnv, "keys audit.pem"), /^refused: The store has no problem with audit\.pem/);
  await assert.rejects(accept(testEnv, "keys all"), /There is no key “all”/);
  rmSync(join(keys, "requests.key"));
  assert.match(await accept(testEnv, "keys audit.pem --replace"), /^refused: The store also needs requests\.key/);
  assert.match(await acceptAsPrinted(testEnv, "keys"), /^Accepted new keys: requests\.key/);
  assert.match(await accept(testEnv, "keys audit.pem --replace"), /Next, accept the log/);
  assert.equal(readdirSync(keys).filter((name) => name.includes(".until-")).length, 2);
  await testEnv.startBot(options);
  assert.match(await sendCommand(testEnv, ana, scale), /signed with key .*countersign accept log \w{12}/s);
  assert.match(await accept(testEnv, "log 000000000000"), /^refused/);
  assert.equal(await acceptAsPrinted(testEnv, "log"), "Accepted the audit log as it is.");
  await requestAndComplete(testEnv, ana, scale);
  await testEnv.stopBot();
  const settings = (await testEnv.records()).flatMap(({ code, details }) =>
    code === "setting.changed" ? [details.setting] : [],
  );
  assert.deepEqual(settings, ["keys", "keys", "audit-log"]);
});

test("another cluster is accepted while the bot runs", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  await testEnv.startBot(options);
  await sendCommand(testEnv, ana, scale);
  await testEnv.stopBot();
  (await startTwin(t)).kubeconfig(DEMO_BOT, join(testEnv.directory, "kubeconfig"));
  await testEnv.startBot(options);
  assert.match(await sendCommand(testEnv, ana, scale), /Another cluster answers as production/);
  assert.match(await accept(testEnv, "cluster production 6f1c"), /^refused/);
  const file = join(testEnv.directory, "data", "accept-policy");
  writeFileSync(file, "accept cluster staging 6f1c\n");
  assert.match(await acceptAsPrinted(testEnv, "cluster"), /^refused.*“accept cluster staging” still waits/);
  rmSync(file);
  assert.match(await acceptAsPrinted(testEnv, "cluster"), /^Accepted the cluster/);
  await requestAndComplete(testEnv, ana, "scale shop/cart 5 because of load");
});

test("Guarantee (audit): Whoever can't write the accept file into the data directory accepts nothing", async (t) => {
  const testEnv = await startTestEnv(t);
  await testEnv.startBot();
  await testEnv.stopBot();
  const id = await takeSnapshot(testEnv).restore();
  // A mode would not stop root.
  mkdirSync(join(testEnv.directory, "data", "accept-log"));
  await assert.rejects(accept(testEnv, `restore ${id}`), /Accepting needs write access/);
  assert.match(await accept(testEnv), new RegExp(`accept restore ${id}`));
});
