// Begins the watches that somebody typed: checks the channel, the account and the creator, then stores them.
import { bold, type Message, person as mention, message, type Part, time } from "../../../core/messages/message.ts";
import { plainText } from "../../../core/messages/plain-text.ts";
import { type Person, toPersonRef } from "../../../core/person.ts";
import { type Watch, type WatchScope, type WatchTopic, watchTopics } from "../../../core/records/watch.ts";
import { isRefusal, type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { sentence } from "../../../core/verbs/command-text.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { rolloutResource } from "../../../kubernetes/argo-rollout.ts";
import { formatArguments, formatScope, formatTopics } from "../model/format.ts";
import type { WatchRequest } from "../model/port.ts";
import { resourceAccess } from "../model/reads.ts";
import { accountOfChannel, findAccountPerson } from "./account.ts";
import { checkLimits } from "./limits.ts";
import { checkAccount, checkCreator, checkMayWatch, isUnanswered, mustHideRollouts, type Readers } from "./rights.ts";
import { notify, putWatch, signalWatchesChanged, watchId } from "./stored.ts";

export async function beginWatches(deps: Deps, creator: Person, requested: WatchRequest): Promise<Message | Refusal> {
  const { channelId, scopes, forMs } = requested;
  const name =
    deps.checkAuditWritable() ?? (await checkChannel(deps, channelId)) ?? (await accountOfChannel(deps, channelId));
  if (isRefusal(name)) return name;
  const account = findAccountPerson(deps, name);
  if (account === null) throw new Error(`the configuration has no account ${name}`);
  const now = deps.clock.now();
  const { digest: policy } = deps.policy();
  const watches: Watch[] = [];
  const notes = new Set<string>();
  for (const scope of scopes) {
    const chosen = await chooseTopics(deps, { creator, account }, scope, requested.topics);
    if (isRefusal(chosen)) return chosen;
    const { topics, leftOut } = chosen;
    const refusal = checkMayWatch(deps, creator, { scope, topics });
    if (refusal !== null) return refusal;
    for (const note of leftOut) notes.add(note);
    if (topics.includes("problems") && !(await mayReadNodes(deps, creator, scope)))
      notes.add(`${creator.name} may not read nodes, so no message says what is wrong with one.`);
    const hidesRollouts = await mustHideRollouts(deps, creator, { scope, topics });
    if (isRefusal(hidesRollouts)) return hidesRollouts;
    if (hidesRollouts && (await hasRollouts(deps, scope)))
      notes.add(`${creator.name} may not read Argo Rollouts, so their releases and changes are left out.`);
    const common = {
      source: "command",
      createdBy: toPersonRef(creator),
      createdAt: now,
      account: name,
      policy,
    } as const;
    const optional = { ...(forMs !== null && { expiresAt: now + forMs }), ...(hidesRollouts && { hidesRollouts }) };
    watches.push({ id: watchId("command", channelId, scope), channelId, scope, topics, ...common, ...optional });
  }
  const announcement = await deps.store.transact(async (tx) => {
    const before = await tx.watches.all();
    const tooMany = checkLimits(before, watches);
    if (tooMany !== null) return tooMany;
    const findStored = (watch: Watch) => before.find(({ id }) => id === watch.id);
    if (watches.every((watch) => isSame(watch, findStored(watch))))
      return describeWatches(watches, "already watches", notes);
    // A problem that began before the command was repeated is still reported.
    for (const watch of watches)
      await putWatch(deps, tx, { ...watch, createdAt: findStored(watch)?.createdAt ?? now }, creator);
    const announcement = describeWatches(watches, "now watches", notes);
    await notify(deps, tx, channelId, announcement);
    return { ...announcement, repeats: channelId };
  });
  signalWatchesChanged(deps);
  return announcement;
}

async function mayReadNodes({ clusters }: Deps, person: Person, { cluster }: WatchScope): Promise<boolean> {
  const personCluster = clusters.as({ kind: "person", person, role: null }).get(cluster);
  return (await personCluster?.mayRead(resourceAccess("nodes", null))) !== false;
}

async function hasRollouts({ clusters }: Deps, { cluster }: WatchScope): Promise<boolean> {
  const kind = await clusters.get(cluster)?.kindOf(rolloutResource);
  return kind !== undefined && !isRefusal(kind);
}

const isSame = (watch: Watch, before: Watch | undefined): boolean =>
  before !== undefined &&
  before.suspended === undefined &&
  before.topics.join() === watch.topics.join() &&
  before.hidesRollouts === watch.hidesRollouts &&
  before.expiresAt === watch.expiresAt &&
  before.createdBy?.userId === watch.createdBy?.userId;

/** Bypasses the cache, because the bot may have been invited a moment ago. */
async function checkChannel({ people }: Deps, channelId: string): Promise<Refusal | null> {
  const found = await people.channel(channelId, 0);
  if (isRefusal(found)) return found;
  if (found.closed === undefined) return null;
  return refuse(
    "bad-channel",
    `The bot is not in #${found.name}, so it can't post there.`,
    "Invite it with /invite @countersign, and type the command again.",
  );
}

interface ChosenTopics {
  readonly topics: readonly WatchTopic[];
  readonly leftOut: readonly string[];
}

/**
 * If no topics were chosen, those that the account can't show are left out. A topic that the creator may not read is
 * never dropped silently.
 */
async function chooseTopics(
  deps: Deps,
  readers: Readers,
  scope: WatchScope,
  requested: readonly WatchTopic[] | null,
): Promise<ChosenTopics | Refusal> {
  const checkTopics = async (topics: readonly WatchTopic[], check: (topic: WatchTopic) => Promise<Refusal | null>) => {
    const all = await Promise.all(topics.map(check));
    return { passed: topics.filter((_, index) => all[index] === null), refusals: all.filter(isRefusal) };
  };
  const accountCheck = await checkTopics(requested ?? watchTopics, (topic) =>
    checkAccount(deps, readers.account, scope, topic),
  );
  const [first] = accountCheck.refusals;
  const unanswered = accountCheck.refusals.find(isUnanswered);
  if (unanswered !== undefined) return unanswered;
  // The topic `alerts` alone does not test the account's rights in the cluster.
  if (first !== undefined && (requested !== null || accountCheck.passed.every((topic) => topic === "alerts")))
    return first;
  const { passed, refusals } = await checkTopics(accountCheck.passed, (topic) =>
    checkCreator(deps, readers, scope, topic),
  );
  const refusal = refusals.find(isUnanswered) ?? refusals[0];
  if (refusal === undefined) {
    const reported = accountCheck.refusals.filter(({ code }) => code !== "no-such-system");
    return { topics: passed, leftOut: reported.map((refused) => `Left out: ${refused.message}`) };
  }
  if (isUnanswered(refusal)) return refusal;
  if (scope.namespace === null)
    return withHint("Name a namespace that you may read, as in `/ops watch shop --selector team=payments`", refusal);
  if (passed.length === 0) return refusal;
  return withHint(`You may watch less: \`/ops watch ${formatArguments(scope)} --topics ${passed.join()}\``, refusal);
}

function describeWatches(watches: readonly Watch[], verbPhrase: string, notes: ReadonlySet<string>): Message {
  const lines = watches.map(({ scope, topics, expiresAt }) => [
    `This channel ${verbPhrase} `,
    bold(formatScope(scope)),
    ...(expiresAt === undefined ? [] : [" until ", time(expiresAt)]),
    `: ${formatTopics(topics)}.`,
  ]);
  const creator = watches[0]?.createdBy;
  const parts: readonly Part[] = [
    ...lines.map((text) => ({ kind: "text", icon: "ok", text }) as const),
    ...[...notes].map((note) => ({ kind: "small", text: [note] }) as const),
    {
      kind: "small",
      text: [...(creator ? ["By ", mention(creator.userId), ". "] : []), ...sentence("To end it: `/ops unwatch`")],
    },
  ];
  return message(lines.map(plainText).join(" "), parts);
}
