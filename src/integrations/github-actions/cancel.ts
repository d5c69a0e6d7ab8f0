// `workflow cancel`: cancels a GitHub Actions run.
import { refuse } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { draftRunChange } from "./on-run.ts";
import { repoParam, runParam, safeLine, showCommand } from "./params.ts";
import { findRun } from "./runs.ts";
import { system } from "./system.ts";

/** GitHub ends the jobs by force after five minutes. */
const verifyWithinMs = 10 * minuteMs;

export const cancel = system.change({
  name: "workflow cancel",
  intent: "other",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  summary: "Cancel a run and wait until it has stopped",
  examples: ["workflow cancel 103"],
  params: { run: runParam, repo: repoParam },
  observe: (github, args) => findRun(github, args),
  decide({ repo, run }) {
    if (run.isOver)
      return refuse(
        "already-so",
        `Run ${run.id} has already ended: ${run.state}.`,
        `Its jobs: \`/ops ${showCommand(repo.name, run.id)}\``,
      );
    const draft = draftRunChange({ repo, run }, "workflow cancel");
    return {
      ...draft,
      title: `Cancel run ${run.id} of ${safeLine(run.workflow)} in ${repo.name}`,
      notes: ["Steps that have already run are not undone."],
      undo: {
        kind: "command",
        invocation: { verb: "workflow rerun", args: draft.plan.decidedAs.args },
        says: "Run it again",
      },
      plan: { ...draft.plan, verifyWithinMs },
    };
  },
});
