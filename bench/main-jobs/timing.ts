// Times one read or one change, through the bot or with kubectl.
import { setTimeout as pause } from "node:timers/promises";
import type { Message } from "../../demo/slack/records.ts";
import { stateLabels } from "../../src/changes/render/state-labels.ts";
import { endStates } from "../../src/core/records/request-states.ts";
import type { AuditEvent } from "../../test/cluster/audit-events.ts";
import { idOf, messageText, saysOf } from "../../test/support/chat.ts";
import { actionIdOf, ben } from "../../test/support/test-env.ts";
import type { Stage } from "./stage.ts";
import type { Change, Read, Way, WithoutClock } from "./ways.ts";

export interface TimedChange {
  readonly id: string;
  /** From the command to the card that takes votes, plus `afterVoteMs`. */
  readonly tookMs: number;
  /** From the vote until the API server has answered the last write. */
  readonly afterVoteMs: number;
}

const approvals = "#platform-approvals";
const giveUpMs = 180_000;
/** The bot shares what it has read for a second, and each read is to be a new one. */
const apartMs = 1_100;

export async function timeRead(way: Way, read: Read): Promise<number> {
  await way.prepare?.();
  await pause(apartMs);
  const startedAt = performance.now();
  const answer = await way.read(read);
  const tookMs = performance.now() - startedAt;
  const missing = read.says.find((part) => !answer.includes(part));
  if (missing !== undefined) throw new Error(`${read.verb} did not say “${missing}”: ${answer.slice(0, 2_000)}`);
  return tookMs;
}

/** From its start to its end. */
export async function timeKubectl(stage: Stage, line: string, input?: string): Promise<number> {
  await pause(apartMs);
  const startedAt = performance.now();
  await stage.admin(line, input);
  return performance.now() - startedAt;
}

/** Resolves when the request is done and verified. */
export async function timeChange(stage: Stage, way: Way, change: Change): Promise<TimedChange> {
  await way.prepare?.();
  await pause(apartMs);
  const { card, toCardMs } = await timeRequest(stage, way, change);
  // No approver is faster, and the vote must not gain from what was read for the card.
  await pause(apartMs);
  const votedAt = await vote(stage, card);
  await untilVerified(stage, card);

  const id = idOf(card);
  const writes = (await stage.cluster.auditEvents()).filter((call) => isWriteOf(id, call));
  if (writes.length === 0) throw new Error(`the API server has logged no write of ${id}`);
  const writtenAt = Math.max(...writes.map(({ stageTimestamp }) => Date.parse(stageTimestamp)));
  const afterVoteMs = writtenAt - votedAt;
  return { id, tookMs: toCardMs + afterVoteMs, afterVoteMs };
}

const isWriteOf = (id: string, { verb, requestURI, userAgent = "" }: AuditEvent): boolean =>
  userAgent.includes(id) && !/^(?:get|list|watch)$/.test(verb) && !/dryRun|\/apis\/auth\w+\.k8s\.io\//.test(requestURI);

async function timeRequest({ slack }: Stage, way: Way, change: Change): Promise<{ card: Message; toCardMs: number }> {
  const findCard = (): Message | undefined =>
    slack.messages(approvals).findLast(({ text, threadTs }) => !threadTs && text.includes(stateLabels.pending));
  let peopleMs = 0;
  const withoutClock: WithoutClock = async (work) => {
    const stoppedAt = performance.now();
    const result = await work();
    peopleMs += performance.now() - stoppedAt;
    return result;
  };

  const startedAt = performance.now();
  const posted = slack.waitUntil(findCard, `the card of ${change.command}`, giveUpMs).then((card) => {
    return { card, toCardMs: performance.now() - startedAt - peopleMs };
  });
  const answered = way.request(change, withoutClock).then((answer) => {
    if (!/\br-[0-9a-z]{7}\b/.test(answer)) throw new Error(`${change.command} made no request: ${answer}`);
  });
  const [timed] = await Promise.all([posted, answered]);
  return timed;
}

/** Returns when the form was submitted. Opening and reading it is the approver's time. */
async function vote({ slack }: Stage, card: Message): Promise<number> {
  await slack.as(ben).click(card, actionIdOf(card, "open-approve"));
  await slack.waitForModal(ben, (view) => view.submit !== undefined);

  const votedAt = Date.now();
  const outcome = await slack.as(ben).submit({});
  if (!outcome.ok) throw new Error(`the vote was not taken: ${JSON.stringify(outcome)}`);
  while (slack.modalsOf(ben).length > 0) await slack.as(ben).closeModal();
  return votedAt;
}

async function untilVerified({ slack }: Stage, card: Message): Promise<void> {
  const id = idOf(card);
  const hasEnded = (message: Message): boolean =>
    message.ts === card.ts && [...endStates].some((state) => saysOf(id, stateLabels[state])(message));
  const current = () => slack.messages(approvals).find(({ ts }) => ts === card.ts) ?? card;
  const find = (): Message | undefined => slack.messages(approvals).find(hasEnded);
  const ended = await slack.waitUntil(find, `the end of ${id}`, giveUpMs).catch(current);
  if (!saysOf(id, stateLabels.done)(ended)) throw new Error(`${id} ended so: ${messageText(ended)}`);
}
