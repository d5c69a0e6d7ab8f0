// Shared scenario steps: submit a request, read its card, and inspect the calls that the sample cluster received.

import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { SampleCluster } from "../../demo/cluster/cluster.ts";
import type { Fault, FaultMatch } from "../../demo/cluster/faults.ts";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import type { Message } from "../../demo/slack/records.ts";
import { findBot } from "../../src/app/server/control-client.ts";
import type { AuditRecord } from "../../src/core/records/audit.ts";
import { isDefaultSuite, type JumpClock } from "./jump-clock.ts";
import { longPause, pause } from "./pause.ts";
import { ana, type BotEnv, eve, type TestEnv, writesOf } from "./test-env.ts";
import { untilQuiet } from "./work-in-flight.ts";

export const shop = (name: string) => ({ kind: "Deployment", namespace: "shop", name });

/** A small Deployment of its own for one case, so that cases do not meet. */
export function seedDeployment(
  cluster: SampleCluster,
  name: string,
  image = "registry.acme.example/shop/web:v1",
): void {
  cluster.objects.put(deployment({ namespace: "shop", name, image, replicas: 1 }));
}

/** The Deployment's first revision is there. */
export async function waitForFirstRevision(cluster: SampleCluster, name: string): Promise<void> {
  const isThere = () =>
    cluster.objects.list("ReplicaSet", "shop").some((set) => set.metadata.name.startsWith(`${name}-`));
  while (!isThere()) await pause();
}

/** What refills Slack's pace: posts and updates wait for nobody after a jump by this much. */
export const rateLimitRefillMs = 9_000;

/** Time goes on once the bot has caught up; a refused command afterwards makes the bot look at what has fallen due. */
export async function advanceTime(
  here: { readonly testEnv: TestEnv; readonly clock: JumpClock },
  ms: number,
): Promise<void> {
  if (isDefaultSuite) await here.testEnv.idle();
  here.clock.jump(ms);
  await here.testEnv.slack.as(eve).command("#general", "/ops", "restart shop/nothing-of-that-name");
}

/** Time runs fast until it has happened: for a wait of the bot's that begins at no moment that a test could see. */
export async function withFastTime<T>(clock: JumpClock, happens: Promise<T>): Promise<T> {
  let isOver = false;
  const advance = async (): Promise<void> => {
    // A jump also ends the time-outs of calls under way, and a starved process would get less done between two jumps.
    if (isDefaultSuite) await untilQuiet(300);
    if (isOver) return;
    if (!clock.isLate()) clock.jump(1_000);
    timer = setTimeout(advance, 100);
  };
  let timer = setTimeout(advance, 100);
  return happens.finally(() => {
    isOver = true;
    clearTimeout(timer);
  });
}

/** Asks, and gives the card once votes count. */
export async function ask(testEnv: TestEnv, command: string, name: string, user = ana): Promise<Message> {
  const known = new Set(cards(testEnv).map((card) => card.ts));
  await testEnv.slack.as(user).command("#payments", "/ops", command);
  return testEnv.card(
    (card) => !known.has(card.ts) && card.text.includes(name) && card.text.includes("waits to be approved"),
  );
}

function cards(testEnv: TestEnv): readonly Message[] {
  return testEnv.slack.messages("#platform-approvals");
}

export const idOf = (card: Message): string => /r-[a-z0-9]+/.exec(card.text)?.[0] ?? "";

/** Waits until this card says so, in its summary or its blocks. */
export function until(testEnv: TestEnv, card: Message, words: string | RegExp, timeoutMs = 30_000): Promise<Message> {
  const matches = (text: string): boolean => (typeof words === "string" ? text.includes(words) : words.test(text));
  return testEnv.slack.waitForMessage(
    (message) =>
      message.channel === card.channel &&
      message.ts === card.ts &&
      matches(message.text + JSON.stringify(message.blocks)),
    timeoutMs,
  );
}

/** The next version's card of the same request. */
export function nextCard(testEnv: TestEnv, card: Message): Promise<Message> {
  return testEnv.card(
    (message) =>
      message.ts !== card.ts && message.text.includes(idOf(card)) && message.text.includes("waits to be approved"),
  );
}

/** What was said in this card's thread; blocks as one text. */
export function thread(testEnv: TestEnv, card: Message): readonly { readonly text: string; readonly blocks: string }[] {
  return testEnv.slack
    .messages(card.channel)
    .filter((message) => message.threadTs === card.ts)
    .map((message) => ({ text: message.text, blocks: JSON.stringify(message.blocks) }));
}

/** What the bot logged as errors; a clock that jumps breaks watches, which is only a warning. */
export const errorsOf = (testEnv: TestEnv): readonly string[] =>
  testEnv.faults.filter((line) => line.startsWith("error"));

/** Writes sent for this request, fences of its recovery left out. */
export function writesFor(cluster: SampleCluster, id: string): readonly RequestEntry[] {
  return writesOf(cluster).filter((entry) => entry.userAgent.includes(`request/${id})`));
}

/** Whether the running bot's log holds such a record of this request. */
export async function isRecorded(testEnv: BotEnv, id: string, code: string): Promise<boolean> {
  const holds = ({ request, code: its }: Partial<AuditRecord>): boolean => request === id && its === code;
  const bot = await findBot(join(testEnv.directory, "data"));
  const lines = bot === null ? "" : await text(bot.auditLog());
  return lines.split("\n").some((line) => line !== "" && holds(JSON.parse(line)));
}

export async function waitForRecord(testEnv: BotEnv, id: string, code: string): Promise<void> {
  while (!(await isRecorded(testEnv, id, code))) await longPause();
}

/** Called with every request just before the sample cluster does it. */
export function onRequest(cluster: SampleCluster, see: (entry: RequestEntry) => void): void {
  cluster.failNext(
    matching(cluster, (entry) => {
      see(entry);
      return false;
    }),
    { reset: true },
  );
}

/** The first request that is so meets this fault; `also` is called as it arrives. */
export function faultOnce(
  cluster: SampleCluster,
  isIt: (entry: RequestEntry) => boolean,
  fault: Fault,
  also: () => void = () => undefined,
): void {
  const it = matching(cluster, (entry) => {
    if (!isIt(entry)) return false;
    also();
    return true;
  });
  cluster.failNext(it, fault);
}

/** Answers the first request that is so only after `work`, and resolves to the result of `work`. */
export function holdDuring<T>(
  { cluster, clock }: { readonly cluster: SampleCluster; readonly clock: JumpClock },
  isIt: (entry: RequestEntry) => boolean,
  work: () => Promise<T>,
): Promise<T> {
  const [result, released] = [Promise.withResolvers<T>(), Promise.withResolvers<void>()];
  faultOnce(cluster, isIt, { heldUntil: released.promise }, () =>
    result.resolve(clock.slowDuring(work).finally(released.resolve)),
  );
  return result.promise;
}

export const isWriteTo =
  (name: string) =>
  ({ method, path, query }: RequestEntry): boolean =>
    method !== "GET" && !query.has("dryRun") && path.split("/").includes(name);

/** Faults are matched against each request in turn, which is in the log by then: the match may look at all of it. */
function matching(cluster: SampleCluster, isIt: (entry: RequestEntry) => boolean): FaultMatch {
  const path = /^/;
  path.test = () => {
    const entry = cluster.requests().at(-1);
    return entry !== undefined && isIt(entry);
  };
  return { path };
}
