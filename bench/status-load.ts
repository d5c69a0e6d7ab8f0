// Sends signed `/ops status` commands to a receiver at a fixed rate, and measures what they cost it.

import type { Teardown } from "../test/support/test-env.ts";
import { openLoop } from "./open-loop.ts";
import { signedCommand } from "./signed-command.ts";
import { percentile } from "./statistics.ts";
import { type Started, startProgram } from "./support/started-program.ts";
import type { WorldFacts } from "./support/world.ts";
import { startWorld } from "./worlds.ts";

export interface Receiver {
  readonly name: string;
  readonly world: WorldFacts;
  readonly part: Started;
  readonly wrong: (status: number, body: string) => string | null;
}

export interface Round {
  readonly cpuMicros: number;
  readonly p50: number;
  readonly p99: number;
}

/** What decides is a median: five rounds, so that two disturbed ones do not make it. */
const rounds = 5;

export async function startBot(t: Teardown, name: string, program: string): Promise<Receiver> {
  const world = await startWorld(t);
  const part = await startProgram(world, [process.execPath, program, "start"]);
  t.after(() => part.stop());
  return { name, world, part, wrong: notStatus };
}

export async function warmUp(receivers: readonly Receiver[], quick: boolean): Promise<void> {
  // A bot's first table goes to the response_url, and not into the acknowledgement.
  for (const receiver of receivers) await play({ ...receiver, wrong: () => null }, { perSecond: 2, seconds: 1 });
  for (const receiver of receivers) await play(receiver, { perSecond: 400, seconds: quick ? 5 : 10 });
}

/** Returns the rounds of each receiver, by its name. */
export async function playInTurns(
  receivers: readonly Receiver[],
  perSecond: number,
  quick: boolean,
): Promise<ReadonlyMap<string, readonly Round[]>> {
  const seconds = quick ? 3 : 4;
  const played = new Map<string, Round[]>(receivers.map(({ name }) => [name, []]));
  for (let round = 0; round < rounds; round += 1)
    for (const receiver of receivers) played.get(receiver.name)?.push(await play(receiver, { perSecond, seconds }));
  return played;
}

async function play(
  receiver: Receiver,
  { perSecond, seconds }: { readonly perSecond: number; readonly seconds: number },
): Promise<Round> {
  const commands = Array.from({ length: perSecond * seconds }, (_, index) =>
    signedCommand(receiver.world, "status", index),
  );
  const before = await receiver.part.usage();
  const { latencies, errors } = await openLoop({
    url: String(receiver.part.ready.url),
    perSecond,
    commands,
    wrong: receiver.wrong,
  });
  const after = await receiver.part.usage();
  if (errors.length > 0)
    throw new Error(`${receiver.name} at ${perSecond}/s: ${errors.length} errors, the first: ${errors[0]}`);
  return {
    cpuMicros: (after.cpuMicros - before.cpuMicros) / commands.length,
    p50: percentile(latencies, 0.5),
    p99: percentile(latencies, 0.99),
  };
}

/** The answer must travel in the acknowledgement itself. */
function notStatus(status: number, body: string): string | null {
  return status === 200 && body.includes("pods ready") ? null : `HTTP ${status}: ${body.slice(0, 200)}`;
}
