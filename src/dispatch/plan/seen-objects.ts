// Refuses a dry run of an object that somebody has changed since the planning read it.

import { at, textAt } from "../../core/json/json.ts";
import { type Call, fullName, type KubeObject, type Locator, pathOf } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { isSameNormalized } from "../../kubernetes/normalise.ts";

type Answer = KubeObject | null | Refusal;

export const isOutdated = (answer: Answer): boolean => isRefusal(answer) && "isOutdated" in answer;

export class SeenObjects {
  readonly #seen = new Map<string, { ref: Locator; sub?: string | undefined; object: KubeObject | null }>();
  readonly #current = new Set<string>();

  /** The first read counts, since the plan may rest on it. */
  note(object: Answer, ref: Locator, sub?: string): Answer {
    const key = `${ref.cluster} ${pathOf(ref, sub)}`;
    if (isRefusal(object) || this.#current.has(key)) return object;
    this.#current.add(key);
    this.#seen.set(key, { ref, sub, object });
    return object;
  }

  /** The next read of each object replaces the one that counts. */
  expire(): void {
    this.#current.clear();
  }

  /**
   * A dry run starts from the object as it is by then, so another's write would look like a part of the change. It has
   * no version as a precondition: each new status is a new version, and a busy workload could never be planned.
   */
  async preview(name: string, cluster: Cluster, call: Call, read?: KubeObject): Promise<Answer> {
    const key = `${name} ${call.path}`;
    const seen = this.#seen.get(key) ?? this.#seen.get(key.replace(/\/status$/, ""));
    const result = await cluster.preview(call, read);
    if (seen === undefined || result === null || isRefusal(result)) return result;
    if (versionOf(result) === versionOf(seen.object)) return result;
    const now = await (seen.sub === undefined ? cluster.read(seen.ref) : cluster.readSub(seen.ref, seen.sub));
    // Somebody may be allowed to list what they may not get.
    if (isRefusal(now)) return now.code === "cluster-forbids" ? result : now;
    if (isSame(seen.object, now)) return result;
    const refusal = {
      ...refuse("busy", `${fullName(seen.ref)} kept changing while the bot planned.`, "Try again."),
      isRetryable: true,
    };
    return Object.assign(refusal, { isOutdated: true });
  }
}

const versionOf = (object: KubeObject | null): string => textAt(object, "metadata", "resourceVersion");

function isSame(read: KubeObject | null, now: KubeObject | null): boolean {
  if (read === null || now === null) return read === now;
  // A workload's generation also shows a write that was taken back. That of other kinds may count each new status.
  const fields = read.apiVersion === "apps/v1" ? ["uid", "generation"] : ["uid"];
  return fields.every((key) => at(read, "metadata", key) === at(now, "metadata", key)) && isSameNormalized(read, now);
}
