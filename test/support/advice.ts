// Finds the commands that an answer suggests, and types them as a person would.
import assert from "node:assert/strict";
import { actionOf } from "../../src/integrations/slack/render/controls.ts";
import { approve, cardOf, requestIn, sendCommand, waitForCardText } from "./chat.ts";
import { ana, type BotEnv, ben } from "./test-env.ts";

const commandsIn = (answer: string): readonly string[] =>
  [...answer.matchAll(/\/ops ([^`\n]+)/g)].map(([, command = ""]) => command.trim());

function buttonsIn(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  const { action_id: action, value: command } = value as Record<string, unknown>;
  return actionOf(String(action)) === "run-command" && command !== undefined
    ? [String(command)]
    : Object.values(value).flatMap(buttonsIn);
}

/** The commands in the text and behind the buttons of the answer. */
export async function adviceFor(place: BotEnv, command: string): Promise<readonly string[]> {
  const before = place.slack.ephemerals(ana).length;
  const answer = await sendCommand(place, ana, command);
  return [...commandsIn(answer), ...buttonsIn(place.slack.ephemerals(ana)[before]?.blocks)];
}

/** Types the command. While it is refused, carries out the first suggestion and types it again. Returns what was requested. */
export async function followAdvice(place: BotEnv, command: string, left = 4): Promise<readonly string[]> {
  const answer = await sendCommand(place, ana, command);
  if (/waiting for 1 approval/.test(answer)) {
    const card = await cardOf(place, requestIn(answer));
    await approve(place, ben, card);
    assert.match(await waitForCardText(place, card, /is done|failed|not confirmed/), /is done and verified/);
    return [command];
  }
  const [advice] = commandsIn(answer);
  assert.ok(advice !== undefined && left > 0, `${command}: ${answer}`);
  return [...(await followAdvice(place, advice, 0)), ...(await followAdvice(place, command, left - 1))];
}
