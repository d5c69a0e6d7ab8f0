// A shared Spark scenario for any API server: a job goes from out of memory to completed, and each verb runs once.
import assert from "node:assert/strict";
import type { Message } from "../../demo/slack/records.ts";
import { sparkApplication } from "../../demo/spark/seed.ts";
import { until } from "../cluster/until.ts";
import {
  approve,
  cardOf,
  messageText,
  requestAndComplete,
  requestChange,
  requestIn,
  sendCommand,
  waitForCardText,
} from "./chat.ts";
import { waitForMatch } from "./gitops-story.ts";
import type { JumpClock } from "./jump-clock.ts";
import { jumpWhenIdle } from "./runbooks.ts";
import { ana, type BotEnv, ben } from "./test-env.ts";

export const withPrices = (text: string): string =>
  `${text}prices: { currency: EUR, cpuHour: 0.04, memoryGiBHour: 0.005 }\nlimits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;

/** The card of the request. */
export async function askToApply(place: BotEnv, manifest: unknown) {
  const { slack } = place;
  await slack.as(ana).command("#general", "/ops", "apply");
  await slack.waitForModal(ana);
  const outcome = await slack.as(ana).submit({ manifest: JSON.stringify(manifest) });
  const said = (): string => JSON.stringify([outcome, slack.openModalOf(ana)?.view.blocks]);
  const answer = await slack.waitUntil(() => (/r-[0-9a-z]{7}/.test(said()) ? said() : undefined), "a request", 60_000);
  while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  return cardOf(place, requestIn(answer));
}

export async function sparkStory(place: BotEnv, namespace: string): Promise<void> {
  const say = (text: string) => sendCommand(place, ana, text);
  await waitForMatch("the job has failed", () => say(`spark list ${namespace}`), /^Spark: 1 failed, 1 scheduled/);
  for (const target of ["orders-rollup", namespace])
    assert.match(
      await say(`diagnose ${target}`),
      /Spark executors need more memory outside the heap.*3 executors were killed.*2 × 1g = 2g/s,
    );
  const [, advised = ""] =
    /"value":"(spark rerun [^"]+)"/.exec(JSON.stringify(place.slack.ephemerals(ana).at(-1))) ?? [];
  assert.match(advised, /orders-rollup --executor-overhead 2g$/);
  assert.match(await say("spark executors orders-rollup"), /3\s+FAILED\s+exit code 137 \(OOMKilled\)/);

  // The old run's FAILED is not the new one's, and more heap does not help.
  assert.match(
    await requestAndComplete(place, ana, "spark rerun orders-rollup --executor-memory 5g", /failed|done/),
    /The run failed with exit code 1/,
  );
  assert.match(
    await say(`${advised} --dry-run`),
    /5g heap \+ 2g overhead = 7g each.*An hour costs 0\.40 EUR \(before: 0\.38 EUR\)/s,
  );
  const card = await requestChange(place, ana, advised);
  assert.match(messageText(card), /7g each\.\nAn hour costs 0\.40 EUR \(before: 0\.38 EUR\)/);
  await approve(place, ben, card);
  assert.match(await waitForCardText(place, card, /failed|done/), /done and verified.*The run completed/s);
  assert.match(await say("spark status orders-rollup"), /COMPLETED.*3 completed.*Cost of this run/s);
  assert.match(await say("diagnose orders-rollup"), /looks well/);

  const applied = await askToApply(place, sparkApplication("clickstream", "for ever", namespace));
  assert.match(messageText(applied), /runs as the service account spark/);
  await approve(place, ben, applied);
  assert.match(await waitForCardText(place, applied, /failed|done/), /The driver runs/);
  assert.match(await requestAndComplete(place, ana, "spark suspend clickstream"), /Suspended\. The operator/);
  assert.match(await requestAndComplete(place, ana, "spark resume clickstream"), /The driver runs/);
  assert.match(await requestAndComplete(place, ana, "spark kill clickstream"), /clickstream is gone/i);

  assert.match(await requestAndComplete(place, ana, "spark rerun daily-revenue --executors 2"), /The run completed/);
  await requestAndComplete(place, ana, "spark suspend daily-revenue");
  assert.match(await say("spark status daily-revenue"), /Suspended.*daily-revenue-r-\w+\s+COMPLETED/s);
  await requestAndComplete(place, ana, "spark resume daily-revenue");
}

/** Anywhere on the card, not only in its first line. */
export async function cardShows({ slack }: BotEnv, card: Message, words: RegExp): Promise<void> {
  const isShown = (one: Message) => one.ts === card.ts && words.test(messageText(one));
  await slack.waitUntil(() => slack.messages(card.channel).find(isShown), words.source, 60_000);
}

/** Of an application whose last run completed, while no operator runs. */
export async function rerunIsNotConfirmed(place: BotEnv, clock: JumpClock, name: string): Promise<void> {
  const card = await requestChange(place, ana, `spark rerun ${name}`);
  await approve(place, ben, card);
  await cardShows(place, card, /Waiting for the Spark|done and verified/);
  // In steps that are shorter than the lease: after a takeover the minutes count anew.
  await until({ what: "the end", withinMs: 60_000 }, async () => {
    await jumpWhenIdle(place, clock, () => 15_000);
    return place.slack.messages(card.channel).find(({ ts, text }) => ts === card.ts && /not confirmed|done/.test(text));
  });
  assert.match(
    await waitForCardText(place, card, /not confirmed|done/),
    /not confirmed.*Spark Operator has not picked the change up within 5 minutes\. The state is COMPLETED/s,
  );
}
