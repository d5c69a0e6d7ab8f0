// Applies one manifest through the bot, and reads its calls from the API server's audit log.
import { writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Message } from "../../demo/slack/records.ts";
import { stateLabels } from "../../src/changes/render/state-labels.ts";
import { endStates } from "../../src/core/records/request-states.ts";
import type { AuditEvent } from "../../test/cluster/audit-events.ts";
import { output, type TestCluster } from "../../test/cluster/test-cluster.ts";
import { approve, messageText } from "../../test/support/chat.ts";
import { ana, type BotEnv, ben, finn } from "../../test/support/test-env.ts";
import type { ApplyStage } from "./apply-stage.ts";

export interface BotRun {
  readonly cpuToCardMs: number;
  readonly cpuMs: number;
  readonly callsToCard: number;
  readonly calls: number;
  readonly peakBytes: number;
}

const giveUpMs = 600_000;
const endLabels = ["is done", ...[...endStates].map((state) => stateLabels[state])];

export async function applyByBot({ cluster, env, bot }: ApplyStage, manifest: string): Promise<BotRun> {
  // Resets the peak of the resident memory: proc_pid_clear_refs(5).
  writeFileSync(`/proc/${bot.pid}/clear_refs`, "5");
  const cpuMs = (): number => bot.cpuMicros() / 1_000;
  const [cpuAtStart, startedAt] = [cpuMs(), Date.now()];

  const card = await requestApply(env, manifest);
  const [cardAt, cpuAtCard] = [Date.now(), cpuMs()];

  await approve(env, ben, card);
  await approve(env, finn, card);
  await untilDone(env, card);
  const [cpuAtEnd, peakBytes] = [cpuMs(), bot.peakBytes()];

  const calls = await callsSince(cluster, startedAt);
  await untilObserved(cluster);
  return {
    cpuToCardMs: cpuAtCard - cpuAtStart,
    cpuMs: cpuAtEnd - cpuAtStart,
    callsToCard: calls.filter((call) => receivedAt(call) <= cardAt).length,
    calls: calls.length,
    peakBytes,
  };
}

async function requestApply({ slack }: BotEnv, manifest: string): Promise<Message> {
  const findCard = (): Message | undefined =>
    slack.messages("#platform-approvals").find(({ text }) => /^Apply .* waits to be approved/.test(text));
  const fileIds = [slack.as(ana).upload("all.yaml", manifest).id];
  await slack.as(ana).say("#general", `<@${slack.botUser}> apply because of a new version`, { fileIds });
  return slack.waitUntil(findCard, "the card of the apply", giveUpMs);
}

async function untilDone({ slack }: BotEnv, card: Message): Promise<void> {
  const hasEnded = ({ ts, text }: Message): boolean =>
    ts === card.ts && endLabels.some((label) => text.includes(` ${label} (`));
  const ended = await slack.waitUntil(() => slack.messages(card.channel).find(hasEnded), "its end", giveUpMs);
  if (!ended.text.includes("is done and verified")) throw new Error(`the apply ended so: ${messageText(ended)}`);
}

/** The controllers must not work on these Deployments during the next run. */
async function untilObserved(cluster: TestCluster): Promise<void> {
  const generations = "jsonpath={range .items[*]}{.metadata.generation}={.status.observedGeneration} {end}";
  const isObserved = async (): Promise<boolean> =>
    /^(?:(\d+)=\1 ?)*$/.test(await output(cluster.kubectl("admin", "get", "deployments", "-A", "-o", generations)));
  while (!(await isObserved())) await pause(2_000);
}

const receivedAt = (call: AuditEvent): number => Date.parse(call.requestReceivedTimestamp);

/** A watch is logged at its start and at its end. */
async function callsSince(cluster: TestCluster, since: number): Promise<readonly AuditEvent[]> {
  const events = await cluster.auditEvents();
  const own = events.filter((event) => receivedAt(event) >= since && event.userAgent?.startsWith("countersign"));
  return [...new Map(own.map((event) => [event.auditID, event])).values()];
}
