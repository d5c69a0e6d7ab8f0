// Shares a diagnosis for one second among people who ask the same question and get the same answers from the cluster.
// It can't be shared by groups or RBAC rules, because a rule of the policy can name one person or one pod.
import { isDeepStrictEqual } from "node:util";
import { memoizeWeak } from "../../../core/async/memoize.ts";
import { withTimeout } from "../../../core/async/timeout.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { ClusterInfo } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Target } from "../../../core/verbs/params.ts";
import type { CollectedSignals } from "../../../kubernetes/live/signals.ts";
import { type Diagnosis, diagnose } from "../diagnose.ts";
import type { Facts } from "../facts.ts";
import { usedChanges } from "./changes.ts";
import { collect } from "./collect.ts";
import type { FactSource } from "./fact-source.ts";
import { type RecordedReads, recordReads } from "./recorded-reads.ts";

type Gathered = Omit<Facts, "signals">;

export async function gatherAlone(cluster: FactSource, clock: Clock, target: Target): Promise<Gathered | Refusal> {
  const read = await collect(cluster, clock, target);
  return isRefusal(read) ? read : { ...read, changes: await usedChanges(cluster, clock, read) };
}

/** A diagnosis is shared for as long as the reads themselves are. No timeout of a gathering is shorter. */
const maxAgeMs = 1_000;

interface SharedRun {
  readonly at: number;
  readonly reads: RecordedReads;
  readonly facts: Promise<Gathered | Refusal>;
}

const runsIn = memoizeWeak((_: ClusterInfo) => new Map<string, SharedRun>());

/** Each person makes every read, with their own rights and under the policy. Only the work derived from the answers is shared. */
export async function gatherShared(cluster: FactSource, clock: Clock, target: Target): Promise<Gathered | Refusal> {
  const [started, key, now] = [runsIn(cluster.info), JSON.stringify(target), clock.now()];
  const earlier = started.get(key);
  if (earlier !== undefined && isRecent(earlier, now)) {
    const same = withTimeout(clock, earlier.at + maxAgeMs - now, factsIfSame(earlier, cluster, clock), () => null);
    return (await same) ?? (await gatherAlone(cluster, clock, target));
  }
  const reads = recordReads(cluster);
  const own = { at: now, reads, facts: gatherAlone(reads.source, clock, target) };
  started.set(key, own);
  void clock.wait(maxAgeMs).then(() => started.get(key) === own && started.delete(key));
  return await own.facts;
}

/** Also returns false if the clock was set back. */
const isRecent = ({ at }: SharedRun, now: number): boolean => now >= at && now - at < maxAgeMs;

/** A refusal or a fault is never shared with another person. */
async function factsIfSame(earlier: SharedRun, cluster: FactSource, clock: Clock): Promise<Gathered | null> {
  const facts = await earlier.facts.catch(() => null);
  if (facts === null || isRefusal(facts) || !isRecent(earlier, clock.now())) return null;
  return (await earlier.reads.areSameFor(cluster)) ? facts : null;
}

const diagnosesOf = memoizeWeak((_: Gathered): { told: CollectedSignals; diagnosis: Diagnosis }[] => []);

/** Diagnoses once for the same facts and signals. Each person still queries the outside systems. */
export function judge(facts: Gathered, { signals, unread }: CollectedSignals): Diagnosis {
  // Plots differ by the moment of the question, and are no evidence.
  const inputs = { signals: signals.map(({ picture: _, ...signal }) => signal), unread };
  const judged = diagnosesOf(facts);
  const same = judged.find((entry) => isDeepStrictEqual(entry.told, inputs));
  if (same !== undefined) return same.diagnosis;
  const diagnosis = diagnose({ ...facts, signals: inputs.signals, unread: [...facts.unread, ...unread] });
  judged.push({ told: inputs, diagnosis });
  return diagnosis;
}
