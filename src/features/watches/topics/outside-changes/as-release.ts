// Decides which outside changes are posted as a release, so that one write causes one message.
import { at, mapAt } from "../../../../core/json/json.ts";
import type { WatchTopic } from "../../../../core/records/watch.ts";
import { type Look, loggedChanges, mayUse, nameOf, readAs, watchedSince } from "../releases/look.ts";
import type { NewRevision } from "../releases/new-revisions.ts";
import { releasedKinds } from "../releases/release.ts";
import { isOutside, type Write } from "./is-outside.ts";

const bothTopics: readonly WatchTopic[] = ["releases", "outside-changes"];

const shownByRelease = /^spec\.template\.(?:spec\.\w+\[[^\]]+\]\.image|metadata\.annotations.*restartedAt\W*)$/;

/** A release shows images and restarts, and no other field. Labels and annotations often follow a version. */
function isOnlyRelease({ watches }: Look, change: Write): boolean {
  const { kind, what, by, write } = change;
  const both = watches.filter(({ topics }) => bothTopics.every((one) => topics.includes(one)));
  const isWatched = change.at >= watchedSince(both, change, mapAt(write.outline, "metadata", "labels"));
  if (!isWatched || by === null || !releasedKinds.includes(kind)) return false;
  const ofSpec = write.fields.filter((one) => !one.startsWith("metadata."));
  const isShown = ofSpec.length > 0 && ofSpec.every((one) => shownByRelease.test(one));
  return what === "created" || (isShown && write.fields.length === write.fieldCount);
}

/** For the topic `outside-changes`. A paused Deployment begins no release, and a write that was replaced may have none. */
export async function isPostedAsRelease(look: Look, change: Write): Promise<boolean> {
  if (!isOnlyRelease(look, change)) return false;
  const live = await readAs(look, "status", change);
  if (typeof live === "string" || at(live.object, "spec", "paused") === true) return false;
  return at(live.object, "metadata", "generation") === at(change.write.outline, "metadata", "generation");
}

/** For the topic `releases`: whether its message stands for an outside change too. */
export async function isOutsideChange(look: Look, { holder: { ref }, manager }: NewRevision): Promise<boolean> {
  if (!look.watches.some(({ topics }) => topics.includes("outside-changes")) || !mayUse(look, "changes", ref))
    return false;
  const name = nameOf({ kind: ref.kind.kind, namespace: ref.namespace ?? "", name: ref.name });
  const all = (await loggedChanges(look, { writes: true })).filter((one): one is Write => one.write !== undefined);
  const write = all.find((one) => nameOf(one) === name && one.by === manager && isOnlyRelease(look, one));
  return write !== undefined && isOutside(look, write, ref, all);
}
