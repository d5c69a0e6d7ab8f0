// Measures start-up time and memory with 200,000 audit log records, against 10,000.
import { dirname, join } from "node:path";
import type { BenchOptions } from "./benchmark.ts";
import { builtProgram } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { sampleEvent } from "./sample-event.ts";
import { median, medianRatio } from "./statistics.ts";
import { openBenchStore } from "./support/dispatch.ts";
import { startPart } from "./support/start-part.ts";
import { type Started, startProgram } from "./support/started-program.ts";
import type { WorldFacts } from "./support/world.ts";

const sizes = { short: 10_000, long: 200_000 };
type Size = keyof typeof sizes;
const names = ["short", "long"] as const satisfies Size[];
const atOnce = 1_000;

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  const command = [process.execPath, await builtProgram(), "start"];
  const worlds = { short: await startPart("world.ts"), long: await startPart("world.ts") };
  const factsOf = (size: Size) => worlds[size].ready as unknown as WorldFacts;
  const start = (size: Size): Promise<Started> => startProgram(factsOf(size), command);
  const took = { short: [] as number[], long: [] as number[] };
  const rss = { short: [] as number[], long: [] as number[] };
  try {
    for (const size of names) {
      // The keys are made by the first start.
      await (await start(size)).stop();
      await fill(factsOf(size), sizes[size]);
      // Read whole once: what the next ones need is kept.
      await (await start(size)).stop();
    }
    for (let round = 0; round < (quick ? 3 : 11); round += 1)
      for (const size of names) {
        const startedAt = performance.now();
        const bot = await start(size);
        took[size].push(performance.now() - startedAt);
        rss[size].push((await bot.usage()).rssBytes);
        await bot.stop();
      }
  } finally {
    for (const size of names) await worlds[size].stop();
  }
  // Read whole, the longer one would take five times as long.
  const ratio = { unit: "ratio", bound: atMost(1.25), decides: true };
  const memory = { name: "long-record.memory.against", value: medianRatio(rss.long, rss.short), ...ratio };
  if (guards) return [memory];
  return [
    { name: "long-record.start.10000", value: median(took.short), unit: "ms" },
    { name: "long-record.start.200000", value: median(took.long), unit: "ms" },
    { name: "long-record.start.against", value: medianRatio(took.long, took.short), ...ratio },
    memory,
  ];
}

async function fill({ configFile }: WorldFacts, records: number): Promise<void> {
  const store = await openBenchStore(join(dirname(configFile), "data"));
  for (let from = 0; from < records; from += atOnce)
    await store.transact(async (tx) => {
      for (let index = from; index < from + atOnce; index += 1) await tx.audit.append(sampleEvent(index));
    });
  await store.close();
}
