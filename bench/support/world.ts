// Benchmark process that runs the local Slack with fifty users, and the sample cluster.
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BOT_USER, channel, defaultChannels, defaultUsers, person } from "../../demo/slack/seed.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { benchConfig } from "./bench-config.ts";
import { sampleCluster } from "./sample-cluster.ts";
import { detailOf, servePart } from "./serve-part.ts";

/** What the measured processes are told of the world. */
export interface WorldFacts {
  readonly apiUrl: string;
  /** Takes any answer. The local Slack takes only answers to commands that it sent itself. */
  readonly responseUrl: string;
  readonly botToken: string;
  readonly appToken: string;
  readonly signingSecret: string;
  readonly configFile: string;
  readonly channelId: string;
  readonly users: readonly string[];
}

export interface WorldOptions {
  /** A cluster that is already there, by its kubeconfig; the sample cluster when left out. */
  readonly kubeconfig?: string;
  /** For each of these namespaces, a channel of its own watches it. */
  readonly watched?: readonly string[];
}

const people = 50;

await servePart(async () => {
  const options = detailOf<WorldOptions | null>();
  const directory = mkdtempSync(join(tmpdir(), "countersign-bench-"));
  const users = Array.from({ length: people }, (_, index) => `U0BENCH${String(index).padStart(2, "0")}`);
  const asked = users.map((id) => person({ id, name: id.toLowerCase(), realName: id, title: "", onPage: false }));
  const watches = (options?.watched ?? []).map((namespace, index) => ({ channel: `C0WATCH${index + 100}`, namespace }));
  const watchers = watches.map(({ channel: id }) => channel({ id, name: id.toLowerCase(), members: [BOT_USER] }));
  const channels = [...defaultChannels, ...watchers];
  const slack = await startLocalSlack({ port: 0, limits: "off", users: [...defaultUsers, ...asked], channels });
  const kubeconfig = options?.kubeconfig ?? join(directory, "kubeconfig");
  const cluster = options?.kubeconfig === undefined ? await sampleCluster(kubeconfig) : null;
  const configFile = join(directory, "countersign.yaml");
  writeFileSync(configFile, benchConfig({ directory, kubeconfig, users, watches }));
  const responses = createServer((request, response) => request.resume().on("end", () => response.end("ok")));
  await once(responses.listen(0, "127.0.0.1"), "listening");
  const facts: WorldFacts = {
    apiUrl: slack.apiUrl,
    responseUrl: `http://127.0.0.1:${(responses.address() as AddressInfo).port}/`,
    botToken: slack.botToken,
    appToken: slack.appToken,
    signingSecret: slack.signingSecret,
    configFile,
    channelId: slack.channel("#payments")?.id ?? "",
    users,
  };
  return {
    facts: { ...facts },
    answers: { postsToWatchers: () => watchers.flatMap(({ id }) => slack.messages(id)).length },
    stop: async () => {
      responses.close().closeAllConnections();
      await slack.stop();
      await cluster?.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
});
