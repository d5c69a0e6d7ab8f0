// Checks that the configured Slack channels exist, have the bot as a member and have no outside readers.
import type { Config } from "../../core/config/config.ts";
import { at } from "../../core/json/json.ts";
import { isRefusal } from "../../core/refusal.ts";
import { type Check, type CheckContext, type Finding, fail, ok } from "./finding.ts";

export const checkChannels: Check = async (context) => {
  const written = new Set(writtenTo(context.config));
  const typedIn = context.config.channels.defaults.map(({ channel }) => channel).filter((name) => !written.has(name));
  return Promise.all([
    ...[...written].map((name) => checkChannel(context, name)),
    ...[...new Set(typedIn)].map((name) => checkTypedIn(context, name)),
  ]);
};

function writtenTo({ channels, policy, operations, reports, incidents }: Config): readonly string[] {
  const byRule = policy.rules.flatMap(({ effect }) => (effect.kind === "approvals" ? effect.requirement.tell : []));
  const ofOperators = operations.notifyChannel === null ? [] : [operations.notifyChannel];
  return [
    channels.approvals,
    channels.audit,
    ...ofOperators,
    ...reports.map(({ channel }) => channel),
    ...[incidents.channel, incidents.updatesChannel].filter((name) => name !== undefined),
    ...byRule,
    ...(policy.breakGlass?.tell ?? []),
  ];
}

/** A channel that only has a default scope for typed commands does not need the bot as a member. */
async function checkTypedIn(context: CheckContext, name: string): Promise<Finding> {
  const finding = await checkChannel(context, name);
  const id = await context.slack?.open?.directory([]).channelId(name);
  return finding.level === "fail" && typeof id === "string" ? { ...finding, level: "warn" } : finding;
}

async function checkChannel({ slack }: CheckContext, name: string): Promise<Finding> {
  const what = `channel ${name}`;
  if (slack === null || slack.open === null)
    return fail(what, "Skipped: Slack rejected the bot's token.", "Fix the bot token first.");
  const { api } = slack.open;
  const directory = slack.open.directory([]);
  const id = await directory.channelId(name);
  if (isRefusal(id))
    return fail(what, id.message, `Create it, or invite the bot there: /invite @countersign ${spelling(name)}`);
  const seen = await directory.channel(id);
  if (isRefusal(seen)) return fail(what, seen.message, seen.hint);
  const info = await api.call("conversations.info", { channel: id });
  if (at(info, "channel", "is_archived") === true)
    return fail(
      what,
      "The channel is archived.",
      "Unarchive it in Slack, or set another channel in the configuration.",
    );
  if (at(info, "channel", "is_member") !== true)
    return fail(what, "The bot is not a member.", `Type in that channel: /invite @countersign`);
  return ok(what, `The bot is a member of #${seen.name}.`);
}

function spelling(name: string): string {
  return name.startsWith("#") ? "(The bot sees a private channel only as a member.)" : "";
}
