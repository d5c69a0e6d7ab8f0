// Benchmark process around the soaked bot: the local Slack in HTTP mode, and a cluster whose watched pods keep changing.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { deployment, namespace } from "../../demo/cluster/seed/workload.ts";
import { systemClock } from "../../demo/slack/clock.ts";
import { BOT_USER, channel, person } from "../../demo/slack/seed.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { freePorts } from "../../test/cluster/ports.ts";
import { grantPrinted } from "../../test/support/linked.ts";
import { benchConfig } from "./bench-config.ts";
import { makeLoad, type Round } from "./change-load.ts";
import { changeWorkspace, putLanes } from "./change-workspace.ts";
import { sampleCluster } from "./sample-cluster.ts";
import { detailOf, servePart } from "./serve-part.ts";
import { dropOldestEvents, fillEvents } from "./steady-events.ts";
import type { WorldFacts } from "./world.ts";

export interface SoakWorldOptions {
  readonly directory: string;
  readonly lanes: number;
  /** Of this process's clock and timers. */
  readonly speed: number;
}

export interface SoakFacts extends Omit<WorldFacts, "responseUrl"> {
  /** Where the bot takes Slack's requests. */
  readonly url: string;
}

const teams = ["team-a", "team-b", "team-c"];
const namespaces = [...teams, "shop"];
/** Two channels watch each namespace. The approved changes are in shop. */
const watches = namespaces.flatMap((name, index) =>
  ["A", "B"].map((letter) => ({ channel: `C0WATCH${index}${letter}`, namespace: name })),
);

await servePart(async () => {
  const { directory, lanes, speed } = detailOf<SoakWorldOptions>();
  const { seed, requesters, teamChannels } = changeWorkspace(lanes, lanes);
  const users = Array.from({ length: 50 }, (_, index) => `U0BENCH${String(index).padStart(2, "0")}`);
  const asking = users.map((id) => person({ id, name: id.toLowerCase(), realName: id, title: "", onPage: false }));
  const watchers = watches.map(({ channel: id }) => channel({ id, name: id.toLowerCase(), members: [BOT_USER] }));
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}/slack/events`;
  // Slack's three seconds stay real ones. Its clock catches up with the fast one before each minute's changes.
  const realMs = (): number => performance.now() / speed;
  let aheadMs = Date.now() - realMs();
  const slack = await startLocalSlack({
    ...seed,
    clock: { now: () => Math.round(realMs() + aheadMs), after: (ms, run) => systemClock.after(ms * speed, run) },
    port: 0,
    limits: "off",
    http: { requestUrl: url },
    users: [...seed.users, ...asking],
    channels: [...seed.channels, ...watchers],
  });
  const [kubeconfig, configFile] = [join(directory, "kubeconfig"), join(directory, "countersign.yaml")];
  const cluster = await sampleCluster(kubeconfig);
  const config = benchConfig({ directory, kubeconfig, users: [...users, ...requesters], watches });
  writeFileSync(configFile, config.replace("http:\n  port: 0", `http:\n  port: ${port}`));
  await grantPrinted(cluster, configFile, []);
  putLanes(cluster, lanes);
  for (const name of teams) cluster.objects.put(namespace(name, {}));
  let releases = 0;
  /** The next team's workload gets another image, and so three new pods. */
  const release = (): void => {
    const image = `registry.acme.example/shop/web:v${100 + releases}`;
    cluster.objects.put(
      deployment({ namespace: teams[releases % teams.length] ?? "", name: "web", image, replicas: 3 }),
    );
    releases += 1;
    for (const name of namespaces) dropOldestEvents(cluster.objects, name);
  };
  for (const _ of teams) release();
  for (const name of namespaces) fillEvents(cluster.objects, name);
  const { apiUrl, botToken, appToken, signingSecret } = slack;
  const channelId = slack.channel("#payments")?.id ?? "";
  const facts: SoakFacts = {
    url,
    apiUrl,
    botToken,
    appToken,
    signingSecret,
    configFile,
    channelId,
    users,
  };
  const play = makeLoad(slack, teamChannels, sleep);
  return {
    facts: { ...facts },
    answers: {
      release,
      play: (detail) => {
        aheadMs = Date.now() - realMs();
        return play(detail as Round);
      },
      postsToWatchers: () => watchers.flatMap(({ id }) => slack.messages(id)).length,
    },
    stop: async () => {
      await slack.stop();
      await cluster.stop();
    },
  };
});
