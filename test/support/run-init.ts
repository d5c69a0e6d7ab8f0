// Runs `countersign init` beside a test's bot, and starts that bot with only what `init` wrote.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { parse, stringify } from "yaml";
import { runCli } from "../cli/capture.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { noRateLimit } from "./runbooks.ts";
import type { BotEnv } from "./test-env.ts";

/** Ana asks, and Ben or Chloe approves. */
export const firstRun =
  "init --runs-on machine --policy one-approval --name production --with none --engineers ana --approvers ben,chloe --approvals-channel platform-approvals";

export function initFolder(t: TestContext, env: BotEnv, kubeconfig: string) {
  const folder = temporaryDirectory(t);
  const { slack } = env;
  const variables = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const configFile = join(folder, "countersign.yaml");
  const { http, operations } = parse(readFileSync(env.configFile, "utf8"));
  const readConfig = () => parse(readFileSync(configFile, "utf8"));
  const cli = (line: string) => {
    const ofInit = line.startsWith("init") ? ["--no-input", "--overwrite", "--kubeconfig", kubeconfig] : [];
    return runCli([...line.split(/\s+/), ...ofInit, "--config", configFile], variables);
  };
  return {
    cli,
    async run(line: string): Promise<string> {
      const { code, out, err } = await cli(line);
      assert.equal(code, 0, out + err);
      return out;
    },
    rbac: (): string => readFileSync(join(folder, "rbac-production.yaml"), "utf8"),
    read: (name: string): string => readFileSync(join(folder, name), "utf8"),
    readConfig,
    writeConfig: (config: object): void => writeFileSync(configFile, stringify(config)),
    /** An empty store accepts the configuration without an approval. */
    async restartBot(options: Parameters<BotEnv["startBot"]>[0] = {}) {
      await env.stopBot();
      const [dataDirectory, checkpoints] = [join(env.directory, "data"), join(env.directory, "checkpoints")];
      for (const path of [dataDirectory, checkpoints]) rmSync(path, { recursive: true, force: true });
      const config = { ...readConfig(), http, operations, dataDirectory, audit: { checkpoints } };
      writeFileSync(env.configFile, stringify(config));
      return env.startBot({ pace: noRateLimit, ...options });
    },
  };
}

/** The command that a refusal names, without the program's name. */
export function printedCommand(answer: string): string {
  const [, command] = /`countersign (init --add kind [^`]+)`/.exec(answer) ?? [];
  assert.ok(command !== undefined, answer);
  return command;
}

export const listOf = (...items: readonly object[]): object => ({ apiVersion: "v1", kind: "List", items });
