// Asks for the Slack app's tokens, and for channels and people from the workspace's own lists.

import { readFileSync } from "node:fs";
import { packageFile } from "../../app/version.ts";
import { type Json, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { counted } from "../../core/text/plural.ts";
import { visible } from "../../core/text/visible.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { withAgentView } from "../../integrations/slack/agent-view.ts";
import { type Api, makeClients } from "../../integrations/slack/clients.ts";
import { failureText, toFailure } from "../../integrations/slack/failure.ts";
import { probeSlack, type SlackProbeResult } from "../../integrations/slack/probe.ts";
import { retryingApi } from "../../integrations/slack/retrying-api.ts";
import * as slack from "../../integrations/slack/setup.ts";
import { UsageError } from "../args.ts";
import { openLog } from "../log.ts";
import { nonEmpty } from "../settings.ts";
import { addSecret, type Draft } from "./draft.ts";
import type { Questions } from "./questions.ts";

export interface Workspace {
  /** The client for calls that change something. It does not retry. */
  readonly api: Api;
  readonly lookup: Api;
  readonly userGroups: readonly slack.ListedUserGroup[];
  /** Reads the list on first use, because that takes minutes in a large workspace. */
  people(): Promise<readonly slack.ListedPerson[]>;
}

const tokens = {
  SLACK_BOT_TOKEN: {
    prefix: "xoxb-",
    method: "auth.test",
    message: "Bot User OAuth Token (Install App → Install to Workspace)",
  },
  SLACK_APP_TOKEN: {
    prefix: "xapp-",
    method: "apps.connections.open",
    message: "App-level token (Basic Information → App-Level Tokens → Generate, with the scope connections:write)",
  },
} as const;

export function appLink(hasAgentView: boolean): string {
  const manifest = tryJson(readFileSync(packageFile("manifest.json"), "utf8")) ?? {};
  return slack.newAppLink(hasAgentView ? withAgentView(manifest) : manifest);
}

/** Sets the checked tokens in `env` too, for `doctor`. An existing installation keeps its tokens where they are. */
export async function openWorkspace(
  questions: Questions,
  draft: Draft,
  env: NodeJS.ProcessEnv,
  hasAgentView: boolean,
): Promise<Workspace> {
  if (nonEmpty(env.SLACK_BOT_TOKEN) === null && draft.config.isNew) {
    if (!hasAgentView)
      questions.say("On a paid Slack plan, init --agent-view adds a side panel with suggested prompts.");
    questions.say("Open this link to create the Slack app. Pick your workspace, then choose Create.");
    questions.print(`\n${appLink(hasAgentView)}\n`);
  }
  const botToken = await askToken(questions, "SLACK_BOT_TOKEN", env);
  if (draft.config.isNew) {
    addSecret(draft, "SLACK_BOT_TOKEN", botToken);
    addSecret(draft, "SLACK_APP_TOKEN", await askToken(questions, "SLACK_APP_TOKEN", env));
  }
  const apiUrl = nonEmpty(env.SLACK_API_URL);
  const api = makeClients({ botToken, ...(apiUrl !== null && { apiUrl }), log: openLog("silent") }).outbox;
  const lookup = retryingApi(api, { clock: systemClock, forMs: 2 * minuteMs });
  let people: Promise<readonly slack.ListedPerson[]> | undefined;
  return {
    api,
    lookup,
    userGroups: await slack.listUserGroups(lookup),
    people() {
      people ??= slack.listPeople(lookup);
      return people;
    },
  };
}

export async function askToken(
  questions: Questions,
  variable: keyof typeof tokens,
  env: NodeJS.ProcessEnv,
): Promise<string> {
  const { prefix, method, message } = tokens[variable];
  for (let token = nonEmpty(env[variable]); ; token = null) {
    token ??= await questions.secret(variable, message);
    const answer = new RegExp(`^${prefix}[\\w-]+$`).test(token)
      ? await probeSlack(method, { token, apiUrl: nonEmpty(env.SLACK_API_URL), clock: systemClock })
      : null;
    if (answer?.ok === true) {
      if (method === "auth.test") questions.say(`The bot is in the workspace ${textAt(answer.body, "team")}.`);
      env[variable] = token;
      return token;
    }
    const problem = tokenProblem(variable, token, answer);
    if (!questions.isInteractive) throw new Error(problem);
    questions.warn(problem);
  }
}

/** `answer` is null for a token of the wrong form, which is not sent to Slack. */
function tokenProblem(variable: keyof typeof tokens, token: string, answer: SlackProbeResult | null): string {
  const { prefix, method } = tokens[variable];
  const { rotatingToken } = slack;
  if (variable === "SLACK_BOT_TOKEN" && rotatingToken.is(token)) return `${rotatingToken.problem} ${rotatingToken.fix}`;
  if (answer === null) return `${variable} must begin with ${prefix}, and has only letters, digits and dashes.`;
  const govSlack =
    answer.error === "invalid_auth" ? " A token of GovSlack does not work: GovSlack is not supported." : "";
  return `${variable} does not work (${method}: ${answer.error}). Copy it again. Behind a proxy, set HTTPS_PROXY.${govSlack}`;
}

export interface PickedChannel {
  readonly name: string;
  /** Null if `init` must create it. */
  readonly existing: slack.ListedChannel | null;
}

export async function askChannels(
  questions: Questions,
  { lookup }: Workspace,
  draft: Draft,
): Promise<readonly PickedChannel[]> {
  const channels = await slack.listChannels(lookup);
  const pick = async (flag: string, message: string, names: readonly string[]): Promise<PickedChannel> => {
    // A bot can't make a channel private, so a public one of the usual name is passed over.
    const isPublic = (name: string): boolean => channels.some((channel) => channel.name === name && !channel.isPrivate);
    const defaultName = names.find((name) => !isPublic(name)) ?? names[0] ?? "";
    const flagValue = questions.take(flag)?.replace(/^#/, "").toLowerCase();
    const isTaken = channels.some(({ name }) => name === defaultName);
    const choices = [
      ...(isTaken ? [] : [{ value: defaultName, label: `Create #${defaultName}`, hint: "private" }]),
      ...channels
        .filter(({ isShared }) => !isShared)
        .toSorted(
          (a, b) => Number(b.name === defaultName) - Number(a.name === defaultName) || a.name.localeCompare(b.name),
        )
        .map(({ name, isPrivate }) => ({
          value: name,
          label: `#${name}`,
          hint: isPrivate ? "private" : "public: it gets only summaries",
        })),
    ];
    const name = flagValue ?? (await questions.select({ flag, message }, choices, defaultName));
    const existing = channels.find((channel) => channel.name === name) ?? null;
    if (existing?.isShared === true)
      throw new UsageError(`--${flag}: other organisations can read #${name}. Pick another.`);
    if (existing === null && !names.includes(name))
      throw new UsageError(
        `--${flag}: the bot sees no channel #${visible(name)}. Create it; if it is private, invite the bot.`,
      );
    return { name, existing };
  };
  const approvals = await pick("approvals-channel", "Where do people approve requests?", [
    "approvals",
    "countersign-approvals",
  ]);
  const audit = await pick("audit-channel", "Where does the bot post its audit log?", [
    "countersign-audit",
    "countersign-audit-log",
  ]);
  draft.config.set(["channels"], { approvals: `#${approvals.name}`, audit: `#${audit.name}` });
  return [approvals, audit];
}

/** Joins the channels, or creates them as private ones. A failure is a warning: `doctor` then says what to do by hand. */
export async function prepareChannels(
  questions: Questions,
  { api }: Workspace,
  channels: readonly PickedChannel[],
  invited: readonly string[],
): Promise<void> {
  for (const { name, existing } of channels) {
    try {
      if (existing !== null) {
        await slack.joinChannel(api, existing);
        if (!existing.isPrivate)
          questions.warn(`#${name} is public, so it gets only summaries until you make it private.`);
        continue;
      }
      const problem = await invitePeople(api, await slack.createChannel(api, name), invited);
      if (problem !== null) questions.warn(`The bot created #${name}, but ${problem}. Invite them in Slack.`);
    } catch (error) {
      const why = failureText(toFailure(error));
      const fix =
        why === "name_taken"
          ? "It exists as a private or archived channel. Set another in the configuration, or type there"
          : "Create it as a private channel, invite the people, and type there";
      questions.warn(`The bot could not set up #${name} (${why}). ${fix}: /invite @countersign`);
    }
  }
}

/** Returns what went wrong, or null. */
async function invitePeople(
  api: Api,
  channel: slack.CreatedChannel,
  people: readonly string[],
): Promise<string | null> {
  try {
    const missing = await slack.inviteToChannel({ api, clock: systemClock }, channel, people);
    return missing.length === 0 ? null : `could not invite ${missing.length} of the people`;
  } catch (error) {
    return `could not invite the people (${error instanceof Error ? error.message : String(error)})`;
  }
}

export interface PickedPeople {
  readonly ids: readonly string[];
  /** The keys by which a group in the configuration names these people. */
  readonly source: { readonly [key: string]: Json };
  /** Their names, for a comment next to the ids. */
  readonly comment: string;
}

/** Asks for a user group or for individual people. The flag takes `@group`, or names separated by commas. */
export async function askPeople(
  questions: Questions,
  workspace: Workspace,
  question: { readonly flag: string; readonly message: string },
): Promise<PickedPeople> {
  const { flag, message } = question;
  const flagValue = questions.take(flag);
  if (flagValue === null && !questions.isInteractive)
    throw new UsageError(`--${flag} is missing. ${message} Name a Slack user group, or people with commas between.`);
  const groups = workspace.userGroups.filter(({ members }) => members.length > 0);
  const choices = [
    ...groups.map(({ handle, members }) => ({
      value: `@${handle}`,
      label: `@${handle}`,
      hint: counted(members.length, "person", "people"),
    })),
    { value: "people", label: "Pick single people" },
  ];
  const answer = flagValue ?? (groups.length === 0 ? "people" : await questions.select(question, choices));
  const group = groups.find(({ handle }) =>
    [`@${handle}`, ...(flagValue === null ? [] : [handle])].includes(answer.toLowerCase()),
  );
  if (group !== undefined) return { ids: group.members, source: { slackUserGroup: `@${group.handle}` }, comment: "" };
  const people = await workspace.people();
  const listed = people.map(({ id, name, handle }) => ({ value: id, label: `${name} (@${handle})` }));
  const names = flagValue?.split(",") ?? (await questions.search(message, listed));
  const picked = [...new Set(names.map((name) => findPerson(name.trim(), people, flag)))];
  const ids = picked.map(({ id }) => id);
  return { ids, source: { members: ids }, comment: picked.map(({ name }) => visible(name)).join(", ") };
}

export function findPerson(
  input: string,
  people: readonly slack.ListedPerson[],
  flag: string,
  sought = "user group with members, and no full member,",
): slack.ListedPerson {
  const lowerCased = input.replace(/^@/, "").toLowerCase();
  // People choose their own names, so a name must not shadow somebody else's id.
  const byId = people.filter(({ id }) => id === input);
  const byName = people.filter(({ handle, name }) =>
    [handle, name].some((candidate) => candidate.toLowerCase() === lowerCased),
  );
  const [found, ...others] = byId.length > 0 ? byId : byName;
  if (found === undefined) throw new UsageError(`--${flag}: Slack has no ${sought} called “${visible(input)}”.`);
  if (others.length === 0) return found;
  const all = byName.map(({ id, handle }) => `${id} (@${visible(handle)})`).join(", ");
  throw new UsageError(`--${flag}: several people are called “${visible(input)}”. Write one of: ${all}.`);
}
