// Starts the demo in this process, with all six people signed in and no limit on how fast they type.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ObjectAccess } from "../../demo/cluster/objects.ts";
import { mergeConfig, signInAll } from "../../demo/say/prepare.ts";
import type { LocalSlack } from "../../demo/slack/local-slack.ts";
import { startDemo } from "../../demo/start.ts";
import { readConfig } from "../../src/cli/settings.ts";
import type { Log } from "../../src/core/ports/log.ts";
import { freePort } from "../cluster/ports.ts";
import { sendCommandUntilSettled } from "./chat.ts";
import { demoClocks } from "./slack-clock.ts";
import { ben } from "./test-env.ts";

export interface SignedInDemo {
  readonly slack: LocalSlack;
  readonly pageUrl: string;
  readonly directory: string;
  readonly objects: ObjectAccess;
  stop(): Promise<void>;
}

const log: Log = { debug() {}, info() {}, warn() {}, error: (text, fields) => console.error(text, fields) };

export async function startSignedInDemo(
  editConfig = (text: string): string => text,
  {
    hasWebPage = false,
    hasDatabase = false,
    isForPeople = false,
    prepare = async (_dataDirectory: string): Promise<void> => undefined,
  } = {},
): Promise<SignedInDemo> {
  const directory = mkdtempSync(join(tmpdir(), "countersign-signed-in-"));
  const ports = { botPort: await freePort(), idpPort: await freePort() };
  const addresses = hasWebPage ? { ...ports, pagerPort: await freePort() } : ports;
  const file = join(directory, "countersign.yaml");
  writeFileSync(file, editConfig(mergeConfig(directory, addresses, null, { hasDatabase }).text), { mode: 0o600 });
  await signInAll(readConfig(file).dataDirectory, addresses, log);
  await prepare(readConfig(file).dataDirectory);
  const demo = await startDemo({
    directory,
    fresh: false,
    port: 0,
    kubeconfig: null,
    context: null,
    isFast: true,
    isForPeople,
    ...demoClocks(),
    log,
  });
  await demo.slack.waitForConnections(1, 60_000);
  await sendCommandUntilSettled(demo, ben, "status", /Still loading/);
  assert.ok(demo.sample);
  return {
    directory,
    objects: demo.sample.objects,
    slack: demo.slack,
    pageUrl: demo.pageUrl,
    async stop() {
      await demo.stop();
      rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}
