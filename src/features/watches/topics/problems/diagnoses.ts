// Runs `diagnose` for one target when its last answer is out of date, once for all channels of an account.
// Channels can share it, because the policy and RBAC know only accounts.
import type { DiagnosedProblem } from "../../../../core/messages/message.ts";
import type { Clock } from "../../../../core/ports/clock.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import type { TopicContext } from "../../topic.ts";
import type { Trouble } from "./namespace-health.ts";

export interface DiagnosisResult {
  /** When the diagnosis was requested. */
  readonly at: number;
  /** null if the diagnosis was refused. */
  readonly problems: readonly DiagnosedProblem[] | null;
}

export interface DiagnosisNeed {
  /** A diagnosis from before this moment is out of date. */
  readonly at: number;
  readonly isUrgent: boolean;
}

/** However fast things change, a target is diagnosed at most this often. */
const minGapMs = { urgent: 5_000, other: 30_000 };
const unreachableRetryMs = 15_000;

export class SharedDiagnosis {
  readonly #target: string;
  #last: DiagnosisResult | null = null;
  #retryAt = Number.POSITIVE_INFINITY;
  #running: Promise<void> | null = null;

  constructor(target: string) {
    this.#target = target;
  }

  get last(): DiagnosisResult | null {
    return this.#last;
  }

  /** When the next diagnosis is due for these needs. */
  dueAt(needs: readonly DiagnosisNeed[]): number {
    const lastAt = this.#last?.at ?? Number.NEGATIVE_INFINITY;
    return needs
      .filter(({ at }) => at > lastAt)
      .map(({ at, isUrgent }) => Math.max(at, lastAt + (isUrgent ? minGapMs.urgent : minGapMs.other)))
      .reduce((a, b) => Math.min(a, b), this.#retryAt);
  }

  /** The policy and RBAC know the account and not the channel, so the answer is the same for each of its channels. */
  async refresh({ read }: Pick<TopicContext, "read">, clock: Clock): Promise<void> {
    this.#running ??= this.#run(read, clock.now()).finally(() => {
      this.#running = null;
    });
    await this.#running;
  }

  async #run(read: TopicContext["read"], at: number): Promise<void> {
    const answer = await read(`diagnose ${this.#target}`);
    const isUnreachable = isRefusal(answer) && answer.code === "cluster-unreachable";
    this.#retryAt = isUnreachable ? at + unreachableRetryMs : Number.POSITIVE_INFINITY;
    this.#last = { at, problems: isRefusal(answer) ? null : (answer.gist?.problems ?? []) };
  }
}

/**
 * Many causes are named only once a pod has waited for one, two, five or ten minutes, and nothing changes in the cluster
 * at those moments. After the last of these the pauses double.
 */
const rediagnoseAfterMs = [35_000, 100_000, 280_000, 590_000];

/** Returns the times after which a failing workload needs a diagnosis. `isExplained` means that the last one found a cause. */
export function diagnosisNeeds(
  { changedAt, failingSince, hasError }: Trouble,
  isExplained: boolean,
  lastAt: number,
): DiagnosisNeed[] {
  if (changedAt === null || failingSince === null) return [];
  let laterMs = rediagnoseAfterMs.find((ms) => changedAt + ms > lastAt) ?? Math.max(...rediagnoseAfterMs);
  while (changedAt + laterMs <= lastAt) laterMs *= 2;
  // A crashing container may have been running during the last diagnosis.
  const retryTimes = isExplained ? [] : [failingSince, ...(hasError ? [changedAt + 10_000] : [])];
  return [changedAt, ...retryTimes, changedAt + laterMs].map((at) => ({ at, isUrgent: hasError }));
}
