// Starts a bot in which #general has configured watches of one topic.
import { stringify } from "yaml";
import { pressablesOf } from "../../../demo/slack/block-ids.ts";
import type { Message } from "../../../demo/slack/records.ts";
import { until } from "../../cluster/until.ts";
import { lineOf, startIncidentTestEnv, waitForPost, withIncidents } from "../../support/incidents.ts";
import type { BotEnv, Teardown, TestEnvOptions } from "../../support/test-env.ts";

interface Options extends Pick<TestEnvOptions, "program" | "imageTrouble"> {
  readonly watch: readonly object[];
  readonly rules?: readonly object[];
  readonly incidents?: object;
  readonly sections?: object;
  /** Further channels with their watches. */
  readonly others?: readonly object[];
}

export const channel = "#general";

export async function startWatching(
  t: Teardown,
  { watch, rules = [], incidents = {}, sections = {}, others = [], ...more }: Options,
) {
  const watches = { account: "alerts", channels: [{ channel, watch }, ...others] };
  const config = (text: string) => withIncidents(incidents, rules)(text) + stringify({ ...sections, watches });
  const testEnv = await startIncidentTestEnv(t, { ...more, config });
  const all = () => testEnv.slack.messages(channel).filter(({ threadTs, ts }) => (threadTs ?? ts) === ts);
  return {
    ...testEnv,
    says: (text: RegExp) => waitForPost(testEnv, channel, text),
    /** The messages that name this, each on one line. */
    about: (text: string) =>
      all()
        .map(lineOf)
        .filter((line) => line.includes(text)),
  };
}

export const labelsIn = ({ blocks }: Message): readonly string[] => pressablesOf(blocks).map(({ label }) => label);
export const commandIn = ({ blocks }: Message, label: string): string =>
  pressablesOf(blocks).find((one) => one.label === label)?.value ?? "";

/** For what no Slack message announces. */
export const waitFor = (isSo: () => boolean): Promise<true> =>
  until({ what: String(isSo), withinMs: 60_000 }, async () => (isSo() ? true : undefined));

/** Without the warnings about connections that a jump of the clock ends. */
export const errorsOf = ({ faults }: Pick<BotEnv, "faults">): readonly string[] =>
  faults.filter((one) => !one.startsWith("warn") || one.includes("could not be checked"));
