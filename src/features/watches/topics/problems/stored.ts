// The data that a notice of the topic `problems` stores.
import { at, listAt, textAt } from "../../../../core/json/json.ts";
import type { BlamedRelease } from "../../../../core/messages/message.ts";
import type { Notice } from "../../../../core/records/watch.ts";

/** A notice keeps its key when its cause is refined, so the root is stored beside it. */
export type StoredProblem = {
  readonly root: string;
  /** All workloads that it has affected. The notice ends when they are healthy. */
  readonly workloads: readonly string[];
  /** When its root was first missing from a diagnosis that still found its workloads failing. */
  readonly outlivedAt: number | null;
  readonly release: BlamedRelease | null;
  /** The kinds of symptom that its pods showed. */
  readonly symptoms: readonly string[];
};

export type KnownProblem = StoredProblem & { readonly notice: Notice };

export function readStored({ data }: Notice): StoredProblem {
  const outlivedAt = at(data, "outlivedAt");
  return {
    root: textAt(data, "root"),
    workloads: listAt(data, "workloads").map(String),
    outlivedAt: typeof outlivedAt === "number" ? outlivedAt : null,
    release: (at(data, "release") ?? null) as BlamedRelease | null,
    symptoms: listAt(data, "symptoms").map(String),
  };
}
