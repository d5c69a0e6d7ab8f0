// Benchmarks the main jobs through each way in, against kubectl, on the installed package and a real control plane.
import type { BenchOptions } from "../benchmark.ts";
import type { Figure } from "../figure.ts";
import { type App, apps } from "./app.ts";
import { type Sample, toFigures } from "./figures.ts";
import { applyAndUndo, grant, installApp, read, rollBack } from "./jobs.ts";
import { startStage } from "./stage.ts";
import { openWays } from "./ways.ts";

export async function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  await using stack = new AsyncDisposableStack();
  const stage = await startStage(stack, {});
  const ways = await openWays(stage);
  const rounds = quick ? { reads: 1, changes: 1 } : { reads: 5, changes: 3 };
  const change = async (app: App, round: number): Promise<readonly Sample[]> => [
    ...(await applyAndUndo(stage, ways, app, round)),
    ...(await rollBack(stage, ways, app, round)),
    ...(await grant(stage, ways, app)),
  ];

  const samples: Sample[] = [];
  for (const app of apps) {
    await installApp(stage, app);
    // These rounds don't count: a running bot has loaded its code, and kubectl has kept its discovery.
    await read(stage, ways, app);
    if (app.size === "usual") await change(app, 0);

    for (let round = 1; round <= rounds.reads; round += 1) samples.push(...(await read(stage, ways, app)));
    for (let round = 1; round <= rounds.changes; round += 1) samples.push(...(await change(app, round)));
  }
  return toFigures(samples);
}
