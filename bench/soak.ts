// Sends the built program fifty commands a second, with changes and watched releases among them, and records its
// memory and open handles each minute. CI does not run it.
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../test/cluster/until.ts";
import type { BenchOptions } from "./benchmark.ts";
import { builtProgram } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { openLoop } from "./open-loop.ts";
import { type Shipped, startShipped } from "./shipped.ts";
import { signedCommand } from "./signed-command.ts";
import { median, percentile, slope } from "./statistics.ts";
import type { Round } from "./support/change-load.ts";
import type { SoakFacts } from "./support/soak-world.ts";
import { type Part, startPart } from "./support/start-part.ts";
import { totalOf } from "./support/work.ts";
import { inTemporaryDirectory, withTeardown } from "./temporary.ts";

const perSecond = 50;
/** Of each minute. Slack's rates apply, and allow not many more. */
const changes: Round = { lanes: 2, changesPerLane: 2, voteAfterMs: 3_000 };
const releasesPerMinute = 6;
/** After a minute's commands, until connections that are only kept open for the next have ended. */
const quietMs = 8_000;
/** Of the whole time, so much is the end that counts: before that, caches fill and code is compiled. */
const counted = 2 / 3;

/** Looking around, planning, and asking for what then waits. */
const texts = [
  ...Array.from({ length: 20 }, () => "status"),
  "status shop",
  "status checkout",
  "approvals",
  "get pods -n shop",
  "describe checkout",
  "events checkout",
  "scale cart 3 --dry-run",
  "restart cart --dry-run",
  "history checkout",
  "help scale",
  "why r-0000000",
  "grants",
] as const;
const asksEvery = 500;

interface Sample {
  readonly heapBytes: number;
  readonly residentBytes: number;
  /** The program's share of it: code that has become hot goes on being compiled for longer than half an hour. */
  readonly codeBytes: number;
  /** Sockets, timers and whatever else keeps a process alive. */
  readonly kinds: Readonly<Record<string, number>>;
}

export function measure({ minutes = 30 }: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory((directory) =>
    withTeardown(async (t) => {
      const cli = await builtProgram();
      const world = await startPart("soak-world.ts", { detail: { directory, lanes: changes.lanes } });
      t.after(world.stop);
      const facts = world.ready as unknown as SoakFacts;
      const sampleFile = join(directory, "sample.json");
      const bot = await startShipped(cli, facts.configFile, {
        SLACK_API_URL: facts.apiUrl,
        SLACK_BOT_TOKEN: facts.botToken,
        SLACK_SIGNING_SECRET: facts.signingSecret,
        NODE_OPTIONS: `--expose-gc --import ${new URL("support/soak-probe.mjs", import.meta.url).href}`,
        SOAK_SAMPLE: sampleFile,
      });
      t.after(bot.stop);
      const samples: Sample[] = [];
      const latencies: number[] = [];
      for (let minute = 0; minute < minutes; minute += 1) {
        const [answered] = await Promise.all([oneMinute(facts, minute), world.ask("play", changes), release(world)]);
        latencies.push(...answered);
        await sleep(quietMs);
        samples.push(await sampleOf(bot, sampleFile));
      }
      const posts = Number(await world.ask("postsToWatchers"));
      if (posts === 0) throw new Error("no watch posted anything");
      return [
        ...figuresOf(samples, latencies),
        { name: "soak.peak-memory", value: bot.peakBytes() / 1_000_000, unit: "MB" },
        { name: "soak.watch-posts", value: posts, unit: "messages" },
      ];
    }),
  );
}

async function release(world: Part): Promise<void> {
  for (let count = 0; count < releasesPerMinute; count += 1) {
    await world.ask("release");
    await sleep(60_000 / releasesPerMinute);
  }
}

async function oneMinute(facts: SoakFacts, minute: number): Promise<readonly number[]> {
  const count = perSecond * 60;
  const commands = Array.from({ length: count }, (_, index) => {
    const number = minute * count + index;
    const text = number % asksEvery === 0 ? "restart cart because of the hour" : (texts[number % texts.length] ?? "");
    return signedCommand(facts, text, number);
  });
  const wrong = (status: number): string | null => (status === 200 ? null : `HTTP ${status}`);
  const { latencies, errors } = await openLoop({ url: facts.url, perSecond, commands, wrong });
  if (errors.length > 0) throw new Error(`${errors.length} commands were not answered, the first: ${errors[0]}`);
  return latencies;
}

async function sampleOf({ pid }: Shipped, file: string): Promise<Sample> {
  await rm(file, { force: true });
  process.kill(pid, "SIGUSR2");
  return JSON.parse(await until({ what: "a sample", withinMs: 30_000 }, () => readFile(file, "utf8"))) as Sample;
}

function figuresOf(samples: readonly Sample[], latencies: readonly number[]): readonly Figure[] {
  const end = samples.slice(-Math.max(2, Math.round(samples.length * counted)));
  const growth = slope(end.map(({ heapBytes }) => heapBytes)) / 1_000;
  const ofCode = slope(end.map(({ codeBytes }) => codeBytes)) / 1_000;
  const half = Math.ceil(end.length / 2);
  const opened = (part: readonly Sample[]): number => median(part.map(({ kinds }) => totalOf(kinds)));
  const more = opened(end.slice(-half)) - opened(end.slice(0, half));
  const kinds = Object.entries(end.at(-1)?.kinds ?? {});
  return [
    ...samples.map(({ heapBytes }, index) => ({
      name: `soak.minute-${String(index + 1).padStart(2, "0")}.heap`,
      value: heapBytes / 1_000_000,
      unit: "MB",
    })),
    { name: "soak.resident-growth", value: slope(end.map((one) => one.residentBytes)) / 1_000, unit: "kB/minute" },
    { name: "soak.answer-p99", value: percentile(latencies, 0.99), unit: "ms" },
    ...kinds.map(([kind, count]) => ({ name: `soak.open.${kind}`, value: count, unit: "open" })),
    { name: "soak.heap-growth.of-code", value: ofCode, unit: "kB/minute" },
    { name: "soak.heap-growth", value: growth, unit: "kB/minute", bound: atMost(50) },
    // Compiled code and capped caches still grow after half an hour. A leak of 100 bytes a command comes on top, and exceeds this.
    { name: "soak.guard", value: growth, unit: "kB/minute", bound: atMost(400), decides: true },
    // Two come and go with what the bot does by itself.
    { name: "soak.open-growth", value: more, unit: "open", bound: atMost(2), decides: true },
  ];
}
