// Starts a bot on the clusters east and west, each behind a gateway, and renames them with or without a card.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { runDoctor } from "../../src/cli/doctor.ts";
import { withDrills } from "./drills.ts";
import { startGateway, startTwin } from "./gateway.ts";
import { clusterNamesOf, seedCatalogue, startGrantsTestEnv } from "./grants.ts";
import { JumpClock } from "./jump-clock.ts";
import { grantPrinted } from "./linked.ts";
import { noRateLimit } from "./runbooks.ts";
import { withWatches } from "./watches.ts";

/** A configured name, the kubeconfig that it gets, and its environment. */
export type Entry = readonly [name: string, kubeconfig: "east" | "west", environment?: string];

export type TwoClusters = Awaited<ReturnType<typeof startTwoClusters>>;

const more = `schedules: { account: watches }\nlimits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;

export async function startTwoClusters(t: TestContext, config = (text: string): string => text) {
  const testEnv = await startGrantsTestEnv(t, (text) => config(withWatches(withDrills(text)) + more));
  const { directory, configFile, cluster: east } = testEnv;
  const west = await startTwin(t);
  seedCatalogue(west);
  for (const cluster of [east, west]) await grantPrinted(cluster, configFile, []);
  const gateway = await startGateway(t, join(directory, "east"), east);
  await startGateway(t, join(directory, "west"), west);
  const configure = (...entries: readonly Entry[]): void => {
    const clusters = entries.map(([name, file, environment = "live"], index) => ({
      name,
      environment,
      kubeconfig: join(directory, file),
      default: index === 0,
    }));
    const text = readFileSync(configFile, "utf8");
    writeFileSync(configFile, text.replace(/^clusters:.*?(?=^channels:)/ms, `clusters: ${JSON.stringify(clusters)}\n`));
  };
  const clock = new JumpClock();
  const start = () => testEnv.startBot({ clock, clusterNamesOf, pace: noRateLimit });
  const restart = async (): Promise<void> => {
    await testEnv.stopBot();
    await start();
  };
  const doctor = async (): Promise<string> => {
    const lines: string[] = [];
    await runDoctor({ file: configFile, env: {}, write: (text) => lines.push(text) });
    return lines.join("").replaceAll(/\s+/g, " ");
  };
  const acceptOnMachine = async (): Promise<void> => {
    const digest = /policy sha256:([0-9a-f]{64})/.exec(await doctor())?.[1];
    writeFileSync(join(directory, "data", "accept-policy"), `accept ${digest}`);
    await restart();
  };
  configure(["east", "east"], ["west", "west"]);
  await start();
  await testEnv.idle();
  return { testEnv, clock, east, west, gateway, configure, restart, doctor, acceptOnMachine };
}
