// Starts the production bot for the demo, with the local Slack's tokens.

import type { Bot, BotOptions } from "../src/app/bot.ts";
import { startBot } from "../src/app/start-bot.ts";
import { readConfig, readConfigFile } from "../src/cli/settings.ts";
import { verbs } from "../src/commands/index.ts";
import type { Config } from "../src/core/config/config.ts";
import type { Log } from "../src/core/ports/log.ts";
import type { AnyAction } from "../src/core/verbs/action.ts";
import { toVerbEntry } from "../src/language/parse/usage.ts";
import type { LocalSlack } from "./slack/local-slack.ts";

export interface Configured {
  readonly config: Config;
  readonly file: string;
  /** What the page completes after the slash command. */
  readonly completions: readonly { readonly verb: string; readonly usage: string; readonly summary: string }[];
}

export function loadConfigured(file: string, pluginVerbs: readonly AnyAction[] = []): Configured {
  const completions = [...verbs.values(), ...pluginVerbs]
    .map(toVerbEntry)
    .map(({ name, usage, summary }) => ({ verb: name, usage, summary }));
  return { config: readConfig(file), file, completions };
}

/** The configuration of a file, and how it is read again: what a bot is started with. */
export function reloadableConfig(file: string): Pick<BotOptions, "config" | "reread"> {
  return { config: readConfig(file), reread: () => readConfigFile(file) };
}

export interface DemoBotOptions {
  readonly slack: LocalSlack;
  /** Null where nobody can sign in. */
  readonly identity: NonNullable<BotOptions["secrets"]["identity"]> | null;
  /** What the configuration takes from the environment. */
  readonly named: (variable: string) => string | undefined;
  readonly openBroker: NonNullable<BotOptions["openBroker"]>;
  readonly pace?: NonNullable<BotOptions["pace"]>;
  readonly verbs?: NonNullable<BotOptions["verbs"]>;
  readonly clock?: NonNullable<BotOptions["clock"]>;
  readonly joins?: boolean;
  readonly minUptimeMs?: number;
  readonly log: Log;
}

/** For a local Slack without rate limits. */
export const unlimitedPace: NonNullable<BotOptions["pace"]> = { take: () => 0, giveBack() {}, hold() {} };

export function startConfigured(
  { file }: Configured,
  { slack, identity, named, ...more }: DemoBotOptions,
): Promise<Bot> {
  const { botToken, appToken, apiUrl } = slack;
  return startBot({
    ...reloadableConfig(file),
    ...more,
    secrets: { botToken, appToken, signingSecret: null, apiUrl, named, ...(identity === null ? {} : { identity }) },
  });
}
