// Records what a diagnosis asks of a cluster, and checks whether another person gets the same answers.
import { isDeepStrictEqual } from "node:util";
import { isRefusal } from "../../../core/refusal.ts";
import { type FactSource, withoutTimes } from "./fact-source.ts";

/** Repeats a recorded read as another person, and returns whether the answer is the same. */
type Repeat = (other: FactSource) => Promise<boolean>;

export interface RecordedReads {
  readonly source: FactSource;
  /** Stops at the first difference, so that nobody asks for an object that only another's answer has named. */
  areSameFor(other: FactSource): Promise<boolean>;
}

export function recordReads(cluster: FactSource): RecordedReads {
  /** A read depends only on answers of earlier rounds. */
  const rounds: Repeat[][] = [];
  let answeredRounds = 0;
  const record = async <T>(
    ask: (source: FactSource) => Promise<T>,
    used = (answer: T): unknown => answer,
  ): Promise<T> => {
    const round = answeredRounds;
    let known: { readonly answer: unknown } | null = null;
    // A denial's text names the person. A diagnosis uses only the fact that it was denied.
    const compared = (one: T): unknown => (isRefusal(one) && one.code === "cluster-forbids" ? one.code : used(one));
    rounds[round] ??= [];
    rounds[round].push(async (other) => known !== null && isDeepStrictEqual(known.answer, compared(await ask(other))));
    const answer = await ask(cluster);
    known = { answer: compared(answer) };
    answeredRounds = Math.max(answeredRounds, round + 1);
    return answer;
  };
  return {
    source: {
      info: cluster.info,
      // It learned the values to hide from the Secrets among the answers.
      hide: cluster.hide,
      kinds: () => record((of) => of.kinds()),
      kindOfManifest: (apiVersion, kind) => record((of) => of.kindOfManifest(apiVersion, kind)),
      namespaces: () => record((of) => of.namespaces()),
      loadOverview: (scope) =>
        record(
          (of) => of.loadOverview(scope),
          (seen) => (seen === null || isRefusal(seen) ? seen : withoutTimes(seen)),
        ),
      certificateIn: (secret) => record((of) => of.certificateIn(secret)),
      changes: (query) =>
        record(
          (of) => of.changes(query),
          (seen) => (isRefusal(seen) ? seen : seen.changes),
        ),
      shared: {
        read: (object) => record((of) => of.shared.read(object)),
        list: (query) =>
          record(
            (of) => of.shared.list(query),
            (list) => (isRefusal(list) ? list : { ...list, resourceVersion: "" }),
          ),
        table: (query) => record((of) => of.shared.table(query)),
        logs: (query) => record((of) => of.shared.logs(query)),
      },
    },
    async areSameFor(other) {
      for (const round of rounds) if ((await Promise.all(round.map((ask) => ask(other)))).includes(false)) return false;
      return true;
    },
  };
}
