// Benchmarks the CPU, calls and memory of `apply` with up to 1,000 new and changed objects, on the real control plane.
import { setTimeout as pause } from "node:timers/promises";
import { createNamespace } from "../test/cluster/test-cluster.ts";
import { idOf, requestChange, sendCommand } from "../test/support/chat.ts";
import { type BotEnv, chloe, dev } from "../test/support/test-env.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median } from "./statistics.ts";
import { applyManifest } from "./support/apply-manifest.ts";
import { applyByBot, type BotRun } from "./support/apply-runs.ts";
import { type ApplyStage, memoryLimitBytes, otherWorkload, startApplyStage } from "./support/apply-stage.ts";
import { repeatDuring } from "./support/repeat-during.ts";

interface Run {
  readonly objects: number;
  readonly kind: (typeof kinds)[number];
  readonly bot: BotRun;
}

const kinds = ["new", "changed"] as const;
const warmUpObjects = 30;
/** Below this, what any request costs outweighs its objects. */
const minBoundObjects = 100;

export async function measure({ quick, sizes, profile }: BenchOptions): Promise<readonly Figure[]> {
  const cleanUp: (() => Promise<void>)[] = [];
  try {
    const stage = await startApplyStage({ after: (work) => void cleanUp.unshift(work) }, profile);
    await applyTwice(stage, "warm-up", warmUpObjects);

    const counts = sizes ?? (quick ? [10, 100] : [10, 100, 1_000]);
    const runs: Run[] = [];
    for (const objects of counts) runs.push(...(await applyTwice(stage, `apply-${objects}`, objects)));

    const votes = await voteDuringApply(stage, Math.max(...counts));
    return [...runs.flatMap((run) => [...runFigures(run), ...growthFigures(run, runs)]), ...votes];
  } finally {
    while (cleanUp.length > 0) await cleanUp.shift()?.();
  }
}

async function applyTwice(stage: ApplyStage, namespace: string, objects: number): Promise<readonly Run[]> {
  await createNamespace(stage.cluster, namespace);

  const runs: Run[] = [];
  for (const [version, kind] of kinds.entries()) {
    const bot = await applyByBot(stage, applyManifest({ namespace, objects, version }));
    runs.push({ objects, kind, bot });
  }
  return runs;
}

async function voteDuringApply(stage: ApplyStage, objects: number): Promise<readonly Figure[]> {
  // The first vote loads code.
  await timeVote(stage.env);
  const times: number[] = [];
  const manifest = applyManifest({ namespace: `apply-${objects}`, objects, version: kinds.length });
  await repeatDuring(applyByBot(stage, manifest), async () => times.push(await timeVote(stage.env)));
  return [
    { name: "apply.vote", value: median(times), unit: "ms", bound: atMost(250) },
    { name: "apply.vote.longest", value: Math.max(...times), unit: "ms", bound: atMost(250) },
  ];
}

async function timeVote(env: BotEnv): Promise<number> {
  const { slack } = env;
  const card = await requestChange(env, dev, `restart ${otherWorkload} because it hangs`);
  await env.press(chloe, card, "open-approve");
  await slack.waitForModal(chloe);

  const startedAt = performance.now();
  const outcome = await slack.as(chloe).submit({});
  const tookMs = performance.now() - startedAt;
  if (!outcome.ok) throw new Error(`the vote was not taken: ${JSON.stringify(outcome)}`);

  while (slack.modalsOf(chloe).length > 0) await slack.as(chloe).closeModal();
  await sendCommand(env, dev, `cancel ${idOf(card)}`);
  await pause(300);
  return tookMs;
}

function runFigures({ objects, kind, bot }: Run): readonly Figure[] {
  const aim = (value: number) => objects >= minBoundObjects && { bound: atMost(value) };
  const figures: readonly Figure[] = [
    { name: "cpu-to-card", value: bot.cpuToCardMs, unit: "ms" },
    { name: "cpu", value: bot.cpuMs, unit: "ms" },
    { name: "calls-to-card", value: bot.callsToCard / objects, unit: "calls/object" },
    { name: "calls", value: bot.calls / objects, unit: "calls/object", ...aim(6) },
    {
      name: "peak-memory",
      value: bot.peakBytes / 1e6,
      unit: "MB",
      bound: atMost(memoryLimitBytes / 1e6),
      decides: true,
    },
  ];
  return figures.map((figure) => ({ ...figure, name: `apply.${objects}.${kind}.${figure.name}` }));
}

/** Ten times the objects may cost twelve times the CPU. */
function growthFigures({ objects, kind, bot }: Run, runs: readonly Run[]): readonly Figure[] {
  const smaller = runs.findLast((other) => other.kind === kind && other.objects < objects);
  if (smaller === undefined) return [];
  const name = `apply.${objects}.${kind}.cpu.against-${smaller.objects}`;
  const bound = atMost((12 * objects) / smaller.objects / 10);
  return [{ name, value: bot.cpuMs / smaller.bot.cpuMs, unit: "ratio", bound, decides: true }];
}
