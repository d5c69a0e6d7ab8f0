// Tests a plugin's change through the whole bot: its form and card, its secrets, its mistakes and a crash.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { approve, cardOf, messageText, oneApproval, requestChange, requestIn, sendCommand } from "../support/chat.ts";
import { openFormOf, submitForm } from "../support/forms.ts";
import { nodeArgs } from "../support/from-sources.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { installLamps, lampsPlugin } from "../support/lamps-plugin.ts";
import { until, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, slackViolationsOf, startTestEnv } from "../support/test-env.ts";

/** A lamp's name chooses the mistake. Each `apply` adds a line to the file. */
const sourceFor = (file: string): string => `import { appendFileSync, readFileSync } from "node:fs";
const file = ${JSON.stringify(file)};
const password = ["plum", "tree", "42"].join("-");
let plans = 0;
export default { apiVersion: 2, name: "lamps", title: "Lamps", verbs: {
  status: { summary: "Count the lit lamps", examples: ["lamps status"], run({ signal }) {
    setTimeout(() => { throw new Error("stray timer"); });
    Promise.reject(new Error("stray promise"));
    signal.onabort = () => { throw new Error("stray listener"); };
    return { title: "Some lamps are lit", blocks: [{ kind: "text", text: "<!channel>" }] };
  } },
  light: { summary: "Light a lamp", examples: ["lamps light hall"], intent: "restart", usableBy: ["runbooks"],
    params: { lamp: { type: "string", summary: "its name", positional: true, required: true } },
    plan: ({ args: { lamp } }) => lamp === "none" ? { kind: "refusal", message: "No such lamp." } : {
      title: "Light " + lamp, target: lamp, facts: ["It has " + ++plans + " moths."],
      [lamp === "hall" ? "payload" : "before"]: { password } },
    check: ({ target }) => !readFileSync(file, "utf8").includes(target) ? "pending" : target === "half" ? "conflict" : "done",
    apply({ target }) {
      appendFileSync(file, target + "\\n");
      if (target === "half") throw new Error("the fuse blew");
      if (target === "crash") process.kill(process.pid, "SIGKILL");
      return { learned: { bulb: 7, password } };
    },
    verify: ({ learned }) => ({ state: "done", message: learned === null ? "Nothing learned." : "Bulb " + learned.bulb + ", " + learned.password }) },
} };`;

test("Guarantee (plugins): A plugin's stray errors don't stop the bot, and its change is not repeated after a throw or a crash", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { slack } = testEnv;
  const applied = join(testEnv.directory, "applied");
  writeFileSync(applied, "");
  const source = sourceFor(applied);
  const { entry, state } = lampsPlugin();
  const sha256 = createHash("sha256").update(source).digest("hex");
  installLamps(testEnv.configFile, { entry: { ...entry, sha256 }, source, state });

  const { botToken, appToken, apiUrl } = slack;
  const env = { ...process.env, SLACK_BOT_TOKEN: botToken, SLACK_APP_TOKEN: appToken, SLACK_API_URL: apiUrl };
  const args = nodeArgs("src/cli.ts", "start", "--config", testEnv.configFile);
  const child = spawn(process.execPath, args, { env, stdio: ["ignore", "ignore", "pipe"] });
  t.after(() => void child.kill("SIGKILL"));
  const closed = once(child, "close");
  const listening = Promise.withResolvers<void>();
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    log += text;
    if (log.includes("countersign is listening")) listening.resolve();
  });
  await Promise.race([listening.promise, closed]);
  assert.match(await sendCommand(testEnv, ana, "lamps status"), /Some lamps are lit/);
  const crash = await requestChange(testEnv, ana, "lamps light crash because it is dark");
  await Promise.race([testEnv.vote(ben, crash, "approve"), closed]);
  assert.deepEqual(await closed, [null, "SIGKILL"], log);
  for (const stray of ["timer", "promise", "listener"])
    assert.ok(log.includes(`The plugin lamps failed in status.run: stray ${stray}.`), log);

  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  assert.match(await sendCommand(testEnv, ana, "lamps light none because it is dark"), /No such lamp\./);
  await openFormOf(slack, ana, "lamps light");
  const { answer } = await submitForm(slack, ana, { lamp: "hall", reason: "it is dark" });
  const hall = await cardOf(testEnv, requestIn(answer));
  assert.match(messageText(hall), /It has \d+ moths/);
  await approve(testEnv, ben, hall);
  await until(testEnv, hall, "is done and verified");
  const half = await requestChange(testEnv, ana, "lamps light half because it is dark");
  await approve(testEnv, ben, half);
  const unknown = /Outcome unknown.*The plugin lamps failed in light\.apply: the fuse blew/;
  await withFastTime(
    clock,
    Promise.all([until(testEnv, half, unknown), until(testEnv, crash, "is done and verified")]),
  );
  assert.equal(readFileSync(applied, "utf8"), "crash\nhall\nhalf\n");

  await testEnv.stopBot();
  const records = JSON.stringify(await testEnv.records());
  assert.match(records, /Nothing learned\./);
  assert.match(records, /Bulb 7, \[redacted\]/);
  const files = globSync(`${testEnv.directory}/**/*`).filter((file) => statSync(file).isFile());
  for (const file of files) assert.ok(!readFileSync(file, "latin1").includes("plum-tree-42"), file);
  assert.doesNotMatch(JSON.stringify([slack.messages(hall.channel), slack.ephemerals(ana), log]), /plum-tree-42/);
  assert.deepEqual(slackViolationsOf(slack), []);
});
