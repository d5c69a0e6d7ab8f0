// Sends the built program fifty commands a second, with changes and watched releases among them, on a fast clock and with
// small caches. It records the memory and the open handles each minute. CI does not run it.
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { request } from "undici";
import { until } from "../test/cluster/until.ts";
import type { Teardown } from "../test/support/test-env.ts";
import { type BenchOptions, soakMinutes, soakSpeed } from "./benchmark.ts";
import { builtProgram } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { type Shipped, startShipped } from "./shipped.ts";
import { signedCommand } from "./signed-command.ts";
import { withSmallCaches } from "./soak-caches.ts";
import { fillMinutes, type Sample, soakFigures } from "./soak-figures.ts";
import type { Round } from "./support/change-load.ts";
import type { SoakFacts } from "./support/soak-world.ts";
import { type Part, startPart } from "./support/start-part.ts";
import { inTemporaryDirectory, withTeardown } from "./temporary.ts";

// Every minute and second here is the bot's.
const perSecond = 50;
const senders = 3;
/** The fast clock shortens Slack's three seconds, and a busy machine then misses a few. */
const maxLateShare = 0.001;
/** Of each minute. Slack's rates apply, and allow not many more. */
const changes: Round = { lanes: 2, changesPerLane: 2 };
const voteAfterMs = 3_000;
const releasesPerMinute = 6;
/** After a minute's commands, until their answers have gone out. */
const quietMs = 8_000;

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

interface Soak {
  readonly world: Part;
  readonly bot: Shipped;
  readonly facts: SoakFacts & { readonly now: () => number };
  readonly sampleFile: string;
  /** The bot's clock and timers run so many times as fast as the system's. */
  readonly speed: number;
}

export function measure({
  minutes = soakMinutes,
  speed = soakSpeed,
  profile,
}: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory((directory) =>
    withTeardown(async (t) => {
      const soak = await start(t, directory, speed);
      const { world, bot } = soak;
      let late = 0;
      const samples: Sample[] = [];
      if (profile !== undefined) await mkdir(profile, { recursive: true });
      for (let minute = 1; minute <= minutes; minute += 1) {
        const round: Round = { ...changes, voteAfterMs: voteAfterMs / speed };
        // Before the commands: a form must open within three seconds, which a busy machine misses beside them.
        await world.ask("play", round);
        const [lateNow] = await Promise.all([sendCommands(soak, minute), release(soak)]);
        late += lateNow;
        await sleep(quietMs / speed);
        const hasSnapshot = profile !== undefined && [fillMinutes + 1, minutes].includes(minute);
        samples.push(await takeSample(soak, hasSnapshot ? join(profile, `minute-${minute}.heapsnapshot`) : null));
      }
      const posts = Number(await world.ask("postsToWatchers"));
      if (posts === 0) throw new Error("no watch posted anything");
      return [
        ...soakFigures(samples),
        {
          name: "soak.late-answers",
          value: late,
          unit: "count",
          bound: atMost(speed === 1 ? 0 : minutes * perSecond * 60 * maxLateShare),
          decides: true,
        },
        { name: "soak.peak-memory", value: bot.peakBytes() / 1_000_000, unit: "MB" },
        { name: "soak.watch-posts", value: posts, unit: "messages" },
      ];
    }),
  );
}

async function start(t: Teardown, directory: string, speed: number): Promise<Soak> {
  const cli = withSmallCaches(await builtProgram(), join(directory, "program"));
  const preload = (file: string): string => `--import=${new URL(`support/${file}`, import.meta.url).href}`;
  const origin = Date.now();
  const clock = { SOAK_SPEED: String(speed), SOAK_ORIGIN: String(origin) };
  const detail = { directory, lanes: changes.lanes, speed };
  const world = await startPart("soak-world.ts", { detail, execArgv: [preload("fast-clock.mjs")], env: clock });
  t.after(world.stop);
  const facts = { ...(world.ready as unknown as SoakFacts), now: () => origin + (Date.now() - origin) * speed };
  const sampleFile = join(directory, "sample.json");
  const bot = await startShipped(cli, facts.configFile, {
    SLACK_API_URL: facts.apiUrl,
    SLACK_BOT_TOKEN: facts.botToken,
    SLACK_SIGNING_SECRET: facts.signingSecret,
    NODE_OPTIONS: `--expose-gc ${preload("fast-clock.mjs")} ${preload("soak-probe.mjs")}`,
    ...clock,
    SOAK_SAMPLE: sampleFile,
  });
  t.after(bot.stop);
  return { world, bot, facts, sampleFile, speed };
}

async function release({ world, speed }: Soak): Promise<void> {
  for (let count = 0; count < releasesPerMinute; count += 1) {
    await world.ask("release");
    await sleep(60_000 / releasesPerMinute / speed);
  }
}

/**
 * Returns how many were acknowledged too late. Each sender waits for its answer, so a busy machine makes the minute
 * longer and does not queue its work.
 */
async function sendCommands({ facts, speed }: Soak, minute: number): Promise<number> {
  let late = 0;
  const count = perSecond * 60;
  const startedAt = performance.now();
  const send = async (first: number): Promise<void> => {
    for (let index = first; index < count; index += senders) {
      const earlyMs = startedAt + (index * 1_000) / perSecond / speed - performance.now();
      if (earlyMs > 0) await sleep(earlyMs);
      const number = (minute - 1) * count + index;
      const text = number % asksEvery === 0 ? "restart cart because of the hour" : (texts[number % texts.length] ?? "");
      const { statusCode, body } = await request(facts.url, { method: "POST", ...signedCommand(facts, text, number) });
      await body.dump();
      // Bolt answers 404 for a request that was not acknowledged in time.
      if (statusCode === 404) late += 1;
      else if (statusCode !== 200) throw new Error(`${text} was answered with HTTP ${statusCode}`);
    }
  };
  await Promise.all(Array.from({ length: senders }, (_, first) => send(first)));
  return late;
}

/** `snapshot` is the file for a snapshot of the main thread's heap. */
async function takeSample({ bot, sampleFile }: Soak, snapshot: string | null): Promise<Sample> {
  for (const file of [sampleFile, `${sampleFile}.snapshot`]) await rm(file, { force: true });
  if (snapshot !== null) await writeFile(`${sampleFile}.snapshot`, snapshot);
  process.kill(bot.pid, "SIGUSR2");
  const text = await until({ what: "a sample", withinMs: 120_000 }, () => readFile(sampleFile, "utf8"));
  return JSON.parse(text) as Sample;
}
