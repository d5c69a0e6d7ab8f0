// Times keys and output through recorded shells and through kubectl in turns, and votes beside twenty shells.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Message } from "../../demo/slack/records.ts";
import { busyboxLayer, layerOf, pushImage } from "../../test/node/images.ts";
import { findBotProcess } from "../../test/node/installed/bot-process.ts";
import { checkoutManifest } from "../../test/node/installed/company.ts";
import type { startCompanyWithTerminal } from "../../test/node/terminal/company.ts";
import { requestIn, sendCommand } from "../../test/support/chat.ts";
import { actionIdOf, ana, ben } from "../../test/support/test-env.ts";
import { peakBytesOf } from "../processes.ts";
import { median } from "../statistics.ts";
import { startTimedTerminal, type TimedTerminal } from "./timed-terminal.ts";

type Company = Awaited<ReturnType<typeof startCompanyWithTerminal>>;
type Pair = Record<"shell" | "kubectl", number[]>;

export interface ShellRounds {
  readonly echoMs: Pair;
  readonly outputMs: Pair;
  readonly addedBytes: number;
  readonly voteMs: Record<"alone" | "beside", readonly number[]>;
}

const rounds = 5;
const keysPerRound = 200;
const votes = 8;
const logBytes = 10_000_000;
const exec = "exec -it deploy/logs -n shop -- sh";
const prompt = /\/ \$ /;

export async function measureShells(company: Company): Promise<ShellRounds> {
  await startWorkload(company);
  await company.change("grant me recorded-shell on shop for 1h because we measure");

  // First, so that no earlier load has made the process larger already.
  const twenty = await measureTwenty(company);

  const echoMs: Pair = { shell: [], kubectl: [] };
  const outputMs: Pair = { shell: [], kubectl: [] };
  for (let round = 0; round < rounds; round += 1)
    for (const way of ["shell", "kubectl"] as const) {
      const terminal = await (way === "shell" ? openShell(company) : openKubectl(company));
      echoMs[way].push(await timeEcho(terminal));
      outputMs[way].push(await timeOutput(terminal));
      await terminal.exit("exit\r");
    }

  return { echoMs, outputMs, ...twenty };
}

/** The lines differ as those of an access log do, so that they compress no better. */
async function startWorkload({ cwd, run, testBed }: Company): Promise<void> {
  let log = "";
  for (let line = 0; log.length < logBytes; line += 1) {
    const time = new Date(1_800_000_000_000 + line * 37).toISOString();
    const request = { time, trace: crypto.randomUUID(), path: `/orders/${(line * 7_919) % 100_003}`, status: 200 };
    log += `${JSON.stringify(request)}\n`;
  }

  const layers = [busyboxLayer(), layerOf({ "/www/index.html": "logs", "/log": log })];
  await pushImage("checkout:logs", layers, { Cmd: ["httpd", "-f", "-p", "8080", "-h", "/www"], User: "1000" });
  writeFileSync(join(cwd, "logs.yaml"), checkoutManifest("logs").replaceAll(": checkout", ": logs"));
  await run(`${testBed} apply -f logs.yaml; ${testBed} -n shop rollout status deployment/logs --timeout=2m`);
}

async function openShell({ laptop, say }: Company): Promise<TimedTerminal> {
  const terminal = startTimedTerminal(`countersign ops kubectl ${exec}`, laptop);
  const { match } = await terminal.exchange("", /login shell \S+(?=\s)/);
  await say(`ana: ${match[0]}`);
  await terminal.exchange("", prompt);
  return terminal;
}

/** The test bed's admin is exempt from enforcement. */
async function openKubectl({ laptop, testBed }: Company): Promise<TimedTerminal> {
  const terminal = startTimedTerminal(`${testBed} ${exec}`, laptop);
  await terminal.exchange("", prompt);
  return terminal;
}

async function timeEcho(terminal: TimedTerminal): Promise<number> {
  const times: number[] = [];
  for (let key = 0; key < keysPerRound; key += 1) {
    times.push((await terminal.exchange("x", /x/)).tookMs);
    await pause(20);
  }

  await terminal.exchange("\x03", prompt);
  return median(times);
}

async function timeOutput(terminal: TimedTerminal): Promise<number> {
  const { tookMs, bytes } = await terminal.exchange(`cat${" /log".repeat(10)}; echo "end $?"\r`, /end 0/);
  if (bytes < 10 * logBytes) throw new Error(`only ${bytes} bytes arrived`);
  return tookMs;
}

async function measureTwenty(company: Company): Promise<Pick<ShellRounds, "addedBytes" | "voteMs">> {
  await timeVotes(company);
  const alone = await timeVotes(company);

  // Resets the peak of the resident memory: proc_pid_clear_refs(5).
  const bot = findBotProcess();
  writeFileSync(`/proc/${bot}/clear_refs`, "5");
  const before = Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${bot}/status`, "utf8"))?.[1]) * 1_024;

  const terminals: TimedTerminal[] = [];
  while (terminals.length < 20) terminals.push(await openShell(company));
  for (const terminal of terminals) await terminal.exchange("top -d 1\r", /PID/);

  const beside = await timeVotes(company);
  const addedBytes = peakBytesOf(bot) - before;

  for (const terminal of terminals) {
    await terminal.exchange("q", prompt);
    await terminal.exit("exit\r");
  }
  return { addedBytes, voteMs: { alone, beside } };
}

/** Each from its button to the answer to its form. */
async function timeVotes({ slack }: Company): Promise<readonly number[]> {
  const times: number[] = [];

  while (times.length < votes) {
    const id = requestIn(await sendCommand({ slack }, ana, "restart checkout because we measure"));
    const isCard = ({ text, blocks }: Message) => text.includes(id) && JSON.stringify(blocks).includes("open-approve");
    const card = await slack.waitUntil(() => slack.messages("#approvals").find(isCard), `the card of ${id}`, 15_000);
    // By then the bot has finished with the request.
    await pause(300);

    const startedAt = performance.now();
    await slack.as(ben).click({ channel: card.channel, ts: card.ts }, actionIdOf(card, "open-approve"));
    await slack.waitForModal(ben);
    const outcome = await slack.as(ben).submit({});
    times.push(performance.now() - startedAt);

    if (!outcome.ok) throw new Error(`the vote was not taken: ${JSON.stringify(outcome)}`);
    while (slack.modalsOf(ben).length > 0) await slack.as(ben).closeModal();
    await sendCommand({ slack }, ana, `cancel ${id}`);
  }
  return times;
}
