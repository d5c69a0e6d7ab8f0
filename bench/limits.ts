// Measures peak memory and the longest main-thread block of the built program for inputs at and past each limit.
// The program's heap is capped.
import type { BenchOptions } from "./benchmark.ts";
import { builtProgram } from "./compile.ts";
import { atMost, type Figure } from "./figure.ts";
import { type CappedBot, startCappedBot } from "./limits/capped-bot.ts";
import { clusterInputs, helmInputs, qualityInputs } from "./limits/cluster-inputs.ts";
import { alertInputs, mcpInputs, slackInputs, webhookInputs } from "./limits/http-inputs.ts";
import { type Inputs, type Services, startServices } from "./limits/services.ts";
import { operatorInputs, policyInputs, systemInputs } from "./limits/system-inputs.ts";

const maxMemoryMi = 512;
const maxHoldMs = 250;
/** Its pause comes once in a process, whatever the input. */
const loadsLibraries = "mcp.first-call";

/** Each group gets a process of its own. Alerts come last, since their incidents leave work for the next process. */
const groups: Readonly<Record<string, Inputs>> = {
  mcp: mcpInputs,
  webhooks: { ...slackInputs, ...webhookInputs },
  helm: helmInputs,
  systems: { ...policyInputs, ...systemInputs, ...qualityInputs },
  operators: operatorInputs,
  cluster: clusterInputs,
  alerts: alertInputs,
};

/** Far from the limit of memory, and so left out of `--quick`. */
const onlyHolds = ["systems"];

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  const program = await builtProgram();
  const around = await startServices();
  const figures: Figure[] = [];
  try {
    for (const [name, inputs] of Object.entries(groups)) {
      if (quick && onlyHolds.includes(name)) continue;
      around.configure(name === "systems" ? 1_000 : 0);
      const bot = await startCappedBot(program, around, name === "webhooks" ? "http" : "socket");
      figures.push(...(await measureGroup({ name, inputs }, around, bot).finally(() => bot.stop())));
    }
  } finally {
    await around.stop();
  }
  const worst = (unit: string) => Math.max(...figures.filter((one) => one.unit === unit).map(({ value }) => value));
  const all: readonly Figure[] = [
    ...figures,
    { name: "limits.peak-memory", value: worst("Mi"), unit: "Mi", bound: atMost(maxMemoryMi), decides: true },
    { name: "limits.longest-hold", value: worst("ms"), unit: "ms" },
  ];
  return guards ? all.filter(({ unit }) => unit === "Mi") : all;
}

async function measureGroup(
  group: { readonly name: string; readonly inputs: Inputs },
  around: Services,
  bot: CappedBot,
): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  let usage = await bot.usage();
  for (const [name, send] of Object.entries(group.inputs)) {
    await Promise.race([send(around), bot.died]).catch((error: unknown) => {
      throw new Error(`${name}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
    });
    usage = await bot.usage();
    const hold: Figure = { name: `limits.${name}.hold`, value: usage.holdMs, unit: "ms" };
    figures.push(name === loadsLibraries ? hold : { ...hold, bound: atMost(maxHoldMs) });
  }
  return [...figures, { name: `limits.${group.name}.peak-memory`, value: usage.peakMi, unit: "Mi" }];
}
