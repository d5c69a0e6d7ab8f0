// Tests a plugin on a running bot: with a halt, an agent and a private incident, and what people read when they use it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfigFile } from "../../src/cli/settings.ts";
import { textAt } from "../../src/core/json/json.ts";
import { waitUntilAllSent } from "../faults/history/idle.ts";
import { sharedAgentTestEnv } from "../support/agents.ts";
import {
  approve,
  cardOf,
  messageText,
  oneApproval,
  requestChange,
  requestIn,
  saysOf,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { closeForms, openFormOf } from "../support/forms.ts";
import { declareIncident, waitForPost } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { installLamps, lampsPlugin } from "../support/lamps-plugin.ts";
import { callTool, refusalOf, textOf } from "../support/mcp.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, dev } from "../support/test-env.ts";

const plugin = lampsPlugin("", ["agents"]);
const servers = [
  { name: "home", url: "https://home.invalid", clusters: "production" },
  { name: "shed", url: "https://shed.invalid" },
];
const notHome = {
  name: "not-home",
  when: { actions: "read", if: 'has(args.instance) && args.instance == "home"' },
  deny: "Nobody counts at home.",
};
const file = { path: "", reads: 0 };
const clock = new JumpClock();
const testEnv = await sharedAgentTestEnv({
  config: (text) =>
    `${oneApproval(text).replace("  rules:\n", `$&    - ${JSON.stringify(notHome)}\n`)}limits: { commandsPerMinute: 1000 }\n`,
  async seed({ configFile }) {
    file.path = configFile;
    installLamps(configFile, { ...plugin, entry: { ...plugin.entry, servers } });
  },
  bot: {
    clock,
    pace: noRateLimit,
    joins: true,
    reread() {
      file.reads += 1;
      return readConfigFile(file.path);
    },
  },
});
const { slack } = testEnv;
const say = (text: string) => sendCommand(testEnv, ana, text);
const agentOf = (user: string) => ({ url: testEnv.mcpUrl, token: testEnv.tokenFor(user) });
const propose = (command: string) => callTool(agentOf(ana), "propose_change", { command, reason: "it is dark" });
const timesLit = (lamp: string): number => plugin.state.lit.filter((name) => name === lamp).length;

test("a halt holds a plugin's approved change, which runs once when the halt ends", async () => {
  const card = await requestChange(testEnv, ana, "lamps light hall because it is dark");
  await slack.waitForMessage(saysOf(requestIn(await say("halt because we look")), "is done and verified"));
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /on hold/), /All changes are halted/);
  assert.match(await say("lamps light porch --dry-run"), /All changes are halted/);
  await testEnv.idle();
  assert.match(await say("lamps status --instance shed"), /0 lamps are lit/);

  await approve(testEnv, ben, await requestChange(testEnv, ana, "unhalt because it is over"));
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.deepEqual(plugin.state.lit, ["hall"]);
});

test("an agent proposes a plugin's change, which runs only after a person approves", async () => {
  assert.notEqual(refusalOf(await propose("lamps/status --instance shed")), undefined);
  assert.equal(refusalOf(await propose("lamps/light attic -n shop")), "unknown-flag");
  const proposed = await propose("lamps light attic");
  const id = textAt(proposed, "structuredContent", "plan_id") || assert.fail(textOf(proposed));
  const card = await cardOf(testEnv, id);
  assert.match(messageText(card), /agent/);
  await testEnv.idle();
  assert.equal(timesLit("attic"), 0);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.match(textOf(await callTool(agentOf(ana), "get_plan", { plan_id: id })), /The change to attic is in place/);
  assert.equal(timesLit("attic"), 1);
});

test("a plugin's change in a private incident is hidden from outsiders and their agents", async () => {
  const { room } = await declareIncident(testEnv, "a key has leaked --private");
  await slack.as(ana).command(room, "/ops", "lamps light cellar because of a burglar");
  const id = requestIn((await waitForPost(testEnv, room, /^r-\w+ waits for/)).text);
  const card = await slack.waitUntil(
    () => slack.directMessages(ben).find(saysOf(id, "waits to be approved")),
    id,
    30_000,
  );
  await testEnv.idle();
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  assert.equal(timesLit("cellar"), 1);

  for (const line of [`request ${id}`, `audit ${id}`, "requests", "audit", "changes"])
    await sendCommand(testEnv, dev, line);
  const plan = await callTool(agentOf(dev), "get_plan", { plan_id: id });
  await waitUntilAllSent(testEnv);
  const posts = ["#general", "#payments", "#platform-approvals", "#countersign-audit"].flatMap((name) =>
    slack.messages(name),
  );
  for (const seen of [plan, ...posts, ...slack.ephemerals(dev), ...slack.directMessages(dev)])
    assert.doesNotMatch(JSON.stringify(seen), /cellar|burglar/);
});

test("a rule sees the server of a plugin's read, also if it was not typed", async () => {
  for (const line of ["lamps status", "lamps status --cluster production", "lamps status --instance home"])
    assert.match(await say(line), /Nobody counts at home/);
  assert.match(await say("lamps status --instance shed"), /lamps are lit/);
});

test("a plugin's verb refuses a namespace", async () => {
  for (const line of [
    "lamps status -n shop",
    "lamps/status --namespace=shop",
    "lamps light den -n shop because of dusk",
  ])
    assert.match(await say(line), /lamps\/\w+ has no flag -+n/);
});

test("a misspelt verb is named, and not its plugin", async () => {
  for (const line of ["lamps ligh", "lamps/ligh den"])
    assert.match(await say(line), /The plugin lamps has no command “ligh”.*Did you mean lamps\/light\?/s);
  assert.match(await say("lamps"), /help lamps/);
});

test("the form is titled as the verb is typed, and the card says that there is no undo", async () => {
  await openFormOf(slack, ana, "lamps light");
  assert.partialDeepStrictEqual(slack.openModalOf(ana)?.view, { title: { text: "lamps light" } });
  await closeForms(slack, ana);
  const card = await requestChange(testEnv, ana, "lamps light den because it is dark");
  assert.match(messageText(card), /Undo: Not possible\. It burns out by itself\./);
});

test("unknown verbs share one read of the configuration file", async () => {
  clock.jump(10_000);
  await testEnv.idle();
  file.reads = 0;
  for (const word of ["xyzzy", "plugh", "frobnicate"]) await say(word);
  assert.equal(file.reads, 1);
});

test("an agent can't propose a change that its plugin does not offer to agents", async () => {
  installLamps(testEnv.configFile, lampsPlugin());
  await testEnv.reconfigure((text) => text);
  assert.match(textOf(await propose("lamps/light porch")), /^Refused: .*agent/is);
  await requestChange(testEnv, ana, "lamps light porch because it is dark");
});
