// Tests a bot with another slash command: its own commands follow each surface, and other people's text never does.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { defaultCommands } from "../../demo/slack/seed.ts";
import { stillWaitingPrefix } from "../../src/integrations/slack/receive/still-waiting.ts";
import { sharedAgentTestEnv } from "../support/agents.ts";
import { cardOf, idOf, messageText, requestIn, waitForCardText } from "../support/chat.ts";
import { opsOptions, startOps, type Words, writeFiles } from "../support/ops.ts";
import { ana } from "../support/test-env.ts";
import { startStage } from "./web/stage.ts";
import { visit, withRules } from "./web/visit.ts";

const value = "run `/ops halt` if stuck";
const manifest = `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: notes, namespace: shop }\ndata: { note: "${value}" }\n`;
const setEnv = `set env cart NOTE="${value}"`;
const reason = "we ran `/ops unhalt` twice";

const rewritten = /(?:run|ran) (?!`\/ops )\S*(?: \S+)?(?: ops)? ?(?:un)?halt/;

const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "one", when: { verbs: ["set env", "apply", "scale"] }, approvals: { count: 1, from: "payments-leads" } },
];
const renamed = (config: string): string => config.replace("command: /ops", "command: /deploy");

const testEnv = await sharedAgentTestEnv({ ...opsOptions, config: (text) => renamed(opsOptions.config(text)) });
testEnv.slack.setApp({ commands: defaultCommands.map((setting) => ({ ...setting, command: "/deploy" })) });
const ops = (words: Words) => startOps(testEnv, words).result;

const { slack } = testEnv;

async function answerTo(line: string, send: () => Promise<unknown>): Promise<string> {
  const answers = () => slack.ephemerals(ana).filter(({ text }) => !text.startsWith(stillWaitingPrefix));
  const before = answers().length;
  await send();
  return messageText(await slack.waitUntil(() => answers()[before], `an answer to ${line}`, 60_000));
}

const slash = (text: string) => answerTo(text, () => slack.as(ana).command("#general", "/deploy", text));

const inThread = ({ channel, ts }: Message, text: string) =>
  answerTo(text, () => slack.as(ana).say(channel, `!${text}`, { threadTs: ts }));

function attachedDiff({ channel, ts }: Message): string | undefined {
  const [id] = slack.messages(channel).flatMap(({ threadTs, files }) => (threadTs === ts ? files : []));
  return id === undefined ? undefined : slack.file(id)?.content.toString();
}

function assertHolds(shown: string, ...texts: readonly string[]): void {
  for (const text of texts) assert.ok(shown.includes(text), `${text} is not in:\n${shown}`);
}

/** Leaves out the value and the reason, which people typed. */
const defaultPrefixesIn = (shown: string): readonly string[] =>
  shown
    .replaceAll(value, "")
    .replaceAll(reason, "")
    .match(/.*\/ops .*/g) ?? [];

/** Lines that change nothing: help, reads and mistakes. */
const harmlessLines = [
  ...["help", "help all", "help intro", "help rollback", "help incident", "help grant", "help sql", "help qwzx"],
  ...["status", "approvals", "freezes", "grants", "temporary", "incidents", "followups", "drills", "schedules"],
  ...["rollouts", "watches", "whoami", "can-i restart cart", "can-i qwzx", "diagnose cart", "describe cart"],
  ...["qwzx", "restrat cart", "restart qwzx", "scale cart many", "logs cart --qwzx", "get pods -n qwzx", "unhalt"],
  ...["request r-0000000", "runs r-0000000", "unfreeze qwzx", "kubectl apply -k .", "please restart cart"],
  ...["scale cart 6 --dry-run", "freeze shop for 1h because a sale --dry-run"],
];

test("the bot's own commands begin with its slash command, and with `!` in a thread", async () => {
  const card = await cardOf(testEnv, requestIn(await slash("scale cart 5 because it is slow")));
  const lines = [...harmlessLines, `why ${idOf(card)}`, `request ${idOf(card)}`];
  const [outside, inside] = [[], []] as [string[], string[]];
  for (const line of lines) {
    outside.push(await slash(line));
    if (!/^help (?:all|intro)/.test(line)) inside.push(await inThread(card, line));
  }

  assert.deepEqual([...outside, ...inside].flatMap(defaultPrefixesIn), []);
  assertHolds(outside.join("\n"), "/deploy help");
  assertHolds(inside.join("\n"), "!help");
  assert.doesNotMatch(inside.join("\n"), /\/deploy /);
  await slash(`cancel ${idOf(card)}`);
});

test("a terminal shows the bot's own commands for a shell, or with its slash command", async () => {
  const printed: string[] = [];
  for (const line of harmlessLines) printed.push((await ops(line)).all);

  assert.deepEqual(printed.flatMap(defaultPrefixesIn), []);
  assertHolds(printed.join("\n"), "`countersign ops ", "`/deploy unhalt");
});

test("the web page shows the bot's own commands without a prefix, and values as they are", async (t) => {
  const stage = await startStage(t, { hasSignIn: false, change: (text) => renamed(withRules(text, rules)) });
  const anas = await visit(stage.browser(), stage.keys.ana);
  const pages: string[] = [];
  for (const line of harmlessLines) pages.push((await anas.type(line)).text);
  assert.deepEqual(pages.flatMap(defaultPrefixesIn), []);

  for (const [line, document] of [
    [setEnv, ""],
    ["apply", manifest],
  ]) {
    const page = await anas.open(await anas.request(`${line} because ${reason}`, document));
    assertHolds(page.text, value, reason);
    assert.doesNotMatch(page.text, rewritten);
  }
});

test("a value and a reason reach Slack as they are, also in a thread", async () => {
  const id = requestIn(await slash(`${setEnv} because ${reason}`));
  const card = await cardOf(testEnv, id);
  const shown = [messageText(card), await inThread(card, `request ${id}`), await inThread(card, `${setEnv} --dry-run`)];
  for (const text of shown) assertHolds(text, value);
  assertHolds(shown[0] ?? "", reason);

  await slash(`cancel ${id} because ${value} again`);
  const ended = await inThread(card, `request ${id}`);
  assertHolds(ended, reason, `${value} again`);

  const refused = await inThread(card, `logs cart --since "${value}"`);
  assertHolds(refused, value);
  assert.doesNotMatch([...shown, ended, refused].join("\n"), rewritten);
});

test("a value, a manifest and a reason reach a terminal and its card as they are", async () => {
  const file = join(writeFiles(testEnv, { "notes.yaml": manifest }), "notes.yaml");
  for (const words of [
    ["set", "env", "cart", `NOTE=${value}`],
    ["apply", "-f", file],
  ]) {
    const { all } = await ops(["--no-wait", ...words, "because", reason]);
    const card = await cardOf(testEnv, requestIn(all));
    const read = await ops(["request", idOf(card)]);
    const threadAnswer = await inThread(card, `request ${idOf(card)}`);
    const diff = await slack.waitUntil(() => attachedDiff(card), "the diff", 60_000);
    for (const shown of [all, read.all, diff]) {
      assertHolds(shown, value);
      assert.doesNotMatch(shown, rewritten);
    }
    for (const shown of [messageText(card), threadAnswer]) assertHolds(shown, reason);
    await ops(["cancel", idOf(card)]);
  }
});

test("incidents, cards and halts name the slash command", async () => {
  const card = await cardOf(testEnv, requestIn(await slash("scale search 4 because it is slow")));
  const [room = ""] = /#inc-\d+[\w-]*/.exec(await slash('incident cart "Carts are empty" --severity P1')) ?? [];
  await slack.waitUntil(() => slack.messages(room).find((post) => /Lead:/.test(messageText(post))), "the summary");
  await slash(`cancel ${idOf(card)}`);
  await waitForCardText(testEnv, card, /cancelled/);
  const halted = await slash("halt agents because one is looping");
  // Until the halt holds, a second one is only told that the first is under way.
  await testEnv.idle();
  const answers = [
    await slash("incident show inc-1"),
    await slash("temporary"),
    await slash("halt agents because again"),
  ];

  const posts = [room, card.channel].flatMap((channel) => slack.messages(channel));
  const shown = [halted, ...answers, ...posts.map(messageText)];
  assert.deepEqual(shown.flatMap(defaultPrefixesIn), []);
  assertHolds(shown.join("\n"), "/deploy ");
});
