// Opens the Slack workspace at start-up: verifies the token, builds the directory, and resolves the channels.
import { restrictingGroups } from "../approvals/policy/restricting-groups.ts";
import { withNestedGroups } from "../core/policy/groups.ts";
import type { Store } from "../core/ports/store.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { openPictures, type Pictures } from "../integrations/pictures/open.ts";
import { openSlackSession, type SlackSession, type SlackSettings } from "../integrations/slack/connect.ts";
import { directChannels } from "../integrations/slack/direct-channels.ts";
import { type Directory, makeDirectory } from "../integrations/slack/directory.ts";
import { retryUntilAnswered, type WaitListener } from "../integrations/slack/until-answered.ts";
import type { AppContext } from "./base.ts";
import { requiredChannelId } from "./required-channels.ts";

export interface Workspace {
  readonly reached: SlackSession;
  readonly people: Directory;
  /** The direct message channel with a person. Throws when Slack does not answer. */
  readonly directChannel: (userId: string) => Promise<string>;
  readonly channels: { readonly approvals: string; readonly audit: string };
}

/** Waits until Slack answers. Throws if Slack rejects the token, or if the bot can't see a configured channel. */
export async function openWorkspace(base: AppContext, waits: WaitListener, store: Store): Promise<Workspace> {
  const { config, clock, log } = base;
  const retryOptions = { clock, log, waits };
  const pictures = openPictures(clock);
  base.closing.add(() => pictures.close());
  const reached = await openSlackSession(slackSettings(base, pictures), retryOptions);
  const people = makeDirectory({
    api: reached.clients.lookup,
    home: reached.home,
    clock,
    log,
    groups: () => base.inForce().policy.groups,
    groupMaxAgeMs: () => base.inForce().limits.slackGroupCacheTtlMs,
    restricting: () => {
      const { policy } = base.inForce();
      return new Set([...restrictingGroups(policy)].flatMap((name) => withNestedGroups(policy.groups, name)));
    },
  });
  const lookUp = (name: string) => retryUntilAnswered(retryOptions, () => people.channelId(name));
  const findChannelId = (name: string): Promise<string> => requiredChannelId({ store, log, lookUp }, name);
  const approvals = await findChannelId(config.channels.approvals);
  const directChannel = directChannels(reached.clients.lookup);
  const audit = await findChannelId(config.channels.audit);
  // The audit channel is quiet, unless approvals happen there too and people must be notified.
  const quietChannel = audit === approvals ? null : audit;
  return {
    reached: { ...reached, naming: { nameOf: people.nameOf, quietChannel } },
    people,
    directChannel,
    channels: { approvals, audit },
  };
}

/** Call it once the policy is accepted, since that names the groups. */
export function keepGroupsFresh({ closing }: Pick<AppContext, "closing">, { people }: Workspace): void {
  const closed = new AbortController();
  closing.add(async () => closed.abort());
  void people.keepGroupsFresh(closed.signal);
}

function slackSettings({ config, secrets }: AppContext, pictures: Pictures): SlackSettings {
  return {
    botToken: secrets.botToken,
    ...(secrets.appToken === null ? {} : { appToken: secrets.appToken }),
    ...(secrets.signingSecret === null ? {} : { signingSecret: secrets.signingSecret }),
    ...(secrets.apiUrl === null ? {} : { apiUrl: secrets.apiUrl }),
    port: config.http.port,
    host: config.http.host,
    command: config.command,
    blocks: config.slackBlocks,
    machineClock: systemClock,
    maxFileBytes: config.limits.manifestBytes,
    draw: (picture) => pictures.draw(picture),
  };
}
