// Looks for evidence against a change as the cause of harm to its pods, or of its errors. Pure.

import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { metadataName } from "../../core/kube/object-fields.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { isTrue } from "../../kubernetes/find-condition.ts";
import { runLengthMs } from "../../kubernetes/health/containers.ts";
import { type Doubt, openDoubts, otherCauses } from "./doubts.ts";
import type { Harm } from "./harm.ts";
import { type Sign, type Signs, troublesBefore } from "./signs.ts";

/** The errors that containerd and CRI-O report when a registry does not answer, or rate-limits pulls. */
const registryDown =
  /i\/o timeout|handshake timeout|deadline exceeded|connection (?:refused|reset)|toomanyrequests|Too Many Requests|\b50[0234] [A-Z]|QPS exceeded/;

/** Returns null if there is no evidence against the change as the cause. */
export function doubtAboutHarm(evidence: Signs, harm: Harm): Doubt | null {
  const { signs, before, health, isScale } = evidence;
  const isAtStart = harm.signs.every(({ trouble }) => trouble === "start");
  if (hadItBefore(evidence, harm)) return openDoubts.hadItBefore;
  if (isAtStart && harm.signs.some(({ status }) => registryDown.test(status?.waitsBecause ?? "")))
    return otherCauses.registry;
  if (oldPodsFail(evidence, isAtStart ? ["start"] : ["restarts", "readiness", "evictions"]))
    return otherCauses.oldPodsFail;
  if (isScale && health.ready > before.ready) return openDoubts.morePods;
  if (isScale && health.desired > before.total) {
    // More pods don't make each of them need more memory.
    if (harm.signs.every(({ kind }) => kind === "out-of-memory")) return otherCauses.overload;
    // The load that prompted the scale-up may crash the old pods before any new pod serves.
    const starting = new Set(signs.filter((sign) => sign.isYoung && sign.isPresent).map(({ pod }) => pod));
    if (starting.size >= health.desired - before.total && !harm.signs.some(({ isYoung }) => isYoung))
      return otherCauses.overload;
  }
  if (!isScale) {
    const troubles = new Set(harm.signs.map(({ trouble }) => trouble));
    const affectedNames = new Set(
      signs.filter((sign) => sign.isOfChange && troubles.has(sign.trouble)).map(({ pod }) => pod),
    );
    const [affected, unaffected] = [true, false].map((isHit) =>
      evidence.changed.filter((pod) => affectedNames.has(metadataName(pod)) === isHit),
    );
    const healthy = (unaffected ?? []).filter((pod) => isTrue(pod, "Ready"));
    // A crash loop counts more than other trouble. Replacements of evicted pods are ready until they are evicted too.
    if (!troubles.has("evictions") && healthy.length >= (troubles.has("restarts") ? 3 : 1) * affectedNames.size)
      return openDoubts.othersWell;
    if (isOnOneNode(affected ?? [], healthy)) return openDoubts.oneNode;
  }
  return isAtStart ? null : doubtByNeighbours(evidence);
}

/** Returns another explanation of the errors, independent of the metrics. */
export function doubtAboutErrors(evidence: Signs): Doubt | null {
  const { signs, health, before, moment } = evidence;
  const isNodeTrouble = (sign: Sign): boolean =>
    sign.kind === "node-restart" ? moment.now - sign.lastAt < 3 * minuteMs : isUnreadyAsWhole(sign);
  if (signs.some(isNodeTrouble)) return otherCauses.nodeLost;
  if (signs.some(({ kind }) => kind === "no-node") && health.ready < Math.min(before.ready, health.desired))
    return openDoubts.noNode;
  if (oldPodsFail(evidence, ["restarts", "readiness"])) return otherCauses.oldPodsFail;
  // Pods that are down count no errors, so the last metrics are of an earlier time, and an undo would restore the outage.
  if (before.total > 0 && before.ready === 0) return openDoubts.wasDown;
  return doubtByNeighbours(evidence);
}

/** The pod is not ready, but no single container is the cause, as on a dead node. */
const isUnreadyAsWhole = ({ kind, container }: Sign): boolean => kind === "not-ready" && container === "";

function doubtByNeighbours({ neighboursFail }: Signs): Doubt | null {
  if (neighboursFail === null) return openDoubts.neighboursUnread;
  return neighboursFail ? otherCauses.neighbourFails : null;
}

/** Trouble that was there before counts only if it costs ready pods, or if containers exit sooner or in a new way. */
function hadItBefore({ before, health }: Signs, harm: Harm): boolean {
  if (before.total > 0 && before.ready === 0) return true;
  if (before.ready === before.total && harm.signs.every(({ isUsual }) => isUsual)) return true;

  const earlierTroubles = troublesBefore(before);
  if (!harm.signs.every(({ trouble }) => earlierTroubles.includes(trouble))) return false;

  const exitsDifferently = ({ trouble, isUsual }: Sign): boolean => trouble === "restarts" && !isUsual;
  // Runs of a few seconds are too short to compare.
  const areExitsKnown = before.ready === before.total && before.usualExits !== undefined && !before.hadShortRuns;
  if (areExitsKnown && harm.signs.every(exitsDifferently)) return false;

  const exitsAtOnce = ({ trouble, status }: Sign): boolean =>
    trouble === "restarts" && status?.lastEnd != null && runLengthMs(status.lastEnd) < minuteMs / 2;
  if (before.ready === before.total) return before.hadShortRuns === true || !harm.signs.every(exitsAtOnce);
  return health.ready >= before.ready || harm.signs.length <= before.total - before.ready;
}

/** At least half of the old pods must fail, because one may fail under the load that the new pods don't take. */
function oldPodsFail({ signs, unchanged }: Signs, troubles: readonly Sign["trouble"][]): boolean {
  const failing = signs.filter(
    ({ isOfChange, trouble, isPresent, level }) =>
      !isOfChange && troubles.includes(trouble) && (isPresent || level === "failing"),
  );
  const count = new Set(failing.filter((sign) => !isUnreadyAsWhole(sign)).map(({ pod }) => pod)).size;
  return count > 0 && 2 * count >= unchanged.length;
}

function isOnOneNode(affected: readonly KubeObject[], healthy: readonly KubeObject[]): boolean {
  const nodeOf = (pod: KubeObject): string => textAt(pod, "spec", "nodeName");
  const nodes = new Set(affected.map(nodeOf));
  return (
    affected.length > 1 && nodes.size === 1 && healthy.length > 0 && !healthy.some((pod) => nodes.has(nodeOf(pod)))
  );
}
