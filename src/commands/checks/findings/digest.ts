// Sorts the results of routine checks into new, known, fine and unchecked, and picks what to remember. Pure.
import { hash } from "node:crypto";
import { type CheckMemory, checkMemoryTtlMs, type RememberedFinding } from "../../../core/records/check-memory.ts";
import type { Problem, Verdict } from "../../../core/verbs/check.ts";

export const maxRememberedFindings = 10_000;

export interface CheckResult {
  readonly name: string;
  readonly verdicts: readonly Verdict[];
}

export interface Finding extends Problem {
  readonly since: number;
}

export interface Digest {
  readonly new: readonly Finding[];
  readonly known: readonly Finding[];
  readonly fine: number;
  readonly unchecked: readonly { readonly name: string; readonly reasons: readonly string[] }[];
  readonly notes: readonly string[];
  readonly remembered: CheckMemory["findings"];
  /** How many findings exceeded the limit and are not remembered. */
  readonly forgotten: number;
}

export const shortHash = (text: string, length = 14): string => hash("sha256", text).slice(0, length);

/** A finding is known if it was first reported before `at`. */
export function buildDigest(results: readonly CheckResult[], previous: CheckMemory["findings"], at: number): Digest {
  const perCheck = results.map(({ name, verdicts }) => ({
    name,
    ...compareWithPrevious(verdicts, previous[name] ?? [], at),
  }));
  const findings = perCheck
    .flatMap((result) => result.findings)
    .sort((a, b) => Number(b.isFailing === true) - Number(a.isFailing === true) || (a.rank ?? 0) - (b.rank ?? 0));
  const remembered: Record<string, readonly RememberedFinding[]> = {};
  let room = maxRememberedFindings;
  // The check with the most findings is cut first, and it keeps its oldest.
  for (const { name, kept } of perCheck.toSorted((a, b) => a.kept.length - b.kept.length)) {
    remembered[name] = kept.toSorted(([, , a], [, , b]) => a - b).slice(0, Math.max(0, room));
    room -= kept.length;
  }
  return {
    new: findings.filter(({ since }) => since >= at),
    known: findings.filter(({ since }) => since < at),
    fine: perCheck.reduce((sum, { fine }) => sum + fine, 0),
    unchecked: perCheck.filter(({ reasons }) => reasons.length > 0).map(({ name, reasons }) => ({ name, reasons })),
    notes: [
      ...new Set(results.flatMap(({ verdicts }) => verdicts.flatMap((item) => ("note" in item ? [item.note] : [])))),
    ],
    remembered,
    forgotten: Math.max(0, -room),
  };
}

function compareWithPrevious(verdicts: readonly Verdict[], previous: readonly RememberedFinding[], at: number) {
  const unseen = new Map(previous.map((entry) => [entry[0], entry]));
  const reasons = [...new Set(verdicts.flatMap((verdict) => ("unchecked" in verdict ? [verdict.unchecked] : [])))];
  const byKey = Map.groupBy(
    verdicts.filter((verdict) => "key" in verdict),
    ({ key }) => shortHash(key),
  );
  const findings: Finding[] = [];
  const seen: RememberedFinding[] = [];
  for (const [key, group] of byKey) {
    const [, previousState = "", firstSeenAt = at] = unseen.get(key) ?? [];
    unseen.delete(key);
    const problem = group.find((verdict) => verdict.problem !== null)?.problem;
    if (!problem) continue;
    const state = problem.how === undefined ? previousState : shortHash(problem.how, 6);
    const since = state === previousState ? firstSeenAt : at;
    findings.push({ ...problem, since });
    seen.push([key, state, since, at]);
  }
  // A finding may be missing only because its source could not be read.
  const carriedOver =
    reasons.length === 0 ? [] : [...unseen.values()].filter(([, , , seenAt]) => at - seenAt < checkMemoryTtlMs);
  return { findings, reasons, fine: byKey.size - findings.length, kept: [...seen, ...carriedOver] };
}
