// Starts a test environment in which the bot reaches Kubernetes and Slack's API and socket through fault proxies.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { Bot } from "../../../src/app/bot.ts";
import { freePort } from "../../cluster/ports.ts";
import { type FaultProxy, startFaultProxy } from "../../support/fault-proxy.ts";
import { identitySecrets, startTestEnv, type TestEnv } from "../../support/test-env.ts";
import type { OpenedBackend } from "./backends.ts";

export const links = ["kubernetes", "web api", "socket"] as const;
export type LinkName = (typeof links)[number];

export interface Network {
  readonly testEnv: TestEnv;
  readonly lines: Readonly<Record<LinkName, FaultProxy>>;
  heal(): void;
  startBot(more?: Parameters<TestEnv["startBot"]>[0]): Promise<Bot>;
}

const portOf = (url: string): number => Number(new URL(url).port);

export async function startNetwork(t: TestContext, record: OpenedBackend): Promise<Network> {
  // Where sockets go must be known before Slack is there.
  const socketPort = await freePort();
  const testEnv = await startTestEnv(t, {
    databaseUrl: record.databaseUrl,
    slack: { socketBase: `ws://127.0.0.1:${socketPort}` },
  });
  const socket = await startFaultProxy({ port: portOf(testEnv.slack.url), listenOn: socketPort });
  const webApi = await startFaultProxy({ port: portOf(testEnv.slack.url) });
  const kubernetes = await startFaultProxy({ port: portOf(testEnv.cluster.url) });
  const lines = { kubernetes, "web api": webApi, socket };
  const kubeconfig = join(testEnv.directory, "kubeconfig");
  const through = readFileSync(kubeconfig, "utf8").replaceAll(
    testEnv.cluster.url,
    `http://127.0.0.1:${kubernetes.port}`,
  );
  writeFileSync(kubeconfig, through);
  t.after(() => Promise.all(Object.values(lines).map((line) => line.stop())));
  return {
    testEnv,
    lines,
    heal: () => {
      for (const line of Object.values(lines)) {
        line.heal();
        line.refuse(false);
      }
    },
    startBot: (more = {}) => {
      const { botToken, appToken, apiUrl } = testEnv.slack;
      const api = apiUrl.replace(`:${portOf(testEnv.slack.url)}`, `:${webApi.port}`);
      const { databaseUrl } = record;
      const secrets = { botToken, appToken, signingSecret: null, apiUrl: api, identity: identitySecrets, databaseUrl };
      return testEnv.startBot({ secrets, ...more });
    },
  };
}
