// Tests that the refusal of every mistyped verb offers a next command or a menu.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { runbookRule, runbookSections } from "../../demo/runbooks.ts";
import { accessSection } from "../../demo/sign-in/section.ts";
import { startDemoSystems, systemSections, systemsRule } from "../../demo/systems.ts";
import { verbs } from "../../src/commands/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import type { AnyAction } from "../../src/core/verbs/action.ts";
import { findCommands } from "../../src/core/verbs/command-text.ts";
import { withNextCommand } from "../../src/language/parse/next-command.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { messageText } from "../support/chat.ts";
import { someOf } from "../support/property-runs.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, finn } from "../support/test-env.ts";
import { typosOf } from "../support/typos.ts";

const systems = await startDemoSystems(() => undefined);
after(() => systems.stop());
const rules = `${runbookRule("groups: engineers")}${systemsRule("groups: engineers")}`;
const sections = `${accessSection}${runbookSections}${systemSections("production")}limits: { commandsPerMinute: 1000 }\n`;
const testEnv = await sharedTestEnv({
  config: (text) =>
    `${text.replace("  rules:\n", `  rules:\n${rules}`)}${sections}`.replaceAll(
      /\$\{(\w+_PORT)\}/g,
      (_, name) => systems.named(name) ?? "",
    ),
});
await testEnv.startBot({ openBroker: systems.openBroker });

interface Seen {
  readonly words: string;
  /** In its text and in its menu. */
  readonly commands: readonly string[];
  readonly hasMenu: boolean;
}

let typed = 0;

/** null where it is not refused. What the parser refuses needs no bot. */
async function refusalOf(text: string): Promise<Seen | null> {
  const parsed = parse(text, verbs);
  if (!isRefusal(parsed)) return refusalInSlack(text);
  const { message, hint, choices = [] } = withNextCommand({ text, parsed, verbs }, parsed);
  const words = `${message} ${hint}`;
  return {
    words,
    commands: [...findCommands(words), ...choices.map((one) => one.command)],
    hasMenu: choices.length > 0,
  };
}

async function refusalInSlack(text: string): Promise<Seen | null> {
  const { slack } = testEnv;
  // Two people, because each may type 1,000 commands a minute.
  const user = typed++ % 2 === 0 ? ana : finn;
  const [before, posted] = [slack.ephemerals(user).length, slack.messages("#general").length];
  const isElsewhere = () =>
    slack.modalsOf(user).length > 0 || (/--share/.test(text) && slack.messages("#general").length > posted);
  await slack.as(user).command("#general", "/ops", text);
  const { blocks = [] } = await slack.waitUntil(
    () => slack.ephemerals(user)[before] ?? (isElsewhere() ? { blocks: [] } : undefined),
    `an answer to ${text}`,
    60_000,
  );
  while (slack.modalsOf(user).length > 0) await slack.as(user).closeModal();
  const json = JSON.stringify(blocks);
  const words = messageText({ text: "", blocks }).replaceAll("\n", "");
  if (!words.startsWith("⛔")) return null;
  const found = [...json.matchAll(/"text":"\/ops ((?:[^"\\]|\\.)+)"/g)];
  return {
    words,
    commands: found.map(([, one]) => JSON.parse(`"${one}"`)),
    hasMenu: /static_select|"button"/.test(json),
  };
}

/** The person can do nothing about these. */
const forOthers = /\badmin\b|Change the file first/;

/** Where `help` is all that can be said: nothing is known of what was meant, or a leftover word may limit the change. */
const onlyHelp = /^help |^schedule "scale searchx5"|--announce wrong|^(?:apply|diff) |^(?:un)?halt agenxs /;

/** All that the parser refuses, and some of those that take a round through the bot. */
function typosToTry(action: AnyAction): readonly string[] {
  const typos = typosOf(action);
  // These have no dry run. Later verbs need what their valid lines leave behind, such as an incident.
  if (action.kind === "own") return typos;

  const forBot = typos.filter((text) => !isRefusal(parse(text, verbs)));
  return [...typos.filter((text) => !forBot.includes(text)), ...someOf(forBot)];
}

for (const action of verbs.values())
  test(`a mistyped ${action.name} is answered with a whole command or a menu`, async () => {
    const faults: string[] = [];
    for (const text of typosToTry(action)) {
      const seen = await refusalOf(text);
      if (seen === null || forOthers.test(seen.words)) continue;
      // These have no dry run, and would take effect without the flag that nobody understood.
      const mayHelp = onlyHelp.test(text) || (action.kind === "own" && text.endsWith("--quickly"));
      const hasNext = seen.hasMenu || seen.commands.some((one) => mayHelp || !/^help\b/.test(one));
      const doesMore = seen.commands.some((one) => {
        const next = parse(one, verbs);
        return !isRefusal(next) && next.action === action && action.kind === "change" && !next.dryRun;
      });
      if (!hasNext || doesMore) faults.push(`${text} → ${seen.words}`);
    }
    assert.deepEqual(faults, []);
  });

for (const [text, ...commands] of [
  ["silence service=cart for 2moons because noise", "silence service=cart for DURATION because noise"],
  ["logs cart --snce 5m --grep boom", "logs cart --since 5m --grep boom"],
  ["logs cart --colour red", "logs cart"],
  ["set env checkout A=b --contaner app", "set env checkout A=b --container app"],
  ["get pods -n shpo --wide", "get pods --namespace shop --wide"],
  ["restart cart --cluster prodction because it hangs", "restart cart --cluster production because it hangs"],
  ["set image checkout web=acme/web:2", "set image checkout CONTAINER=acme/web:2"],
  ["suspend website for 2h --cluster prodction", "suspend website for 2h --cluster production"],
  ["can-i rolback checkout", "can-i rollback on checkout"],
  ["can-i grant me read-loxs on shop for 1h", "can-i grant on shop me read-logs for 1h"],
] as const)
  test(`/ops ${text} gives ${commands.join()}`, async () => {
    assert.deepEqual([...new Set((await refusalOf(text))?.commands)], commands);
  });

test("Guarantee (slack): A refusal never suggests a command that does more, or acts sooner, than the typed one", async () => {
  for (const [text, ...commands] of [
    ["restart cart --at 18:00", "restart cart --left-out=--at --dry-run"],
    ["restart cart --dry-run=none", "restart cart --dry-run"],
    ["restart cart --dry-run now", "help restart"],
    ["revoke r-4k7m2qx --dry-run", "help revoke"],
    ["promote recommender --full=false", "promote recommender"],
    [
      "grant me read-logs on shop for 9h --from 18:00",
      "grant me read-logs on production:shop/ for 1h --from 18:00 because REASON",
    ],
    ["freeze prodction for 10m --verbs apply", "freeze production for 10m --verbs apply"],
    ["freeze production for 10m -n shop --verbs apply", "freeze production/shop for 10m --verbs apply"],
    ["window open prodction for 10m", "window open production for 10m"],
    ['schedule "restrat cart" daily at 03:00', 'schedule "restart cart" daily at 03:00'],
  ] as const)
    assert.deepEqual([...new Set((await refusalOf(text))?.commands)], commands, text);
});
