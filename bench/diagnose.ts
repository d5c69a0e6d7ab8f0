// Benchmarks `diagnose` of a workload and of a cluster with 5,000 pods: ten concurrent users against one.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";
import type { DiagnoseQuery, DiagnoseResult } from "./support/diagnose.ts";
import { type Part, startPart } from "./support/start-part.ts";
import { inTemporaryDirectory } from "./temporary.ts";

/** Of 250 pods on 25 nodes each. */
const teams = { all: 20, quick: 2 };
const people = Array.from({ length: 10 }, (_, index) => `person-${index}`);
/** What is read is shared for a second: each question is to be a new one. */
const apartMs = 1_100;

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory(async (directory) => {
    const kubeconfig = join(directory, "kubeconfig");
    const count = quick ? teams.quick : teams.all;
    const server = await startPart("big-cluster.ts", { detail: { kubeconfig, teams: count } });
    const bot = await startPart("diagnose.ts", { detail: { kubeconfig } });
    // On a busy machine a question outlasts the second for which reads are shared. So CI counts on a clock that stands still.
    const pass = (ms: number) => (guards ? bot.ask("step", ms) : sleep(ms));
    const failing = `team-${String(count - 1).padStart(2, "0")}`;
    const questions = [
      { name: "workload", workload: `${failing}/checkout` },
      { name: "cluster", workload: null },
    ];
    try {
      const figures: Figure[] = [];
      for (const { name, workload } of questions) {
        const [of, ask, rounds] = [`diagnose.${name}`, requesterOfCase(workload, { bot, server, pass }), quick ? 2 : 9];
        const { counts, times } = await tenAgainstOne(of, ask, {
          rounds,
          warmUp: guards ? 1 : Math.min(rounds + 1, 6),
        });
        figures.push(...counts);
        if (!guards) figures.push(...times);
      }
      return figures;
    } finally {
      for (const part of [bot, server]) await part.stop();
    }
  });
}

type Counted = DiagnoseResult & { readonly calls: number };
type Ask = (who: readonly string[]) => Promise<Counted>;

interface Setting {
  readonly bot: Part;
  readonly server: Part;
  /** Lets time pass for the bot. */
  readonly pass: (ms: number) => Promise<unknown>;
}

function requesterOfCase(workload: string | null, { bot, server, pass }: Setting): Ask {
  return async (who) => {
    await pass(apartMs);
    await server.ask("calls");
    const asked: DiagnoseQuery = { workload, people: who };
    const answered = (await bot.ask("diagnose", asked)) as DiagnoseResult;
    const wrong = answered.says.find((one) => !one.includes("failing: Container checkout ends with exit code"));
    if (wrong !== undefined) throw new Error(`diagnose ${workload} said ${wrong}`);
    return { ...answered, calls: Number(await server.ask("calls")) };
  };
}

/** The ten asked something else in the last half minute, as in an incident; who did not is reviewed first. */
async function tenAgainstOne(
  of: string,
  ask: Ask,
  { rounds, warmUp }: { readonly rounds: number; readonly warmUp: number },
) {
  const one: Counted[] = [];
  const ten: Counted[] = [];
  const first = await ask(people.map((who) => `${of}-${who}`));
  // The ten are reviewed, and code is compiled.
  for (let round = 0; round < warmUp; round += 1) await ask(people);
  for (let round = 0; round < rounds; round += 1) {
    one.push(await ask(people.slice(0, 1)));
    ten.push(await ask(people));
  }
  const against = (key: "calls" | "cpuMs") => ({
    value: medianRatio(
      ten.map((each) => each[key]),
      one.map((each) => each[key]),
    ),
    unit: "ratio",
    bound: atMost(3),
  });
  const calls = median(one.map((each) => each.calls));
  const counts: readonly Figure[] = [
    { name: `${of}.calls`, value: calls, unit: "calls" },
    { name: `${of}.ten-people.calls-against-one`, ...against("calls"), decides: true },
    { name: `${of}.ten-newcomers.calls-against-one`, value: first.calls / calls, unit: "ratio" },
  ];
  const times: readonly Figure[] = [
    { name: `${of}.ten-people.cpu-against-one`, ...against("cpuMs") },
    { name: `${of}.ten-people.held`, value: median(ten.map(({ heldMs }) => heldMs)), unit: "ms", bound: atMost(50) },
  ];
  return { counts, times };
}
