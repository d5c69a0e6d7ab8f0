// Drives a request as users would: submits it unless it exists, votes while it is pending, and waits for its end.
import type { Message } from "../../../demo/slack/records.ts";
import { ana, ben, finn, type TestEnv } from "../../support/test-env.ts";
import type { Recorder } from "./recorder.ts";
import { saveHistory } from "./save.ts";

/** The newest card that is about this Deployment. */
export function cardOf(testEnv: TestEnv, name: string): Message | undefined {
  return testEnv.slack
    .messages("#platform-approvals")
    .findLast((card) => card.threadTs === undefined && card.text.includes(`${name} `));
}

export function waitForCardText(testEnv: TestEnv, name: string, words: RegExp, withinMs = 12_000): Promise<Message> {
  const so = (): Message | undefined => {
    const card = cardOf(testEnv, name);
    return card !== undefined && words.test(card.text) ? card : undefined;
  };
  return testEnv.slack.waitUntil(so, `${name} ${words.source}`, withinMs);
}

export interface Participants {
  readonly asker: string;
  readonly voters: readonly string[];
}

const usual: Participants = { asker: ana, voters: [ben, finn] };

/** Resolves to the card that people came to last, when all that they do was done or they stopped; rejects where nothing came of it. */
export async function driveRequest(
  recorder: Recorder,
  name: string,
  { stop, ...of }: Partial<Participants> & { readonly stop?: AbortSignal } = {},
): Promise<string> {
  const { asker, voters } = { ...usual, ...of };
  if (cardOf(recorder.testEnv, name) === undefined) await recorder.command(asker, `restart shop/${name}`);
  let at = "";
  for (const voter of voters) {
    const card = await waitForCardText(recorder.testEnv, name, /^(?!.* is being posted)/);
    at = card.ts;
    if (stop?.aborted) break;
    if (card.text.includes("waits to be approved")) await recorder.vote(voter, card, "approve");
  }
  return at;
}

const over =
  / is done and verified|a person must look|result is not confirmed| (failed|expired|was denied|was cancelled|was superseded|is no longer watched)\b/;

/**
 * The newest card, once it is over, or is another one than people came to last and waits for them: who asked just before the bot
 * died asks again, and both may stand.
 */
function news(testEnv: TestEnv, name: string, at: string | null): Message | undefined {
  const card = cardOf(testEnv, name);
  if (card === undefined) return undefined;
  const isNew = at !== null && card.ts !== at && card.text.includes("waits to be approved");
  return over.test(card.text) || isNew ? card : undefined;
}

/** People try again while nothing has come of it; the card's last words. */
export async function driveRequestWithRetries(
  recorder: Recorder,
  name: string,
  what: string,
  cast: Partial<Participants> = {},
): Promise<Message> {
  for (let round = 1; ; round += 1) {
    const at = await driveRequest(recorder, name, cast).catch(() => null);
    try {
      const card = await recorder.testEnv.slack.waitUntil(
        () => news(recorder.testEnv, name, at),
        `${name} is over`,
        12_000,
      );
      if (over.test(card.text)) return card;
    } catch (error) {
      if (round < 4) continue;
      const kept = saveHistory(await recorder.unfinished());
      const last = cardOf(recorder.testEnv, name)?.text;
      throw new Error(`${what}: ${name} never ended; its card: ${last}; kept in ${kept}`, { cause: error });
    }
  }
}
