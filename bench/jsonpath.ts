// Benchmarks a JSONPath over 5,000 pods on the whole bot against kubectl: its time, its memory, and votes meanwhile.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LocalSlack } from "../demo/slack/local-slack.ts";
import { startLocalSlack } from "../demo/slack/start.ts";
import { sendCommandUntilSettled } from "../test/support/chat.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { findKubectl, timeKubectl } from "./kubectl.ts";
import { median, medianRatio } from "./statistics.ts";
import { benchConfig } from "./support/bench-config.ts";
import { loadTeamOf, makeLoad } from "./support/change-load.ts";
import { changeWorkspace } from "./support/change-workspace.ts";
import { repeatDuring } from "./support/repeat-during.ts";
import { type Part, startPart } from "./support/start-part.ts";
import { inTemporaryDirectory } from "./temporary.ts";

const shape = { namespaces: 20, workloads: 10, podsPerWorkload: 25 };
const template =
  '{range .items[*]}{.metadata.name}{"\\t"}{.spec.containers[*].image}{"\\t"}{.status.phase}{"\\n"}{end}';
const reader = loadTeamOf(1).asker;

export function measure({ quick }: BenchOptions): Promise<readonly Figure[]> {
  return inTemporaryDirectory(async (directory) => {
    const [kubeconfig, large, configFile] = [
      join(directory, "small"),
      join(directory, "large"),
      join(directory, "bot.yaml"),
    ];
    const { seed, requesters, teamChannels } = changeWorkspace(2, 1);
    const [slack, ...servers] = await Promise.all([
      startLocalSlack({ port: 0, limits: "off", ...seed }),
      startPart("kube-server.ts", { detail: { ...shape, kubeconfig: large } }),
      startPart("change-cluster.ts", { detail: { kubeconfig, lanes: 1 } }),
    ]);
    writeFileSync(configFile, benchConfig({ directory, kubeconfig, more: { large }, users: requesters }));
    const { apiUrl, botToken, appToken } = slack;
    const bot = await startPart("replica.ts", {
      detail: { configFile, apiUrl, botToken, appToken, databaseUrl: null },
    });
    try {
      await slack.waitForConnections(1);
      await sendCommandUntilSettled({ slack }, reader, "status large:", /^(?!.*5000 of 5000)/s);
      const rounds = quick ? 3 : 9;
      const play = makeLoad(slack, teamChannels, sleep);
      const vote = async () => (await play({ lanes: 1, changesPerLane: rounds })).voteMs;
      return [
        await addedMemory(slack, bot),
        ...(await againstKubectl(slack, { kubeconfig: large, cache: join(directory, "cache") }, rounds)),
        ...(await votesMeanwhile(slack, vote)),
      ];
    } finally {
      for (const part of [bot, ...servers, slack]) await part.stop();
    }
  });
}

/** From the command until Slack has the whole file. */
async function read(slack: LocalSlack): Promise<{ readonly tookMs: number; readonly text: string }> {
  const files = () => slack.directMessages(reader).flatMap((message) => message.files);
  const [earlier, startedAt] = [files().length, performance.now()];
  await slack.as(reader).command("#general", "/ops", `kubectl get pods -A --context large -o jsonpath='${template}'`);
  const text = String(slack.file(await slack.waitUntil(() => files()[earlier], "the file", 60_000))?.content);
  if (text.split("\n").length !== 5_001) throw new Error(`the file begins with ${text.slice(0, 300)}`);
  return { tookMs: performance.now() - startedAt, text };
}

async function addedMemory(slack: LocalSlack, bot: Part): Promise<Figure> {
  await bot.heapBytes();
  const before = (await bot.usage()).rssBytes;
  const samples = [before];
  await repeatDuring(read(slack), () => sleep(10).then(async () => samples.push((await bot.usage()).rssBytes)));
  return {
    name: "jsonpath.added-memory",
    value: (Math.max(...samples) - before) / 2 ** 20,
    unit: "MB",
    bound: atMost(100),
  };
}

async function againstKubectl(
  slack: LocalSlack,
  files: { readonly kubeconfig: string; readonly cache: string },
  rounds: number,
): Promise<readonly Figure[]> {
  const kubectl = findKubectl();
  if (kubectl === null) {
    process.stdout.write("# no kubectl on PATH: nothing to compare jsonpath with. Install it, or set KUBECTL.\n");
    return [];
  }
  const [ours, theirs]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    const { tookMs, text } = await read(slack);
    ours.push(tookMs);
    theirs.push(
      await timeKubectl(kubectl, { ...files, args: ["get", "pods", "-A", `-ojsonpath=${template}`], says: text }),
    );
  }
  return [
    { name: "jsonpath.countersign", value: median(ours), unit: "ms" },
    { name: "jsonpath.kubectl", value: median(theirs), unit: "ms" },
    { name: "jsonpath.against-kubectl", value: medianRatio(ours, theirs), unit: "ratio", bound: atMost(1) },
  ];
}

/** A vote that waited for a read would take half of one, on average. */
async function votesMeanwhile(slack: LocalSlack, vote: () => Promise<readonly number[]>): Promise<readonly Figure[]> {
  const reads: number[] = [];
  const alone = median(await vote());
  const meanwhile = median(await repeatDuring(vote(), async () => reads.push((await read(slack)).tookMs)));
  return [
    { name: "jsonpath.vote.alone", value: alone, unit: "ms" },
    { name: "jsonpath.vote.meanwhile", value: meanwhile, unit: "ms" },
    {
      name: "jsonpath.vote.delay-against-read",
      value: (meanwhile - alone) / median(reads),
      unit: "ratio",
      bound: atMost(0.1),
    },
  ];
}
