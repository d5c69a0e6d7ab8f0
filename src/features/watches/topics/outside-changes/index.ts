// The topic `outside-changes`: one message for each object that was changed without the bot or its owner.
import { mapAt } from "../../../../core/json/json.ts";
import { type RecentChange, recentChangesRetentionMs } from "../../../../core/ports/recent-changes.ts";
import { hourMs, minuteMs } from "../../../../core/time/duration.ts";
import { rolloutResource } from "../../../../kubernetes/argo-rollout.ts";
import type { Observation, OpenTopic, TopicResult } from "../../topic.ts";
import { type Look, locate, loggedChanges, mayUse, nameOf, watchedSince } from "../releases/look.ts";
import { isPostedAsRelease } from "./as-release.ts";
import { isOutside, settleMs, type Write } from "./is-outside.ts";
import { NamespaceChanges, type NamespaceTally } from "./of-namespace.ts";
import { added, auditEventOf, isCounted, type Tally, tallyMessage, tallyTitle } from "./tally.ts";

/** A change this soon after the previous one of the object raises the count of its message. */
const repeatWithinMs = hourMs;
/** From this count on, the message is edited once a minute. */
const busyTimes = 20;

export const openOutsideChanges: OpenTopic = ({ handling: { deps } }) => {
  /** The writes that turned out to be the bot's or an owner's. */
  const explained = new WeakSet<RecentChange>();
  return {
    name: "outside-changes",
    resources: ["deployments.apps", "statefulsets.apps", "daemonsets.apps", rolloutResource, "configmaps", "secrets"],
    check: (context) => check({ ...context, deps }, explained),
  };
};

async function check(look: Look, explained: WeakSet<RecentChange>): Promise<TopicResult> {
  const cluster = look.cluster.info.name;
  const all = (await loggedChanges(look, { writes: true })).filter((one): one is Write => one.write !== undefined);
  const watched = all.filter(
    (one) =>
      !explained.has(one) && one.at >= watchedSince(look.watches, one, mapAt(one.write.outline, "metadata", "labels")),
  );
  const tallies = look.notices.map(({ data }) => data as Tally | NamespaceTally);
  const stored = tallies.filter((one) => "times" in one).sort((a, b) => a.lastAt - b.lastAt);
  const namespaces = new NamespaceChanges(
    look,
    tallies.filter((one) => "objects" in one),
  );
  const latest = new Map(stored.map((one) => [nameOf(one), one]));
  // The state holds the tallies that also count changes posted as a release or with their namespace. They decide what
  // is audited.
  const wholes = new Map(((look.state ?? []) as readonly Tally[]).map((one) => [nameOf(one), one]));
  const observations = new Map<string, Observation>();
  let againAt = Number.POSITIVE_INFINITY;
  for (const [name, writes] of Map.groupBy(watched.toReversed(), nameOf)) {
    let shown = latest.get(name) ?? null;
    const before = wholes.get(name) ?? shown;
    let whole = before;
    for (const change of writes.filter((one) => before === null || !isCounted(before, one))) {
      const object = await locate(look, change);
      if (object === null || !mayUse(look, "changes", object)) break;
      const isBusy = before !== null && before.times >= busyTimes;
      const dueAt = Math.max(change.by === null ? change.at + settleMs : 0, isBusy ? before.lastAt + minuteMs : 0);
      if (dueAt > look.now) {
        againAt = Math.min(againAt, dueAt);
        break;
      }
      if (!(await isOutside(look, change, object, all))) {
        explained.add(change);
        continue;
      }
      const fields = mayUse(look, "describe", object) ? change.write.fields : [];
      const isRelease = await isPostedAsRelease(look, change);
      whole = next(whole, change, fields);
      const together = isRelease ? null : await namespaces.add(change);
      const isAlone = !isRelease && together === null;
      if (!isAlone || wholes.has(name)) wholes.set(name, whole);
      if (isAlone) shown = next(shown, change, fields);
      if (together !== null) observations.set(together.key, together);
      const audit = { key: `outside ${cluster} ${name} ${whole.auditKey}`, event: auditEventOf(whole, cluster) };
      const one = !isAlone || shown === null ? unposted(audit.key, whole) : observationOf(shown, cluster);
      observations.set(one.key, { ...one, audit });
    }
  }
  const state = [...wholes.values()].filter(({ lastAt }) => look.now - lastAt < 2 * recentChangesRetentionMs);
  return {
    observations: [...observations.values()],
    ...(wholes.size > 0 && { state }),
    ...(Number.isFinite(againAt) && { againAt }),
  };
}

const next = (before: Tally | null, change: Write, fields: readonly string[]): Tally =>
  added(before !== null && change.at - before.lastAt < repeatWithinMs ? before : null, change, fields);

function observationOf(tally: Tally, cluster: string): Observation {
  const { kind, namespace, name, firstAt } = tally;
  return {
    key: `${nameOf(tally)} ${firstAt}`,
    state: "over",
    since: firstAt,
    data: tally,
    title: tallyTitle(tally, cluster),
    about: [{ cluster, kind, namespace, name }],
    message: tallyMessage(tally, cluster),
  };
}

/** Without a message it gets no notice, and only carries the audit event. */
const unposted = (key: string, { firstAt }: Tally): Observation => ({
  key,
  state: "over",
  since: firstAt,
  title: "",
  about: [],
});
