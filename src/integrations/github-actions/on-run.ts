// Builds the shared part of a plan that changes an existing run, bound to one attempt and its commit.
import type { SystemDraft } from "../system/change.ts";
import type { FoundRun } from "./runs.ts";
import { watchTimeoutMs } from "./watch.ts";

/** Rules see the repository even if nobody typed it. */
export function draftRunChange({ repo, run }: FoundRun, verb: string, args: Readonly<Record<string, string>> = {}) {
  return {
    effect: verb.replace(" ", "-"),
    on: `${repo.name}/${run.workflow}`,
    input: { repository: repo.name, run: run.id, attempt: run.attempt, commit: run.sha },
    before: null,
    notes: [],
    undo: { kind: "none", because: "what a run did can't be taken back." },
    plan: {
      verifyWithinMs: watchTimeoutMs,
      commit: { repository: repo.name, sha: run.sha },
      decidedAs: { verb, args: { run: `${run.id}`, repo: repo.name, ...args } },
    },
  } satisfies Omit<SystemDraft, "title">;
}
