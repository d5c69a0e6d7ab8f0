// Checks whether a stored watch is still valid: its channel, its account and its creator.

import type { Watch } from "../../../core/records/watch.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { formatScope } from "../model/format.ts";
import { accountOfChannel, findAccountPerson } from "./account.ts";
import { awaitsCluster } from "./cluster-records.ts";
import { checkAccount, checkCreator, checkMayWatch, isUnanswered, mustHideRollouts } from "./rights.ts";
import { closedChannelMessages, type Stop } from "./stop.ts";

export type Verdict =
  | { readonly kind: "holds"; readonly account: string; readonly hidesRollouts?: true }
  | { readonly kind: "unknown" }
  | ({ readonly kind: "stops" } & Stop);

const unknownVerdict: Verdict = { kind: "unknown" };
const stopVerdict = (cause: Stop["cause"], message: string): Verdict => ({ kind: "stops", cause, message });
const refusalVerdict = (refusal: Refusal): Verdict =>
  isUnanswered(refusal) ? unknownVerdict : stopVerdict("rights", refusal.message);

/** With `isFresh`, the channel and the creator are read from Slack and not from the cache. */
export async function judgeWatch(deps: Deps, watch: Watch, isFresh: boolean): Promise<Verdict> {
  const { scope, topics, createdBy } = watch;
  const channelVerdict = await judgeChannel(deps, watch.channelId, isFresh);
  if (channelVerdict !== null) return channelVerdict;
  // A watch without a creator uses the account of the configuration entry that gave it its channel.
  const name = createdBy ? await accountOfChannel(deps, watch.channelId, watch.account) : (watch.account ?? "");
  if (isRefusal(name)) return refusalVerdict(name);
  const account = findAccountPerson(deps, name);
  if (account === null || (await awaitsCluster(deps, watch))) return unknownVerdict;
  if (deps.clusters.get(scope.cluster) === null)
    return stopVerdict("rights", `The cluster ${scope.cluster} is no longer configured.`);
  // A topic that the account can't read shows nothing, but doesn't stop the other topics.
  const refusals: Refusal[] = [];
  for (const topic of topics) {
    const refusal = await checkAccount(deps, account, scope, topic);
    if (refusal === null) break;
    refusals.push(refusal);
  }
  if (refusals.some(isUnanswered)) return unknownVerdict;
  if (refusals[0] !== undefined && refusals.length === topics.length) return refusalVerdict(refusals[0]);
  if (createdBy === undefined) return { kind: "holds", account: name };
  if (isFresh)
    deps.people.forget?.(
      [createdBy.userId],
      deps.policy().groups.map(({ name: group }) => group),
    );
  const creator = await deps.people.person(createdBy.userId);
  if (isRefusal(creator))
    return creator.code === "not-a-member"
      ? stopVerdict("rights", `${createdBy.name}, who began it, is no longer a full member of the workspace.`)
      : unknownVerdict;
  const lostRight = await findLostRight(deps, watch, { creator, account });
  if (lostRight === null) {
    const hidesRollouts = await mustHideRollouts(deps, creator, watch);
    return isRefusal(hidesRollouts)
      ? refusalVerdict(hidesRollouts)
      : { kind: "holds", account: name, ...(hidesRollouts && { hidesRollouts: true }) };
  }
  if (isUnanswered(lostRight)) return unknownVerdict;
  if (creator.isLapsed === true)
    return stopVerdict(
      "sign-in",
      `The sign-in of ${creator.name}, who began it, has expired. It goes on after \`/ops login\``,
    );
  return refusalVerdict(lostRight);
}

async function findLostRight(
  deps: Deps,
  watch: Watch,
  readers: Parameters<typeof checkCreator>[1],
): Promise<Refusal | null> {
  const denied = checkMayWatch(deps, readers.creator, watch);
  if (denied !== null)
    return {
      ...denied,
      message: `The policy no longer lets ${readers.creator.name} watch ${formatScope(watch.scope)}.`,
    };
  const all = await Promise.all(watch.topics.map((topic) => checkCreator(deps, readers, watch.scope, topic)));
  const refusals = all.filter(isRefusal);
  return refusals.find((refusal) => !isUnanswered(refusal)) ?? refusals[0] ?? null;
}

async function judgeChannel(
  { people, incidentChannels }: Deps,
  channelId: string,
  isFresh: boolean,
): Promise<Verdict | null> {
  const channel = await people.channel(channelId, isFresh ? 0 : undefined);
  if (!isRefusal(channel))
    return channel.closed === undefined ? null : stopVerdict("channel", closedChannelMessages[channel.closed]);
  if (channel.code === "shared-channel") return stopVerdict("channel", channel.message);
  const state = await incidentChannels.state(channelId).catch(() => null);
  return state === "gone" ? stopVerdict("channel", closedChannelMessages.gone) : unknownVerdict;
}
